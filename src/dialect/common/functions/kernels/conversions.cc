// Casts as Snowflake and Databricks make them. A value becomes a text that remembers what it was,
// and the target type reads that. Casts that agree with PostgreSQL's do not come here.
#include "dialect/common/functions/kernels/conversions.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

#include "common/base/ascii.h"
#include "common/base/sqlstate.h"
#include "common/expr/kernel/datetime_call.h"
#include "common/expr/kernel/json_writer.h"
#include "common/types/array.h"
#include "common/types/bytea.h"
#include "common/types/format.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/text.h"
#include "dialect/common/functions/kernels/families.h"

namespace helios::expr {
namespace {

// Converts the values of one call.
class WarehouseCast {
 public:
  WarehouseCast(FunctionCall& call, int32_t bits)
      : call_(call),
        format_(call.context.text_format),
        is_databricks_((bits & kConvertsAsDatabricks) != 0) {}

  Status Convert(const Vector& value, size_t row, Vector* out) const {
    const SqlType target = call_.result_type;
    if (value.type().oid == type_oid::kJsonb) return FromJson(value.View(row), target, out, row);
    if (target.oid == type_oid::kJsonb) return ToJson(value, row, out);
    if (is_databricks_ && value.type().oid == type_oid::kTimestamptz && IsNumber(target.oid)) {
      const __int128 unix_us = __int128{value.At<int64_t>(row)} + kUnixEpochDays * kMicrosPerDay;
      const Numeric seconds = Numeric::FromParts(unix_us, 6);
      return Store((IsWhole(target.oid) ? seconds.Floor() : seconds).ToString(), Origin::kNumber,
                   target, out, row);
    }
    if (is_databricks_ && value.type().oid == type_oid::kFloat8 &&
        target.oid == type_oid::kTimestamptz) {
      return StoreSince1970(
          fmt::format("{:.0f}e-6", std::trunc(value.At<double>(row) * kMicrosPerSecond)),
          Origin::kNumber, target, out, row);
    }
    HELIOS_TRY(const std::string text, TextOf(value, row));
    const Oid source = value.type().oid;
    return Store(text,
                 source == type_oid::kBool ? Origin::kTruth
                 : IsNumber(source)        ? Origin::kNumber
                                           : Origin::kText,
                 target, out, row);
  }

 private:
  enum class Origin : uint8_t { kText, kNumber, kTruth };

  static bool IsWhole(Oid type) {
    return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8;
  }
  static bool IsNumber(Oid type) {
    return IsWhole(type) || type == type_oid::kNumeric || type == type_oid::kFloat4 ||
           type == type_oid::kFloat8;
  }
  static bool IsDateTime(Oid type) {
    return type == type_oid::kDate || type == type_oid::kTimestamp ||
           type == type_oid::kTimestamptz;
  }

  Result<std::string> TextOfDateTime(int64_t datetime, bool is_zoned) const {
    if (!is_databricks_) {
      return is_zoned
                 ? TimestamptzToChar(datetime, "YYYY-MM-DD HH24:MI:SS.MS TZHTZM", ZoneOf(call_))
                 : TimestampToChar(datetime, "YYYY-MM-DD HH24:MI:SS.MS");
    }
    if (is_zoned) {
      HELIOS_TRY(datetime, TimestampFromTimestamptz(datetime, ZoneOf(call_)));
    }
    return FormatTextValue(Value::Fixed<int64_t>({type_oid::kTimestamp}, datetime), TextFormat());
  }

  // [1, null, 3]
  Result<std::string> TextOfArray(std::string_view bytes) const {
    const ArrayReader array(bytes);
    Vector element({array.element_type()}, array.element_physical(), 1);
    std::string text = "[";
    for (uint32_t i = 0; i < array.size(); ++i) {
      if (i > 0) text += ", ";
      if (array.IsNull(i)) {
        text += "null";
        continue;
      }
      array.Load(i, &element, 0);
      HELIOS_TRY(const std::string part, TextOf(element, 0));
      text += part;
    }
    return text + "]";
  }

  Result<std::string> TextOf(const Vector& value, size_t row) const {
    const Oid type = value.type().oid;
    std::string text;
    if (type == type_oid::kBool) return std::string(value.At<uint8_t>(row) != 0 ? "true" : "false");
    if (type == type_oid::kTimestamp || type == type_oid::kTimestamptz) {
      return TextOfDateTime(value.At<int64_t>(row), type == type_oid::kTimestamptz);
    }
    if (type == type_oid::kBytea && is_databricks_) {
      HELIOS_TRY(ValidateUtf8(value.View(row)));
      return std::string(value.View(row));
    }
    if (type == type_oid::kBytea) {
      EncodeHex(value.View(row), &text);
      return AsciiUpper(text);
    }
    const TypeInfo* const info = FindType(type);
    const bool is_array = info != nullptr && info->element != kInvalidOid &&
                          info->category == TypeCategory::kArray &&
                          FindType(info->element)->array == type;
    if (is_array) return TextOfArray(value.View(row));
    HELIOS_TRY(FormatText(value, row, format_, &text));
    if (is_databricks_ && (type == type_oid::kFloat4 || type == type_oid::kFloat8))
      return JavaTextOf(std::strtod(text.c_str(), nullptr));
    return text;
  }

  Status ToJson(const Vector& value, size_t row, Vector* out) const {
    const Oid type = value.type().oid;
    std::string text;
    if (!is_databricks_ && (IsDateTime(type) || type == type_oid::kBytea)) {
      HELIOS_TRY(text, TextOf(value, row));
      return StoreResult(JsonString(text), out, row);
    }
    HELIOS_TRY(JsonWriter(call_.context).Value(value, row, &text));
    return StoreResult(ParseJsonb(text), out, row);
  }

  Status FromJson(std::string_view json, SqlType target, Vector* out, size_t row) const {
    const JsonType type = JsonTypeOf(json);
    if (target.oid == type_oid::kJsonb) return StoreResult(json, out, row);
    if (type == JsonType::kNull) {
      out->SetNull(row);
      return Status::Ok();
    }
    if (type == JsonType::kString) {
      HELIOS_TRY(const std::string text, JsonUnescape(json));
      return Store(text, Origin::kText, target, out, row);
    }
    const Oid element_type = ElementTypeOf(target.oid, nullptr);
    if (type == JsonType::kArray && element_type != kInvalidOid) {
      ArrayBuilder array(element_type);
      Vector element({element_type}, PhysicalTypeOf(element_type), 1);
      for (const JsonMember& member : JsonMembers(json)) {
        element.validity().SetValid(0);
        HELIOS_TRY(FromJson(member.value, {element_type, target.typmod}, &element, 0));
        array.AddFrom(element, 0);
      }
      return StoreResult(array.Finish(), out, row);
    }
    // To Snowflake a number of JSON counts time as its digits would in a text.
    const bool is_number = type == JsonType::kNumber && (is_databricks_ || !IsDateTime(target.oid));
    return Store(CompactJson(json),
                 is_number                 ? Origin::kNumber
                 : type == JsonType::kBool ? Origin::kTruth
                                           : Origin::kText,
                 target, out, row);
  }

  // A count since 1970. In a text, its size tells seconds from their thousandths and finer parts.
  Status StoreSince1970(std::string_view text, Origin origin, SqlType target, Vector* out,
                        size_t row) const {
    constexpr double kSecondsMax = 31'536'000'000;
    HELIOS_TRY(const Numeric count, Numeric::Parse(text));
    Numeric unit_us = Numeric::FromInt64(kMicrosPerSecond);
    const double size = origin == Origin::kText ? count.Abs().ToDouble() : 0;
    if (size >= kSecondsMax) {
      unit_us = Numeric::FromParts(kMicrosPerSecond, size < kSecondsMax * 1e3   ? 3
                                                     : size < kSecondsMax * 1e6 ? 6
                                                                                : 9);
    }
    HELIOS_TRY(const Numeric product, Numeric::Multiply(count, unit_us));
    HELIOS_TRY(const int64_t unix_us, product.Truncate(0).ToInt64());
    int64_t datetime = 0;
    if (__builtin_sub_overflow(unix_us, kUnixEpochDays * kMicrosPerDay, &datetime) ||
        !IsValidTimestamp(datetime)) {
      return Error(ErrorCode::kDatetimeFieldOverflow).Message("timestamp out of range");
    }
    if (target.oid == type_oid::kDate) return StoreResult(DateFromTimestamp(datetime), out, row);
    return StoreResult(target.oid == type_oid::kTime ? TimeOfTimestamp(datetime) : datetime, out,
                       row);
  }

  Status Store(std::string_view text, Origin origin, SqlType target, Vector* out,
               size_t row) const {
    if (origin == Origin::kTruth && IsNumber(target.oid)) text = text == "true" ? "1" : "0";
    if (target.oid == type_oid::kBytea) {
      return is_databricks_ ? StoreResult(text, out, row) : StoreResult(DecodeHex(text), out, row);
    }
    const bool is_count = !is_databricks_ && !text.empty() &&
                          text.find_first_not_of("0123456789") == std::string_view::npos;
    const bool has_time = IsDateTime(target.oid) || target.oid == type_oid::kTime;
    if (has_time && (origin == Origin::kNumber || is_count)) {
      return StoreSince1970(text, origin, target, out, row);
    }
    if (target.oid == type_oid::kBool && origin == Origin::kNumber) {
      HELIOS_TRY(const Numeric number, Numeric::Parse(text));
      return StoreResult(!number.is_zero(), out, row);
    }
    if (IsWhole(target.oid) && (origin == Origin::kNumber || !is_databricks_)) {
      HELIOS_TRY(const Numeric number, Numeric::Parse(text));
      const Numeric whole = is_databricks_ ? number.Truncate(0) : number.Round(0);
      return ParseText(target, whole.ToString(), format_, out, row);
    }
    if (is_databricks_ && (has_time || target.oid == type_oid::kBool)) {
      HELIOS_TRY(const std::string checked, CheckForSpark(AsciiLower(TrimSpaces(text)), has_time));
      return ParseText(target, WithoutNanoseconds(checked), format_, out, row);
    }
    if (has_time) return ParseText(target, WithoutNanoseconds(text), format_, out, row);
    return ParseText(target, text, format_, out, row);
  }

  // Spark reads fewer forms than PostgreSQL, but also a year or a month alone.
  static Result<std::string> CheckForSpark(std::string text, bool is_date) {
    constexpr std::string_view kTruths[] = {"t", "true",  "y", "yes", "1",
                                            "f", "false", "n", "no",  "0"};
    constexpr std::string_view kDays[] = {"epoch", "now", "today", "tomorrow", "yesterday"};
    if (is_date ? std::ranges::count(kDays, text) > 0 : std::ranges::count(kTruths, text) > 0)
      return text;
    while (is_date && text.size() < 8 && std::ranges::count(text, '-') < 2) text += "-01";
    if (is_date && text.find_first_not_of("0123456789") == 4 && text[4] == '-' &&
        !IsAsciiLetter(text[5]))
      return text;
    return Error(is_date ? ErrorCode::kInvalidDatetimeFormat
                         : ErrorCode::kInvalidTextRepresentation)
        .Message("\"{}\" is no {}", text, is_date ? "date" : "boolean");
  }

  FunctionCall& call_;
  const TextFormat& format_;
  const bool is_databricks_;
};

Status ConvertWarehouseRows(FunctionCall& call, const Vector& values, int32_t bits,
                            size_t row_count, Vector* out) {
  const WarehouseCast cast(call, bits);
  return internal::ForValidRows(row_count, *out, [&](size_t row, StepCounter* steps) {
    steps->Add(values.physical() == PhysicalType::kVarlen ? values.View(row).size() : 1);
    Status status = cast.Convert(values, row, out);
    if ((bits & kConvertsOrGivesNull) == 0 || !IsDataError(status)) return status;
    out->SetNull(row);
    return Status::Ok();
  });
}

// The bits are a constant, so any row has them.
Status ConvertByBits(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const bool has_bits = row_count > 0 && !arguments[1]->IsNull(0);
  return ConvertWarehouseRows(call, *arguments[0], has_bits ? arguments[1]->At<int32_t>(0) : 0,
                              row_count, out);
}

template <int32_t kBits>
Status ConvertAs(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  return ConvertWarehouseRows(call, *arguments[0], kBits, row_count, out);
}

// The quotient has six digits more than the dividend, but no more than twelve for that reason.
Result<Numeric> DivideWithSixDigits(const Numeric& dividend, const Numeric& divisor) {
  const int32_t digits = std::max(dividend.scale(), std::min(dividend.scale() + 6, 12));
  HELIOS_TRY(const Numeric quotient, Numeric::Divide(dividend.Round(digits), divisor));
  return quotient.Round(digits);
}

Result<Numeric> RoundHalfToEven(const Numeric& number, int32_t digits) {
  const Numeric away = number.Round(digits), towards = number.Truncate(digits);
  if (!number.is_finite() || away == towards) return away;
  HELIOS_TRY(const Numeric above, Numeric::Subtract(away, number));
  HELIOS_TRY(const Numeric below, Numeric::Subtract(number, towards));
  if (above != below) return away;
  HELIOS_TRY(const Numeric two_steps, Numeric::Multiply(above, Numeric::FromInt64(4)));
  HELIOS_TRY(const Numeric rest, Numeric::Modulo(towards, two_steps));
  return rest.is_zero() ? towards : away;
}

Result<std::string_view> CheckByteCount(std::string_view bytes, int32_t count_max) {
  if (std::cmp_less_equal(bytes.size(), count_max)) return bytes;
  return Error(ErrorCode::kStringTooLong)
      .Message("value of {} bytes is too long for a column of {}", bytes.size(), count_max);
}

Result<bool> RaiseUsersError(std::string_view message) {
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf("P0001"));
  return Error(code).Message("{}", message);
}

}  // namespace

std::span<const KernelEntry> WarehouseConversionKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"warehouse_convert", ConvertByBits},
      {"warehouse_as_snowflake", ConvertAs<0>},
      {"warehouse_as_databricks", ConvertAs<kConvertsAsDatabricks>},
      {"warehouse_raise_error", Map<RaiseUsersError>},
      {"warehouse_divide", Map<DivideWithSixDigits>},
      {"warehouse_round_even", Map<RoundHalfToEven>},
      {"warehouse_fit_bytes", Map<CheckByteCount>},
  };
  return kKernels;
}

std::string WithoutNanoseconds(std::string_view text) {
  std::string cut(text);
  const size_t point = cut.find('.', cut.find(':'));
  if (point == std::string::npos) return cut;
  const size_t kept_end = point + 7;
  const size_t end = std::min(cut.find_first_not_of("0123456789", point + 1), cut.size());
  if (end > kept_end) cut.erase(kept_end, end - kept_end);
  return cut;
}

std::string JavaTextOf(double number) {
  if (!std::isfinite(number))
    return std::isnan(number) ? "NaN" : number < 0 ? "-Infinity" : "Infinity";
  const bool is_plain = number == 0 || (std::abs(number) >= 1e-3 && std::abs(number) < 1e7);
  char buffer[32];
  const std::string text(
      buffer, std::to_chars(buffer, std::end(buffer), number,
                            is_plain ? std::chars_format::fixed : std::chars_format::scientific)
                  .ptr);
  const size_t exponent = text.find('e');
  const std::string digits = text.substr(0, exponent) + (text.contains('.') ? "" : ".0");
  return is_plain ? digits
                  : fmt::format("{}E{}", digits, std::strtol(&text[exponent + 1], nullptr, 10));
}

}  // namespace helios::expr
