#include "protocol/drda/columns.h"

#include <algorithm>
#include <utility>

#include "common/types/numeric/numeric.h"
#include "common/types/sized_types.h"
#include "dialect/db2/db2.h"
#include "protocol/drda/sqlca.h"

namespace helios::protocol::drda {
namespace {

using sql::dialect::db2::kDecimalDigitsMax;
using sql::dialect::db2::kVarcharLengthMax;

constexpr uint32_t kBlobBytesMax = 1'073'741'823;
constexpr uint16_t kUtf8Ccsid = 1208;

struct FixedType {
  Oid oid;
  WireType type;
  uint32_t length;
};
constexpr FixedType kFixedTypes[] = {{type_oid::kBool, WireType::kBoolean, 1},
                                     {type_oid::kInt2, WireType::kSmallint, 2},
                                     {type_oid::kInt4, WireType::kInteger, 4},
                                     {type_oid::kInt8, WireType::kBigint, 8},
                                     {type_oid::kFloat4, WireType::kReal, 4},
                                     {type_oid::kFloat8, WireType::kDouble, 8},
                                     {type_oid::kDate, WireType::kDate, 10},
                                     {type_oid::kTime, WireType::kTime, 8},
                                     {type_oid::kTimestamp, WireType::kTimestamp, 26},
                                     {type_oid::kTimestamptz, WireType::kTimestamp, 26}};

Column DecimalColumn(int32_t typmod) {
  if (typmod >= 0) {
    const int32_t precision = NumericTypmodPrecision(typmod), scale = NumericTypmodScale(typmod);
    if (precision <= kDecimalDigitsMax && scale >= 0 && scale <= precision) {
      return {.type = WireType::kDecimal,
              .length = static_cast<uint32_t>(precision),
              .scale = static_cast<uint32_t>(scale)};
    }
  }
  return {.type = WireType::kDecimal, .is_open = true, .length = kDecimalDigitsMax};
}

// `is_stored`: it is a column of a table.
Column ColumnOfType(SqlType type, bool is_stored) {
  const FixedType* const fixed = std::ranges::find(kFixedTypes, type.oid, &FixedType::oid);
  if (fixed != std::end(kFixedTypes)) {
    return {.type = fixed->type,
            .length = fixed->length,
            .scale = fixed->type == WireType::kTimestamp ? 6U : 0U};
  }
  if (type.oid == type_oid::kNumeric) return DecimalColumn(type.typmod);
  if (type.oid == type_oid::kBytea) {
    const auto bound = ByteBoundOf(type);
    if (bound.has_value() && bound->bytes_max <= kVarcharLengthMax) {
      return {.type = WireType::kBytes,
              .is_padded = bound->is_padded,
              .length = static_cast<uint32_t>(bound->bytes_max)};
    }
    if (is_stored) return {.type = WireType::kBlob, .length = kBlobBytesMax};
    return {.type = WireType::kBytes, .is_open = true, .length = kVarcharLengthMax};
  }
  constexpr int32_t kTypmodOffset = 4, kCharacterBytesMax = 4;
  const bool is_padded = type.oid == type_oid::kBpchar;
  if ((type.oid != type_oid::kVarchar && !is_padded) || type.typmod < kTypmodOffset) {
    return {.is_open = true, .length = kVarcharLengthMax};
  }
  const int32_t length = type.typmod - kTypmodOffset;
  return {.type = length > kVarcharLengthMax ? WireType::kClob : WireType::kText,
          .is_padded = is_padded,
          .is_open = length * kCharacterBytesMax > kVarcharLengthMax,
          .length = static_cast<uint32_t>(length)};
}

// The SQLTYPE of a column that may be NULL, and its digits.
std::pair<uint16_t, uint32_t> SqlTypeOf(const Column& column) {
  switch (column.type) {
    case WireType::kBoolean:
      return {2437, 1};
    case WireType::kSmallint:
      return {501, 5};
    case WireType::kInteger:
      return {497, 10};
    case WireType::kBigint:
      return {493, 19};
    case WireType::kReal:
      return {481, 7};
    case WireType::kDouble:
      return {481, 15};
    case WireType::kDecimal:
      return {485, column.length};
    case WireType::kDate:
      return {385, column.length};
    case WireType::kTime:
      return {389, column.length};
    case WireType::kTimestamp:
      return {393, column.length};
    case WireType::kBlob:
      return {405, 0};
    case WireType::kClob:
      return {409, 0};
    default:
      return {column.is_padded ? 453 : 449, 0};
  }
}

uint32_t LengthOnWire(const Column& column) {
  return column.type == WireType::kDecimal ? column.length << 8 | column.scale : column.length;
}

std::string EncodeColumn(const Column& column, const ClientForm& form) {
  const auto small = [&](uint64_t number) { return BytesOf(number, 2, form.order); };
  const auto [sql_type, digits] = SqlTypeOf(column);
  const bool is_text = column.type == WireType::kText || column.type == WireType::kClob;
  std::string bytes = small(digits) + small(column.scale) +
                      BytesOf(LengthOnWire(column), 8, form.order) + small(sql_type) +
                      BytesOf(is_text ? kUtf8Ccsid : 0, 2);
  // The name, the label and a comment.
  const std::string names = kIsThere + small(0) + EncodeTextPair(column.name) +
                            EncodeTextPair(column.name) + EncodeTextPair("");
  if (form.is_newer) {
    // Groups that say nothing here stand before and behind the names.
    const size_t tail_bytes = column.mode == ParameterMode::kNone ? 7 : 8;
    return bytes + std::string(6, '\0') + names + std::string(tail_bytes, kIsNull);
  }
  // It has no type of a user. It is no key, and cannot be updated.
  bytes += names + kIsNull + kIsThere + small(0) + small(0);
  bytes += small(column.is_identity ? 2 : 0) + small(static_cast<uint8_t>(column.mode));
  return bytes + EncodeText("") + EncodeTextPair("") + EncodeTextPair(column.table) +
         EncodeTextPair(column.schema) + EncodeTextPair(column.name);
}

}  // namespace

Column ColumnOf(const compute::FieldDescription& field) {
  Column column = ColumnOfType(field.type, field.table != kInvalidOid);
  column.name = sql::dialect::SwapCase(field.name);
  return column;
}

Column ParameterOf(Oid type, const ClientForm& form) {
  // pydrda rounds a decimal to the scale that it is told, which no parameter has. And it leaves out
  // a byte of its data unless each value has an odd length, which a boolean has not.
  if (form.is_newer && type == type_oid::kNumeric) type = type_oid::kText;
  if (form.is_newer && type == type_oid::kBool) type = type_oid::kInt2;
  Column column = ColumnOfType({type}, /*is_stored=*/true);
  column.mode = ParameterMode::kIn;
  return column;
}

std::string EncodeDescription(std::span<const Column> columns, const ClientForm& form) {
  // Six properties of the cursor, its database and its schema.
  std::string bytes = kIsThere + std::string(12, '\0') + EncodeText("") + EncodeTextPair("");
  bytes += BytesOf(columns.size(), 2, form.order);
  for (const Column& column : columns) bytes += EncodeColumn(column, form);
  return bytes;
}

std::string EncodeRowLayout(std::span<const Column> columns) {
  // The length of a large object has eight bytes.
  constexpr uint32_t kLargeLength = 0x8008;
  // A row is an SQLCA and the group of its values; a result is any number of rows.
  constexpr std::string_view kRows("\x09\x71\xe0\x54\x00\x01\xd0\x00\x01\x06\x71\xf0\xe0\x00\x00",
                                   15);
  std::string bytes;
  do {
    const size_t count = std::min(columns.size(), kColumnsInTripletMax);
    const uint32_t type_and_name = bytes.empty() ? 0x76d0 : 0x7f00;
    bytes += BytesOf(3 + 3 * count, 1) + BytesOf(type_and_name, 2);
    for (const Column& column : columns.first(count)) {
      bytes += static_cast<char>(column.type);
      bytes += BytesOf(column.is_large() ? kLargeLength : LengthOnWire(column), 2);
    }
    columns = columns.subspan(count);
  } while (!columns.empty());
  return bytes.append(kRows);
}

}  // namespace helios::protocol::drda
