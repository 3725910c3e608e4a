// Dates and times as texts, in the styles of T-SQL's CONVERT.
#include <algorithm>

#include "common/types/datetime/datetime.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/common/functions/kernels/conversions.h"
#include "dialect/tsql/functions/kernels/families.h"

namespace helios::expr {
namespace {

// Y year, y its last two digits, m month, b its name, d day, e day with a blank for its zero,
// H hour, I hour of twelve, M minute, S second, f fraction with a point, F with a colon, p AM or
// PM.
struct TSqlStyle {
  int32_t number;
  std::string_view date, between, time;
};
constexpr TSqlStyle kTSqlStyles[] = {
    {0, "b e Y", " ", "I:Mp"},     {100, "b e Y", " ", "I:Mp"},   {1, "m/d/y", "", ""},
    {101, "m/d/Y", "", ""},        {2, "y.m.d", "", ""},          {102, "Y.m.d", "", ""},
    {3, "d/m/y", "", ""},          {103, "d/m/Y", "", ""},        {4, "d.m.y", "", ""},
    {104, "d.m.Y", "", ""},        {5, "d-m-y", "", ""},          {105, "d-m-Y", "", ""},
    {6, "d b y", "", ""},          {106, "d b Y", "", ""},        {7, "b d, y", "", ""},
    {107, "b d, Y", "", ""},       {8, "", "", "H:M:S"},          {24, "", "", "H:M:S"},
    {108, "", "", "H:M:S"},        {9, "b e Y", " ", "I:M:SFp"},  {109, "b e Y", " ", "I:M:SFp"},
    {10, "m-d-y", "", ""},         {110, "m-d-Y", "", ""},        {11, "y/m/d", "", ""},
    {111, "Y/m/d", "", ""},        {12, "ymd", "", ""},           {112, "Ymd", "", ""},
    {13, "d b Y", " ", "H:M:SF"},  {113, "d b Y", " ", "H:M:SF"}, {14, "", "", "H:M:SF"},
    {114, "", "", "H:M:SF"},       {20, "Y-m-d", " ", "H:M:S"},   {120, "Y-m-d", " ", "H:M:S"},
    {21, "Y-m-d", " ", "H:M:Sf"},  {25, "Y-m-d", " ", "H:M:Sf"},  {121, "Y-m-d", " ", "H:M:Sf"},
    {22, "m/d/y", " ", "I:M:S p"}, {23, "Y-m-d", "", ""},         {126, "Y-m-d", "T", "H:M:Sf"},
    {127, "Y-m-d", "T", "H:M:Sf"},
};

std::string TSqlDateTimePart(char letter, const CivilTime& at, int32_t digits) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  switch (letter) {
    case 'Y':
      return fmt::format("{:04}", at.year);
    case 'y':
      return fmt::format("{:02}", at.year % 100);
    case 'm':
      return fmt::format("{:02}", at.month);
    case 'b':
      return std::string(kMonths.substr(3 * (at.month - 1), 3));
    case 'd':
      return fmt::format("{:02}", at.day);
    case 'e':
      return fmt::format("{:2}", at.day);
    case 'H':
      return fmt::format("{:02}", at.hour);
    case 'I':
      return fmt::format("{:2}", (at.hour + 11) % 12 + 1);
    case 'M':
      return fmt::format("{:02}", at.minute);
    case 'S':
      return fmt::format("{:02}", at.second);
    case 'f':
    case 'F':
      if (digits == 0) return "";
      return (letter == 'F' && digits == 3 ? ":" : ".") +
             fmt::format("{:06}0", at.microsecond).substr(0, digits);
    case 'p':
      return at.hour < 12 ? "AM" : "PM";
    default:
      return {letter};
  }
}

// Puts the parts of a date of three numbers in the order in which the engine reads them.
std::string InTSqlDateOrder(std::string text, int32_t style) {
  constexpr std::string_view kDigits = "0123456789";
  const size_t first = text.find_first_not_of(kDigits);
  if (first == std::string::npos || first == 0 || first > 2) return text;
  const char sign = text[first];
  const size_t second = text.find_first_not_of(kDigits, first + 1);
  if (sign == ':' || sign == ' ' || second == std::string::npos || text[second] != sign)
    return text;
  const size_t end = std::min(text.find_first_not_of(kDigits, second + 1), text.size());
  std::string parts[] = {text.substr(0, first), text.substr(first + 1, second - first - 1),
                         text.substr(second + 1, end - second - 1)};
  const int32_t order = style % 100;
  if (order >= 3 && order <= 5) std::swap(parts[0], parts[1]);
  if (order != 2 && order != 11) std::rotate(parts, parts + 2, parts + 3);
  if (parts[0].size() == 2) parts[0].insert(0, parts[0] < "50" ? "20" : "19");
  return fmt::format("{}-{}-{}{}", parts[0], parts[1], parts[2], text.substr(end));
}

}  // namespace

Result<std::string> WriteTSqlDateTime(int64_t timestamp, const TSqlDateTimeForm& form) {
  const auto* const style = std::ranges::find(kTSqlStyles, form.style, &TSqlStyle::number);
  const bool is_known = style != std::end(kTSqlStyles);
  const bool has_date = is_known && form.has_date && !style->date.empty();
  const bool has_time = is_known && form.has_time && !style->time.empty();
  if (!has_date && !has_time) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("{} is not a valid style number for this conversion", form.style);
  }
  if (!IsFiniteTimestamp(timestamp)) {
    return Error(ErrorCode::kDatetimeFieldOverflow).Message("timestamp out of range");
  }
  const CivilTime at = CivilFromTimestamp(timestamp);
  const bool is_iso = style->between == "T";
  const int32_t digits = is_iso && at.microsecond == 0 ? 0 : form.digits;
  std::string text;
  for (const char letter : has_date ? style->date : "")
    text += TSqlDateTimePart(letter, at, digits);
  if (has_date && has_time) text += style->between;
  for (const char letter : has_time ? style->time : "")
    text += TSqlDateTimePart(letter, at, digits);
  if (form.has_offset && has_time) text += form.style == 127 ? "Z" : is_iso ? "+00:00" : " +00:00";
  return text;
}

Result<int64_t> ReadTSqlDateTime(std::string_view written, int32_t style, bool is_zoned) {
  std::string text = InTSqlDateOrder(std::string(TrimSpaces(written)), style);
  if (text.empty()) return kTSqlFirstDay * kMicrosPerDay;
  const size_t behind_digits = text.find_first_not_of("0123456789");
  if (behind_digits == std::string::npos && text.size() == 4) text += "0101";
  if (behind_digits <= 2 && text[behind_digits] == ':') text.insert(0, "1900-01-01 ");
  // The engine also reads words such as "now" and "infinity".
  if (text.find_first_of("0123456789") != std::string::npos) {
    const Oid type = is_zoned ? type_oid::kTimestamptz : type_oid::kTimestamp;
    const Result<Value> read = ParseTextValue({type}, WithoutNanoseconds(text), TextFormat());
    const int32_t year = read.ok() ? CivilFromTimestamp(read->As<int64_t>()).year : 0;
    if (year >= 1 && year <= 9999) return read->As<int64_t>();
  }
  return Error(ErrorCode::kInvalidDatetimeFormat)
      .Message("conversion failed when converting the text \"{}\" to a date or time", written);
}

}  // namespace helios::expr
