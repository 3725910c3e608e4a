#include "common/expr/kernel/mysql_weights.h"

#include <unicode/utf8.h>

#include <array>
#include <numeric>

namespace helios::expr::internal {

namespace {

using Weight = WeightTable::Weight;
#include "common/expr/tables/mysql_weights.def"

constexpr UChar32 kBasicPlaneSize = 0x10000;

bool IsOfPatterns(UChar32 character) {
  return character == '%' || character == '_' || character == '\\';
}

// All characters beyond the basic plane are the replacement character to these collations.
template <typename Map>
std::string MapBasicPlane(std::string_view text, const Map& map) {
  std::string out;
  out.reserve(text.size() + 1);
  const auto size = static_cast<int32_t>(text.size());
  for (int32_t at = 0; at < size;) {
    UChar32 character = 0;
    // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): in ICU's macro.
    U8_NEXT_OR_FFFD(text.data(), at, size, character);
    const UChar32 mapped = map(character < kBasicPlaneSize ? character : 0xfffd);
    std::array<char, U8_MAX_LENGTH> bytes = {};
    size_t length = 0;
    U8_APPEND_UNSAFE(bytes, length, mapped);
    out.append(bytes.data(), length);
  }
  return out;
}

}  // namespace

const WeightTable* WeightTable::Find(std::string_view locale) {
  if (!locale.starts_with("mysql-weights-")) return nullptr;
  static const auto* const tables = new std::vector<std::pair<std::string_view, WeightTable>>{
      {"mysql-weights-general-pad", WeightTable(kGeneralWeights)},
      {"mysql-weights-swedish-pad", WeightTable(kLatin1SwedishWeights)},
      {"mysql-weights-latin1-pad", WeightTable(kLatin1GeneralWeights)},
      {"mysql-weights-latin1-cs-pad", WeightTable(kLatin1CasedWeights)}};
  for (const auto& [name, table] : *tables) {
    if (name == locale) return &table;
  }
  return nullptr;
}

WeightTable::WeightTable(std::span<const Weight> weights)
    : weights_(kBasicPlaneSize), characters_(kBasicPlaneSize) {
  std::iota(weights_.begin(), weights_.end(), 0);
  for (const Weight& one : weights) weights_[one.character] = one.weight;
  for (UChar32 character = kBasicPlaneSize - 1; character >= 0; --character) {
    if (!IsOfPatterns(character))
      characters_[weights_[character]] = static_cast<uint16_t>(character);
  }
}

std::string WeightTable::KeyOf(std::string_view text) const {
  return MapBasicPlane(text, [this](UChar32 character) { return weights_[character] + 1; });
}

std::string WeightTable::Fold(std::string_view text) const {
  return MapBasicPlane(text, [this](UChar32 character) {
    return IsOfPatterns(character) ? character : characters_[weights_[character]];
  });
}

}  // namespace helios::expr::internal
