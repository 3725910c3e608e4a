#include "protocol/tds/row_encoder.h"

#include <algorithm>
#include <bit>
#include <string_view>

#include "common/base/codec.h"
#include "common/types/datetime/zone.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"
#include "common/types/uuid.h"
#include "protocol/tds/fields.h"
#include "protocol/tds/wire_types.h"

namespace helios::protocol::tds {
namespace {

using tsql::DataType;
using tsql::TypeKind;

constexpr uint16_t kNullableFlag = 0x01, kMayBeWritableFlag = 0x08, kIdentityFlag = 0x10,
                   kHiddenFlag = 0x2000;
constexpr int kShortValueBytesMax = 8000;
constexpr size_t kRowBytesMax = size_t{1} << 30;
// Of a decimal whose first rows show no scale, or several.
constexpr int kRoomyScale = 10;
// Quotients have so many digits or more, and nobody counts on the last of them.
constexpr int kInexactScaleMin = 16;

bool IsTextKind(TypeKind kind) { return kind >= TypeKind::kChar && kind <= TypeKind::kNVarChar; }
bool IsBinaryKind(TypeKind kind) {
  return kind == TypeKind::kBinary || kind == TypeKind::kVarBinary;
}

// Whether values that lie so can be sent as this kind.
bool Holds(PhysicalType physical, TypeKind kind) {
  if (IsTextKind(kind)) return true;
  if (kind >= TypeKind::kBit && kind <= TypeKind::kBigInt) return physical <= PhysicalType::kInt64;
  return physical == PhysicalTypeOf(StoredType(DataType{.kind = kind}).oid);
}

// The number of a type, and the bytes of its values where these are fixed.
struct WireForm {
  WireType wire;
  size_t byte_count = 0;
};

WireForm FormOf(const DataType& type) {
  switch (type.kind) {
    case TypeKind::kBit:
      return {WireType::kBitN, 1};
    case TypeKind::kTinyInt:
      return {WireType::kIntN, 1};
    case TypeKind::kSmallInt:
      return {WireType::kIntN, 2};
    case TypeKind::kInt:
      return {WireType::kIntN, 4};
    case TypeKind::kBigInt:
      return {WireType::kIntN, 8};
    case TypeKind::kDecimal:
      if (type.precision <= 19) return {WireType::kDecimalN, type.precision <= 9 ? 5U : 9U};
      return {WireType::kDecimalN, type.precision <= 28 ? 13U : 17U};
    case TypeKind::kSmallMoney:
      return {WireType::kMoneyN, 4};
    case TypeKind::kMoney:
      return {WireType::kMoneyN, 8};
    case TypeKind::kReal:
      return {WireType::kFloatN, 4};
    case TypeKind::kFloat:
      return {WireType::kFloatN, 8};
    case TypeKind::kDate:
      return {WireType::kDate, 3};
    case TypeKind::kTime:
      return {WireType::kTime, TimeBytes(type.scale)};
    case TypeKind::kSmallDateTime:
      return {WireType::kDateTimeN, 4};
    case TypeKind::kDateTime:
      return {WireType::kDateTimeN, 8};
    case TypeKind::kDateTime2:
      return {WireType::kDateTime2, TimeBytes(type.scale) + 3};
    case TypeKind::kDateTimeOffset:
      return {WireType::kDateTimeOffset, TimeBytes(type.scale) + 5};
    case TypeKind::kUniqueIdentifier:
      return {WireType::kGuid, sizeof(Uuid)};
    case TypeKind::kChar:
    case TypeKind::kNChar:
      return {type.length == DataType::kMax ? WireType::kNVarChar : WireType::kNChar};
    case TypeKind::kBinary:
      return {type.length == DataType::kMax ? WireType::kVarBinary : WireType::kBinary};
    case TypeKind::kVarBinary:
      return {WireType::kVarBinary};
    default:
      return {WireType::kNVarChar};
  }
}

void AppendWireType(const DataType& type, std::string* out) {
  const WireForm form = FormOf(type);
  out->push_back(static_cast<char>(form.wire));
  if (form.byte_count == 0) {
    const bool is_text = IsTextKind(type.kind);
    const int bytes_max =
        type.length == DataType::kMax ? kNoLength : type.length * (is_text ? 2 : 1);
    AppendLittleEndian(out, static_cast<uint16_t>(bytes_max));
    if (is_text) out->append(kCollation);
  } else if (form.wire >= WireType::kTime && form.wire <= WireType::kDateTimeOffset) {
    out->push_back(static_cast<char>(type.scale));
  } else if (form.wire != WireType::kDate) {
    out->push_back(static_cast<char>(form.byte_count));
    if (type.kind == TypeKind::kDecimal) {
      *out += {static_cast<char>(type.precision), static_cast<char>(type.scale)};
    }
  }
}

// --- what the first rows decide

void FitDecimal(const Vector* values, size_t row_count, WireColumn* column) {
  int scale_min = Numeric::kScaleMax;
  int scale = -1;
  int whole_digits = 0;
  for (size_t row = 0; row < row_count; ++row) {
    if (values->IsNull(row)) continue;
    const Numeric number = Numeric::Decode(values->View(row));
    if (!number.is_finite()) continue;
    scale_min = std::min(scale_min, number.scale());
    scale = std::max(scale, number.scale());
    const auto digits = static_cast<int>(number.CoefficientDigits().size());
    whole_digits = std::max(whole_digits, digits - number.scale());
  }
  const bool may_have_more_rows = row_count >= kVectorRowsMax / 2;
  if (scale < 0 || (scale != scale_min && may_have_more_rows)) scale = std::max(scale, kRoomyScale);
  column->type.precision = kDecimalDigitsMax;
  column->type.scale = std::min(scale, std::max(kDecimalDigitsMax - whole_digits, 0));
  column->may_round = column->type.scale < scale || scale >= kInexactScaleMin;
}

void FitLength(const Vector* values, size_t row_count, DataType* type) {
  const bool is_text = IsTextKind(type->kind);
  if (type->length == DataType::kMax) return;
  type->length = std::max(type->length, 1);
  const auto room = static_cast<size_t>(type->length);
  for (size_t row = 0; row < row_count && values->physical() == PhysicalType::kVarlen; ++row) {
    if (values->IsNull(row) || values->View(row).size() <= room) continue;
    const size_t length = is_text ? Utf16Length(values->View(row)) : values->View(row).size();
    if (length <= room) continue;
    type->kind = is_text ? TypeKind::kNVarChar : TypeKind::kVarBinary;
    type->length = length <= 2 * room ? static_cast<int>(2 * room) : DataType::kMax;
    if (type->length == DataType::kMax) return;
  }
  if (type->length * (is_text ? 2 : 1) > kShortValueBytesMax) type->length = DataType::kMax;
}

// `values`: null if `row_count` is 0.
void FitType(PhysicalType physical, const Vector* values, size_t row_count, WireColumn* column) {
  DataType& type = column->type;
  if (!Holds(physical, type.kind)) type = {};
  if (IsTextKind(type.kind) || IsBinaryKind(type.kind)) return FitLength(values, row_count, &type);
  if (type.kind != TypeKind::kDecimal) {
    type.scale = std::clamp(type.scale, 0, kTimeScaleMax);
  } else if (type.precision <= 0 || type.precision > kDecimalDigitsMax || type.scale < 0 ||
             type.scale > type.precision) {
    FitDecimal(values, row_count, column);
  }
}

// --- values

Status DoesNotFit(ErrorCode code, const WireColumn& column) {
  return Error(code)
      .Message("a value of the column \"{}\" does not fit its type {}", column.name,
               TextOf(column.type))
      .Hint("Cast the column to a type that holds all of its values.");
}

Status AppendInteger(const Vector& values, size_t row, const WireColumn& column, size_t byte_count,
                     std::string* out) {
  int64_t number = 0;
  switch (values.physical()) {
    case PhysicalType::kBool:
      number = values.At<uint8_t>(row);
      break;
    case PhysicalType::kInt16:
      number = values.At<int16_t>(row);
      break;
    case PhysicalType::kInt32:
      number = values.At<int32_t>(row);
      break;
    default:
      number = values.At<int64_t>(row);
      break;
  }
  const int64_t rest = byte_count == 1 ? number >> 8 : number >> (8 * byte_count - 1);
  if (rest != 0 && (rest != -1 || byte_count == 1)) {
    return DoesNotFit(ErrorCode::kNumericOutOfRange, column);
  }
  AppendLowBytes(static_cast<uint64_t>(number), byte_count, out);
  return Status::Ok();
}

Result<__int128> CoefficientOf(std::string_view encoded, int scale, const WireColumn& column) {
  Numeric number = Numeric::Decode(encoded);
  if (number.is_finite() && number.scale() != scale) {
    if (!column.may_round && number.MinScale() > scale) {
      return DoesNotFit(ErrorCode::kNumericOutOfRange, column);
    }
    number = number.Round(scale);
  }
  if (!number.is_finite() || !number.is_small() || number.scale() != scale) {
    return DoesNotFit(ErrorCode::kNumericOutOfRange, column);
  }
  return number.small_coefficient();
}

Status AppendDecimal(std::string_view encoded, const WireColumn& column, size_t byte_count,
                     std::string* out) {
  HELIOS_TRY(const __int128 coefficient, CoefficientOf(encoded, column.type.scale, column));
  const __int128 bound = PowerOfTen(column.type.precision);
  if (coefficient >= bound || coefficient <= -bound) {
    return DoesNotFit(ErrorCode::kNumericOutOfRange, column);
  }
  const __int128 magnitude = coefficient < 0 ? -coefficient : coefficient;
  out->push_back(coefficient < 0 ? '\0' : '\1');
  AppendLowBytes(static_cast<uint64_t>(magnitude), std::min<size_t>(byte_count - 1, 8), out);
  if (byte_count > 9) AppendLowBytes(static_cast<uint64_t>(magnitude >> 64), byte_count - 9, out);
  return Status::Ok();
}

Status AppendMoney(std::string_view encoded, const WireColumn& column, size_t byte_count,
                   std::string* out) {
  HELIOS_TRY(const __int128 coefficient, CoefficientOf(encoded, kMoneyScale, column));
  const __int128 rest = coefficient >> (8 * byte_count - 1);
  if (rest != 0 && rest != -1) return DoesNotFit(ErrorCode::kNumericOutOfRange, column);
  const auto bits = static_cast<uint64_t>(coefficient);
  AppendLowBytes(byte_count == 8 ? std::rotl(bits, 32) : bits, byte_count, out);
  return Status::Ok();
}

// In units of a time with this scale. Cut: the engine has rounded to the scale already.
uint64_t UnitsOf(int64_t micros, int scale) {
  return static_cast<uint64_t>(micros * 10 /
                               static_cast<int64_t>(PowerOfTen(kTimeScaleMax - scale)));
}

// smalldatetime and datetime. `day`: from year 1.
Status AppendOldDateTime(int64_t day, int64_t micros, const WireColumn& column, std::string* out) {
  const bool is_small = column.type.kind == TypeKind::kSmallDateTime;
  const int64_t day_units = is_small ? kDayMicros / kMinuteMicros : kDayTicks;
  int64_t units =
      is_small ? (micros + kMinuteMicros / 2) / kMinuteMicros : (micros * 3 + 5000) / 10'000;
  if (units == day_units && day == kLastDay) --units;
  day += units / day_units - kDaysFromYear1 + kDaysFrom1900;
  if (is_small ? day < 0 || day > UINT16_MAX : day < kFirstDateTimeDay) {
    return DoesNotFit(ErrorCode::kDatetimeFieldOverflow, column);
  }
  AppendLowBytes(static_cast<uint64_t>(day), is_small ? 2 : 4, out);
  AppendLowBytes(static_cast<uint64_t>(units % day_units), is_small ? 2 : 4, out);
  return Status::Ok();
}

Status AppendDateTime(int64_t timestamp, const WireColumn& column, const TextFormat& format,
                      std::string* out) {
  const DataType& type = column.type;
  if (timestamp < -kDaysFromYear1 * kDayMicros ||
      timestamp >= (kLastDay + 1 - kDaysFromYear1) * kDayMicros) {
    return DoesNotFit(ErrorCode::kDatetimeFieldOverflow, column);
  }
  const int64_t since_year_1 = timestamp + kDaysFromYear1 * kDayMicros;
  const int64_t day = since_year_1 / kDayMicros;
  const int64_t micros = since_year_1 % kDayMicros;
  if (type.kind == TypeKind::kSmallDateTime || type.kind == TypeKind::kDateTime) {
    return AppendOldDateTime(day, micros, column, out);
  }
  AppendLowBytes(UnitsOf(micros, type.scale), TimeBytes(type.scale), out);
  AppendLowBytes(static_cast<uint64_t>(day), 3, out);
  if (type.kind == TypeKind::kDateTimeOffset) {
    const int32_t seconds = format.zone == nullptr ? 0 : format.zone->AtUtc(timestamp).seconds_east;
    AppendLittleEndian(out, static_cast<int16_t>(seconds / 60));
  }
  return Status::Ok();
}

// Of a type whose values all have `byte_count` bytes, without that length.
Status AppendFixed(const Vector& values, size_t row, const WireColumn& column, size_t byte_count,
                   const TextFormat& format, std::string* out) {
  switch (column.type.kind) {
    case TypeKind::kDecimal:
      return AppendDecimal(values.View(row), column, byte_count, out);
    case TypeKind::kSmallMoney:
    case TypeKind::kMoney:
      return AppendMoney(values.View(row), column, byte_count, out);
    case TypeKind::kReal:
      AppendLittleEndian(out, std::bit_cast<uint32_t>(values.At<float>(row)));
      return Status::Ok();
    case TypeKind::kFloat:
      AppendLittleEndian(out, std::bit_cast<uint64_t>(values.At<double>(row)));
      return Status::Ok();
    case TypeKind::kDate: {
      const int64_t day = values.At<int32_t>(row) + kDaysFromYear1;
      if (day < 0 || day > kLastDay) return DoesNotFit(ErrorCode::kDatetimeFieldOverflow, column);
      AppendLowBytes(static_cast<uint64_t>(day), byte_count, out);
      return Status::Ok();
    }
    case TypeKind::kTime: {
      const auto micros = values.At<int64_t>(row);
      if (micros >= kDayMicros) return DoesNotFit(ErrorCode::kDatetimeFieldOverflow, column);
      AppendLowBytes(UnitsOf(micros, column.type.scale), byte_count, out);
      return Status::Ok();
    }
    case TypeKind::kSmallDateTime:
    case TypeKind::kDateTime:
    case TypeKind::kDateTime2:
    case TypeKind::kDateTimeOffset:
      return AppendDateTime(values.At<int64_t>(row), column, format, out);
    case TypeKind::kUniqueIdentifier:
      for (const uint8_t from : kGuidOrder) {
        out->push_back(static_cast<char>(values.At<Uuid>(row).bytes[from]));
      }
      return Status::Ok();
    default:
      return AppendInteger(values, row, column, byte_count, out);
  }
}

Status AppendString(std::string_view bytes, const WireColumn& column, std::string* out) {
  const bool is_text = IsTextKind(column.type.kind);
  const size_t length = is_text ? Utf16Length(bytes) : bytes.size();
  const size_t byte_count = is_text ? 2 * length : length;
  const bool has_chunks = column.type.length == DataType::kMax;
  if (has_chunks ? byte_count > kRowBytesMax : length > static_cast<size_t>(column.type.length)) {
    return DoesNotFit(ErrorCode::kStringTooLong, column);
  }
  AppendLowBytes(byte_count, has_chunks ? 8 : 2, out);
  if (has_chunks && byte_count > 0) AppendLowBytes(byte_count, 4, out);
  const size_t end = out->size() + byte_count;
  if (is_text) {
    AppendUtf16(bytes, out);
  } else {
    out->append(bytes);
  }
  if (out->size() != end) return DoesNotFit(ErrorCode::kCharacterNotInRepertoire, column);
  if (has_chunks) AppendLowBytes(0, 4, out);
  return Status::Ok();
}

// `text`: room for the text of a value.
Status AppendValue(const Vector& values, size_t row, const WireColumn& column,
                   const TextFormat& format, std::string* text, std::string* out) {
  const size_t byte_count = FormOf(column.type).byte_count;
  if (values.IsNull(row)) {
    if (byte_count != 0) {
      out->push_back('\0');
    } else {
      AppendLowBytes(kNullChunks, column.type.length == DataType::kMax ? 8 : 2, out);
    }
    return Status::Ok();
  }
  if (byte_count != 0) {
    out->push_back(static_cast<char>(byte_count));
    return AppendFixed(values, row, column, byte_count, format, out);
  }
  const Oid oid = values.type().oid;
  if (IsBinaryKind(column.type.kind) || oid == type_oid::kText || oid == type_oid::kVarchar) {
    return AppendString(values.View(row), column, out);
  }
  text->clear();
  HELIOS_TRY(FormatText(values, row, format, text));
  return AppendString(*text, column, out);
}

// Without its name.
void AppendColumn(const WireColumn& column, std::string* out) {
  AppendLittleEndian<uint32_t>(out, 0);  // No type of a user.
  AppendLittleEndian(out, column.flags);
  AppendWireType(column.type, out);
}

}  // namespace

RowEncoder::RowEncoder(std::span<const tsql::Column> columns, const Chunk* first_rows) {
  columns_.reserve(columns.size());
  for (size_t i = 0; i < columns.size(); ++i) {
    const tsql::Column& column = columns[i];
    const auto flags =
        static_cast<uint16_t>((column.is_nullable ? kNullableFlag : 0) |
                              (column.is_identity ? kIdentityFlag : kMayBeWritableFlag));
    columns_.push_back({column.name, column.type, flags});
    if (first_rows == nullptr) {
      FitType(column.field.physical, nullptr, 0, &columns_.back());
    } else {
      const Vector& values = first_rows->column(i);
      FitType(values.physical(), &values, first_rows->row_count(), &columns_.back());
    }
  }
}

void RowEncoder::AppendColumns(std::string* out) const {
  const size_t count = columns_.size() + (has_row_status_ ? 1 : 0);
  out->push_back(static_cast<char>(Token::kColumns));
  AppendLittleEndian(out, static_cast<uint16_t>(count));
  for (const WireColumn& column : columns_) {
    AppendColumn(column, out);
    AppendShortText(column.name, out);
  }
  if (!has_row_status_) return;
  AppendColumn({.type = {.kind = TypeKind::kInt}, .flags = kHiddenFlag}, out);
  AppendShortText("ROWSTAT", out);
  // For each column: its number, its table, and that it is computed, since none can be updated.
  constexpr char kComputed = 0x04, kHidden = 0x10;
  out->push_back(static_cast<char>(Token::kColumnInfo));
  AppendLittleEndian(out, static_cast<uint16_t>(3 * count));
  for (size_t i = 1; i <= count; ++i) {
    *out += {static_cast<char>(i), '\0', static_cast<char>(kComputed | (i == count ? kHidden : 0))};
  }
}

Status RowEncoder::AppendRow(const Chunk& rows, size_t row, const TextFormat& format,
                             std::string* out) {
  const size_t begin = out->size();
  out->push_back(static_cast<char>(Token::kRow));
  for (size_t i = 0; i < columns_.size(); ++i) {
    Status status = AppendValue(rows.column(i), row, columns_[i], format, &text_, out);
    if (status.ok() && out->size() - begin > kRowBytesMax) {
      status = Error(ErrorCode::kProgramLimitExceeded).Message("row is too large to be sent");
    }
    if (!status.ok()) {
      out->resize(begin);
      return status;
    }
  }
  if (has_row_status_) out->append("\4\1\0\0\0", 5);
  return Status::Ok();
}

Status AppendReturnValue(const tsql::Argument& argument, size_t ordinal, const TextFormat& format,
                         std::string* out) {
  constexpr char kOfParameter = 1;
  WireColumn column{argument.name, argument.type, kNullableFlag};
  const Vector value = argument.value.is_null() ? Vector::ConstantNull(StoredType(argument.type))
                                                : argument.value.ToConstant();
  FitType(value.physical(), &value, 1, &column);
  std::string token(1, static_cast<char>(Token::kReturnValue));
  AppendLittleEndian(&token, static_cast<uint16_t>(ordinal));
  AppendShortText(argument.name, &token);
  token.push_back(kOfParameter);
  AppendColumn(column, &token);
  std::string text;
  HELIOS_TRY(AppendValue(value, 0, column, format, &text, &token));
  out->append(token);
  return Status::Ok();
}

}  // namespace helios::protocol::tds
