// Errors as Oracle's clients know them.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/status.h"

namespace helios::oracle {

struct Message {
  int32_t number = 0;  // 942
  std::string text;    // "ORA-00942: table or view does not exist", without a line break behind it.
  int offset = 0;      // In the statement's text: characters from 0.
};

// Requires: it is an error.
Message MessageOf(const Status& error);

}  // namespace helios::oracle
