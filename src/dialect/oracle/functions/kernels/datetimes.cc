// Oracle's formats of dates, and its arithmetic of months. PostgreSQL's templates look alike, but
// read more loosely, lack RR, and give FM another reach.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ascii.h"
#include "common/expr/kernel/datetime_call.h"
#include "dialect/oracle/functions/kernels/families.h"

namespace helios::expr {
namespace {

constexpr std::string_view kOracleMonths[] = {"JANUARY",   "FEBRUARY", "MARCH",    "APRIL",
                                              "MAY",       "JUNE",     "JULY",     "AUGUST",
                                              "SEPTEMBER", "OCTOBER",  "NOVEMBER", "DECEMBER"};
constexpr std::string_view kOracleDays[] = {"SUNDAY",   "MONDAY", "TUESDAY", "WEDNESDAY",
                                            "THURSDAY", "FRIDAY", "SATURDAY"};

struct ModelPart {
  std::string_view name;     // In upper case. Empty: `written` stands for itself.
  std::string_view written;  // Its case is that of names in the result.
  bool is_trimmed = false;   // FM holds.
  bool is_ordinal = false;   // TH follows.
};

bool BeginsIgnoringCase(std::string_view text, std::string_view begin) {
  return EqualsIgnoringCase(text.substr(0, begin.size()), begin);
}

Result<std::vector<ModelPart>> SplitDateTimeModel(std::string_view format) {
  // Of names that begin alike, the longer one comes first.
  static constexpr std::string_view kNames[] = {
      "A.M.", "P.M.",  "AM",  "PM",   "AD",   "BC",   "CC",    "DAY",  "DDD",   "DD",
      "DY",   "D",     "FF1", "FF2",  "FF3",  "FF4",  "FF5",   "FF6",  "FF7",   "FF8",
      "FF9",  "FF",    "FM",  "HH24", "HH12", "HH",   "IW",    "IYYY", "J",     "MI",
      "MM",   "MONTH", "MON", "Q",    "RRRR", "RR",   "SSSSS", "SS",   "SYYYY", "TZH",
      "TZM",  "TZR",   "WW",  "W",    "X",    "YYYY", "YYY",   "YY",   "Y"};
  static constexpr std::string_view kLacking[] = {"DL", "DS", "FX",  "I",    "RM",    "SCC",
                                                  "SP", "TS", "TZD", "YEAR", "SYEAR", "Y,YYY"};
  std::vector<ModelPart> parts;
  bool is_trimmed = false;
  for (std::string_view rest = format; !rest.empty();) {
    const auto begins = [rest](std::string_view name) { return BeginsIgnoringCase(rest, name); };
    const auto* const name = std::ranges::find_if(kNames, begins);
    size_t length = 1;
    if (std::ranges::any_of(kLacking, begins) && !begins("IW") && !begins("IYYY")) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the format \"{}\" of a date is not supported", format);
    } else if (name != std::end(kNames)) {
      length = name->size();
      const bool is_ordinal = BeginsIgnoringCase(rest.substr(length), "TH");
      is_trimmed ^= *name == "FM";
      if (*name != "FM") parts.push_back({*name, rest.substr(0, length), is_trimmed, is_ordinal});
      length += is_ordinal ? 2 : 0;
    } else if (rest[0] == '"' && rest.find('"', 1) != std::string_view::npos) {
      length = rest.find('"', 1) + 1;
      parts.push_back({.written = rest.substr(1, length - 2)});
    } else if (IsAsciiLetter(rest[0]) || (rest[0] >= '0' && rest[0] <= '9') || rest[0] == '"' ||
               (rest[0] & 0x80) != 0) {
      return OracleError(1821, "date format not recognized");
    } else {
      parts.push_back({.written = rest.substr(0, 1)});
    }
    rest.remove_prefix(length);
  }
  return parts;
}

// --- writing

// MON gives JAN, Mon gives Jan, and mon gives jan.
std::string InCaseOfModel(std::string_view word, std::string_view written) {
  const auto is_upper = [written](size_t at) {
    return at >= written.size() || written[at] == AsciiUpper(written[at]);
  };
  std::string text = is_upper(0) && is_upper(1) ? std::string(word) : AsciiLower(word);
  if (is_upper(0)) text[0] = word[0];
  return text;
}

struct ModelNumber {
  int64_t value;
  int width;
};

std::optional<ModelNumber> NumberOfModelPart(std::string_view name, int64_t local) {
  const CivilTime time = CivilFromTimestamp(local);
  const int32_t date = DateFromTimestamp(local);
  const int32_t year = time.year > 0 ? time.year : 1 - time.year;
  if (name == "YYYY" || name == "RRRR" || name == "SYYYY") return ModelNumber{year, 4};
  if (name == "MM") return ModelNumber{time.month, 2};
  if (name == "DD") return ModelNumber{time.day, 2};
  if (name == "HH24") return ModelNumber{time.hour, 2};
  if (name == "MI") return ModelNumber{time.minute, 2};
  if (name == "SS") return ModelNumber{time.second, 2};
  if (name == "HH" || name == "HH12") return ModelNumber{(time.hour + 11) % 12 + 1, 2};
  if (name == "YYY") return ModelNumber{year % 1000, 3};
  if (name == "YY" || name == "RR") return ModelNumber{year % 100, 2};
  if (name == "Y") return ModelNumber{year % 10, 1};
  if (name == "CC") return ModelNumber{(year + 99) / 100, 2};
  if (name == "Q") return ModelNumber{(time.month + 2) / 3, 1};
  if (name == "D") return ModelNumber{DayOfWeek(date) + 1, 1};
  if (name == "DDD") return ModelNumber{DayOfYear(time), 3};
  if (name == "W") return ModelNumber{(time.day + 6) / 7, 1};
  if (name == "WW") return ModelNumber{(DayOfYear(time) + 6) / 7, 2};
  if (name == "IW") return ModelNumber{IsoWeek(time), 2};
  if (name == "IYYY") return ModelNumber{IsoYear(time), 4};
  if (name == "J") return ModelNumber{date + kEpochJulianDay, 7};
  if (name == "SSSSS") return ModelNumber{TimeOfTimestamp(local) / kMicrosPerSecond, 5};
  return std::nullopt;
}

// What is neither a number nor a part of the zone.
std::string WordOfModelPart(const ModelPart& part, int64_t local) {
  const CivilTime time = CivilFromTimestamp(local);
  const std::string_view name = part.name;
  if (name == "X") return ".";
  if (name.starts_with("FF")) {
    return fmt::format("{:06}000", time.microsecond).substr(0, name == "FF" ? 6 : name[2] - '0');
  }
  if (name == "AD" || name == "BC") return time.year > 0 ? "AD" : "BC";
  if (name[0] == 'A' || name[0] == 'P') {
    const std::string half = (time.hour < 12 ? "A" : "P") + std::string(name.substr(1));
    return part.written[0] == name[0] ? half : AsciiLower(half);
  }
  const std::string_view word = name[0] == 'M' ? kOracleMonths[time.month - 1]
                                               : kOracleDays[DayOfWeek(DateFromTimestamp(local))];
  if (name == "MON" || name == "DY") return InCaseOfModel(word.substr(0, 3), part.written);
  return fmt::format("{:{}}", InCaseOfModel(word, part.written), part.is_trimmed ? 1 : 9);
}

Result<std::string> WriteOracleDateTime(int64_t local, std::optional<int32_t> seconds_east,
                                        std::string_view format) {
  if (!IsFiniteTimestamp(local)) return OracleError(1841, "the year is out of range");
  HELIOS_TRY(const std::vector<ModelPart> parts, SplitDateTimeModel(format));
  std::string text;
  for (const ModelPart& part : parts) {
    if (part.name.empty()) {
      text += part.written;
    } else if (part.name.starts_with("TZ")) {
      if (!seconds_east.has_value()) return OracleError(1821, "date format not recognized");
      const int32_t minutes = std::abs(*seconds_east) / 60;
      const std::string offset =
          fmt::format("{}{:02}:{:02}", *seconds_east < 0 ? '-' : '+', minutes / 60, minutes % 60);
      text += part.name == "TZH" ? offset.substr(0, 3) : offset.substr(part.name == "TZM" ? 4 : 0);
    } else if (const std::optional<ModelNumber> number = NumberOfModelPart(part.name, local)) {
      if (part.name == "SYYYY" && CivilFromTimestamp(local).year <= 0) {
        text += '-';
      } else if (part.name == "SYYYY" && !part.is_trimmed) {
        text += ' ';
      }
      text += fmt::format("{:0{}}", number->value, part.is_trimmed ? 1 : number->width);
      constexpr std::string_view kEndings[] = {"TH", "ST", "ND", "RD"};
      const int64_t last = number->value % 100 / 10 == 1 ? 0 : std::abs(number->value) % 10;
      if (part.is_ordinal) {
        const std::string_view ending = kEndings[last < 4 ? last : 0];
        text += part.written == part.name ? std::string(ending) : AsciiLower(ending);
      }
    } else {
      text += WordOfModelPart(part, local);
    }
  }
  return text;
}

Result<std::string> WriteOracleLocal(int64_t local, std::string_view format) {
  return WriteOracleDateTime(local, std::nullopt, format);
}

Result<std::string> WriteOracleZoned(FunctionCall& call, int64_t utc, std::string_view format) {
  HELIOS_TRY(const int64_t local, TimestampFromTimestamptz(utc, ZoneOf(call)));
  return WriteOracleDateTime(
      local, IsFiniteTimestamp(utc) ? ZoneOf(call).AtUtc(utc).seconds_east : 0, format);
}

// --- reading

// Thread safety: none. Lifetime: the text outlives it.
class OracleDateTimeReader {
 public:
  // What the text does not say is the first day of the month of `now`.
  OracleDateTimeReader(std::string_view text, int64_t now) : rest_(text) {
    const CivilTime today = CivilFromTimestamp(IsFiniteTimestamp(now) ? now : 0);
    time_.year = this_year_ = today.year;
    time_.month = today.month;
  }

  Result<int64_t> Read(std::string_view format) {
    HELIOS_TRY(const std::vector<ModelPart> parts, SplitDateTimeModel(format));
    for (const ModelPart& part : parts) {
      rest_.remove_prefix(std::min(rest_.find_first_not_of(' '), rest_.size()));
      const bool is_of_day = !part.name.empty() && part.name != "MI" &&
                             std::string_view("DJMRY").find(part.name[0]) != std::string_view::npos;
      if (rest_.empty() && is_of_day) {
        return OracleError(1840, "input value not long enough for date format");
      }
      if (rest_.empty()) continue;
      HELIOS_TRY(part.name.empty() || part.name == "X" ? ReadSeparator(part) : ReadPart(part.name));
      if (part.is_ordinal) rest_.remove_prefix(std::min<size_t>(2, rest_.size()));
    }
    if (rest_.find_first_not_of(' ') != std::string_view::npos) {
      return OracleError(1830, "date format picture ends before converting entire input string");
    }
    return Finish();
  }
  // Null: the text has none.
  const TimeZone* zone() const { return zone_; }
  std::optional<int32_t> seconds_east() const {
    return zone_sign_ == 0 ? std::nullopt : std::optional(zone_sign_ * zone_minutes_ * 60);
  }

 private:
  bool AtDigit() const { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9'; }
  bool Take(std::string_view word) {
    if (!BeginsIgnoringCase(rest_, word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  // From 1; 0: none of the words is here, whole or as its first three letters.
  int32_t TakeName(std::span<const std::string_view> words) {
    for (size_t i = 0; i < words.size(); ++i) {
      if (Take(words[i]) || Take(words[i].substr(0, 3))) return static_cast<int32_t>(i) + 1;
    }
    return 0;
  }
  Status TakeNumber(size_t digits_max, int32_t* number) {
    if (!AtDigit()) {
      return OracleError(1858, "a non-numeric character was found where a numeric was expected");
    }
    *number = 0;
    for (digit_count_ = 0; digit_count_ < digits_max && AtDigit(); ++digit_count_) {
      *number = *number * 10 + (rest_[0] - '0');
      rest_.remove_prefix(1);
    }
    return Status::Ok();
  }

  // Any sign stands for any other one. Where one is left out, all must be.
  Status ReadSeparator(const ModelPart& part) {
    if (part.name.empty() && part.written != " " && Take(part.written)) {
      has_separators_ = true;
      return Status::Ok();
    }
    const bool is_word = part.name.empty() && std::ranges::any_of(part.written, IsAsciiLetter);
    if (part.written == " " && (rest_[0] == '+' || rest_[0] == '-')) return Status::Ok();
    if (!is_word && !AtDigit() && !IsAsciiLetter(rest_[0])) {
      rest_.remove_prefix(1);
      has_separators_ = true;
    } else if (is_word ||
               (AtDigit() && part.written != " " && part.name.empty() &&
                rest_.find(part.written) != std::string_view::npos && !has_separators_)) {
      return OracleError(1861, "literal does not match format string");
    }
    return Status::Ok();
  }

  Status ReadYear(std::string_view name) {
    // Two letters take four digits too, unless other numbers follow at once.
    const size_t run = std::min(rest_.find_first_not_of("0123456789"), rest_.size());
    const bool is_long = name.size() > 3 || (name.size() == 2 && run == 4 && has_separators_);
    HELIOS_TRY(TakeNumber(is_long ? 4 : name.size(), &time_.year));
    if (name[0] == 'R' && digit_count_ <= 2) {
      time_.year += (this_year_ + 50) / 100 * 100 - (time_.year < 50 ? 0 : 100);
    } else if (!is_long) {
      const int32_t unit = name.size() == 1 ? 10 : name.size() == 2 ? 100 : 1000;
      time_.year += this_year_ / unit * unit;
    }
    return Status::Ok();
  }

  Status ReadZone(std::string_view name) {
    if (name == "TZR" && IsAsciiLetter(rest_[0])) {
      const std::string_view region = rest_.substr(0, rest_.find(' '));
      rest_.remove_prefix(region.size());
      zone_ = TimeZone::Find(EqualsIgnoringCase(region, "Z") ? "UTC" : region);
      return zone_ != nullptr ? Status::Ok() : OracleError(1882, "timezone region not found");
    }
    int32_t hours = 0, minutes = 0;
    if (name != "TZM") {
      zone_sign_ = Take("-") ? -1 : 1;
      Take("+");
      HELIOS_TRY(TakeNumber(2, &hours));
    }
    if (name == "TZM" || (name == "TZR" && Take(":"))) HELIOS_TRY(TakeNumber(2, &minutes));
    if (hours > 15 || minutes > 59) return OracleError(1874, "the time zone is out of range");
    zone_minutes_ += hours * 60 + minutes;
    return Status::Ok();
  }

  Status ReadPart(std::string_view name) {
    if (name[0] == 'Y' || name[0] == 'R' || name == "SYYYY") return ReadYear(name);
    if (name.starts_with("TZ")) return ReadZone(name);
    if (name == "MM" && AtDigit()) return TakeNumber(2, &time_.month);
    if (name == "MM" || name.starts_with("MON")) {
      time_.month = TakeName(kOracleMonths);
      return time_.month != 0 ? Status::Ok() : OracleError(1843, "not a valid month");
    }
    if (name == "DD") return TakeNumber(2, &time_.day);
    if (name == "MI") return TakeNumber(2, &time_.minute);
    if (name == "SS") return TakeNumber(2, &time_.second);
    if (name == "DDD") return TakeNumber(3, &day_of_year_.emplace());
    if (name == "J") return TakeNumber(7, &julian_day_.emplace());
    if (name == "SSSSS") return TakeNumber(5, &second_of_day_);
    if (name.starts_with("HH")) {
      has_half_days_ = name != "HH24";
      return TakeNumber(2, &time_.hour);
    }
    if (name.starts_with("FF")) {
      int32_t nanoseconds = 0;
      HELIOS_TRY(TakeNumber(name == "FF" ? 9 : name[2] - '0', &nanoseconds));
      for (size_t i = digit_count_; i < 9; ++i) nanoseconds *= 10;
      time_.microsecond = (nanoseconds + 500) / 1000;
      return Status::Ok();
    }
    if (name == "DAY" || name == "DY") {
      weekday_ = TakeName(kOracleDays);
      return weekday_ != 0 ? Status::Ok() : OracleError(1846, "not a valid day of the week");
    }
    if (name.ends_with('M') || name.ends_with('.')) {
      is_afternoon_ = Take("PM") || Take("P.M.");
      const bool is_known = *is_afternoon_ || Take("AM") || Take("A.M.");
      return is_known ? Status::Ok() : OracleError(1855, "AM/A.M. or PM/P.M. required");
    }
    return OracleError(1820, "format code cannot appear in date input format");
  }

  Result<int64_t> Finish() {
    if (time_.year < 1) return OracleError(1841, "the year is out of range");
    if (time_.month < 1 || time_.month > 12) return OracleError(1843, "not a valid month");
    if (time_.day < 1 || time_.day > 31) {
      return OracleError(1847, "day of month must be between 1 and last day of month");
    }
    if (time_.day > DaysInMonth(time_.year, time_.month)) {
      return OracleError(1839, "date not valid for month specified");
    }
    if (has_half_days_) {
      if (time_.hour < 1 || time_.hour > 12) return OracleError(1849, "hour must be from 1 to 12");
      if (is_afternoon_.has_value()) time_.hour = time_.hour % 12 + (*is_afternoon_ ? 12 : 0);
    } else if (is_afternoon_.has_value()) {
      return OracleError(1818, "'HH24' precludes use of meridian indicator");
    }
    if (time_.hour > 23) return OracleError(1850, "hour must be between 0 and 23");
    if (time_.minute > 59) return OracleError(1851, "minutes must be between 0 and 59");
    if (time_.second > 59) return OracleError(1852, "seconds must be between 0 and 59");
    if (second_of_day_ > 86'399) return OracleError(1853, "seconds in day are out of range");
    int64_t date = DaysFromCivil(time_.year, time_.month, time_.day);
    if (day_of_year_.has_value()) {
      if (*day_of_year_ < 1 || *day_of_year_ > (IsLeapYear(time_.year) ? 366 : 365)) {
        return OracleError(1848, "day of year is out of range");
      }
      date = DaysFromCivil(time_.year, 1, *day_of_year_);
    }
    if (julian_day_.has_value()) date = *julian_day_ - kEpochJulianDay;
    if (weekday_ != 0 && weekday_ != DayOfWeek(static_cast<int32_t>(date)) + 1) {
      return OracleError(1835, "day of week conflicts with Julian date");
    }
    const int64_t seconds = (time_.hour * 60 + time_.minute) * 60 + time_.second + second_of_day_;
    return date * kMicrosPerDay + seconds * kMicrosPerSecond + time_.microsecond;
  }

  std::string_view rest_;
  CivilTime time_;
  int32_t this_year_ = 0;
  size_t digit_count_ = 0;  // Of the last number.
  std::optional<int32_t> day_of_year_, julian_day_;
  std::optional<bool> is_afternoon_;
  int32_t second_of_day_ = 0, weekday_ = 0, zone_sign_ = 0, zone_minutes_ = 0;
  const TimeZone* zone_ = nullptr;
  bool has_half_days_ = false;
  bool has_separators_ = false;
};

Result<int64_t> ReadOracleLocal(std::string_view text, std::string_view format, int64_t now) {
  OracleDateTimeReader reader(text, now);
  HELIOS_TRY(const int64_t local, reader.Read(format));
  if (reader.zone() == nullptr && !reader.seconds_east().has_value()) return local;
  return OracleError(1821, "date format not recognized");
}

Result<int64_t> ReadOracleZoned(FunctionCall& call, std::string_view text, std::string_view format,
                                int64_t now) {
  OracleDateTimeReader reader(text, now);
  HELIOS_TRY(const int64_t local, reader.Read(format));
  if (const std::optional<int32_t> east = reader.seconds_east()) {
    return local - *east * kMicrosPerSecond;
  }
  return TimestamptzFromTimestamp(local, reader.zone() != nullptr ? *reader.zone() : ZoneOf(call));
}

// --- arithmetic

// TRUNC and ROUND of a date.
Result<int64_t> TruncateOracleDate(int64_t local, std::string_view written, bool rounds) {
  if (!IsFiniteTimestamp(local)) return local;
  const std::string unit = " " + AsciiUpper(written) + " ";
  const auto is = [&unit](std::string_view names) { return names.find(unit) != names.npos; };
  const auto cut = [&](int64_t origin, int64_t size) {
    const int64_t distance = local - origin + (rounds ? size / 2 : 0);
    return origin + (distance / size - (distance % size < 0 ? 1 : 0)) * size;
  };
  const CivilTime time = CivilFromTimestamp(local);
  const auto first_of = [&time](int32_t month) {
    return DaysFromCivil(time.year + (month - 1) / 12, (month - 1) % 12 + 1, 1) * kMicrosPerDay;
  };
  // A period of months is half over on the 16th of its middle month, or in July.
  const auto cut_months = [&](int32_t count) {
    const int32_t first = (time.month - 1) / count * count + 1;
    const int64_t half = first_of(first + count / 2) + (count % 2) * 15 * kMicrosPerDay;
    return first_of(first + (rounds && local >= half ? count : 0));
  };
  constexpr int64_t kWeek = 7 * kMicrosPerDay, kSunday = kMicrosPerDay;  // 2000-01-02
  if (is(" DD DDD J ")) return cut(0, kMicrosPerDay);
  if (is(" MM MON MONTH RM ")) return cut_months(1);
  if (is(" Q ")) return cut_months(3);
  if (is(" YYYY SYYYY YEAR SYEAR YYY YY Y RR RRRR ")) return cut_months(12);
  if (is(" HH HH12 HH24 ")) return cut(0, kMicrosPerHour);
  if (is(" MI ")) return cut(0, kMicrosPerMinute);
  if (is(" D DY DAY ")) return cut(kSunday, kWeek);
  if (is(" IW ")) return cut(kSunday + kMicrosPerDay, kWeek);
  if (is(" WW ")) return cut(first_of(1), kWeek);
  if (is(" W ")) return cut(first_of(time.month), kWeek);
  if (!is(" CC SCC IYYY IYY IY I ")) return OracleError(1898, "too many precision specifiers");
  return Error(ErrorCode::kFeatureNotSupported).Message("the unit {} is not supported", written);
}

// An interval of months must lead to a day that exists.
Result<int64_t> AddOracleInterval(int64_t local, const Interval& interval) {
  if (interval.months != 0 && IsFiniteTimestamp(local)) {
    HELIOS_TRY(const int64_t moved, AddInterval(local, {.months = interval.months}));
    if (CivilFromTimestamp(moved).day != CivilFromTimestamp(local).day) {
      return OracleError(1839, "date not valid for month specified");
    }
  }
  return AddInterval(local, interval);
}

// The last day of a month stays the last one.
Result<int64_t> AddOracleMonths(int64_t local, int32_t months) {
  HELIOS_TRY(const int64_t moved, AddInterval(local, {.months = months}));
  if (!IsFiniteTimestamp(local)) return local;
  const CivilTime from = CivilFromTimestamp(local), to = CivilFromTimestamp(moved);
  if (from.day != DaysInMonth(from.year, from.month)) return moved;
  return moved + (DaysInMonth(to.year, to.month) - to.day) * kMicrosPerDay;
}

}  // namespace

std::span<const KernelEntry> OracleDateTimeKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"oracle_write_local", Map<WriteOracleLocal>},
      {"oracle_write_zoned", Map<WriteOracleZoned>},
      {"oracle_read_local", Map<ReadOracleLocal>},
      {"oracle_read_zoned", Map<ReadOracleZoned>},
      {"oracle_truncate", Map<TruncateOracleDate>},
      {"oracle_add_interval", Map<AddOracleInterval>},
      {"oracle_add_months", Map<AddOracleMonths>},
  };
  return kKernels;
}

}  // namespace helios::expr
