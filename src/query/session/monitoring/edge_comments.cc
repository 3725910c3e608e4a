#include "query/session/monitoring/edge_comments.h"

#include "common/base/ascii.h"

namespace helios::compute {
namespace {

// The comment that the text begins with. It begins with a letter, so it is no hint and no code for
// some versions. It has no line break, so no other kind of comment ends inside it.
std::string_view FirstComment(std::string_view text) {
  if (!text.starts_with("/*")) return {};
  const size_t end = text.find("*/", 2);
  if (end == std::string_view::npos || !IsAsciiLetter(text[text.find_first_not_of(' ', 2)])) {
    return {};
  }
  const std::string_view comment = text.substr(0, end + 2);
  return comment.find_first_of("\r\n") == std::string_view::npos ? comment : std::string_view();
}

std::string_view LastComment(std::string_view text) {
  while (text.ends_with(';') || text.ends_with(' ') || text.ends_with('\n')) text.remove_suffix(1);
  if (!text.ends_with("*/")) return {};
  const size_t begin = text.rfind("/*");
  if (begin == std::string_view::npos) return {};
  const std::string_view comment = FirstComment(text.substr(begin));
  return begin + comment.size() == text.size() ? comment : std::string_view();
}

std::string_view TraceParentIn(std::string_view comment) {
  constexpr std::string_view kKey = "traceparent='";
  const size_t at = comment.find(kKey);
  if (at == std::string_view::npos) return {};
  comment.remove_prefix(at + kKey.size());
  return comment.substr(0, comment.find('\''));
}

}  // namespace

std::string_view WithoutLastComment(std::string_view text) {
  const std::string_view comment = LastComment(text);
  return comment.empty() ? text : text.substr(0, static_cast<size_t>(comment.data() - text.data()));
}

std::string_view FindTraceParent(std::string_view text) {
  const std::string_view last = TraceParentIn(LastComment(text));
  return last.empty() ? TraceParentIn(FirstComment(text)) : last;
}

}  // namespace helios::compute
