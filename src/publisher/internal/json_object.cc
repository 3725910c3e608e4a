#include "publisher/internal/json_object.h"

#include "types/json/json.h"

namespace helios::publisher {

void JsonObject::Add(std::string_view name, std::string_view json) {
  if (text_.size() > 1) text_ += ',';
  text_ += NewLine(depth_ + 1);
  JsonEscape(name, &text_);
  text_ += is_pretty_ ? ": " : ":";
  text_ += json;
}

void JsonObject::AddList(std::string_view name, std::span<const std::string> items) {
  Add(name, "[");
  for (size_t i = 0; i < items.size(); ++i) {
    if (i > 0) text_ += is_pretty_ ? ", " : ",";
    text_ += items[i];
  }
  text_ += ']';
}

std::string JsonObject::Quoted(std::string_view text) {
  std::string json;
  JsonEscape(text, &json);
  return json;
}

}  // namespace helios::publisher
