#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace helios::expr::internal {

// A collation of MySQL that gives each character one weight, as utf8mb4_general_ci does.
//
// Thread safety: any thread. Lifetime: for ever.
class WeightTable {
 public:
  struct Weight {
    uint16_t character;
    uint16_t weight;
  };
  // Null: the locale has none.
  static const WeightTable* Find(std::string_view locale);
  explicit WeightTable(std::span<const Weight> weights);

  // Without a zero byte, and with the blanks at its end.
  std::string KeyOf(std::string_view text) const;
  // For LIKE: one character stands for all of its weight. Those that mean something in patterns
  // stay.
  std::string Fold(std::string_view text) const;

 private:
  std::vector<uint16_t> weights_;     // By character.
  std::vector<uint16_t> characters_;  // By weight.
};

}  // namespace helios::expr::internal
