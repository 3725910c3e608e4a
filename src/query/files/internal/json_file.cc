#include "query/files/internal/json_file.h"

#include <algorithm>

namespace helios::files {

namespace {

constexpr size_t kJsonPartBytes = 512 << 10;
constexpr size_t kJsonValueBytesMax = size_t{256} << 20;

// Behind the value that begins at `at`; npos: the text ends before.
size_t FindValueEnd(std::string_view text, size_t at) {
  if (text[at] != '{' && text[at] != '[' && text[at] != '"')
    return text.find_first_of(" \t\r\n,]", at + 1);
  for (size_t depth = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      for (++at; at < text.size() && text[at] != '"'; ++at) at += text[at] == '\\' ? 1 : 0;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      --depth;
    }
    if (depth == 0 && at < text.size()) return at + 1;
  }
  return std::string_view::npos;
}

}  // namespace

size_t JsonPart::LineAt(size_t position) const {
  return first_line + std::ranges::count(std::string_view(text).substr(0, position), '\n');
}

Status JsonFile::Split(JsonPart* part, size_t* at) {
  using enum Place;
  const std::string_view text = part->text;
  for (; (*at = std::min(text.find_first_not_of(" \t\r\n", *at), text.size())) < text.size();
       ++*at) {
    const char c = text[*at];
    if (place_ == kStart && c == '[') {
      place_ = kAfterBracket;
    } else if (place_ == kAfterElement && c == ',') {
      place_ = kAfterComma;
    } else if ((place_ == kAfterElement || place_ == kAfterBracket) && c == ']') {
      place_ = kAfterArray;
    } else if (place_ == kAfterElement || place_ == kAfterArray) {
      return Error(ErrorCode::kBadCopyFileFormat)
          .Message("line {} of \"{}\" {}", part->LineAt(*at), path_,
                   place_ == kAfterArray ? "goes on behind the array" : "lacks a comma");
    } else {
      const size_t end = FindValueEnd(text, *at);
      if (end == std::string_view::npos) break;
      part->values.push_back({*at, end});
      *at = end - 1;
      place_ = place_ == kStart || place_ == kSequence ? kSequence : kAfterElement;
    }
  }
  return Status::Ok();
}

Result<JsonPart> JsonFile::NextPart() {
  JsonPart part{.text = std::exchange(rest_, ""), .first_line = next_line_};
  size_t at = 0;
  for (bool more = true; more && part.values.empty() && part.text.size() < kJsonValueBytesMax;) {
    HELIOS_TRY(more, source_->Read(std::max(kJsonPartBytes, part.text.size()), &part.text));
    if (!more) part.text.push_back(' ');  // It ends a number.
    HELIOS_TRY(Split(&part, &at));
  }
  next_line_ = part.LineAt(at);
  const bool is_closed =
      place_ == Place::kStart || place_ == Place::kSequence || place_ == Place::kAfterArray;
  if (part.values.empty() && (at < part.text.size() || at >= kJsonValueBytesMax || !is_closed)) {
    return Error(ErrorCode::kBadCopyFileFormat)
        .Message("the JSON value at line {} of \"{}\" does not end", next_line_, path_)
        .Hint("The file may be cut off. A row has at most {} MB.", kJsonValueBytesMax >> 20);
  }
  rest_ = part.text.substr(at);
  return part;
}

}  // namespace helios::files
