// Searches in texts as T-SQL makes them. Their last argument says whether case is ignored.

#include <algorithm>
#include <optional>
#include <vector>

#include "common/base/bounded_work.h"
#include "common/expr/kernel/mysql_letters.h"
#include "common/types/text.h"
#include "dialect/tsql/functions/kernels/families.h"

namespace helios::expr {
namespace {

std::string TSqlLetters(std::string_view text, bool folds) {
  return folds ? internal::FoldLetters(text, /*has_accents=*/true) : std::string(text);
}

// The pattern of LIKE: % _ [a-c] [^a-c]. Characters in UTF-8 compare as their numbers do.
class TSqlPattern {
 public:
  TSqlPattern(std::string_view pattern, std::string_view escape)
      : pattern_(pattern), escape_(escape) {}

  // Goes back only to the last %, so the steps are at most the product of both lengths.
  bool Fits(std::string_view text, StepCounter* steps) const {
    std::string_view pattern = pattern_, retry_text;
    std::optional<std::string_view> retry_pattern;
    while (true) {
      steps->Add(1);
      if (pattern.starts_with('%') && escape_ != "%") {
        pattern.remove_prefix(1);
        retry_pattern = pattern;
        retry_text = text;
        continue;
      }
      if (text.empty()) return pattern.empty();
      if (!pattern.empty() && TakesOne(Take(&text), &pattern, steps)) continue;
      if (!retry_pattern.has_value()) return false;
      Take(&retry_text);
      text = retry_text;
      pattern = *retry_pattern;
    }
  }

  static std::string_view Take(std::string_view* text) {
    const std::string_view first = text->substr(0, text->empty() ? 0 : Utf8CharBytes((*text)[0]));
    text->remove_prefix(first.size());
    return first;
  }

 private:
  bool TakesOne(std::string_view letter, std::string_view* pattern, StepCounter* steps) const {
    const std::string_view first = Take(pattern);
    if (first == escape_) return Take(pattern) == letter;
    if (first != "[") return first == "_" || first == letter;
    const bool is_negated = pattern->starts_with('^');
    if (is_negated) pattern->remove_prefix(1);
    bool is_among = false;
    while (!pattern->empty() && !pattern->starts_with(']')) {
      steps->Add(1);
      std::string_view low = Take(pattern);
      if (low == escape_ && !pattern->starts_with(']')) low = Take(pattern);
      std::string_view high = low;
      if (pattern->size() > 1 && (*pattern)[0] == '-' && (*pattern)[1] != ']') {
        pattern->remove_prefix(1);
        high = Take(pattern);
      }
      is_among |= letter >= low && letter <= high;
    }
    return !Take(pattern).empty() && is_among != is_negated;
  }

  const std::string_view pattern_;
  const std::string_view escape_;
};

bool TSqlLike(std::string_view text, std::string_view pattern, std::string_view escape,
              bool folds) {
  StepCounter steps;
  return TSqlPattern(TSqlLetters(pattern, folds), TSqlLetters(escape, folds))
      .Fits(TSqlLetters(text, folds), &steps);
}

int32_t TSqlPatternIndex(std::string_view written, std::string_view whole, bool folds) {
  const size_t begin = std::min(written.find_first_not_of('%'), written.size());
  const std::string letters = TSqlLetters(whole, folds);
  const std::string rest = TSqlLetters(written.substr(begin), folds);
  if (begin > 0 && rest.empty()) return 1;
  const TSqlPattern pattern(rest, "");
  StepCounter steps;
  std::string_view text = letters;
  for (int32_t index = 1;; ++index) {
    if (pattern.Fits(text, &steps)) return index;
    if (begin == 0 || TSqlPattern::Take(&text).empty()) return 0;
  }
}

// The first place from byte `from` on, or npos.
size_t FindTSqlLetters(std::string_view text, std::string_view wanted, size_t from) {
  StepCounter steps;
  for (size_t at = text.find(wanted[0], from); at != text.npos; at = text.find(wanted[0], at + 1)) {
    steps.Add(1 + wanted.size() / 64);
    if (text.substr(at).starts_with(wanted)) return at;
  }
  return std::string_view::npos;
}

int32_t TSqlCharIndex(std::string_view wanted, std::string_view whole, int32_t start, bool folds) {
  if (wanted.empty()) return 0;
  const std::string text = TSqlLetters(whole, folds);
  const size_t at =
      FindTSqlLetters(text, TSqlLetters(wanted, folds), Utf8Offset(text, std::max(start, 1) - 1));
  return at == std::string::npos ? 0 : static_cast<int32_t>(Utf8Length(text.substr(0, at))) + 1;
}

Result<std::string> TSqlReplace(std::string_view text, std::string_view from, std::string_view to,
                                bool folds) {
  constexpr size_t kResultBytesMax = size_t{256} << 20;
  if (from.empty()) return std::string(text);
  // Folded letters are as many as the text's, but may have other sizes.
  const std::string letters = TSqlLetters(text, folds), wanted = TSqlLetters(from, folds);
  const size_t wanted_count = Utf8Length(wanted);
  std::string result;
  for (size_t begin = 0, at = 0; (at = FindTSqlLetters(letters, wanted, begin)) != letters.npos;
       begin = at + wanted.size()) {
    const size_t kept =
        Utf8Offset(text, Utf8Length(std::string_view(letters).substr(begin, at - begin)));
    result.append(text.substr(0, kept)).append(to);
    text.remove_prefix(kept);
    text.remove_prefix(Utf8Offset(text, wanted_count));
    if (result.size() > kResultBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded).Message("requested length too large");
    }
  }
  return result.append(text);
}

// Of server.database.schema.object, counted from the end.
std::optional<std::string> TSqlNamePart(std::string_view name, int32_t part) {
  constexpr size_t kPartsMax = 4;
  std::vector<std::string> parts(1);
  char end = '\0';
  for (size_t i = 0; i < name.size() && parts.size() <= kPartsMax; ++i) {
    const char c = name[i];
    if (end == '\0' && c == '.') {
      parts.emplace_back();
    } else if (end == '\0' && parts.back().empty() && (c == '[' || c == '"')) {
      end = c == '[' ? ']' : '"';
    } else if (c != end) {
      parts.back() += c;
    } else if (i + 1 < name.size() && name[i + 1] == end) {
      parts.back() += name[i++];
    } else {
      end = '\0';
    }
  }
  if (end != '\0' || parts.size() > kPartsMax || part < 1 || std::cmp_greater(part, parts.size()) ||
      parts[parts.size() - part].empty()) {
    return std::nullopt;
  }
  return parts[parts.size() - part];
}

}  // namespace

std::span<const KernelEntry> TSqlTextKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"tsql_like", Map<TSqlLike>},           {"tsql_patindex", Map<TSqlPatternIndex>},
      {"tsql_charindex", Map<TSqlCharIndex>}, {"tsql_replace", Map<TSqlReplace>},
      {"tsql_name_part", Map<TSqlNamePart>},
  };
  return kKernels;
}

}  // namespace helios::expr
