#include "common/expr/internal/number_steps.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "common/expr/internal/hot_loop.h"
#include "common/types/numeric/wide.h"

namespace helios::expr {

namespace {

using Operands = std::span<const Vector>;

// `compute(coefficient, scale, &result)` takes int64_t and __int128.
template <typename T, typename Compute>
bool MapNumbers(const Vector& numbers, size_t row_count, Vector* out, Compute compute) {
  T* const results = out->Data<T>();
  bool fits = true;
  if (IsScaled(numbers) && numbers.validity().AllValid() && !numbers.is_constant()) {
    const FixedArgument<int64_t> coefficients(numbers, row_count);
    const int64_t* const from = coefficients.data;
    const int32_t scale = ScaleOf(numbers);
    for (size_t row = 0; row < row_count; ++row) fits &= compute(from[row], scale, results + row);
    return fits;
  }
  for (size_t row = 0; row < row_count && fits; ++row) {
    if (WideNumeric value; numbers.IsNull(row)) {
      results[row] = 0;
      out->SetNull(row);
    } else {
      fits = LoadWideNumeric(numbers, row, &value) &&
             compute(value.coefficient, value.scale, results + row);
    }
  }
  return fits;
}

enum class Rounding : uint8_t { kNearest, kToZero, kDown, kUp };

// The magnitude of each result must stay below `limit`.
template <Rounding kRounding, typename T>
bool RoundNumbers(const Vector& numbers, size_t row_count, int32_t digits, int64_t limit,
                  Vector* out) {
  return MapNumbers<T>(
      numbers, row_count, out, [digits, limit]<typename C>(C number, int32_t scale, T* result) {
        if (std::abs(scale - digits) > (sizeof(C) == sizeof(int64_t) ? 18 : 38)) return false;
        const auto unit = static_cast<C>(kWidePowersOfTen[std::abs(scale - digits)]);
        C kept = 0;
        if (scale <= digits) {
          if (__builtin_mul_overflow(number, unit, &kept)) return false;
        } else {
          kept = number / unit;
          const C rest = number - kept * unit;
          if (kRounding == Rounding::kNearest) kept += (rest >= unit / 2) - (rest <= -unit / 2);
          if (kRounding == Rounding::kDown) kept -= rest < 0;
          if (kRounding == Rounding::kUp) kept += rest > 0;
        }
        *result = static_cast<T>(kept);
        return kept < limit && kept > -limit;
      });
}

template <Rounding kRounding>
bool RoundToScale(const Vector& numbers, size_t row_count, int32_t scale, int64_t limit,
                  Vector* out) {
  if (scale < 0 || scale > kScaledScaleMax) return false;
  *out = Vector(ScaledType(scale), PhysicalType::kInt64, row_count);
  return RoundNumbers<kRounding, int64_t>(numbers, row_count, scale, limit, out);
}

// -1 unless it is the same for all rows.
int32_t ConstantOrNegative(const Vector& integers) {
  return integers.is_constant() && !integers.IsNull(0) ? integers.At<int32_t>(0) : -1;
}

template <Rounding kRounding>
bool RoundStep(Operands arguments, size_t row_count, Vector* out) {
  const int32_t scale = arguments.size() > 1 ? ConstantOrNegative(arguments[1]) : 0;
  return RoundToScale<kRounding>(arguments[0], row_count, scale, INT64_MAX, out);
}

bool TypmodStep(Operands arguments, size_t row_count, Vector* out) {
  const int32_t typmod = ConstantOrNegative(arguments[1]);
  if (typmod < 4) return false;
  const auto limit =
      static_cast<int64_t>(kWidePowersOfTen[std::min(NumericTypmodPrecision(typmod), 18)]);
  return RoundToScale<Rounding::kNearest>(arguments[0], row_count, NumericTypmodScale(typmod),
                                          limit, out);
}

template <typename T, Oid kType>
bool IntegerStep(Operands arguments, size_t row_count, Vector* out) {
  *out = Vector({kType}, PhysicalTypeOf(kType), row_count);
  return RoundNumbers<Rounding::kNearest, T>(arguments[0], row_count, 0,
                                             std::numeric_limits<T>::max(), out);
}

// One division of two exact doubles is rounded right.
bool DoubleStep(Operands arguments, size_t row_count, Vector* out) {
  *out = Vector({type_oid::kFloat8}, PhysicalType::kFloat64, row_count);
  return MapNumbers<double>(
      arguments[0], row_count, out, [](auto number, int32_t scale, double* result) {
        constexpr int64_t kExactMax = int64_t{1} << 53;
        if (scale > 18 || number > kExactMax || number < -kExactMax) return false;
        *result = static_cast<double>(static_cast<int64_t>(number)) /
                  static_cast<double>(static_cast<int64_t>(kWidePowersOfTen[scale]));
        return true;
      });
}

template <bool kIsAbsolute>
bool NegateStep(Operands arguments, size_t row_count, Vector* out) {
  Vector numbers = arguments[0];
  if (!ScaleNumbers(row_count, &numbers)) return false;
  *out = Vector(numbers.type(), PhysicalType::kInt64, row_count);
  return MapNumbers<int64_t>(numbers, row_count, out, [](auto number, int32_t, int64_t* result) {
    return !__builtin_mul_overflow(number, kIsAbsolute && number > 0 ? 1 : -1, result);
  });
}

bool SignStep(Operands arguments, size_t row_count, Vector* out) {
  *out = Vector(ScaledType(0), PhysicalType::kInt64, row_count);
  return MapNumbers<int64_t>(arguments[0], row_count, out,
                             [](auto number, int32_t, int64_t* result) {
                               *result = (number > 0) - (number < 0);
                               return true;
                             });
}

bool DivideStep(Operands arguments, size_t row_count, Vector* out) {
  *out = Vector({type_oid::kNumeric}, PhysicalType::kVarlen, row_count);
  constexpr size_t kManyRows = 64;
  if (Vector left = arguments[0], right = arguments[1];
      row_count >= kManyRows && ScaleNumbers(row_count, &left) && ScaleNumbers(row_count, &right)) {
    return DivideScaledNumerics(left, right, row_count, out);
  }
  const bool all_valid = arguments[0].validity().AllValid() && arguments[1].validity().AllValid();
  for (size_t row = 0; row < row_count; ++row) {
    if (!all_valid && (arguments[0].IsNull(row) || arguments[1].IsNull(row))) {
      out->SetNull(row);
      continue;
    }
    WideNumeric left, right, quotient;
    if (!LoadWideNumeric(arguments[0], row, &left) || !LoadWideNumeric(arguments[1], row, &right) ||
        !DivideWideNumerics(left, right, &quotient)) {
      return false;
    }
    StoreWideNumeric(quotient, out, row);
  }
  return true;
}

}  // namespace

NumberStep FindNumberStep(std::string_view function) {
  using Named = std::pair<std::string_view, NumberStep>;
  static constexpr Named kSteps[] = {{"round", RoundStep<Rounding::kNearest>},
                                     {"trunc", RoundStep<Rounding::kToZero>},
                                     {"floor", RoundStep<Rounding::kDown>},
                                     {"ceil", RoundStep<Rounding::kUp>},
                                     {"ceiling", RoundStep<Rounding::kUp>},
                                     {"numeric", TypmodStep},
                                     {"int4", IntegerStep<int32_t, type_oid::kInt4>},
                                     {"int8", IntegerStep<int64_t, type_oid::kInt8>},
                                     {"float8", DoubleStep},
                                     {"abs", NegateStep<true>},
                                     {"numeric_uminus", NegateStep<false>},
                                     {"sign", SignStep},
                                     {"numeric_div", DivideStep}};
  const Named* const found = std::ranges::find(kSteps, function, &Named::first);
  return found == std::end(kSteps) ? nullptr : found->second;
}

// With a numerator of 13 digits, the 16 of PostgreSQL's quotient are rounded to no tie and to no
// whole number that the exact one is not. Nor are those of a double.
bool DivideForRounding(Operands operands, size_t row_count, int32_t scale, Vector* out) {
  constexpr double kNumeratorMax = 1e13;
  constexpr int32_t kShiftMax = 12;
  Vector left = operands[0], right = operands[1];
  if (scale > kShiftMax || !ScaleNumbers(row_count, &left) || !ScaleNumbers(row_count, &right))
    return false;
  const int32_t shift = scale + ScaleOf(right) - ScaleOf(left);
  if (std::abs(shift) > kShiftMax) return false;
  const auto left_factor = static_cast<double>(2 * kWidePowersOfTen[std::max(shift, 0)]);
  const auto right_factor = static_cast<double>(kWidePowersOfTen[std::max(-shift, 0)]);
  const FixedArgument<int64_t> dividends(left, row_count), divisors(right, row_count);
  const bool has_nulls = !left.validity().AllValid() || !right.validity().AllValid();
  *out = Vector(ScaledType(scale + 2), PhysicalType::kInt64, row_count);
  int64_t* const results = out->Data<int64_t>();
  for (size_t row = 0; row < row_count; ++row) {
    if (has_nulls && (left.IsNull(row) || right.IsNull(row))) {
      results[row] = 0;
      out->SetNull(row);
      continue;
    }
    const double numerator = static_cast<double>(dividends.at(row)) * left_factor;
    if (std::fabs(numerator) > kNumeratorMax || divisors.at(row) == 0) return false;
    // What lies between two halves becomes their middle.
    const double halves = numerator / (static_cast<double>(divisors.at(row)) * right_factor);
    results[row] = 25 * static_cast<int64_t>(std::floor(halves) + std::ceil(halves));
  }
  return true;
}

}  // namespace helios::expr
