// MySQL's searches in texts. They take letters for the same whose case or accents differ, as its
// default collation does. Each has an exact twin for binary strings and binary collations.

#include <algorithm>
#include <ranges>

#include "common/base/error_reasons.h"
#include "common/expr/kernel/families.h"
#include "common/expr/kernel/find_text.h"
#include "common/expr/kernel/mysql_letters.h"
#include "common/expr/kernel/regex.h"
#include "common/types/text.h"
#include "dialect/mysql/functions/kernels/families.h"

namespace helios::expr {
namespace {

template <bool kIsExact>
std::string Letters(std::string_view text) {
  return kIsExact ? std::string(text) : internal::FoldLetters(text);
}

// LOCATE(part, text[, from])
template <bool kIsExact>
int64_t Locate(const ArgumentRow& row) {
  const bool are_bytes = row.type(0).oid == type_oid::kBytea;
  const auto length = [are_bytes](std::string_view text) {
    return static_cast<int64_t>(are_bytes ? text.size() : Utf8Length(text));
  };
  const std::string letters = Letters<kIsExact>(row.Text(1));
  const std::string_view text = letters;
  const int64_t from = row.NumberOr(2, 1);
  if (from < 1 || from > length(text) + 1) return 0;
  const auto skipped = static_cast<size_t>(from - 1);
  const size_t begin = are_bytes ? skipped : Utf8Offset(text, skipped);
  const size_t found = FindText(text.substr(begin), Letters<kIsExact>(row.Text(0)));
  return found == std::string_view::npos ? 0 : length(text.substr(0, begin + found)) + 1;
}

// Position in a list with commas.
template <bool kIsExact>
int64_t FindInSet(std::string_view text, std::string_view list) {
  if (list.empty() || text.find(',') != std::string_view::npos) return 0;
  const std::string wanted = Letters<kIsExact>(text), folded = Letters<kIsExact>(list);
  int64_t position = 1;
  for (std::string_view rest = folded;; ++position) {
    const size_t comma = rest.find(',');
    if (rest.substr(0, comma) == wanted) return position;
    if (comma == std::string_view::npos) return 0;
    rest.remove_prefix(comma + 1);
  }
}

// The number of a SET: a bit for each of the members that the value has.
int64_t SetBits(std::string_view value, std::string_view members) {
  uint64_t bits = 0;
  for (const auto member : std::views::split(value, ',')) {
    const int64_t position = FindInSet<true>({member.begin(), member.end()}, members);
    if (position > 0 && position <= 64) bits |= uint64_t{1} << (position - 1);
  }
  return static_cast<int64_t>(bits);
}

// FIELD('b', 'a', 'b'), of arguments that all have one type. NULL is found nowhere.
template <bool kIsExact>
int64_t Field(const ArgumentRow& row) {
  if (row.IsNull(0)) return 0;
  const auto find = [&row](const auto& value_at) -> int64_t {
    const auto wanted = value_at(0);
    for (size_t i = 1; i < row.size(); ++i) {
      if (!row.IsNull(i) && value_at(i) == wanted) return static_cast<int64_t>(i);
    }
    return 0;
  };
  switch (row.type(0).oid) {
    case type_oid::kInt8:
      return find([&row](size_t i) { return row.At<int64_t>(i); });
    case type_oid::kNumeric:
      return find([&row](size_t i) { return row.At<Numeric>(i); });
    case type_oid::kFloat8:
      return find([&row](size_t i) { return row.At<double>(i); });
    default:
      return find([&row](size_t i) { return Letters<kIsExact>(row.Text(i)); });
  }
}

bool LikeBytes(std::string_view bytes, std::string_view pattern) {
  return FitsLikePattern(bytes, pattern, '\\', /*are_bytes=*/true);
}

// --- soundex

char SoundOf(char c) {
  //                                 ABCDEFGHIJKLMNOPQRSTUVWXYZ
  constexpr std::string_view kSounds = "01230120022455012623010202";
  return c >= 'a' && c <= 'z' ? kSounds[static_cast<size_t>(c - 'a')] : '\0';
}

// As long as the word has sounds, and four characters at least.
std::string Soundex(std::string_view text) {
  std::string out;
  char last = '\0';
  for (const char c : internal::FoldLetters(text)) {
    const char sound = SoundOf(c);
    if (sound == '\0') continue;
    if (out.empty()) {
      out.push_back(static_cast<char>(c - 32));
    } else if (sound != '0' && sound != last) {
      out.push_back(sound);
    }
    if (sound != '0') last = sound;
  }
  if (!out.empty() && out.size() < 4) out.resize(4, '0');
  return out;
}

// --- regular expressions

// MySQL's are ICU's, where \b is the end of a word, and ours are PostgreSQL's.
std::string ToOurs(std::string_view pattern) {
  std::string out;
  for (size_t at = 0; at < pattern.size(); ++at) {
    out.push_back(pattern[at]);
    if (pattern[at] != '\\' || at + 1 == pattern.size()) continue;
    const char escaped = pattern[++at];
    out.push_back(escaped == 'b' ? 'y' : escaped == 'B' ? 'Y' : escaped);
  }
  return out;
}

// The options are the argument at this place, if the call has so many.
Result<const Regex*> GetRegex(const ArgumentRow& row, size_t options_index, bool is_exact) {
  const std::string_view options = row.TextOr(options_index, "");
  RegexFlags flags = {.ignore_case = !is_exact, .dot_excludes_newline = true};
  for (const char c : options) {
    if (c == 'c') flags.ignore_case = false;
    if (c == 'i') flags.ignore_case = true;
    if (c == 'm') flags.anchors_match_lines = true;
    if (c == 'n') flags.dot_excludes_newline = false;
    if (std::string_view("cimnu").find(c) == std::string_view::npos) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("Invalid match mode flag in regular expression.");
    }
  }
  return CallState<RegexCache>(row.call).Get(ToOurs(row.Text(1)), flags);
}

// REGEXP_LIKE(text, pattern[, options])
template <bool kIsExact>
Result<bool> RegexpLike(const ArgumentRow& row) {
  HELIOS_TRY(const Regex* regex, GetRegex(row, 2, kIsExact));
  return regex->Matches(row.Text(0));
}

using Matches = std::vector<std::vector<RegexSpan>>;

// The matches from character `from` on. Only that with the number `occurrence`, unless this is 0.
Result<Matches> FindMatches(const Regex& regex, std::string_view text, int64_t from,
                            int64_t occurrence) {
  if (from < 1 || from > static_cast<int64_t>(Utf8Length(text)) + 1) {
    return Error(ErrorCode::kSubstringError, ErrorReason::kSearchStartOutOfBounds)
        .Message("Index out of bounds in regular expression search.");
  }
  const size_t begin = Utf8Offset(text, static_cast<size_t>(from - 1));
  HELIOS_TRY(Matches matches, FindRegexMatches(regex, text, begin, /*global=*/occurrence != 1,
                                               /*ignore_empty_at_ends=*/false));
  if (occurrence == 0) return matches;
  if (static_cast<size_t>(occurrence) > matches.size()) return Matches();
  return Matches{std::move(matches[static_cast<size_t>(occurrence - 1)])};
}
Result<Matches> FindOneMatch(const ArgumentRow& row, size_t options_index, bool is_exact) {
  HELIOS_TRY(const Regex* regex, GetRegex(row, options_index, is_exact));
  return FindMatches(*regex, row.Text(0), row.NumberOr(2, 1),
                     std::max<int64_t>(row.NumberOr(3, 1), 1));
}

// REGEXP_SUBSTR(text, pattern[, from, occurrence, options])
template <bool kIsExact>
Result<std::optional<std::string>> RegexpSubstr(const ArgumentRow& row) {
  HELIOS_TRY(const Matches matches, FindOneMatch(row, 4, kIsExact));
  if (matches.empty()) return std::optional<std::string>();
  const auto [begin, end] = matches[0][0];
  return std::optional<std::string>(
      row.Text(0).substr(static_cast<size_t>(begin), static_cast<size_t>(end - begin)));
}

// REGEXP_INSTR(text, pattern[, from, occurrence, tells the end, options])
template <bool kIsExact>
Result<int64_t> RegexpInstr(const ArgumentRow& row) {
  HELIOS_TRY(const Matches matches, FindOneMatch(row, 5, kIsExact));
  if (matches.empty()) return int64_t{0};
  const int64_t at = row.NumberOr(4, 0) == 0 ? matches[0][0].begin : matches[0][0].end;
  return static_cast<int64_t>(Utf8Length(row.Text(0).substr(0, static_cast<size_t>(at)))) + 1;
}

// $1 in the replacement is the first group.
void AppendReplacement(std::string_view text, std::string_view with,
                       const std::vector<RegexSpan>& match, std::string* out) {
  for (size_t at = 0; at < with.size(); ++at) {
    if (with[at] == '\\' && at + 1 < with.size()) {
      out->push_back(with[++at]);
      continue;
    }
    const bool is_group =
        with[at] == '$' && at + 1 < with.size() && with[at + 1] >= '0' && with[at + 1] <= '9';
    if (!is_group) {
      out->push_back(with[at]);
      continue;
    }
    const auto group = static_cast<size_t>(with[++at] - '0');
    if (group >= match.size() || match[group].begin < 0) continue;
    out->append(text.substr(static_cast<size_t>(match[group].begin),
                            static_cast<size_t>(match[group].end - match[group].begin)));
  }
}

// REGEXP_REPLACE(text, pattern, replacement[, from, occurrence, options])
template <bool kIsExact>
Result<std::string> RegexpReplace(const ArgumentRow& row) {
  const std::string_view text = row.Text(0), with = row.Text(2);
  HELIOS_TRY(const Regex* regex, GetRegex(row, 5, kIsExact));
  HELIOS_TRY(const Matches matches, FindMatches(*regex, text, row.NumberOr(3, 1),
                                                std::max<int64_t>(row.NumberOr(4, 0), 0)));
  std::string out;
  size_t end = 0;
  for (const std::vector<RegexSpan>& match : matches) {
    out += text.substr(end, static_cast<size_t>(match[0].begin) - end);
    AppendReplacement(text, with, match, &out);
    end = static_cast<size_t>(match[0].end);
  }
  return out.append(text.substr(end));
}

constexpr KernelEntry kEntries[] = {
    {"mysql_locate", MapRow<Locate<false>>},
    {"mysql_locate_exact", MapRow<Locate<true>>},
    {"mysql_find_in_set", Map<FindInSet<false>>},
    {"mysql_find_in_set_exact", Map<FindInSet<true>>},
    {"mysql_set_bits", Map<SetBits>},
    {"mysql_field", MapRow<Field<false>>},
    {"mysql_field_exact", MapRow<Field<true>>},
    {"mysql_regexp_like", MapRow<RegexpLike<false>>},
    {"mysql_regexp_like_exact", MapRow<RegexpLike<true>>},
    {"mysql_regexp_substr", MapRow<RegexpSubstr<false>>},
    {"mysql_regexp_substr_exact", MapRow<RegexpSubstr<true>>},
    {"mysql_regexp_instr", MapRow<RegexpInstr<false>>},
    {"mysql_regexp_instr_exact", MapRow<RegexpInstr<true>>},
    {"mysql_regexp_replace", MapRow<RegexpReplace<false>>},
    {"mysql_regexp_replace_exact", MapRow<RegexpReplace<true>>},
    {"mysql_like_bytes", Map<LikeBytes>},
    {"mysql_soundex", Map<Soundex>},
};

}  // namespace

// After a mismatch the last % takes one character more.
bool FitsLikePattern(std::string_view text, std::string_view pattern, char escape, bool are_bytes) {
  const auto width = [&](size_t at) {
    return are_bytes ? 1 : Utf8CharBytes(static_cast<uint8_t>(text[at]));
  };
  constexpr size_t kNone = std::string_view::npos;
  size_t at = 0, place = 0, retry_at = 0, retry_place = kNone;
  StepCounter steps;
  while (at < text.size()) {
    steps.Add(1);
    const bool has_more = place < pattern.size();
    const size_t escaped = place + 1 < pattern.size() && pattern[place] == escape ? 1 : 0;
    if (has_more && escaped == 0 && pattern[place] == '%') {
      retry_place = ++place;
      retry_at = at;
    } else if (has_more && escaped == 0 && pattern[place] == '_') {
      at += width(at);
      ++place;
    } else if (has_more && pattern[place + escaped] == text[at]) {
      ++at;
      place += escaped + 1;
    } else if (retry_place != kNone) {
      retry_at += width(retry_at);
      at = retry_at;
      place = retry_place;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('%', place) == kNone;
}

std::span<const KernelEntry> MySqlTextSearchKernels() { return kEntries; }

}  // namespace helios::expr
