#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "query/files/internal/value_kind.h"

namespace helios::files {

// How a country writes numbers and dates, as ICU knows it.
//
// Thread safety: as a value type.
class LocalFormat {
 public:
  // By a name such as de_DE. Nothing: it is unknown.
  static std::optional<LocalFormat> Find(const std::string& locale);

  bool has_decimal_comma() const { return decimal_ == ","; }
  // The number, date or time as SQL writes it; other texts as they are. Nothing for a text that SQL
  // would take for a number or a date, but the country does not.
  std::optional<std::string> Translate(std::string_view text) const;
  ValueKind KindOfLocal(std::string_view text) const;

 private:
  bool TakeGroupSeparator(std::string_view* text) const;
  std::optional<std::string> TranslateNumber(std::string_view text) const;
  std::optional<std::string> TranslateDate(std::string_view text) const;

  std::string decimal_;
  std::string group_separator_;
  size_t inner_group_digits_ = 3;  // India has 12,34,567.
  char first_date_field_ = 'd';    // Or M, or y.
};

}  // namespace helios::files
