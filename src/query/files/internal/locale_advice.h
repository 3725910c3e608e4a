#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "query/files/internal/value_kind.h"
#include "query/files/table.h"

namespace helios::files {

// Finds out whether the texts of a column are the numbers or dates of some country.
//
// Thread safety: none.
class LocaleGuess {
 public:
  // One for each common way of writing.
  static constexpr std::array kLocales = {"de_DE", "en_US", "en_GB", "fr_FR", "de_CH"};

  void Add(std::string_view text);
  // For a column that is read as text. Nothing: rightly so.
  std::optional<Advice> Advise(const std::string& column) const;

 private:
  std::array<ValueKind, kLocales.size()> kinds_ = {};
  std::string example_;
};

}  // namespace helios::files
