#include "common/types/internal/quoted_text.h"

#include <algorithm>

namespace helios {
namespace {

constexpr size_t kTextBytesMax = (size_t{1} << 30) - 1;

bool NeedsEscape(char c) { return c == '"' || c == '\\'; }

}  // namespace

Status AppendInQuotes(std::string_view text, Escape escape, std::string* out) {
  const auto escape_count = static_cast<size_t>(std::ranges::count_if(text, NeedsEscape));
  if (out->size() + text.size() + escape_count + 2 > kTextBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("value is longer than {} bytes as text", kTextBytesMax);
  }
  out->push_back('"');
  for (const char c : text) {
    if (NeedsEscape(c)) out->push_back(escape == Escape::kDoubled ? c : '\\');
    out->push_back(c);
  }
  out->push_back('"');
  return Status::Ok();
}

}  // namespace helios
