// The JSON of requests and answers.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/status.h"
#include "protocol/common/json_members.h"

namespace helios::protocol::snowflake {

// Writes an object, member by member. Keys need no escapes. Thread safety: none.
class JsonObject {
 public:
  // `json`: a whole value.
  JsonObject& Raw(std::string_view key, std::string_view json);
  JsonObject& Text(std::string_view key, std::string_view text);
  // An empty text becomes null.
  JsonObject& TextOrNull(std::string_view key, std::string_view text);
  JsonObject& Number(std::string_view key, std::optional<int64_t> number);
  JsonObject& Bool(std::string_view key, bool value) { return Raw(key, value ? "true" : "false"); }
  JsonObject& Null(std::string_view key) { return Raw(key, "null"); }
  // The last call.
  std::string Finish();

 private:
  std::string text_ = "{";
};

std::string JsonArray(std::span<const std::string> values);
std::string JsonString(std::string_view text);

// Appends a value as Snowflake shows a VARIANT: keys in order, and `indent` blanks for each level.
// With 0 it stays on one line.
void AppendVariant(std::string_view json, int indent, std::string* out);

}  // namespace helios::protocol::snowflake
