#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/datetime/internal/template.h"

namespace helios {

// What the text said; an absent field is not set.
struct TemplateFields {
  std::optional<int64_t> year, century, julian;
  int32_t year_digits = 4;
  std::optional<int32_t> month, day, day_of_year, hour, minute, second, microsecond, seconds_of_day;
  std::optional<int32_t> weekday, iso_week, week, week_of_month;
  std::optional<int32_t> zone_hours, zone_minutes;
  int32_t fraction_digits = 6;
  bool zone_negative = false;
  bool twelve_hours = false;
  bool pm = false;
  bool bc = false;
  bool iso = false;
};

// Reads a text by a template. `strict`: they agree in each character, as SQL/JSON wants it.
Result<TemplateFields> ReadTemplateFields(std::string_view text,
                                          const std::vector<DateElement>& elements, bool strict);
// Days since 2000-01-01, and microseconds of the day. 22008 for what no calendar or clock has; the
// message names the text.
Result<int64_t> DateOfFields(const TemplateFields& fields, std::string_view text);
Result<int64_t> ClockOfFields(const TemplateFields& fields, std::string_view text);

}  // namespace helios
