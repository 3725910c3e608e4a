#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace helios::publisher {

// Writes a JSON object member by member, laid out as wal2json does. Values are JSON already.
class JsonObject {
 public:
  // `depth`: by how many tabs its braces are indented, if it `is_pretty`.
  explicit JsonObject(bool is_pretty = false, size_t depth = 0)
      : is_pretty_(is_pretty), depth_(depth) {}

  void Add(std::string_view name, std::string_view json);
  void AddText(std::string_view name, std::string_view text) { Add(name, Quoted(text)); }
  void AddList(std::string_view name, std::span<const std::string> items);

  // What has been written, without the closing brace.
  const std::string& unfinished() const { return text_; }
  std::string Finish() const { return text_ + NewLine(depth_) + "}"; }

  static std::string Quoted(std::string_view text);

 private:
  std::string NewLine(size_t depth) const {
    return is_pretty_ ? "\n" + std::string(depth, '\t') : "";
  }

  const bool is_pretty_;
  const size_t depth_;
  std::string text_ = "{";
};

}  // namespace helios::publisher
