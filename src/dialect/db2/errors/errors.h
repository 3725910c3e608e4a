// Errors in DB2's numbers.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/status.h"

namespace helios::sql::dialect::db2 {

struct Sqlcode {
  int32_t number = 0;
  std::string_view sqlstate;  // Lives for ever.
};

// Requires: it is an error.
Sqlcode SqlcodeOf(const Status& error);

}  // namespace helios::sql::dialect::db2
