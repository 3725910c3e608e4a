// MySQL's searches in texts. They take letters for the same whose case or accents differ, as its
// default collation does.

#include <algorithm>

#include "expr/internal/families.h"
#include "expr/internal/find_text.h"
#include "expr/internal/mysql_families.h"
#include "expr/internal/mysql_letters.h"
#include "expr/internal/regex.h"
#include "types/array.h"
#include "types/text.h"

namespace helios::expr {
namespace {

std::string Fold(std::string_view text) { return internal::FoldLetters(text); }

int64_t LocateFrom(std::string_view part, std::string_view text, int64_t from) {
  if (from < 1 || from > static_cast<int64_t>(Utf8Length(text)) + 1) return 0;
  const std::string folded = Fold(text);
  const size_t begin = Utf8Offset(folded, static_cast<size_t>(from - 1));
  const size_t found = FindText(std::string_view(folded).substr(begin), Fold(part));
  if (found == std::string_view::npos) return 0;
  return static_cast<int64_t>(Utf8Length(std::string_view(folded).substr(0, begin + found))) + 1;
}
int64_t Locate(std::string_view part, std::string_view text) { return LocateFrom(part, text, 1); }
int64_t Instr(std::string_view text, std::string_view part) { return LocateFrom(part, text, 1); }

int64_t Strcmp(std::string_view left, std::string_view right) {
  const int order = Fold(left).compare(Fold(right));
  return order < 0 ? -1 : order > 0 ? 1 : 0;
}

// Position in a list with commas.
int64_t FindInSet(std::string_view text, std::string_view list) {
  if (list.empty() || text.find(',') != std::string_view::npos) return 0;
  const std::string wanted = Fold(text), folded = Fold(list);
  int64_t position = 1;
  for (std::string_view rest = folded;; ++position) {
    const size_t comma = rest.find(',');
    if (rest.substr(0, comma) == wanted) return position;
    if (comma == std::string_view::npos) return 0;
    rest.remove_prefix(comma + 1);
  }
}

// FIELD('b', 'a', 'b'): not strict, since NULL is found nowhere.
Status Field(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    int64_t position = 0;
    if (!AnyNull(arguments.first(2), row)) {
      const std::string wanted = Fold(arguments[0]->View(row));
      const ArrayReader list(arguments[1]->View(row));
      for (uint32_t i = 0; i < list.size() && position == 0; ++i) {
        if (!list.IsNull(i) && Fold(list.Bytes(i)) == wanted) position = int64_t{i} + 1;
      }
    }
    out->Set<int64_t>(row, position);
  }
  return Status::Ok();
}

std::optional<std::string_view> Elt(int64_t position, const ArrayReader& list) {
  if (position < 1 || position > int64_t{list.size()}) return std::nullopt;
  const auto index = static_cast<uint32_t>(position - 1);
  if (list.IsNull(index)) return std::nullopt;
  return list.Bytes(index);
}
Status EltKernel(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return internal::ForValidRows(row_count, *out, [&](size_t row, StepCounter*) {
    return StoreResult(Elt(arguments[0]->At<int64_t>(row), ArrayReader(arguments[1]->View(row))),
                       out, row);
  });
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
  for (const char c : Fold(text)) {
    const char sound = SoundOf(c);
    if (sound == '\0') continue;
    if (out.empty()) {
      out.push_back(static_cast<char>(c - 32));
    } else if (sound != '0' && sound != last) {
      out.push_back(sound);
    }
    last = sound;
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

Result<const Regex*> GetRegex(FunctionCall& call, std::string_view pattern,
                              std::string_view options) {
  RegexFlags flags = {.ignore_case = true, .dot_excludes_newline = true};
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
  return CallState<RegexCache>(call).Get(ToOurs(pattern), flags);
}

Result<bool> RegexpLikeWith(FunctionCall& call, std::string_view text, std::string_view pattern,
                            std::string_view options) {
  HELIOS_TRY(const Regex* regex, GetRegex(call, pattern, options));
  return regex->Matches(text);
}
Result<bool> RegexpLike(FunctionCall& call, std::string_view text, std::string_view pattern) {
  return RegexpLikeWith(call, text, pattern, "");
}

// The match with this number, from 1; empty: there is none.
Result<std::vector<RegexSpan>> FindMatch(FunctionCall& call, std::string_view text,
                                         std::string_view pattern, int64_t from,
                                         int64_t occurrence) {
  HELIOS_TRY(const Regex* regex, GetRegex(call, pattern, ""));
  const size_t begin = Utf8Offset(text, static_cast<size_t>(std::max<int64_t>(from, 1) - 1));
  HELIOS_TRY(auto matches, FindRegexMatches(*regex, text, begin, /*global=*/true,
                                            /*ignore_empty_at_ends=*/false));
  const auto index = static_cast<size_t>(std::max<int64_t>(occurrence, 1) - 1);
  return index < matches.size() ? std::move(matches[index]) : std::vector<RegexSpan>();
}

Result<std::optional<std::string>> RegexpSubstrAt(FunctionCall& call, std::string_view text,
                                                  std::string_view pattern, int64_t from,
                                                  int64_t occurrence) {
  HELIOS_TRY(const std::vector<RegexSpan> match, FindMatch(call, text, pattern, from, occurrence));
  if (match.empty()) return std::optional<std::string>();
  const auto begin = static_cast<size_t>(match[0].begin), end = static_cast<size_t>(match[0].end);
  return std::optional<std::string>(text.substr(begin, end - begin));
}
Result<std::optional<std::string>> RegexpSubstr(FunctionCall& call, std::string_view text,
                                                std::string_view pattern) {
  return RegexpSubstrAt(call, text, pattern, 1, 1);
}

Result<int64_t> RegexpInstr(FunctionCall& call, std::string_view text, std::string_view pattern) {
  HELIOS_TRY(const std::vector<RegexSpan> match, FindMatch(call, text, pattern, 1, 1));
  if (match.empty()) return int64_t{0};
  return static_cast<int64_t>(Utf8Length(text.substr(0, static_cast<size_t>(match[0].begin)))) + 1;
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

Result<std::string> RegexpReplace(FunctionCall& call, std::string_view text,
                                  std::string_view pattern, std::string_view with) {
  HELIOS_TRY(const Regex* regex, GetRegex(call, pattern, ""));
  HELIOS_TRY(const auto matches, FindRegexMatches(*regex, text, 0, /*global=*/true,
                                                  /*ignore_empty_at_ends=*/false));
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
    {"mysql_locate", Map<Locate>},
    {"mysql_locate_from", Map<LocateFrom>},
    {"mysql_instr", Map<Instr>},
    {"mysql_strcmp", Map<Strcmp>},
    {"mysql_find_in_set", Map<FindInSet>},
    {"mysql_field", Field},
    {"mysql_elt", EltKernel},
    {"mysql_soundex", Map<Soundex>},
    {"mysql_regexp_like", Map<RegexpLike>},
    {"mysql_regexp_like_with", Map<RegexpLikeWith>},
    {"mysql_regexp_substr", Map<RegexpSubstr>},
    {"mysql_regexp_substr_at", Map<RegexpSubstrAt>},
    {"mysql_regexp_instr", Map<RegexpInstr>},
    {"mysql_regexp_replace", Map<RegexpReplace>},
};

}  // namespace

std::span<const KernelEntry> MySqlTextSearchKernels() { return kEntries; }

}  // namespace helios::expr
