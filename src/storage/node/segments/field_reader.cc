#include "storage/node/segments/field_reader.h"

#include <array>
#include <charconv>
#include <cstdlib>
#include <string>
#include <type_traits>
#include <utility>

#include "common/types/json/json.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"

namespace helios::storage {
namespace {

// `nulls_count`: JSON's null is NULL too.
bool HasNoValues(const Vector& untyped, size_t row_count, bool nulls_count) {
  const StringRef json_null(std::string_view("null"));
  for (size_t row = 0; row < (untyped.is_constant() ? 1 : row_count); ++row) {
    if (!untyped.IsNull(row) && !(nulls_count && untyped.At<StringRef>(row) == json_null))
      return false;
  }
  return true;
}

// `scale`: that of a scaled vector, else negative.
bool ReadNumber(const Vector& numbers, int32_t scale, size_t row, SmallNumeric* out) {
  if (scale < 0) return DecodeSmallNumeric(numbers.At<StringRef>(row), out);
  *out = {numbers.At<int64_t>(row), scale};
  return true;
}

// None: the cast of some number would fail, or round in a way that only it knows.
template <typename T>
std::optional<Vector> ConvertNumbers(const Vector& numbers, size_t row_count, SqlType type) {
  // The quotient of two exact doubles is rounded correctly, as the reading of a text is.
  static constexpr std::array kPowers = {1e0, 1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7, 1e8,
                                         1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16};
  constexpr int64_t kExactMax = int64_t{1} << 53;
  const int32_t scale = IsScaled(numbers) ? ScaleOf(numbers) : -1;
  Vector converted(type);
  T* const out = converted.Data<T>();
  for (size_t row = 0; row < row_count; ++row) {
    SmallNumeric number{0, 0};
    if (numbers.IsNull(row)) {
      converted.SetNull(row);
    } else if (!ReadNumber(numbers, scale, row, &number)) {
      return std::nullopt;
    }
    out[row] = static_cast<T>(number.coefficient);
    if constexpr (std::is_floating_point_v<T>) {
      if (std::abs(number.coefficient) > kExactMax || number.scale >= std::ssize(kPowers)) {
        return std::nullopt;
      }
      out[row] /= kPowers[number.scale];
    } else if (number.scale != 0 || out[row] != number.coefficient) {
      return std::nullopt;
    }
  }
  return converted;
}

std::optional<Vector> CastNumbers(const Vector& numbers, size_t row_count, SqlType type) {
  if (type.oid == type_oid::kInt4) return ConvertNumbers<int32_t>(numbers, row_count, type);
  if (type.oid == type_oid::kInt8) return ConvertNumbers<int64_t>(numbers, row_count, type);
  if (type.oid == type_oid::kFloat8) return ConvertNumbers<double>(numbers, row_count, type);
  if (type.oid == type_oid::kNumeric && type.typmod < 0) return numbers;
  return std::nullopt;
}

void PrintNumber(SmallNumeric number, std::string* out) {
  char digits[24];
  out->assign(digits, std::to_chars(digits, std::end(digits), std::abs(number.coefficient)).ptr);
  if (const auto scale = static_cast<size_t>(number.scale); scale > 0) {
    if (out->size() <= scale) out->insert(0, scale + 1 - out->size(), '0');
    out->insert(out->size() - scale, 1, '.');
  }
  if (number.coefficient < 0) out->insert(0, 1, '-');
}

// The field as `->` or `->>` gives it.
Result<Vector> JoinFieldColumns(const Vector& typed, const Vector& untyped, size_t row_count,
                                bool is_text) {
  Vector joined({is_text ? type_oid::kText : type_oid::kJsonb});
  const int32_t scale = IsScaled(typed) ? ScaleOf(typed) : -1;
  std::string text;
  for (size_t row = 0; row < row_count; ++row) {
    if (!untyped.IsNull(row)) {
      const std::string_view value = untyped.View(row);
      if (!is_text || (value != "null" && !value.starts_with('"'))) {
        joined.SetString(row, value);
        continue;
      }
      HELIOS_TRY(const std::optional<std::string> shown, JsonToText(value));
      shown.has_value() ? joined.SetString(row, *shown) : joined.SetNull(row);
    } else if (typed.IsNull(row)) {
      joined.SetNull(row);
    } else if (typed.type().oid == type_oid::kNumeric) {
      SmallNumeric number{0, 0};
      if (!ReadNumber(typed, scale, row, &number)) {
        return Error(ErrorCode::kDataCorrupted).Message("a field in a column segment is damaged");
      }
      PrintNumber(number, &text);
      joined.SetString(row, text);
    } else if (is_text) {
      joined.SetString(row, typed.View(row));
    } else {
      joined.SetString(row, text.assign(1, '"').append(typed.View(row)).append(1, '"'));
    }
  }
  return joined;
}

Result<Vector> EvaluateOver(expr::Evaluator& evaluator, uint32_t column, Vector values,
                            size_t row_count) {
  Chunk input;
  input.columns().resize(column);
  input.AddColumn(std::move(values));
  input.SetRowCount(row_count);
  Vector result;
  HELIOS_TRY(evaluator.EvaluateNumbers(input, &result));
  return result;
}

}  // namespace

FieldReader::FieldReader(expr::FieldRead read, expr::EvalContext& context)
    : read_(std::move(read)), whole_(*read_.whole, context) {
  if (read_.cast != nullptr) cast_.emplace(*read_.cast, context);
}

Result<Vector> FieldReader::FromDocuments(Vector documents, size_t row_count) {
  return EvaluateOver(whole_, read_.column, std::move(documents), row_count);
}

Result<Vector> FieldReader::FromColumns(Vector typed, const Vector& untyped, size_t row_count) {
  const bool is_typed = HasNoValues(untyped, row_count, /*nulls_count=*/read_.is_text);
  const bool has_numbers = typed.type().oid == type_oid::kNumeric;
  if (is_typed && has_numbers && cast_.has_value()) {
    if (auto numbers = CastNumbers(typed, row_count, read_.cast->type)) return *std::move(numbers);
  }
  if (!is_typed || has_numbers || !read_.is_text) {
    HELIOS_TRY(typed, JoinFieldColumns(typed, untyped, row_count, read_.is_text));
  }
  if (!cast_.has_value()) return typed;
  return EvaluateOver(*cast_, 0, std::move(typed), row_count);
}

}  // namespace helios::storage
