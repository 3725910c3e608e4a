#include "query/files/internal/date_format.h"

#include <algorithm>
#include <iterator>

#include "common/base/ascii.h"
#include "common/types/datetime/datetime.h"

namespace helios::files {
namespace {

constexpr std::string_view kMonths[] = {"jan", "feb", "mar", "apr", "may", "jun",
                                        "jul", "aug", "sep", "oct", "nov", "dec"};

// Takes up to `digits_max` digits from the front.
std::optional<int32_t> TakeNumber(std::string_view* text, size_t digits_max) {
  int32_t number = 0;
  size_t count = 0;
  while (count < digits_max && count < text->size() && (*text)[count] >= '0' &&
         (*text)[count] <= '9') {
    number = number * 10 + ((*text)[count++] - '0');
  }
  text->remove_prefix(count);
  return count == 0 ? std::nullopt : std::optional(number);
}

std::optional<int32_t> TakeMonthName(std::string_view* text) {
  if (text->size() < 3) return std::nullopt;
  const std::string name = AsciiLower(text->substr(0, 3));
  const auto* found = std::ranges::find(kMonths, name);
  if (found == std::end(kMonths)) return std::nullopt;
  text->remove_prefix(3);
  return static_cast<int32_t>(found - kMonths) + 1;
}

}  // namespace

Result<DateFormat> DateFormat::Make(std::string format) {
  std::string fields;
  for (size_t at = 0; at < format.size(); ++at) {
    if (format[at] != '%') continue;
    const char field = ++at < format.size() ? format[at] : '%';
    if (std::string_view("dmYyb").find(field) == std::string_view::npos) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("dateformat \"{}\" is not supported", format)
          .Hint("It may have %d, %m, %b, %Y and %y, as in '%d/%m/%Y'.");
    }
    fields.push_back(AsciiLower(field == 'b' ? 'm' : field));
  }
  std::ranges::sort(fields);
  if (fields == "dmy") return DateFormat(std::move(format));
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("dateformat \"{}\" does not name one day, one month and one year", format);
}

std::optional<int32_t> DateFormat::Parse(std::string_view text) const {
  int32_t year = 0, month = 0, day = 0;
  for (size_t at = 0; at < format_.size(); ++at) {
    if (format_[at] != '%') {
      if (text.empty() || text[0] != format_[at]) return std::nullopt;
      text.remove_prefix(1);
      continue;
    }
    const char field = format_[++at];
    const std::optional<int32_t> number =
        field == 'b' ? TakeMonthName(&text) : TakeNumber(&text, field == 'Y' ? 4 : 2);
    if (!number.has_value()) return std::nullopt;
    if (field == 'd') {
      day = *number;
    } else if (field == 'm' || field == 'b') {
      month = *number;
    } else {
      year = field == 'Y' ? *number : *number + (*number < 70 ? 2000 : 1900);
    }
  }
  if (!text.empty() || year == 0 || month < 1 || month > 12 || day < 1 ||
      day > DaysInMonth(year, month)) {
    return std::nullopt;
  }
  return static_cast<int32_t>(DaysFromCivil(year, month, day));
}

}  // namespace helios::files
