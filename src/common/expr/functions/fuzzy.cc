// The extension fuzzystrmatch: codes and distances of words.

#include <algorithm>
#include <numeric>

#include "common/base/ascii.h"
#include "common/expr/internal/extension_families.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

constexpr size_t kSoundexLength = 4;

// Letters that sound alike have one digit, vowels and the like have 0. Others stand for themselves.
char SoundexOf(char c) {
  constexpr std::string_view kDigits = "01230120022455012623010202";
  const char letter = AsciiUpper(c);
  return letter >= 'A' && letter <= 'Z' ? kDigits[static_cast<size_t>(letter - 'A')] : letter;
}

std::string Soundex(std::string_view text) {
  const auto first = std::ranges::find_if(text, [](char c) { return IsAsciiLetter(c); });
  if (first == text.end()) return "";
  std::string code(1, AsciiUpper(*first));
  for (const char* at = first + 1; at != text.end() && code.size() < kSoundexLength; ++at) {
    if (!IsAsciiLetter(*at) || SoundexOf(*at) == SoundexOf(*(at - 1))) continue;
    if (SoundexOf(*at) != '0') code.push_back(SoundexOf(*at));
  }
  code.resize(kSoundexLength, '0');
  return code;
}

int32_t Difference(std::string_view left, std::string_view right) {
  const std::string a = Soundex(left);
  const std::string b = Soundex(right);
  int32_t same_count = 0;
  for (size_t i = 0; i < std::min(a.size(), b.size()); ++i) same_count += a[i] == b[i] ? 1 : 0;
  // Two texts without a letter have the same code.
  return a.empty() && b.empty() ? static_cast<int32_t>(kSoundexLength) : same_count;
}

std::vector<std::string_view> Characters(std::string_view text) {
  std::vector<std::string_view> characters;
  while (!text.empty()) {
    characters.push_back(text.substr(0, Utf8CharBytes(static_cast<unsigned char>(text[0]))));
    text.remove_prefix(characters.back().size());
  }
  return characters;
}

// What it costs to turn the first text into the second.
Result<int32_t> Levenshtein(std::string_view source, std::string_view target, int32_t insert_cost,
                            int32_t delete_cost, int32_t change_cost) {
  constexpr size_t kCharactersMax = 255;
  const std::vector<std::string_view> from = Characters(source);
  const std::vector<std::string_view> to = Characters(target);
  if (from.size() > kCharactersMax || to.size() > kCharactersMax) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("levenshtein argument exceeds maximum length of {} characters", kCharactersMax);
  }
  // The costs from what was looked at of the source to each beginning of the target.
  std::vector<int64_t> costs(to.size() + 1);
  for (size_t i = 0; i < costs.size(); ++i) costs[i] = static_cast<int64_t>(i) * insert_cost;
  for (const std::string_view character : from) {
    int64_t diagonal = costs[0];
    costs[0] += delete_cost;
    CountSteps(4 * to.size());
    for (size_t i = 0; i < to.size(); ++i) {
      const int64_t changed = diagonal + (character == to[i] ? 0 : change_cost);
      diagonal = costs[i + 1];
      costs[i + 1] = std::min({changed, diagonal + delete_cost, costs[i] + insert_cost});
    }
  }
  return static_cast<int32_t>(costs.back());
}
Result<int32_t> PlainLevenshtein(std::string_view source, std::string_view target) {
  return Levenshtein(source, target, 1, 1, 1);
}
// A distance above the bound need not be exact.
Result<int32_t> BoundedLevenshtein(std::string_view source, std::string_view target,
                                   int32_t insert_cost, int32_t delete_cost, int32_t change_cost,
                                   int32_t distance_max) {
  HELIOS_TRY(const int32_t distance,
             Levenshtein(source, target, insert_cost, delete_cost, change_cost));
  return distance_max < 0 || distance <= distance_max ? distance : distance_max + 1;
}
Result<int32_t> PlainBoundedLevenshtein(std::string_view source, std::string_view target,
                                        int32_t distance_max) {
  return BoundedLevenshtein(source, target, 1, 1, 1, distance_max);
}

Status NoMetaphone(FunctionCall& call, Arguments, size_t, Vector*) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("function {} is not supported", call.function->name);
}

constexpr KernelEntry kKernels[] = {
    {"soundex", Map<Soundex>},
    {"difference", Map<Difference>},
    {"levenshtein", Map<PlainLevenshtein>},
    {"levenshtein_with_costs", Map<Levenshtein>},
    {"levenshtein_less_equal", Map<PlainBoundedLevenshtein>},
    {"levenshtein_less_equal_with_costs", Map<BoundedLevenshtein>},
    {"metaphone", NoMetaphone},
};

}  // namespace

std::span<const KernelEntry> FuzzyKernels() { return kKernels; }

}  // namespace helios::expr
