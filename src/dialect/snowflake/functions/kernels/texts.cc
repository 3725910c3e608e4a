// Snowflake's functions over texts and bytes.
#include <algorithm>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/expr/kernel/regex.h"
#include "common/types/json/json.h"
#include "common/types/text.h"
#include "dialect/common/functions/kernels/families.h"
#include "dialect/snowflake/functions/kernels/families.h"

namespace helios::expr {
namespace {

Result<std::string> AllSubstrings(FunctionCall& call, std::string_view text,
                                  std::string_view pattern, std::string_view options,
                                  int32_t group) {
  HELIOS_TRY(const RegexFlags flags, ParseRegexFlags(options));
  HELIOS_TRY(const Regex* const regex, CallState<RegexCache>(call).Get(pattern, flags));
  if (group == 1 && regex->group_count() == 0) group = 0;
  if (group < 0 || std::cmp_greater(group, regex->group_count()))
    return Error(ErrorCode::kInvalidParameterValue).Message("the pattern has no group {}", group);
  HELIOS_TRY(const auto matches,
             FindRegexMatches(*regex, text, 0, /*global=*/true, /*ignore_empty_at_ends=*/false));
  std::vector<std::string> found;
  for (const std::vector<RegexSpan>& match : matches) {
    const auto [begin, end] = match[group];
    found.push_back(JsonString(begin < 0 ? "" : text.substr(begin, end - begin)));
  }
  return JsonbFromElements(found);
}

std::vector<std::string_view> CharactersOf(std::string_view text) {
  std::vector<std::string_view> characters;
  for (; !text.empty(); text.remove_prefix(characters.back().size()))
    characters.push_back(text.substr(0, Utf8CharBytes(text[0])));
  return characters;
}

// Winkler 1990, from 0 to 100.
int32_t JaroWinkler(std::string_view left_text, std::string_view right_text) {
  const std::vector<std::string_view> left = CharactersOf(left_text),
                                      right = CharactersOf(right_text);
  const size_t reach = std::max<size_t>(std::max(left.size(), right.size()) / 2, 1) - 1;
  std::vector<bool> is_taken(right.size());
  std::vector<std::string_view> common;
  for (size_t i = 0; i < left.size(); ++i) {
    CountSteps(reach);
    for (size_t k = i - std::min(i, reach); k < std::min(i + reach + 1, right.size()); ++k) {
      if (is_taken[k] || left[i] != right[k]) continue;
      is_taken[k] = true;
      common.push_back(left[i]);
      break;
    }
  }
  if (common.empty()) return 0;
  size_t misplaced_count = 0;
  for (size_t k = 0, next = 0; k < right.size(); ++k)
    misplaced_count += is_taken[k] && common[next++] != right[k] ? 1 : 0;
  const auto share = [](size_t part, size_t whole) {
    return static_cast<double>(part) / static_cast<double>(whole);
  };
  const double jaro = (share(common.size(), left.size()) + share(common.size(), right.size()) + 1 -
                       share(misplaced_count / 2, common.size())) /
                      3;
  const auto prefix = std::min<size_t>(std::ranges::mismatch(left, right).in1 - left.begin(), 4);
  return static_cast<int32_t>(100 * (jaro + (jaro > 0.7 ? share(prefix, 10) * (1 - jaro) : 0)));
}

// `side` says where the shorter operand gets zeros.
template <typename Combine>
Result<std::string> CombineBytes(std::string_view left, std::string_view right,
                                 std::string_view side) {
  const bool pads_left = EqualsIgnoringCase(side, "left");
  if (left.size() != right.size() && !pads_left && !EqualsIgnoringCase(side, "right")) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("binary values of different lengths need LEFT or RIGHT");
  }
  if (left.size() > right.size()) std::swap(left, right);
  std::string out(left);
  out.insert(pads_left ? 0 : out.size(), right.size() - left.size(), '\0');
  std::ranges::transform(out, right, out.begin(), Combine());
  return out;
}

}  // namespace

std::span<const KernelEntry> SnowflakeTextKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"snowflake_substrings", Map<AllSubstrings>},
      {"snowflake_jaro_winkler", Map<JaroWinkler>},
      {"snowflake_and", Map<CombineBytes<std::bit_and<char>>>},
      {"snowflake_or", Map<CombineBytes<std::bit_or<char>>>},
      {"snowflake_xor", Map<CombineBytes<std::bit_xor<char>>>},
  };
  return kKernels;
}

}  // namespace helios::expr
