#include "common/base/json_writer.h"

#include <fmt/format.h>

#include <utility>

namespace helios {

void JsonEscape(std::string_view text, std::string* out) {
  out->push_back('"');
  for (char c : text) {
    switch (c) {
      case '\b':
        out->append("\\b");
        break;
      case '\f':
        out->append("\\f");
        break;
      case '\n':
        out->append("\\n");
        break;
      case '\r':
        out->append("\\r");
        break;
      case '\t':
        out->append("\\t");
        break;
      case '"':
        out->append("\\\"");
        break;
      case '\\':
        out->append("\\\\");
        break;
      default:
        if (static_cast<unsigned char>(c) < 0x20) {
          out->append(fmt::format("\\u{:04x}", static_cast<unsigned char>(c)));
        } else {
          out->push_back(c);
        }
    }
  }
  out->push_back('"');
}

std::string JsonString(std::string_view text) {
  std::string out;
  JsonEscape(text, &out);
  return out;
}

std::string JsonArray(std::span<const std::string> values) {
  return fmt::format("[{}]", fmt::join(values, ","));
}

void JsonBuilder::BeginLine(size_t depth) {
  if (is_pretty_) text_.append("\n").append(depth, '\t');
}

JsonBuilder& JsonBuilder::Raw(std::string_view key, std::string_view json) {
  if (text_.size() > 1) text_ += ',';
  BeginLine(depth_ + 1);
  JsonEscape(key, &text_);
  text_.append(is_pretty_ ? ": " : ":").append(json);
  return *this;
}

JsonBuilder& JsonBuilder::List(std::string_view key, std::span<const std::string> values) {
  return Raw(key, fmt::format("[{}]", fmt::join(values, is_pretty_ ? ", " : ",")));
}

std::string JsonBuilder::Finish() {
  BeginLine(depth_);
  text_.push_back('}');
  return std::move(text_);
}

}  // namespace helios
