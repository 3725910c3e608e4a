// Writes JSON, for SQL values, protocols, change streams and logs. common/types/json/json.h reads
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace helios {

// Appends the text in quotes, with PostgreSQL's escapes.
void JsonEscape(std::string_view text, std::string* out);
std::string JsonString(std::string_view text);
// `values` are JSON already.
std::string JsonArray(std::span<const std::string> values);

// Writes an object, member by member. Thread safety: none.
class JsonBuilder {
 public:
  JsonBuilder() = default;
  // `is_pretty`: each member has a line, and the braces are indented by `depth` tabs.
  explicit JsonBuilder(bool is_pretty, size_t depth = 0) : is_pretty_(is_pretty), depth_(depth) {}

  // `json`: a whole value.
  JsonBuilder& Raw(std::string_view key, std::string_view json);
  JsonBuilder& List(std::string_view key, std::span<const std::string> values);
  JsonBuilder& Text(std::string_view key, std::string_view text) {
    return Raw(key, JsonString(text));
  }
  // An empty text becomes null.
  JsonBuilder& TextOrNull(std::string_view key, std::string_view text) {
    return text.empty() ? Null(key) : Text(key, text);
  }
  JsonBuilder& Number(std::string_view key, std::optional<int64_t> number) {
    return number.has_value() ? Raw(key, std::to_string(*number)) : Null(key);
  }
  JsonBuilder& Bool(std::string_view key, bool value) { return Raw(key, value ? "true" : "false"); }
  JsonBuilder& Null(std::string_view key) { return Raw(key, "null"); }

  // What has been written, without the closing brace.
  const std::string& unfinished() const { return text_; }
  // The last call.
  std::string Finish();

 private:
  void BeginLine(size_t depth);

  bool is_pretty_ = false;
  size_t depth_ = 0;
  std::string text_ = "{";
};

}  // namespace helios
