#include "protocol/oracle/columns.h"

#include <algorithm>
#include <charconv>
#include <string_view>

namespace helios::protocol::oracle {
namespace {

constexpr int8_t kFloatingScale = -127;
constexpr int32_t kPrecisionMax = 38, kTypmodBias = 4;
constexpr uint32_t kNumberBytes = 22, kLocatorRoom = 4000;

WireColumn NumberColumn(int precision, int scale) {
  return {.format = {WireType::kNumber, kNumberBytes},
          .precision = static_cast<int8_t>(precision),
          .scale = static_cast<int8_t>(scale)};
}

// The 20 of "raw(20)".
uint32_t DeclaredSize(std::string_view declared, uint32_t otherwise) {
  const size_t open = declared.find('(');
  if (open == std::string_view::npos) return otherwise;
  std::from_chars(declared.data() + open + 1, declared.data() + declared.size(), otherwise);
  return otherwise;
}

WireColumn DecimalColumn(int32_t typmod, std::string_view declared) {
  const int32_t precision = (typmod - kTypmodBias) >> 16;
  const int32_t scale = (((typmod - kTypmodBias) & 0x7ff) ^ 0x400) - 0x400;
  if (typmod >= kTypmodBias && precision <= kPrecisionMax && scale > kFloatingScale &&
      scale <= INT8_MAX) {
    return NumberColumn(precision, scale);
  }
  return NumberColumn(static_cast<int>(DeclaredSize(declared, 0)), kFloatingScale);
}

WireColumn TextColumn(WireType type, int32_t typmod) {
  const uint32_t characters = typmod > kTypmodBias
                                  ? std::min<uint32_t>(typmod - kTypmodBias, kInlineBytesMax)
                                  : kInlineBytesMax;
  return {.format = {type, std::min(4 * characters, kInlineBytesMax)},
          .characters_max = characters};
}

WireColumn TimeColumn(WireType type, uint32_t byte_count, int32_t typmod) {
  return {.format = {type, byte_count}, .scale = static_cast<int8_t>(typmod < 0 ? 6 : typmod)};
}

WireColumn IntervalColumn(int32_t typmod, std::string_view declared) {
  constexpr int32_t kYearAndMonthBits = 0b110;
  if (declared.starts_with("year") || (typmod >= 0 && ((typmod >> 16) & ~kYearAndMonthBits) == 0)) {
    return {.format = {WireType::kYearToMonth, 5}, .precision = 9};
  }
  return {.format = {WireType::kDayToSecond, 11}, .precision = 9, .scale = 6};
}

WireColumn ColumnOfType(const helios::oracle::Column& column) {
  using enum WireType;
  const int32_t typmod = column.field.type.typmod;
  const std::string_view declared = column.declared_type;
  // Only stored values are LOBs: most functions of texts and bytes have the same types.
  const bool is_stored = column.field.table != kInvalidOid;
  switch (column.field.type.oid) {
    case type_oid::kBool:
      return NumberColumn(1, 0);
    case type_oid::kInt2:
      return NumberColumn(5, 0);
    case type_oid::kInt4:
    case type_oid::kOid:
      return NumberColumn(10, 0);
    case type_oid::kInt8:
      return NumberColumn(19, 0);
    case type_oid::kNumeric:
      return DecimalColumn(typmod, declared);
    case type_oid::kFloat4:
      return {.format = {kFloat, 4}};
    case type_oid::kFloat8:
      return {.format = {kDouble, 8}};
    case type_oid::kDate:
      return TimeColumn(kDate, 7, 0);
    case type_oid::kTimestamp:
      if (typmod == 0 && !declared.starts_with("timestamp")) return TimeColumn(kDate, 7, 0);
      return TimeColumn(kTimestamp, 11, typmod);
    case type_oid::kTimestamptz:
      return TimeColumn(kTimestampTz, 13, typmod);
    case type_oid::kInterval:
      return IntervalColumn(typmod, declared);
    case type_oid::kBytea:
      if (declared.starts_with("long")) return {.format = {kLongRaw}};
      if (is_stored && !declared.starts_with("raw")) return {.format = {kBlob, kLocatorRoom}};
      return {
          .format = {kRaw, std::clamp(DeclaredSize(declared, UINT32_MAX), 1U, kInlineBytesMax)}};
    case type_oid::kText:
      if (declared.starts_with("long")) return {.format = {kLong}};
      if (is_stored) return {.format = {kClob, kLocatorRoom}};
      return TextColumn(kVarchar, -1);
    case type_oid::kBpchar:
      return TextColumn(kChar, typmod);
    case type_oid::kVarchar:
      return TextColumn(kVarchar, typmod);
    default:
      return TextColumn(kVarchar, -1);
  }
}

void AppendColumn(const WireColumn& column, size_t index, ClientForm form, std::string* out) {
  const bool is_text = BindTypeOf(column.format.type).oid == type_oid::kText;
  AppendByte(static_cast<uint8_t>(column.format.type), out);
  AppendByte(0, out);
  AppendByte(static_cast<uint8_t>(column.precision), out);
  if (form.has_raw_scale) {
    AppendByte(static_cast<uint8_t>(column.scale), out);
  } else {
    AppendSigned(column.scale, out);
  }
  AppendNumber(column.format.bytes_max, out);
  out->append(4, '\0');  // No array, no flags, no type of an object and no version of that.
  AppendNumber(is_text ? kUtf8Charset : 0, out);
  AppendByte(is_text ? 1 : 0, out);
  AppendNumber(column.characters_max, out);
  AppendNumber(0, out);  // Collation.
  AppendByte(column.is_nullable ? 1 : 0, out);
  AppendByte(std::min<size_t>(column.name.size(), UINT8_MAX), out);
  AppendText(column.name, out);
  out->append(2, '\0');  // Schema and name of an object's type.
  AppendNumber(index, out);
  AppendNumber(0, out);
}

// The description of an object has a place for each kind of part. Each place begins with a number
// that says whether the part is there. The places of a list and of a column come in this order.
constexpr size_t kPlacesBeforeList = 3, kPlacesBeforeColumn = 10, kPlaceCount = 24;

void AppendColumnOfTable(const WireColumn& column, std::string* out) {
  const bool is_text = BindTypeOf(column.format.type).oid == type_oid::kText;
  out->append(kPlacesBeforeColumn, '\0');
  AppendNumber(1, out);
  AppendByte(1, out);
  AppendNumber(column.format.bytes_max, out);
  AppendNumber(static_cast<uint8_t>(column.format.type), out);
  AppendText(column.name, out);
  AppendByte(static_cast<uint8_t>(column.precision), out);
  AppendByte(static_cast<uint8_t>(column.scale), out);
  AppendByte(column.is_nullable ? 1 : 0, out);
  out->append(3, '\0');  // Schema, name and id of an object's type.
  AppendNumber(is_text ? kUtf8Charset : 0, out);
  AppendByte(is_text ? 1 : 0, out);
  out->append(9, '\0');  // Facts that the driver skips.
  out->append(kPlaceCount - kPlacesBeforeColumn - 1, '\0');
}

}  // namespace

std::vector<WireColumn> DescribeColumns(std::span<const helios::oracle::Column> columns) {
  std::vector<WireColumn> described;
  described.reserve(columns.size());
  for (const helios::oracle::Column& column : columns) {
    described.push_back(ColumnOfType(column));
    described.back().name = column.name;
    described.back().is_nullable = column.is_nullable;
  }
  return described;
}

void AppendColumns(std::span<const WireColumn> columns, ClientForm form, std::string* out) {
  size_t row_bytes = 0;
  for (const WireColumn& column : columns) row_bytes += column.format.bytes_max;
  AppendNumber(row_bytes, out);
  AppendNumber(columns.size(), out);
  if (!columns.empty()) AppendByte(1, out);
  for (size_t i = 0; i < columns.size(); ++i) AppendColumn(columns[i], i, form, out);
  out->append(6, '\0');  // The date, and what clients with a cache of results need.
}

void AppendColumnsAlone(std::span<const WireColumn> columns, ClientForm form, std::string* out) {
  AppendType(MessageType::kParameters, out);
  AppendNumber(columns.size(), out);
  for (size_t i = 0; i < columns.size(); ++i) AppendColumn(columns[i], i, form, out);
}

void AppendTable(std::span<const WireColumn> columns, std::string* out) {
  constexpr uint8_t kTable = 1;
  AppendType(MessageType::kParameters, out);
  AppendNumber(1, out);
  // The first place has the header, with the kind of the object.
  AppendNumber(1, out);
  AppendByte(1, out);
  AppendByte(kTable, out);
  out->append(5, '\0');  // Its names and numbers.
  out->append(kPlacesBeforeList - 1, '\0');
  AppendNumber(1, out);
  out->append(2, '\1');
  AppendNumber(columns.size(), out);
  AppendByte(1, out);
  for (const WireColumn& column : columns) AppendColumnOfTable(column, out);
  out->append(kPlaceCount - kPlacesBeforeList - 1, '\0');
}

}  // namespace helios::protocol::oracle
