#include "protocol/mysql/columns.h"

#include <algorithm>

#include "common/types/integer_range.h"
#include "common/types/sized_types.h"
#include "dialect/mysql/declared_types.h"

namespace helios::protocol::mysql {
namespace {

constexpr uint16_t kNotNull = 1;
constexpr uint16_t kPrimaryKey = 2;
constexpr uint16_t kUniqueKey = 4;
constexpr uint16_t kBlobFlag = 16;
constexpr uint16_t kUnsigned = 32;
constexpr uint16_t kZeroFill = 64;
constexpr uint16_t kBinary = 128;
constexpr uint16_t kEnumFlag = 256;
constexpr uint16_t kAutoIncrement = 512;
constexpr uint16_t kNumber = 32768;

// Of floating-point numbers, and of decimals without a scale.
constexpr uint8_t kNotFixed = 31;
constexpr uint32_t kLongTextBytes = UINT32_MAX;
// Of texts that no column bounds, such as those of functions.
constexpr uint32_t kFreeTextLetters = 16'383;
constexpr int32_t kTypmodHeader = 4;  // What PostgreSQL adds to lengths and precisions.
constexpr uint8_t kSecondDigitsMax = 6;

// What a way of writing means to a client; lengths are of the value as text.
struct Shape {
  WireType type;
  uint32_t length;
  uint16_t flags;
  uint8_t decimals;
};
constexpr Shape kTextShape{WireType::kVarString, 0, 0, kNotFixed};
constexpr Shape ShapeOf(Way way) {
  switch (way) {
    case Way::kBool:
      return {WireType::kTiny, 1, kNumber, 0};
    case Way::kInt16:
      return {WireType::kShort, 6, kNumber, 0};
    case Way::kYear:
      return {WireType::kYear, 4, kNumber | kUnsigned | kZeroFill, 0};
    case Way::kInt32:
      return {WireType::kLong, 11, kNumber, 0};
    case Way::kInt64:
      return {WireType::kLongLong, 20, kNumber, 0};
    case Way::kUnsigned32:
      return {WireType::kLong, 10, kNumber | kUnsigned, 0};
    case Way::kUnsigned64:
      return {WireType::kLongLong, 20, kNumber | kUnsigned, 0};
    case Way::kFloat:
      return {WireType::kFloat, 12, kNumber, kNotFixed};
    case Way::kDouble:
      return {WireType::kDouble, 22, kNumber, kNotFixed};
    case Way::kDecimal:
      return {WireType::kNewDecimal, 67, kNumber, kNotFixed};
    case Way::kBytes:
      return {WireType::kBlob, kLongTextBytes, kBlobFlag, 0};
    case Way::kDate:
      return {WireType::kDate, 10, 0, 0};
    case Way::kTimestamp:
      return {WireType::kDatetime, 19, 0, 0};
    case Way::kTimestamptz:
      return {WireType::kTimestamp, 19, 0, 0};
    case Way::kTime:
    case Way::kInterval:
      return {WireType::kTime, 10, 0, 0};
    case Way::kBits:
      return {WireType::kBit, 1, kUnsigned, 0};
    case Way::kLetters:
    case Way::kPadded:
    case Way::kText:
      return kTextShape;
  }
  return kTextShape;
}

// Types with a range as their modifier (common/types/integer_range.h).
struct Range {
  std::string_view name;
  WireType type;
  uint8_t byte_count;
  uint32_t length;
  uint16_t flags;
};
constexpr Range kRanges[] = {
    {"tinyint", WireType::kTiny, 1, 4, kNumber},
    {"bool", WireType::kTiny, 1, 1, kNumber},
    {"tinyint_unsigned", WireType::kTiny, 1, 3, kNumber | kUnsigned},
    {"smallint_unsigned", WireType::kShort, 2, 5, kNumber | kUnsigned},
    {"mediumint", WireType::kInt24, 4, 9, kNumber},
    {"mediumint_unsigned", WireType::kInt24, 4, 8, kNumber | kUnsigned},
    {"int_unsigned", WireType::kLong, 4, 10, kNumber | kUnsigned},
    {"bigint_unsigned", WireType::kLongLong, 8, 20, kNumber | kUnsigned},
    {"year", WireType::kYear, 2, 4, kNumber | kUnsigned | kZeroFill},
};
const Range* FindRange(SqlType type) {
  const IntegerRange* const range = RangeOf(type);
  if (range == nullptr) return nullptr;
  const auto* const found = std::ranges::find(kRanges, range->name, &Range::name);
  return found == std::end(kRanges) ? nullptr : found;
}

ColumnFormat IntegerFormat(Way way, SqlType type, uint8_t byte_count) {
  const Range* const range = FindRange(type);
  if (range != nullptr) byte_count = range->byte_count;
  if (range != nullptr && range->type == WireType::kYear) way = Way::kYear;
  return {.way = way, .byte_count = byte_count};
}

bool IsText(Way way) { return way == Way::kLetters || way == Way::kPadded || way == Way::kText; }

bool IsTemporal(Way way) {
  return way == Way::kTimestamp || way == Way::kTimestamptz || way == Way::kTime ||
         way == Way::kInterval;
}

// Type, length and decimals of a text, which is a JSON document, the label of an enum, or letters.
void ShapeText(const compute::FieldDescription& field, const WireCharset& charset,
               ColumnDefinition* column) {
  const auto bytes = [&charset](int32_t letters) {
    return static_cast<uint32_t>(letters) * charset.bytes_per_character;
  };
  column->collation = charset.collation;
  column->length = bytes(kFreeTextLetters);
  const int32_t letters = field.type.typmod - kTypmodHeader;
  switch (field.type.oid) {
    case type_oid::kJson:
    case type_oid::kJsonb:
      column->type = static_cast<uint8_t>(WireType::kJson);
      column->flags |= kBlobFlag | kBinary;
      column->length = kLongTextBytes;
      column->collation = kBinaryCollation;
      return;
    case type_oid::kBpchar:
      column->type = static_cast<uint8_t>(WireType::kString);
      if (letters > 0) column->length = bytes(letters);
      return;
    case type_oid::kVarchar:
      if (letters > 0) column->length = bytes(letters);
      return;
    case type_oid::kUuid:
      column->type = static_cast<uint8_t>(WireType::kString);
      column->length = bytes(36);
      return;
    case type_oid::kText:
      if (field.table == kInvalidOid) return;
      column->type = static_cast<uint8_t>(WireType::kBlob);
      column->flags |= kBlobFlag;
      column->length = kLongTextBytes;
      if (const std::optional<ByteBound> bound = ByteBoundOf(field.type)) {
        column->length = bytes(bound->bytes_max);
      }
      return;
    default:
      // Of types that users made, only enums lie in memory as numbers.
      if (field.physical != PhysicalType::kInt64 || FindType(field.type.oid) != nullptr) return;
      column->type = static_cast<uint8_t>(WireType::kString);
      column->flags |= kEnumFlag;
      return;
  }
}

void ShapeBytes(SqlType type, ColumnDefinition* column) {
  const std::optional<ByteBound> bound = ByteBoundOf(type);
  if (!bound.has_value()) return;
  column->length = static_cast<uint32_t>(bound->bytes_max);
  if (!bound->has_length) return;
  column->type = static_cast<uint8_t>(bound->is_padded ? WireType::kString : WireType::kVarString);
  column->flags &= ~kBlobFlag;
}

void ShapeDecimal(int32_t typmod, ColumnDefinition* column) {
  if (typmod < kTypmodHeader) return;
  const int32_t packed = typmod - kTypmodHeader;
  const int32_t precision = packed >> 16 & 0xffff;
  const int32_t scale = packed & 0x7ff;
  // A negative scale has its highest bit set: such numbers are whole.
  column->decimals = static_cast<uint8_t>(scale > 0x3ff ? 0 : std::min(scale, 30));
  // With a sign, and a point where there is a fraction.
  column->length = static_cast<uint32_t>(precision + (column->decimals > 0 ? 2 : 1));
}

}  // namespace

ColumnFormat FormatOf(const compute::FieldDescription& field) {
  const int32_t typmod = field.type.typmod;
  const uint8_t digits = typmod < 0 || typmod > kSecondDigitsMax ? ColumnFormat::kAsNeeded
                                                                 : static_cast<uint8_t>(typmod);
  switch (field.type.oid) {
    case type_oid::kBool:
      // The answer of a condition is a BIGINT, and only columns are TINYINT(1).
      return {.way = Way::kBool,
              .byte_count = field.table == kInvalidOid ? uint8_t{8} : uint8_t{1}};
    case type_oid::kInt2:
      return IntegerFormat(Way::kInt16, field.type, 2);
    case type_oid::kInt4:
      return IntegerFormat(Way::kInt32, field.type, 4);
    case type_oid::kInt8:
      return IntegerFormat(Way::kInt64, field.type, 8);
    case type_oid::kOid:
      return {Way::kUnsigned32};
    case type_oid::kFloat4:
    case type_oid::kFloat8:
      return {
          field.type.oid == type_oid::kFloat4 ? Way::kFloat : Way::kDouble,
          static_cast<uint8_t>(
              FloatDigitsOf(field.type).value_or(FloatDigits{0, ColumnFormat::kAsNeeded}).scale)};
    case type_oid::kNumeric:
      return {field.type == kUnsigned64 ? Way::kUnsigned64 : Way::kDecimal};
    case type_oid::kBytea:
      return {Way::kBytes};
    case type_oid::kText:
    case type_oid::kVarchar:
    case type_oid::kName:
    case type_oid::kUnknown:
    case type_oid::kJson:
      return {Way::kLetters};
    case type_oid::kBpchar:
      return {Way::kPadded};
    case type_oid::kDate:
      return {Way::kDate};
    case type_oid::kTimestamp:
      return {Way::kTimestamp, digits};
    case type_oid::kTimestamptz:
      return {Way::kTimestamptz, digits};
    case type_oid::kTime:
      return {Way::kTime, digits};
    case type_oid::kInterval:
      return {Way::kInterval, typmod >= 0 && (typmod & 0xffff) <= kSecondDigitsMax
                                  ? static_cast<uint8_t>(typmod & 0xffff)
                                  : ColumnFormat::kAsNeeded};
    case type_oid::kBit:
      return {Way::kBits};
    default:
      return {Way::kText};
  }
}

ColumnDefinition DefineColumn(const compute::FieldDescription& field,
                              const std::optional<compute::FieldOrigin>& origin,
                              const WireCharset& charset) {
  const ColumnFormat format = FormatOf(field);
  const Shape shape = ShapeOf(format.way);
  ColumnDefinition column{.name = field.name,
                          .collation = kBinaryCollation,
                          .length = shape.length,
                          .type = static_cast<uint8_t>(shape.type),
                          .flags = shape.flags,
                          .decimals = shape.decimals};
  if (IsText(format.way)) {
    ShapeText(field, charset, &column);
  } else {
    column.flags |= kBinary;
  }
  if (IsTemporal(format.way)) {
    column.decimals = std::min(format.decimals, kSecondDigitsMax);
    if (column.decimals > 0) column.length += column.decimals + 1u;
  }
  if (format.way == Way::kBool && format.byte_count > 1) {
    column.type = static_cast<uint8_t>(WireType::kLongLong);
  }
  if (const Range* const range = FindRange(field.type)) {
    column.type = static_cast<uint8_t>(range->type);
    column.length = range->length;
    column.flags = range->flags | kBinary;
  }
  if (format.way == Way::kDecimal) ShapeDecimal(field.type.typmod, &column);
  if (format.way == Way::kBytes) ShapeBytes(field.type, &column);
  if (format.way == Way::kBits && field.type.typmod > 0) {
    column.length = static_cast<uint32_t>(field.type.typmod);
  }
  if (const auto digits = FloatDigitsOf(field.type)) {
    column.length = static_cast<uint32_t>(digits->precision);
    column.decimals = format.decimals;
  }
  if (const uint8_t digits = sql::mysql::ZeroFillOf(field.declared_type)) {
    column.length = digits;
    column.flags |= kZeroFill;
  }
  if (sql::mysql::IsSpatial(field.declared_type))
    column.type = static_cast<uint8_t>(WireType::kGeometry);
  if (!origin.has_value()) return column;
  if ((column.flags & kNumber) != 0) column.flags &= ~kBinary;
  column.schema = origin->schema;
  column.table = column.original_table = origin->table;
  column.original_name = origin->column;
  if (origin->is_not_null) column.flags |= kNotNull;
  if (origin->is_in_primary_key) column.flags |= kPrimaryKey;
  if (origin->is_in_unique_key) column.flags |= kUniqueKey;
  if (origin->is_identity) column.flags |= kAutoIncrement;
  return column;
}

ColumnDefinition DefineParameter() {
  return {.name = "?",
          .collation = kBinaryCollation,
          .type = static_cast<uint8_t>(WireType::kVarString),
          .flags = kBinary};
}

}  // namespace helios::protocol::mysql
