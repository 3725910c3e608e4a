#include "query/files/internal/local_format.h"

#include <fmt/format.h>
#include <unicode/udat.h>
#include <unicode/unistr.h>
#include <unicode/unum.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace helios::files {

namespace {

std::string_view TakeDigitRun(std::string_view* text) {
  const std::string_view digits = text->substr(0, text->find_first_not_of("0123456789"));
  text->remove_prefix(digits.size());
  return digits;
}

bool TakeOneOf(std::string_view* text, std::initializer_list<std::string_view> marks) {
  const auto* const found = std::ranges::find_if(
      marks, [text](std::string_view mark) { return text->starts_with(mark); });
  if (found != marks.end()) text->remove_prefix(found->size());
  return found != marks.end();
}

bool TakeBlank(std::string_view* text) { return TakeOneOf(text, {" ", "\u00a0", "\u202f"}); }

// 9:05, 09:05:30 or 9:05 PM.
std::optional<std::string> TranslateTime(std::string_view text) {
  const std::string_view hours = TakeDigitRun(&text);
  if (hours.empty() || hours.size() > 2 || !TakeOneOf(&text, {":"})) return std::nullopt;
  const std::string_view minutes = TakeDigitRun(&text);
  const std::string_view seconds = TakeOneOf(&text, {":"}) ? TakeDigitRun(&text) : "00";
  const std::string fraction =
      TakeOneOf(&text, {".", ","}) ? "." + std::string(TakeDigitRun(&text)) : "";
  int hour = std::stoi(std::string(hours));
  TakeBlank(&text);
  if (const bool is_late = TakeOneOf(&text, {"PM", "pm"});
      is_late || TakeOneOf(&text, {"AM", "am"})) {
    if (hour > 12) return std::nullopt;
    hour = hour % 12 + (is_late ? 12 : 0);
  }
  if (!text.empty() || minutes.size() != 2 || seconds.size() != 2) return std::nullopt;
  return fmt::format("{:02}:{}:{}{}", hour, minutes, seconds, fraction);
}

}  // namespace

std::optional<LocalFormat> LocalFormat::Find(const std::string& locale) {
  std::string name = locale.substr(0, locale.find('.'));
  std::ranges::replace(name, '-', '_');
  bool is_known = false;
  for (int32_t i = 0; i < unum_countAvailable(); ++i) is_known |= name == unum_getAvailable(i);
  if (!is_known) return std::nullopt;
  name += "@numbers=latn";
  UErrorCode error = U_ZERO_ERROR;
  const icu::LocalUNumberFormatPointer numbers(
      unum_open(UNUM_DECIMAL, nullptr, 0, name.c_str(), nullptr, &error));
  const icu::LocalUDateFormatPointer dates(
      udat_open(UDAT_NONE, UDAT_SHORT, name.c_str(), u"UTC", -1, nullptr, 0, &error));
  if (U_FAILURE(error) != 0) return std::nullopt;
  constexpr int32_t kUnitsMax = 64;
  UChar units[kUnitsMax];
  const auto text_of = [&](int32_t length) {
    std::string text;
    if (U_SUCCESS(error) != 0) icu::UnicodeString(units, length).toUTF8String(text);
    return text;
  };
  LocalFormat format;
  format.decimal_ = text_of(
      unum_getSymbol(numbers.getAlias(), UNUM_DECIMAL_SEPARATOR_SYMBOL, units, kUnitsMax, &error));
  format.group_separator_ = text_of(unum_getSymbol(
      numbers.getAlias(), UNUM_MONETARY_GROUPING_SEPARATOR_SYMBOL, units, kUnitsMax, &error));
  if (unum_getAttribute(numbers.getAlias(), UNUM_SECONDARY_GROUPING_SIZE) == 2)
    format.inner_group_digits_ = 2;
  const std::string pattern =
      text_of(udat_toPattern(dates.getAlias(), 0, units, kUnitsMax, &error));
  const size_t field = pattern.find_first_of("dMy");
  if (field == std::string::npos) return std::nullopt;
  format.first_date_field_ = pattern[field];
  return format;
}

// Programs differ in the blanks and apostrophes that they write.
bool LocalFormat::TakeGroupSeparator(std::string_view* text) const {
  if (std::string_view separator = group_separator_; TakeBlank(&separator)) return TakeBlank(text);
  return TakeOneOf(text,
                   {group_separator_, group_separator_ == "’" ? "'" : group_separator_.c_str()});
}

std::optional<std::string> LocalFormat::TranslateNumber(std::string_view text) const {
  std::string number = TakeOneOf(&text, {"-", "−"}) ? "-" : "";
  std::string_view group = TakeDigitRun(&text);
  number += group;
  bool has_groups = false;
  for (; TakeGroupSeparator(&text); has_groups = true) {
    if (has_groups ? group.size() != inner_group_digits_
                   : group.empty() || group.size() > 3 || group[0] == '0')
      return std::nullopt;
    group = TakeDigitRun(&text);
    number += group;
  }
  if (has_groups && group.size() != 3) return std::nullopt;
  if (TakeOneOf(&text, {decimal_})) (number += ".") += TakeDigitRun(&text);
  if (!text.empty() && text[0] != 'E' && text[0] != 'e') return std::nullopt;
  return number.append(text);
}

std::optional<std::string> LocalFormat::TranslateDate(std::string_view text) const {
  std::string_view day = TakeDigitRun(&text);
  const std::string_view mark = text.substr(0, 1);
  if (!TakeOneOf(&text, {".", "/", "-"})) return std::nullopt;
  TakeBlank(&text);
  std::string_view month = TakeDigitRun(&text);
  if (!TakeOneOf(&text, {mark})) return std::nullopt;
  TakeBlank(&text);
  std::string_view year = TakeDigitRun(&text);
  if (day.size() == 4 || first_date_field_ == 'y') {
    std::swap(day, year);
  } else if (first_date_field_ == 'M') {
    std::swap(day, month);
  }
  // 1.2.24 is rather a version.
  const bool is_short = year.size() == 2 && (mark == "/" || day.size() + month.size() == 4);
  if ((year.size() != 4 && !is_short) || day.size() > 2 || month.size() > 2) return std::nullopt;
  // The years 1930 to 2029, as spreadsheets have them.
  const std::string_view century = year < "30" ? "20" : "19";
  std::string date = fmt::format("{}{}-{:0>2}-{:0>2}", is_short ? century : "", year, month, day);
  TakeOneOf(&text, {".", ","});
  if (text.empty()) return date;
  const std::optional<std::string> time = TakeBlank(&text) ? TranslateTime(text) : std::nullopt;
  return time.has_value() ? std::optional(date + " " + *time) : std::nullopt;
}

std::optional<std::string> LocalFormat::Translate(std::string_view text) const {
  if (KindOf(text) == ValueKind::kUuid) return std::string(text);
  if (auto number = TranslateNumber(text)) return number;
  if (auto date = TranslateDate(text)) return date;
  if (auto time = TranslateTime(text)) return time;
  if (text.find_first_not_of("0123456789.,/+-eE") == std::string_view::npos) return std::nullopt;
  return std::string(text);
}

ValueKind LocalFormat::KindOfLocal(std::string_view text) const {
  const std::optional<std::string> translated = Translate(text);
  return translated.has_value() ? KindOf(*translated) : ValueKind::kText;
}

}  // namespace helios::files
