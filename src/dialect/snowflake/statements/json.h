// The JSON of requests and answers.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/json_writer.h"
#include "common/base/status.h"
#include "common/types/json/members.h"

namespace helios::protocol::snowflake {

// Appends a value as Snowflake shows a VARIANT: keys in order, and `indent` blanks for each level.
// With 0 it stays on one line.
void AppendVariant(std::string_view json, int indent, std::string* out);

}  // namespace helios::protocol::snowflake
