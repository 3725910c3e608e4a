// Errors in Snowflake's numbers and words.
#pragma once

#include <string>

#include "common/base/status.h"

namespace helios::protocol::snowflake {

struct ShownError {
  std::string code;  // Six digits.
  std::string sqlstate;
  std::string message;
};
// By error_numbers.def.
ShownError ShowError(const Status& error);
// Message, detail, context and hint.
std::string WholeMessage(const Status& error);

}  // namespace helios::protocol::snowflake
