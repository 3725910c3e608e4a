#include "query/files/internal/arrow_column.h"

#include <cmath>
#include <cstring>
#include <limits>

#include "common/types/array.h"
#include "common/types/datetime/datetime.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "common/types/uuid.h"

namespace helios::files {
namespace {

using Kind = ArrowType::Kind;

// The values of a buffer, from `first` on. Arrays may begin inside their buffers.
template <typename T>
const T* ValuesOf(const ArrowArray& array, size_t first) {
  return static_cast<const T*>(array.buffers[1]) + array.offset + first;
}

bool IsNull(const ArrowArray& array, size_t index) {
  const auto* const bits = static_cast<const uint8_t*>(array.buffers[0]);
  if (array.null_count == 0 || bits == nullptr) return false;
  const size_t place = static_cast<size_t>(array.offset) + index;
  return (bits[place / 8] >> (place % 8) & 1) == 0;
}

// Lists, texts and the like say where each value begins, and the last one ends.
size_t OffsetOf(const ArrowType& type, const ArrowArray& array, size_t index) {
  return type.width == 4 ? static_cast<size_t>(*ValuesOf<int32_t>(array, index))
                         : static_cast<size_t>(*ValuesOf<int64_t>(array, index));
}

template <typename From, typename To>
void Copy(const ArrowArray& array, size_t first, size_t count, Vector* out) {
  const From* const from = ValuesOf<From>(array, first);
  To* const to = out->Data<To>();
  if constexpr (std::is_same_v<From, To>) {
    std::memcpy(to, from, count * sizeof(To));
  } else {
    for (size_t i = 0; i < count; ++i) to[i] = static_cast<To>(from[i]);
  }
}

void ReadIntegers(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                  Vector* out) {
  const bool is_signed = type.kind == Kind::kSigned;
  switch (type.width) {
    case 1:
      return is_signed ? Copy<int8_t, int16_t>(array, first, count, out)
                       : Copy<uint8_t, int16_t>(array, first, count, out);
    case 2:
      return is_signed ? Copy<int16_t, int16_t>(array, first, count, out)
                       : Copy<uint16_t, int32_t>(array, first, count, out);
    case 4:
      return is_signed ? Copy<int32_t, int32_t>(array, first, count, out)
                       : Copy<uint32_t, int64_t>(array, first, count, out);
    default:
      break;
  }
  // OIDs and their like.
  if (out->physical() == PhysicalType::kInt32) {
    return Copy<int64_t, uint32_t>(array, first, count, out);
  }
  if (is_signed) return Copy<int64_t, int64_t>(array, first, count, out);
  const uint64_t* const from = ValuesOf<uint64_t>(array, first);
  for (size_t i = 0; i < count; ++i) {
    if (!IsNull(array, first + i)) out->SetString(i, Numeric::FromParts(from[i], 0).Encode());
  }
}

// IEEE 754's binary16.
float FloatOf(uint16_t half) {
  const int exponent = half >> 10 & 0x1f;
  const int fraction = half & 0x3ff;
  float value = 0;
  if (exponent == 0x1f) {
    value = fraction == 0 ? std::numeric_limits<float>::infinity()
                          : std::numeric_limits<float>::quiet_NaN();
  } else {
    value = exponent == 0 ? std::ldexp(static_cast<float>(fraction), -24)
                          : std::ldexp(static_cast<float>(fraction | 0x400), exponent - 25);
  }
  return (half & 0x8000) != 0 ? -value : value;
}

void ReadFloats(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                Vector* out) {
  if (type.width == 8) return Copy<double, double>(array, first, count, out);
  if (type.width == 4) return Copy<float, float>(array, first, count, out);
  const uint16_t* const from = ValuesOf<uint16_t>(array, first);
  for (size_t i = 0; i < count; ++i) out->Data<float>()[i] = FloatOf(from[i]);
}

Status OutOfRange(const ArrowType& type) {
  return Error(ErrorCode::kDatetimeFieldOverflow)
      .Message("a value of the column \"{}\" is no date or time that SQL has", type.name);
}

Status ReadDates(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                 Vector* out) {
  const int32_t* const from = ValuesOf<int32_t>(array, first);
  int32_t* const to = out->Data<int32_t>();
  for (size_t i = 0; i < count; ++i) {
    const int64_t date = int64_t{from[i]} - kUnixEpochDays;
    if ((date < kDateMin || date >= kDateEnd) && !IsNull(array, first + i)) return OutOfRange(type);
    to[i] = static_cast<int32_t>(date);
  }
  return Status::Ok();
}

// In microseconds; nanoseconds are rounded. False: out of range.
bool ToMicros(int64_t value, int64_t per_second, int64_t* micros) {
  if (per_second <= kMicrosPerSecond) {
    return !__builtin_mul_overflow(value, kMicrosPerSecond / per_second, micros);
  }
  const int64_t part = per_second / kMicrosPerSecond;
  const int64_t rest = (value % part + part) % part;
  *micros = (value - rest) / part + (2 * rest >= part ? 1 : 0);
  return true;
}

Status ReadTimes(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                 Vector* out) {
  const bool is_time = type.kind == Kind::kTime;
  const int64_t epoch = is_time ? 0 : kUnixEpochDays * kMicrosPerDay;
  int64_t* const to = out->Data<int64_t>();
  for (size_t i = 0; i < count; ++i) {
    const int64_t value = type.width == 4 ? *ValuesOf<int32_t>(array, first + i)
                                          : *ValuesOf<int64_t>(array, first + i);
    int64_t micros = 0;
    const bool fits = ToMicros(value, type.per_second, &micros) &&
                      !__builtin_sub_overflow(micros, epoch, &to[i]) &&
                      (is_time ? to[i] >= 0 && to[i] <= kMicrosPerDay : IsValidTimestamp(to[i]));
    if (!fits && !IsNull(array, first + i)) return OutOfRange(type);
  }
  return Status::Ok();
}

__int128 CoefficientOf(const ArrowType& type, const ArrowArray& array, size_t index) {
  if (type.width == 4) return *ValuesOf<int32_t>(array, index);
  if (type.width == 8) return *ValuesOf<int64_t>(array, index);
  __int128 value;
  const size_t place = static_cast<size_t>(array.offset) + index;
  std::memcpy(&value, static_cast<const char*>(array.buffers[1]) + place * sizeof(value),
              sizeof(value));
  return value;
}

// What a value is within JSON: a number as it is, all else between quotes.
bool IsBareInJson(SqlType type, std::string_view text) {
  switch (type.oid) {
    case type_oid::kFloat4:
    case type_oid::kFloat8:
      return text.find_first_of("aI") == std::string_view::npos;  // NaN and Infinity.
    case type_oid::kInt2:
    case type_oid::kInt4:
    case type_oid::kInt8:
    case type_oid::kNumeric:
      return true;
    default:
      return false;
  }
}

Result<std::string> ScalarAsJson(const Vector& values, size_t row, const TextFormat& format) {
  if (values.IsNull(row)) return std::string("null");
  if (values.type().oid == type_oid::kBool) {
    return std::string(values.At<uint8_t>(row) != 0 ? "true" : "false");
  }
  std::string text;
  HELIOS_TRY(FormatText(values, row, format, &text));
  if (IsBareInJson(values.type(), text)) return text;
  std::string quoted;
  JsonEscape(text, &quoted);
  return quoted;
}

}  // namespace

Result<Vector> ArrowReader::Read(const ArrowType& type, const ArrowArray& array, size_t first,
                                 size_t count) const {
  if (type.kind == Kind::kUnsupported) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the column \"{}\" cannot be read: {} are not supported", type.name, type.reason);
  }
  Vector out(type.sql_type, PhysicalTypeOf(type.sql_type.oid), std::max<size_t>(count, 1));
  if (type.kind == Kind::kNull) {
    for (size_t i = 0; i < count; ++i) out.SetNull(i);
    return out;
  }
  // Strings of NULLs are never looked at, but copied: they have to be whole.
  const bool has_nulls = array.null_count != 0 && array.buffers[0] != nullptr;
  if (has_nulls && out.physical() == PhysicalType::kVarlen) {
    std::fill_n(out.Data<StringRef>(), count, StringRef());
  }
  switch (type.kind) {
    case Kind::kBool: {
      const auto* const bits = static_cast<const uint8_t*>(array.buffers[1]);
      for (size_t i = 0; i < count; ++i) {
        const size_t place = static_cast<size_t>(array.offset) + first + i;
        out.Data<uint8_t>()[i] = bits[place / 8] >> (place % 8) & 1;
      }
      break;
    }
    case Kind::kSigned:
    case Kind::kUnsigned:
      ReadIntegers(type, array, first, count, &out);
      break;
    case Kind::kFloat:
      ReadFloats(type, array, first, count, &out);
      break;
    case Kind::kDecimal:
      HELIOS_TRY(ReadDecimals(type, array, first, count, &out));
      break;
    case Kind::kDate:
      HELIOS_TRY(ReadDates(type, array, first, count, &out));
      break;
    case Kind::kTime:
    case Kind::kTimestamp:
      HELIOS_TRY(ReadTimes(type, array, first, count, &out));
      break;
    case Kind::kFormatted:
      HELIOS_TRY(ReadFormatted(type, array, first, count, &out));
      break;
    case Kind::kList:
      if (type.sql_type.oid != type_oid::kJsonb) {
        HELIOS_TRY(ReadList(type, array, first, count, &out));
        break;
      }
      [[fallthrough]];
    case Kind::kStruct:
    case Kind::kMap:
      HELIOS_TRY(ReadJson(type, array, first, count, &out));
      break;
    default:
      HELIOS_TRY(ReadText(type, array, first, count, &out));
  }
  for (size_t i = 0; has_nulls && i < count; ++i) {
    if (IsNull(array, first + i)) out.SetNull(i);
  }
  return out;
}

Status ArrowReader::ReadText(const ArrowType& type, const ArrowArray& array, size_t first,
                             size_t count, Vector* out) const {
  const bool is_fixed = type.kind == Kind::kFixedBinary || type.kind == Kind::kUuid;
  const auto* const bytes = static_cast<const char*>(array.buffers[is_fixed ? 1 : 2]);
  const size_t base = static_cast<size_t>(array.offset) + first;
  if (type.kind == Kind::kUuid) {
    std::memcpy(out->RawData(), bytes + base * sizeof(Uuid), count * sizeof(Uuid));
    return Status::Ok();
  }
  StringRef* const values = out->Data<StringRef>();
  if (is_fixed) {
    for (size_t i = 0; i < count; ++i) {
      values[i] = StringRef({bytes + (base + i) * type.width, type.width});
    }
    out->ReferenceHeap(owner_);
    return Status::Ok();
  }
  size_t begin = OffsetOf(type, array, first);
  const size_t end = OffsetOf(type, array, first + count);
  if (type.kind == Kind::kText && end > begin &&
      std::memchr(bytes + begin, 0, end - begin) != nullptr) {
    return Error(ErrorCode::kCharacterNotInRepertoire)
        .Message("a text of the column \"{}\" has a zero byte, which SQL's texts cannot have",
                 type.name);
  }
  for (size_t i = 0; i < count; ++i) {
    const size_t next = OffsetOf(type, array, first + i + 1);
    values[i] = StringRef({bytes + begin, next - begin});
    begin = next;
  }
  out->ReferenceHeap(owner_);
  if (type.sql_type.oid != type_oid::kJson) return Status::Ok();
  for (size_t i = 0; i < count; ++i) {
    if (!IsNull(array, first + i)) HELIOS_TRY(ValidateJson(values[i].view()));
  }
  return Status::Ok();
}

Status ArrowReader::ReadFormatted(const ArrowType& type, const ArrowArray& array, size_t first,
                                  size_t count, Vector* out) const {
  ArrowType text = type;
  text.kind = Kind::kText;
  text.sql_type = {type_oid::kText};
  HELIOS_TRY(const Vector texts, Read(text, array, first, count));
  // As ParquetWriter has written them, whatever the session's settings.
  TextFormat format;
  format.lookup = format_.lookup;
  for (size_t i = 0; i < count; ++i) {
    if (!texts.IsNull(i)) HELIOS_TRY(ParseText(type.sql_type, texts.View(i), format, out, i));
  }
  return Status::Ok();
}

Status ArrowReader::ReadDecimals(const ArrowType& type, const ArrowArray& array, size_t first,
                                 size_t count, Vector* out) const {
  Vector scaled(ScaledType(type.scale), PhysicalType::kInt64, std::max<size_t>(count, 1));
  int64_t* const to = scaled.Data<int64_t>();
  bool fits = true;
  for (size_t i = 0; i < count; ++i) {
    const __int128 value = CoefficientOf(type, array, first + i);
    to[i] = static_cast<int64_t>(value);
    fits &= to[i] == value;
  }
  if (fits) {
    if (takes_scaled_) {
      *out = std::move(scaled);
      return Status::Ok();
    }
    StringRef* const values = out->Data<StringRef>();
    for (size_t i = 0; i < count; ++i) values[i] = EncodeSmallNumeric(to[i], type.scale);
    return Status::Ok();
  }
  for (size_t i = 0; i < count; ++i) {
    if (IsNull(array, first + i)) continue;
    const __int128 value = CoefficientOf(type, array, first + i);
    out->SetString(i, Numeric::FromParts(value, type.scale).Encode());
  }
  return Status::Ok();
}

Status ArrowReader::ReadList(const ArrowType& type, const ArrowArray& array, size_t first,
                             size_t count, Vector* out) const {
  const size_t begin = OffsetOf(type, array, first);
  const ArrowReader plain(owner_, format_, /*takes_scaled=*/false);
  HELIOS_TRY(const Vector elements, plain.Read(type.children[0], *array.children[0], begin,
                                               OffsetOf(type, array, first + count) - begin));
  for (size_t i = 0; i < count; ++i) {
    if (IsNull(array, first + i)) continue;
    ArrayBuilder builder(elements.type().oid);
    const size_t end = OffsetOf(type, array, first + i + 1) - begin;
    for (size_t at = OffsetOf(type, array, first + i) - begin; at < end; ++at) {
      builder.AddFrom(elements, at);
    }
    out->SetString(i, builder.Finish());
  }
  return Status::Ok();
}

Status ArrowReader::ReadJson(const ArrowType& type, const ArrowArray& array, size_t first,
                             size_t count, Vector* out) const {
  const ArrowReader plain(owner_, format_, /*takes_scaled=*/false);
  HELIOS_TRY(const std::vector<std::string> values, plain.JsonOf(type, array, first, count));
  for (size_t i = 0; i < count; ++i) {
    if (IsNull(array, first + i)) continue;
    HELIOS_TRY(const std::string json, ParseJsonb(values[i]));
    out->SetString(i, json);
  }
  return Status::Ok();
}

Result<std::vector<std::string>> ArrowReader::JsonOf(const ArrowType& type, const ArrowArray& array,
                                                     size_t first, size_t count) const {
  std::vector<std::string> values(count);
  if (!type.is_nested()) {
    HELIOS_TRY(const Vector scalars, Read(type, array, first, count));
    for (size_t i = 0; i < count; ++i) {
      HELIOS_TRY(values[i], ScalarAsJson(scalars, i, format_));
    }
    return values;
  }
  if (type.kind == Kind::kStruct) {
    const size_t begin = static_cast<size_t>(array.offset) + first;
    for (size_t field = 0; field < type.children.size(); ++field) {
      std::string name;
      JsonEscape(type.children[field].name, &name);
      HELIOS_TRY(const std::vector<std::string> fields,
                 JsonOf(type.children[field], *array.children[field], begin, count));
      for (size_t i = 0; i < count; ++i) {
        values[i] += (field == 0 ? "{" : ",") + name + ":" + fields[i];
      }
    }
    for (std::string& value : values) value += value.empty() ? "{}" : "}";
  } else {
    // Of a map, the elements are pairs.
    const bool is_map = type.kind == Kind::kMap;
    const size_t begin = OffsetOf(type, array, first);
    const size_t element_count = OffsetOf(type, array, first + count) - begin;
    const ArrowType& element = type.children[0];
    const ArrowArray& elements = *array.children[0];
    const size_t inner = begin + (is_map ? static_cast<size_t>(elements.offset) : 0);
    HELIOS_TRY(std::vector<std::string> texts,
               is_map ? JsonOf(element.children[0], *elements.children[0], inner, element_count)
                      : JsonOf(element, elements, inner, element_count));
    if (is_map) {
      HELIOS_TRY(const std::vector<std::string> mapped,
                 JsonOf(element.children[1], *elements.children[1], inner, element_count));
      for (size_t i = 0; i < element_count; ++i) {
        // Keys of JSON are texts.
        if (!texts[i].starts_with('"')) texts[i] = "\"" + texts[i] + "\"";
        texts[i] += ":" + mapped[i];
      }
    }
    for (size_t i = 0; i < count; ++i) {
      const size_t end = OffsetOf(type, array, first + i + 1) - begin;
      for (size_t at = OffsetOf(type, array, first + i) - begin; at < end; ++at) {
        values[i] += (values[i].empty() ? "" : ",") + texts[at];
      }
      values[i] = (is_map ? "{" : "[") + values[i] + (is_map ? "}" : "]");
    }
  }
  for (size_t i = 0; i < count; ++i) {
    if (IsNull(array, first + i)) values[i] = "null";
  }
  return values;
}

}  // namespace helios::files
