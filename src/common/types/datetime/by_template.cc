#include "common/types/datetime/by_template.h"

#include <cstdlib>

#include "common/types/datetime/internal/template_fields.h"
#include "common/types/datetime/io.h"

namespace helios {
namespace {

// What a template says that there is, by its patterns.
struct Contents {
  bool has_date = false;
  bool has_time = false;
  bool has_zone = false;
};

Result<Contents> ContentsOf(const std::vector<DateElement>& elements) {
  Contents contents;
  for (const DateElement& element : elements) {
    switch (element.key) {
      case DateKey::kLiteral:
      case DateKey::kSpace:
      case DateKey::kSeparator: {
        constexpr std::string_view kSeparators = "-./,':; ";
        if (element.quoted || kSeparators.find(element.text) != std::string_view::npos) break;
        return Error(ErrorCode::kInvalidDatetimeFormat)
            .Message("invalid datetime format separator: \"{}\"", element.text);
      }
      case DateKey::kFx:
        break;
      case DateKey::kTz:
      case DateKey::kTzh:
      case DateKey::kTzm:
      case DateKey::kOf:
        contents.has_zone = true;
        break;
      case DateKey::kAm:
      case DateKey::kAmDots:
      case DateKey::kHh24:
      case DateKey::kHh12:
      case DateKey::kMi:
      case DateKey::kSs:
      case DateKey::kMs:
      case DateKey::kUs:
      case DateKey::kFf:
      case DateKey::kSssss:
        contents.has_time = true;
        break;
      default:
        contents.has_date = true;
        break;
    }
  }
  return contents;
}

// Rounds a time to as many digits as FF1 to FF6 say.
int64_t RoundFraction(int64_t microseconds, int32_t digits) {
  int64_t unit = 1;
  for (; digits < 6; ++digits) unit *= 10;
  return (microseconds + unit / 2) / unit * unit;
}

}  // namespace

Result<TemplateDateTime> ReadByTemplate(std::string_view text, std::string_view format) {
  using Kind = TemplateDateTime::Kind;
  const std::vector<DateElement> elements = ParseDateTemplate(format);
  HELIOS_TRY(const Contents contents, ContentsOf(elements));
  HELIOS_TRY(const TemplateFields fields, ReadTemplateFields(text, elements, /*strict=*/true));
  if (!contents.has_time && (!contents.has_date || contents.has_zone)) {
    return Error(ErrorCode::kInvalidDatetimeFormat)
        .Message("datetime format is {}",
                 contents.has_date ? "zoned but not timed" : "not dated and not timed");
  }
  TemplateDateTime result;
  int64_t date = 0;
  if (contents.has_date) {
    HELIOS_TRY(date, DateOfFields(fields, text));
  }
  HELIOS_TRY(const int64_t clock, ClockOfFields(fields, text));
  if (!contents.has_time) {
    if (date < kDateMin || date >= kDateEnd) {
      return Error(ErrorCode::kDatetimeFieldOverflow).Message("date out of range: \"{}\"", text);
    }
    result.value = date;
    return result;
  }
  const int64_t time = RoundFraction(clock, fields.fraction_digits);
  if (contents.has_zone) {
    const int32_t hours = fields.zone_hours.value_or(0);
    const int32_t minutes = fields.zone_minutes.value_or(0);
    if (hours < 0 || hours > 15 || minutes < 0 || minutes > 59) {
      return Error(ErrorCode::kInvalidTimeZoneDisplacement)
          .Message("time zone displacement out of range: \"{}\"", text);
    }
    result.seconds_east = (hours * 3600 + minutes * 60) * (fields.zone_negative ? -1 : 1);
  }
  if (!contents.has_date) {
    result.kind = contents.has_zone ? Kind::kTimeTz : Kind::kTime;
    result.value = time;
    return result;
  }
  result.kind = contents.has_zone ? Kind::kTimestampTz : Kind::kTimestamp;
  const int64_t utc_time = time - result.seconds_east * kMicrosPerSecond;
  if (__builtin_mul_overflow(date, kMicrosPerDay, &result.value) ||
      __builtin_add_overflow(result.value, utc_time, &result.value) ||
      !IsValidTimestamp(result.value)) {
    return Error(ErrorCode::kDatetimeFieldOverflow).Message("timestamp out of range");
  }
  return result;
}

std::string FormatIso(const TemplateDateTime& value) {
  using Kind = TemplateDateTime::Kind;
  std::string text;
  if (value.kind == Kind::kDate) {
    FormatDate(static_cast<int32_t>(value.value), DateStyle::kIso, DateOrder::kYmd, &text);
    return text;
  }
  const bool has_zone = value.kind == Kind::kTimeTz || value.kind == Kind::kTimestampTz;
  if (value.kind == Kind::kTime || value.kind == Kind::kTimeTz) {
    FormatTime(value.value, &text);
  } else {
    const int64_t local = value.value + value.seconds_east * kMicrosPerSecond;
    FormatTimestamp(local, DateStyle::kIso, DateOrder::kYmd, &text);
    text[text.find(' ')] = 'T';
  }
  if (!has_zone) return text;
  const int32_t minutes = std::abs(value.seconds_east) / 60;
  // "BC" comes last.
  text.insert(
      std::min(text.find(' '), text.size()),
      fmt::format("{}{:02}:{:02}", value.seconds_east < 0 ? '-' : '+', minutes / 60, minutes % 60));
  return text;
}

}  // namespace helios
