#include "dialect/common/functions/kernels/read_datetime.h"

#include <algorithm>
#include <optional>
#include <span>

#include "common/base/ascii.h"
#include "common/types/datetime/datetime.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

constexpr std::string_view kMonthNames[] = {"january",   "february", "march",    "april",
                                            "may",       "june",     "july",     "august",
                                            "september", "october",  "november", "december"};
constexpr std::string_view kDayNames[] = {"sunday",   "monday", "tuesday", "wednesday",
                                          "thursday", "friday", "saturday"};
constexpr std::string_view kHalvesOfDay[] = {"am", "pm"};

class DateTimeReader {
 public:
  DateTimeReader(std::string_view text, std::string_view format, bool is_java)
      : text_(is_java ? text : TrimSpaces(text)), format_(format), is_java_(is_java) {}

  // Nothing: the text does not fit.
  Result<std::optional<int64_t>> Read(const TimeZone* zone) {
    while (!format_.empty() && fits_) {
      is_short_ = Take("FM") || !is_java_;
      if (ReadDatePart() || ReadTimePart() || ReadZonePart()) continue;
      if (IsAsciiLetter(format_[0]))
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("reading eras, quarters and names of zones is not supported");
      ReadLiteral();
    }
    if (!fits_ || !text_.empty() || at_.day > DaysInMonth(at_.year, at_.month) ||
        day_of_year_ > (IsLeapYear(at_.year) ? 366 : 365))
      return std::optional<int64_t>();
    if (half_of_day_.has_value() && at_.hour <= 12) at_.hour = at_.hour % 12 + 12 * *half_of_day_;
    const int64_t days = day_of_year_ == 0 ? DaysFromCivil(at_.year, at_.month, at_.day)
                                           : DaysFromCivil(at_.year, 1, 1) + day_of_year_ - 1;
    const int64_t local = days * kMicrosPerDay +
                          ((at_.hour * 60 + at_.minute) * 60 + at_.second) * kMicrosPerSecond +
                          at_.microsecond;
    if (zone == nullptr) return std::optional(local);
    const int32_t seconds_east =
        offset_sign_ != 0 ? offset_sign_ * offset_minutes_ * 60 : zone->SecondsEastOfLocal(local);
    return std::optional(local - seconds_east * kMicrosPerSecond);
  }

 private:
  static bool TakeFrom(std::string_view& from, std::string_view prefix) {
    if (!EqualsIgnoringCase(from.substr(0, prefix.size()), prefix)) return false;
    from.remove_prefix(prefix.size());
    return true;
  }
  bool Take(std::string_view part) { return TakeFrom(format_, part); }

  std::string_view Digits(size_t count_max) {
    const std::string_view digits =
        text_.substr(0, std::min(text_.find_first_not_of("0123456789"), count_max));
    text_.remove_prefix(digits.size());
    fits_ = fits_ && !digits.empty();
    return digits;
  }

  int32_t Number(size_t width, int32_t least, int32_t most) {
    const std::string_view digits = Digits(width);
    int32_t number = 0;
    for (const char digit : digits) number = number * 10 + (digit - '0');
    fits_ = fits_ && (is_short_ || digits.size() == width) && number >= least && number <= most;
    return number;
  }

  int32_t Name(std::span<const std::string_view> names, bool is_whole) {
    for (int32_t index = 0; index < std::ssize(names); ++index) {
      if (((is_whole || !is_java_) && TakeFrom(text_, names[index])) ||
          ((!is_whole || !is_java_) && TakeFrom(text_, names[index].substr(0, 3))))
        return index;
    }
    fits_ = false;
    return 0;
  }

  bool ReadDatePart() {
    if (Take("YYYY")) {
      at_.year = Number(4, 1, 9999);
    } else if (Take("YY")) {
      at_.year = Number(2, 0, 99);
      at_.year += is_java_ || at_.year < 70 ? 2000 : 1900;
    } else if (Take("Mon")) {
      at_.month = Name(kMonthNames, Take("th")) + 1;
    } else if (Take("MM")) {
      at_.month = Number(2, 1, 12);
    } else if (Take("DDD")) {
      day_of_year_ = Number(3, 1, 366);
    } else if (Take("DD")) {
      at_.day = Number(2, 1, 31);
    } else if (const bool is_whole = Take("Day"); is_whole || Take("Dy")) {
      Name(kDayNames, is_whole);
    } else {
      return false;
    }
    return true;
  }

  bool ReadTimePart() {
    if (Take("HH24")) {
      at_.hour = Number(2, 0, 23);
    } else if (Take("HH12")) {
      at_.hour = Number(2, 1, 12);
      if (is_java_) half_of_day_ = half_of_day_.value_or(0);
    } else if (Take("MI")) {
      at_.minute = Number(2, 0, 59);
    } else if (Take("SS")) {
      at_.second = Number(2, 0, 59);
    } else if (Take("AM")) {
      half_of_day_ = Name(kHalvesOfDay, /*is_whole=*/true);
    } else if (Take("US")) {
      size_t width = 6;
      while (Take("0")) ++width;
      ReadFraction(width);
    } else if (format_.size() > 2 && Take("FF")) {
      ReadFraction(static_cast<size_t>(format_[0] - '0'));
      format_.remove_prefix(1);
    } else {
      return false;
    }
    return true;
  }

  void ReadFraction(size_t width) {
    const std::string_view digits = Digits(is_java_ ? width : 9);
    at_.microsecond = 0;
    for (size_t at = 0; at < 6; ++at)
      at_.microsecond = at_.microsecond * 10 + (at < digits.size() ? digits[at] - '0' : 0);
  }

  bool ReadZonePart() {
    if (Take("TZM")) {
      offset_minutes_ += Number(2, 0, 59);
      return true;
    }
    if (!Take("TZH")) return false;
    offset_sign_ = text_.starts_with('-') ? -1 : 1;
    if (TakeFrom(text_, "Z")) {
      if (!Take(":TZM")) Take("TZM");
      return true;
    }
    fits_ = fits_ && (TakeFrom(text_, "+") || TakeFrom(text_, "-") || !is_java_);
    offset_minutes_ = Number(2, 0, 18) * 60;
    return true;
  }

  void ReadLiteral() {
    const bool is_quoted = Take("\"");
    if (is_quoted) Take("\\");
    const std::string_view literal = format_.substr(0, 1);
    Take(literal);
    if (is_quoted) Take("\"");
    if (literal == " " && !is_java_) {
      text_ = TrimSpaces(text_);
    } else {
      fits_ = fits_ && TakeFrom(text_, literal);
    }
  }

  std::string_view text_;
  std::string_view format_;
  const bool is_java_;
  bool is_short_ = false;  // The next number may lack leading zeros.
  bool fits_ = true;
  CivilTime at_{.year = 1970};
  int32_t day_of_year_ = 0;
  std::optional<int32_t> half_of_day_;
  int32_t offset_sign_ = 0;  // 0: the text has no offset.
  int32_t offset_minutes_ = 0;
};

}  // namespace

Result<int64_t> ReadDateTime(std::string_view text, std::string_view format, const TimeZone* zone,
                             bool is_java) {
  HELIOS_TRY(const std::optional<int64_t> read, DateTimeReader(text, format, is_java).Read(zone));
  if (read.has_value() && !text.empty()) return *read;
  return Error(ErrorCode::kInvalidDatetimeFormat).Message("\"{}\" does not fit its format", text);
}

}  // namespace helios::expr
