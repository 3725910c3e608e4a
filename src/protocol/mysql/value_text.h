#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/types/datetime/datetime.h"
#include "common/types/datetime/zone.h"

// Values as MySQL writes them, where that differs from PostgreSQL. All append.
namespace helios::protocol::mysql {

// "0.00001", "1e20". A float has six digits.
void AppendDouble(double value, std::string* out);
void AppendFloat(float value, std::string* out);

// How a date or a time goes into both kinds of rows.
struct DateTime {
  // An infinity. Before all dates lies the zero date, behind them the last one that MySQL has.
  bool is_zero = false;
  CivilTime civil;
};
DateTime DateTimeOfDate(int32_t date);
DateTime DateTimeOfTimestamp(int64_t timestamp);
DateTime DateTimeOfTimestamptz(int64_t utc, const TimeZone& zone);

// `digits` of a second; ColumnFormat::kAsNeeded: none if they are zero, otherwise six.
void AppendDate(const DateTime& datetime, std::string* out);
void AppendDatetime(const DateTime& datetime, uint8_t digits, std::string* out);
// Hours may be more than 23, and the whole negative.
void AppendTime(int64_t microseconds, uint8_t digits, std::string* out);
// Months have 30 days here, as in the order of intervals.
int64_t MicrosecondsOf(const Interval& interval);

// Binary rows: a length, then as many parts as are not zero.
void AppendBinaryDate(const DateTime& datetime, std::string* out);
void AppendBinaryDatetime(const DateTime& datetime, std::string* out);
void AppendBinaryTime(int64_t microseconds, std::string* out);

// Digits '0' and '1' as bytes, the last bit lowest.
std::string PackBitString(std::string_view digits);

}  // namespace helios::protocol::mysql
