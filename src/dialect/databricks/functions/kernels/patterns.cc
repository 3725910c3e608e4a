// Spark's functions over Java's regular expressions.
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/expr/kernel/regex.h"
#include "common/types/array.h"
#include "common/types/text.h"
#include "dialect/common/functions/kernels/families.h"
#include "dialect/databricks/functions/kernels/families.h"

namespace helios::expr {
namespace {

using Match = std::vector<RegexSpan>;

struct CompiledPattern {
  std::string text;
  std::unique_ptr<Regex> regex;
};

Result<std::vector<Match>> FindMatches(FunctionCall& call, std::string_view text,
                                       std::string_view pattern, bool wants_all) {
  auto& compiled = CallState<CompiledPattern>(call);
  if (compiled.regex == nullptr || compiled.text != pattern) {
    HELIOS_TRY(compiled.regex, Regex::CompileJava(pattern));
    compiled.text = pattern;
  }
  return FindRegexMatches(*compiled.regex, text, 0, wants_all, /*ignore_empty_at_ends=*/false);
}

std::string_view Between(std::string_view text, int64_t begin, int64_t end) {
  return begin < 0 ? "" : text.substr(static_cast<size_t>(begin), static_cast<size_t>(end - begin));
}

Result<std::string_view> GroupOf(std::string_view text, const Match& match, int32_t group) {
  if (group < 0 || group >= std::ssize(match))
    return Error(ErrorCode::kInvalidParameterValue).Message("the pattern has no group {}", group);
  return Between(text, match[group].begin, match[group].end);
}

Result<int32_t> PositionOfMatch(FunctionCall& call, std::string_view text,
                                std::string_view pattern) {
  HELIOS_TRY(const auto matches, FindMatches(call, text, pattern, /*wants_all=*/false));
  return matches.empty()
             ? 0
             : static_cast<int32_t>(Utf8Length(Between(text, 0, matches[0][0].begin)) + 1);
}

Result<std::string> ExtractGroup(FunctionCall& call, std::string_view text,
                                 std::string_view pattern, int32_t group) {
  HELIOS_TRY(const auto matches, FindMatches(call, text, pattern, /*wants_all=*/false));
  if (matches.empty()) return std::string();
  HELIOS_TRY(const std::string_view found, GroupOf(text, matches[0], group));
  return std::string(found);
}

Result<std::string> ExtractGroups(FunctionCall& call, std::string_view text,
                                  std::string_view pattern, int32_t group) {
  HELIOS_TRY(const auto matches, FindMatches(call, text, pattern, /*wants_all=*/true));
  ArrayBuilder groups(type_oid::kText);
  for (const Match& match : matches) {
    HELIOS_TRY(const std::string_view found, GroupOf(text, match, group));
    groups.AddBytes(found);
  }
  return groups.Finish();
}

// $1 is a group, with as many digits as name one. A backslash quotes the next character.
Status AppendReplacement(std::string_view text, const Match& match, std::string_view replacement,
                         std::string* out) {
  const auto digit_at = [&](size_t at) {
    return at < replacement.size() && replacement[at] >= '0' && replacement[at] <= '9'
               ? replacement[at] - '0'
               : -1;
  };
  for (size_t at = 0; at < replacement.size(); ++at) {
    const char c = replacement[at];
    if ((c == '\\' && at + 1 == replacement.size()) || (c == '$' && digit_at(at + 1) < 0)) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("invalid replacement \"{}\"", replacement);
    }
    if (c != '$') {
      out->push_back(c == '\\' ? replacement[++at] : c);
      continue;
    }
    int32_t group = digit_at(++at);
    while (digit_at(at + 1) >= 0 && group * 10 + digit_at(at + 1) < std::ssize(match))
      group = group * 10 + digit_at(++at);
    HELIOS_TRY(const std::string_view found, GroupOf(text, match, group));
    out->append(found);
  }
  return Status::Ok();
}

Result<std::string> ReplaceMatches(FunctionCall& call, std::string_view text,
                                   std::string_view pattern, std::string_view replacement,
                                   int32_t position) {
  if (position < 1)
    return Error(ErrorCode::kInvalidParameterValue).Message("the position must be positive");
  std::string out(text.substr(0, Utf8Offset(text, static_cast<size_t>(position) - 1)));
  text.remove_prefix(out.size());
  if (position > 1 && text.empty()) return out;
  HELIOS_TRY(const auto matches, FindMatches(call, text, pattern, /*wants_all=*/true));
  int64_t end = 0;
  for (const Match& match : matches) {
    out += Between(text, std::exchange(end, match[0].end), match[0].begin);
    HELIOS_TRY(AppendReplacement(text, match, replacement, &out));
    HELIOS_TRY(call.context.CheckMemory(out.size()));
  }
  return out.append(Between(text, end, std::ssize(text)));
}

// The empty pattern gives the characters, and nothing of what lies beyond the limit.
Result<std::string> SplitAtMatches(FunctionCall& call, std::string_view text,
                                   std::string_view pattern, int32_t limit) {
  HELIOS_TRY(const auto matches, FindMatches(call, text, pattern, /*wants_all=*/true));
  const bool has_rest = !pattern.empty() || text.empty();
  ArrayBuilder parts(type_oid::kText);
  int64_t end = 0;
  int32_t count = has_rest ? 1 : 0;
  for (const Match& match : matches) {
    if (match[0].end == 0) continue;
    if (limit > 0 && count++ == limit) break;
    parts.AddBytes(Between(text, std::exchange(end, match[0].end), match[0].begin));
  }
  if (has_rest) parts.AddBytes(Between(text, end, std::ssize(text)));
  return parts.Finish();
}

}  // namespace

std::span<const KernelEntry> DatabricksPatternKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"spark_find", Map<PositionOfMatch>},      {"spark_extract", Map<ExtractGroup>},
      {"spark_extract_all", Map<ExtractGroups>}, {"spark_replace", Map<ReplaceMatches>},
      {"spark_split", Map<SplitAtMatches>},
  };
  return kKernels;
}

}  // namespace helios::expr
