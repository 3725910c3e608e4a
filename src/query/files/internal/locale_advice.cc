#include "query/files/internal/locale_advice.h"

#include <fmt/format.h>

#include <algorithm>

#include "query/files/internal/local_format.h"

namespace helios::files {

void LocaleGuess::Add(std::string_view text) {
  static const auto kFormats = [] {
    std::array<std::optional<LocalFormat>, kLocales.size()> formats;
    std::ranges::transform(kLocales, formats.begin(), LocalFormat::Find);
    return formats;
  }();
  if (example_.empty()) example_ = text;
  for (size_t i = 0; i < kinds_.size(); ++i) {
    const std::optional<LocalFormat>& format = kFormats[i];
    if (kinds_[i] != ValueKind::kText && format.has_value())
      kinds_[i] = Merge(kinds_[i], format->KindOfLocal(text));
  }
}

std::optional<Advice> LocaleGuess::Advise(const std::string& column) const {
  const auto fits = [](ValueKind kind) {
    return kind > ValueKind::kBool && kind <= ValueKind::kTimestamp && kind != ValueKind::kTime;
  };
  const auto* const found = std::ranges::find_if(kinds_, fits);
  if (found == kinds_.end() || KindOf(example_) != ValueKind::kText) return std::nullopt;
  const bool are_dates = *found >= ValueKind::kDate;
  Advice advice{fmt::format("column \"{}\" has {} such as \"{}\", and is read as text", column,
                            are_dates ? "dates" : "numbers", example_),
                fmt::format("Name the country's way of writing, as in locale => '{}'.",
                            kLocales[found - kinds_.begin()])};
  if (are_dates && fits(kinds_[0]) && example_.contains('/'))
    advice.hint = "Name the country's way of writing, as in locale => 'en_GB'.";
  if (are_dates && fits(kinds_[0]) && fits(kinds_[1]) && !example_.contains('.')) {
    advice.message += ": the day or the month may come first";
    advice.hint =
        "Say locale => 'en_GB' if the day comes first, or locale => 'en_US' if the month does.";
  } else if (!are_dates && fits(kinds_[0]) && fits(kinds_[1])) {
    advice.message += ": the comma may separate decimals or thousands";
    advice.hint =
        "Say locale => 'de_DE' for a decimal comma, or locale => 'en_US' for a decimal point.";
  }
  return advice;
}

}  // namespace helios::files
