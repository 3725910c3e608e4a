// DATE_FORMAT, TIME_FORMAT and STR_TO_DATE: patterns of MySQL.

#include <algorithm>
#include <array>
#include <charconv>

#include "common/base/ascii.h"
#include "common/expr/kernel/datetime_call.h"
#include "common/expr/kernel/families.h"
#include "common/types/text.h"
#include "dialect/mysql/functions/kernels/families.h"
#include "dialect/mysql/rules/datetime_text.h"

namespace helios::expr {
namespace {

constexpr std::string_view kMonths[] = {"January",   "February", "March",    "April",
                                        "May",       "June",     "July",     "August",
                                        "September", "October",  "November", "December"};
constexpr std::string_view kDays[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                      "Thursday", "Friday", "Saturday"};
constexpr size_t kShortName = 3;

std::string_view OrdinalSuffix(int32_t day) {
  if (day / 10 == 1) return "th";
  return day % 10 == 1 ? "st" : day % 10 == 2 ? "nd" : day % 10 == 3 ? "rd" : "th";
}

int32_t HourOfTwelve(int32_t hour) { return (hour + 11) % 12 + 1; }

class Formatter {
 public:
  explicit Formatter(int64_t timestamp)
      : timestamp_(timestamp), civil_(CivilFromTimestamp(timestamp)) {}
  // Of the zero date at this time, which may have more than 24 hours.
  explicit Formatter(const CivilTime& time)
      : timestamp_(kTimestampNegativeInfinity), civil_(time) {}

  // Nothing if the format asks the zero date for a name or a week.
  std::optional<std::string> Run(std::string_view format) {
    constexpr std::string_view kOfCalendar = "abjMUuVvWwXx";
    for (size_t at = 0; at < format.size(); ++at) {
      if (format[at] != '%' || at + 1 == format.size()) {
        out_.push_back(format[at]);
      } else if (civil_.month == 0 && kOfCalendar.find(format[at + 1]) != std::string_view::npos) {
        return std::nullopt;
      } else {
        Put(format[++at]);
      }
    }
    return std::move(out_);
  }

 private:
  template <typename... Args>
  void Add(fmt::format_string<Args...> format, Args&&... args) {
    fmt::format_to(std::back_inserter(out_), format, std::forward<Args>(args)...);
  }
  void AddClock(int32_t hour) { Add("{:02}:{:02}:{:02}", hour, civil_.minute, civil_.second); }

  // What is no specifier stands for itself.
  void Put(char specifier) {
    if (!PutDate(specifier) && !PutTime(specifier)) out_.push_back(specifier);
  }

  bool PutDate(char specifier) {
    const bool is_zero = civil_.month == 0;
    const std::string_view month = is_zero ? "" : kMonths[civil_.month - 1];
    const std::string_view day = is_zero ? "" : kDays[DayOfWeek(DateFromTimestamp(timestamp_))];
    switch (specifier) {
      case 'a':
        out_ += day.substr(0, kShortName);
        return true;
      case 'b':
        out_ += month.substr(0, kShortName);
        return true;
      case 'c':
        Add("{}", civil_.month);
        return true;
      case 'D':
        Add("{}{}", civil_.day, OrdinalSuffix(civil_.day));
        return true;
      case 'd':
        Add("{:02}", civil_.day);
        return true;
      case 'e':
        Add("{}", civil_.day);
        return true;
      case 'j':
        Add("{:03}", DayOfYear(civil_));
        return true;
      case 'M':
        out_ += month;
        return true;
      case 'm':
        Add("{:02}", civil_.month);
        return true;
      case 'W':
        out_ += day;
        return true;
      case 'w':
        Add("{}", DayOfWeek(DateFromTimestamp(timestamp_)));
        return true;
      case 'Y':
        Add("{:04}", civil_.year);
        return true;
      case 'y':
        Add("{:02}", civil_.year % 100);
        return true;
      default:
        return PutWeek(specifier);
    }
  }

  bool PutWeek(char specifier) {
    constexpr std::string_view kSpecifiers = "UuVvXx";
    constexpr int64_t kModes[] = {0, 1, 2, 3, 2, 3};
    const size_t index = kSpecifiers.find(specifier);
    if (index == std::string_view::npos) return false;
    const WeekOfYear found = FindMySqlWeek(timestamp_, kModes[index]);
    if (AsciiLower(specifier) == 'x') {
      Add("{:04}", found.year);
    } else {
      Add("{:02}", found.week);
    }
    return true;
  }

  bool PutTime(char specifier) {
    switch (specifier) {
      case 'f':
        Add("{:06}", civil_.microsecond);
        return true;
      case 'H':
        Add("{:02}", civil_.hour);
        return true;
      case 'h':
      case 'I':
        Add("{:02}", HourOfTwelve(civil_.hour));
        return true;
      case 'i':
        Add("{:02}", civil_.minute);
        return true;
      case 'k':
        Add("{}", civil_.hour);
        return true;
      case 'l':
        Add("{}", HourOfTwelve(civil_.hour));
        return true;
      case 'p':
        out_ += civil_.hour % 24 < 12 ? "AM" : "PM";
        return true;
      case 'r':
        AddClock(HourOfTwelve(civil_.hour));
        out_ += civil_.hour % 24 < 12 ? " AM" : " PM";
        return true;
      case 'S':
      case 's':
        Add("{:02}", civil_.second);
        return true;
      case 'T':
        AddClock(civil_.hour);
        return true;
      default:
        return false;
    }
  }

  const int64_t timestamp_;
  const CivilTime civil_;
  std::string out_;
};

std::optional<std::string> DateFormat(int64_t timestamp, std::string_view format) {
  if (format.empty() || timestamp == kTimestampInfinity) return std::nullopt;
  if (IsFiniteTimestamp(timestamp)) return Formatter(timestamp).Run(format);
  return Formatter(CivilTime{.year = 0, .month = 0, .day = 0}).Run(format);
}
std::optional<std::string> TimeFormat(const Interval& time, std::string_view format) {
  const auto span = static_cast<int64_t>(
      std::clamp<__int128>(IntervalSpan(time), -kMySqlTimeMicrosMax, kMySqlTimeMicrosMax));
  CivilTime civil = CivilFromTimestamp(std::abs(span));
  civil.year = civil.month = civil.day = 0;
  civil.hour = static_cast<int32_t>(std::abs(span) / kMicrosPerHour);
  const std::optional<std::string> text = Formatter(civil).Run(format);
  if (format.empty() || !text.has_value()) return std::nullopt;
  return span < 0 ? "-" + *text : *text;
}
std::optional<std::string> MonthName(int64_t timestamp) { return DateFormat(timestamp, "%M"); }
std::optional<std::string> DayName(int64_t timestamp) { return DateFormat(timestamp, "%W"); }

// --- STR_TO_DATE

class DateReader {
 public:
  // `is_time`: the format has no date, and the result is a time of day.
  DateReader(std::string_view text, bool is_time) : text_(text) {
    if (is_time) civil_ = CivilTime();
  }

  // What the text ends before is 0.
  std::optional<int64_t> Run(std::string_view format) {
    for (size_t at = 0; at < format.size(); ++at) {
      const char c = format[at];
      SkipBlanks();
      if (text_.empty()) break;
      if (IsBlank(c)) continue;
      if (c == '%' && at + 1 < format.size()) {
        if (!Take(format[++at])) return std::nullopt;
      } else if (text_.starts_with(c)) {
        text_.remove_prefix(1);
      } else {
        return std::nullopt;
      }
    }
    return Join();
  }

 private:
  void SkipBlanks() {
    while (!text_.empty() && IsBlank(text_[0])) text_.remove_prefix(1);
  }
  bool TakeNumber(size_t digits_max, int32_t* number) {
    const char* const begin = text_.data();
    const auto read = std::from_chars(begin, begin + std::min(digits_max, text_.size()), *number);
    if (read.ec != std::errc() || *number < 0) return false;
    last_digits_ = static_cast<size_t>(read.ptr - begin);
    text_.remove_prefix(last_digits_);
    return true;
  }
  // The number of the name that the text begins with, from 0.
  template <size_t kCount>
  bool TakeName(const std::string_view (&names)[kCount], bool is_short, int32_t* index) {
    for (size_t i = 0; i < kCount; ++i) {
      const std::string_view name = is_short ? names[i].substr(0, kShortName) : names[i];
      if (!EqualsIgnoringCase(text_.substr(0, name.size()), name)) continue;
      text_.remove_prefix(name.size());
      *index = static_cast<int32_t>(i);
      return true;
    }
    return false;
  }

  bool TakeClock(bool has_half) {
    int32_t* const parts[] = {&civil_.hour, &civil_.minute, &civil_.second};
    for (int32_t* part : parts) {
      if (part != parts[0] && !text_.starts_with(':')) return false;
      if (part != parts[0]) text_.remove_prefix(1);
      if (!TakeNumber(2, part)) return false;
    }
    if (!has_half) return true;
    SkipBlanks();
    is_twelve_ = true;
    return TakeHalf();
  }
  bool TakeHalf() {
    const std::string_view half = text_.substr(0, 2);
    is_afternoon_ = EqualsIgnoringCase(half, "pm");
    if (!is_afternoon_ && !EqualsIgnoringCase(half, "am")) return false;
    text_.remove_prefix(2);
    return true;
  }
  bool TakeYear(size_t digits) {
    if (!TakeNumber(digits, &civil_.year)) return false;
    if (last_digits_ <= 2) civil_.year += civil_.year < 70 ? 2000 : 1900;
    return true;
  }
  bool TakeFraction() {
    if (!TakeNumber(6, &civil_.microsecond)) return false;
    for (size_t i = last_digits_; i < 6; ++i) civil_.microsecond *= 10;
    return true;
  }

  bool Take(char specifier) {
    int32_t ignored = 0;
    switch (specifier) {
      case 'Y':
        return TakeYear(4);
      case 'y':
        return TakeYear(2);
      case 'm':
      case 'c':
        return TakeNumber(2, &civil_.month);
      case 'd':
      case 'e':
        return TakeNumber(2, &civil_.day);
      case 'D':
        if (!TakeNumber(2, &civil_.day)) return false;
        text_.remove_prefix(std::min<size_t>(2, text_.size()));
        return true;
      case 'M':
      case 'b':
        if (!TakeName(kMonths, specifier == 'b', &civil_.month)) return false;
        ++civil_.month;
        return true;
      case 'W':
      case 'a':
        return TakeName(kDays, specifier == 'a', &ignored);
      case 'j':
        return TakeNumber(3, &day_of_year_);
      case 'h':
      case 'I':
      case 'l':
        is_twelve_ = true;
        return TakeNumber(2, &civil_.hour);
      case 'H':
      case 'k':
        return TakeNumber(2, &civil_.hour);
      case 'i':
        return TakeNumber(2, &civil_.minute);
      case 'S':
      case 's':
        return TakeNumber(2, &civil_.second);
      case 'f':
        return TakeFraction();
      case 'p':
        return TakeHalf();
      case 'T':
        return TakeClock(/*has_half=*/false);
      case 'r':
        return TakeClock(/*has_half=*/true);
      default:
        return false;
    }
  }

  std::optional<int64_t> Join() {
    if (is_twelve_) {
      if (civil_.hour < 1 || civil_.hour > 12) return std::nullopt;
      civil_.hour = civil_.hour % 12 + (is_afternoon_ ? 12 : 0);
    }
    if (day_of_year_ > 0) civil_.month = civil_.day = 1;
    const Result<int64_t> timestamp =
        MakeTimestamp(civil_.year, civil_.month, civil_.day, civil_.hour, civil_.minute,
                      civil_.second + civil_.microsecond / 1e6);
    if (!timestamp.ok() || civil_.hour > 23 || civil_.second > 59) return std::nullopt;
    return *timestamp + std::max(0, day_of_year_ - 1) * kMicrosPerDay;
  }

  std::string_view text_;
  CivilTime civil_ = {.year = 0, .month = 0, .day = 0};
  int32_t day_of_year_ = 0;
  size_t last_digits_ = 0;
  bool is_twelve_ = false;
  bool is_afternoon_ = false;
};

std::optional<int64_t> StrToDate(std::string_view text, std::string_view format) {
  return DateReader(text, /*is_time=*/false).Run(format);
}
std::optional<int64_t> StrToTime(std::string_view text, std::string_view format) {
  return DateReader(text, /*is_time=*/true).Run(format);
}

// GET_FORMAT(DATE, 'EUR')
std::optional<std::string_view> GetFormat(std::string_view type, std::string_view place) {
  struct Known {
    std::string_view place, date, datetime, time;
  };
  constexpr Known kKnown[] = {
      {"usa", "%m.%d.%Y", "%Y-%m-%d %H.%i.%s", "%h:%i:%s %p"},
      {"jis", "%Y-%m-%d", "%Y-%m-%d %H:%i:%s", "%H:%i:%s"},
      {"iso", "%Y-%m-%d", "%Y-%m-%d %H:%i:%s", "%H:%i:%s"},
      {"eur", "%d.%m.%Y", "%Y-%m-%d %H.%i.%s", "%H.%i.%s"},
      {"internal", "%Y%m%d", "%Y%m%d%H%i%s", "%H%i%s"},
  };
  const auto* const found = std::ranges::find_if(
      kKnown, [&](const Known& known) { return EqualsIgnoringCase(known.place, place); });
  if (found == std::end(kKnown)) return std::nullopt;
  return type == "date" ? found->date : type == "time" ? found->time : found->datetime;
}

constexpr KernelEntry kEntries[] = {
    {"mysql_date_format", Map<DateFormat>}, {"mysql_time_format", Map<TimeFormat>},
    {"mysql_monthname", Map<MonthName>},    {"mysql_dayname", Map<DayName>},
    {"mysql_str_to_date", Map<StrToDate>},  {"mysql_get_format", Map<GetFormat>},
    {"mysql_str_to_time", Map<StrToTime>},
};

}  // namespace

std::span<const KernelEntry> MySqlDateFormatKernels() { return kEntries; }

}  // namespace helios::expr
