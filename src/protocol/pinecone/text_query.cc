#include "protocol/pinecone/text_query.h"

#include <charconv>

#include "common/types/text.h"
#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kQueryDepthMax = 32;
constexpr size_t kQueryBytesMax = 16'384;
constexpr double kBoostMax = 1e6;

class QueryStringParser {
 public:
  explicit QueryStringParser(std::string_view query) : rest_(query) {}

  // Up to the end, or to the parenthesis that closes the group.
  Result<TextClause> ReadGroup(size_t depth) {
    if (depth > kQueryDepthMax) return Invalid("a query has at most {} levels", kQueryDepthMax);
    TextClause group;
    while (SkipSpaces() && rest_[0] != ')') {
      const bool is_first = group.parts.empty();
      const bool is_and = !is_first && (TakeOperator("AND") || TakeOperator("&&"));
      if (!is_first && !is_and && !TakeOperator("OR")) TakeOperator("||");
      HELIOS_TRY(TextClause part, ReadPart(depth));
      if (is_and) {
        for (TextClause* const side : {&group.parts.back(), &part}) {
          if (side->need == Need::kOptional) side->need = Need::kRequired;
        }
      }
      group.parts.push_back(std::move(part));
    }
    if (Take(')') != (depth > 0)) return Invalid("the parentheses of the query do not match");
    if (group.parts.empty()) return Invalid("the query, or a group in it, is empty");
    return group;
  }

 private:
  using Need = TextClause::Need;

  // False: nothing follows.
  bool SkipSpaces() {
    while (!rest_.empty() && IsSpace(rest_[0])) rest_.remove_prefix(1);
    return !rest_.empty();
  }

  bool Take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  static bool EndsWord(char c) {
    return IsSpace(c) || std::string_view("()\":^").find(c) != std::string_view::npos;
  }

  bool TakeOperator(std::string_view name) {
    if (!rest_.starts_with(name)) return false;
    if (rest_.size() > name.size() && !EndsWord(rest_[name.size()])) return false;
    rest_.remove_prefix(name.size());
    return true;
  }

  Result<std::string> ReadWord() {
    std::string word;
    while (!rest_.empty() && !EndsWord(rest_[0])) {
      if (std::string_view("*?~[]{}").find(rest_[0]) != std::string_view::npos ||
          (word.empty() && rest_[0] == '/')) {
        return Unsupported(fmt::format("\"{}\" in a query string", rest_[0]));
      }
      if (Take('\\') && rest_.empty()) break;
      word += rest_[0];
      rest_.remove_prefix(1);
    }
    if (word.empty()) return Invalid("the query lacks a word before \"{}\"", rest_);
    return word;
  }

  Result<std::string> ReadPhrase() {
    std::string phrase;
    while (!Take('"')) {
      Take('\\');
      if (rest_.empty()) return Invalid("a phrase of the query does not end");
      phrase += rest_[0];
      rest_.remove_prefix(1);
    }
    return phrase;
  }

  Result<TextClause> ReadValue(size_t depth) {
    if (Take('(')) return ReadGroup(depth + 1);
    TextClause value{.is_phrase = Take('"')};
    HELIOS_TRY(value.text, value.is_phrase ? ReadPhrase() : ReadWord());
    return value;
  }

  Result<TextClause> ReadPart(size_t depth) {
    SkipSpaces();
    Need need = Need::kOptional;
    if (Take('+')) {
      need = Need::kRequired;
    } else if (Take('-') || Take('!') || TakeOperator("NOT")) {
      need = Need::kForbidden;
    }
    SkipSpaces();
    HELIOS_TRY(TextClause part, ReadValue(depth));
    if (part.parts.empty() && !part.is_phrase && Take(':')) {
      std::string field = std::move(part.text);
      SkipSpaces();
      HELIOS_TRY(part, ReadValue(depth));
      part.field = std::move(field);
    }
    part.need = need;
    if (Take('^')) {
      const std::from_chars_result read =
          std::from_chars(rest_.data(), rest_.data() + rest_.size(), part.boost);
      if (read.ec != std::errc() || !(part.boost >= 0) || part.boost > kBoostMax) {
        return Invalid("a boost is a number from 0 to {}", kBoostMax);
      }
      rest_.remove_prefix(read.ptr - rest_.data());
    }
    return part;
  }

  std::string_view rest_;
};

}  // namespace

Result<TextClause> ParseQueryString(std::string_view query) {
  if (query.size() > kQueryBytesMax) return Invalid("a query has at most {} bytes", kQueryBytesMax);
  return QueryStringParser(query).ReadGroup(0);
}

}  // namespace helios::protocol::pinecone
