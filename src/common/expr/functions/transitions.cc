// The functions of PostgreSQL's own aggregates that users build theirs from: those whose state is a
// plain value or an array.
//
// The state of float8_accum is {count, sum, sum of squared differences from the mean}, brought up
// to date as by Youngs and Cramer (1971). That of int4_avg_accum is {count, sum}.

#include <array>
#include <cmath>

#include "common/base/error_reasons.h"
#include "common/expr/kernel/families.h"
#include "common/types/array.h"

namespace helios::expr {
namespace {

// --- counts and sums

Result<int64_t> Shift(int64_t count, int64_t by) {
  int64_t result = 0;
  if (!__builtin_add_overflow(count, by, &result)) return result;
  return Error(ErrorCode::kNumericOutOfRange, ErrorReason::kIntegerOverflow)
      .Message("bigint out of range")
      .Subject("bigint");
}
Result<int64_t> Increment(int64_t count) { return Shift(count, 1); }
Result<int64_t> Decrement(int64_t count) { return Shift(count, -1); }

// Sums begin as NULL, and pass over NULLs.
template <typename Sum, typename Value, typename Add>
Status AddValues(Arguments arguments, size_t row_count, Vector* out, const Add& add) {
  for (size_t row = 0; row < row_count; ++row) {
    const bool has_sum = !arguments[0]->IsNull(row);
    const bool has_value = !arguments[1]->IsNull(row);
    if (!has_sum && !has_value) {
      out->SetNull(row);
      continue;
    }
    const Sum sum = has_sum ? ValueTraits<Sum>::Load(*arguments[0], row) : Sum();
    const Value value = has_value ? arguments[1]->At<Value>(row) : Value();
    HELIOS_TRY(StoreResult(add(sum, value), out, row));
  }
  return Status::Ok();
}
template <typename Value>
Status SumIntegers(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return AddValues<int64_t, Value>(arguments, row_count, out, [](int64_t sum, Value value) {
    // Wraps, as PostgreSQL's does.
    return static_cast<int64_t>(static_cast<uint64_t>(sum) + static_cast<uint64_t>(int64_t{value}));
  });
}
Status SumBigints(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return AddValues<Numeric, int64_t>(arguments, row_count, out,
                                     [](const Numeric& sum, int64_t value) {
                                       return Numeric::Add(sum, Numeric::FromInt64(value));
                                     });
}

bool Both(bool state, bool value) { return state && value; }
bool Either(bool state, bool value) { return state || value; }

// --- states that are arrays

template <typename T, size_t kCount>
Result<std::array<T, kCount>> ReadState(std::string_view bytes, std::string_view function) {
  const ArrayReader array(bytes);
  if (array.dimension_count() != 1 || array.size() != kCount || array.has_nulls()) {
    return Error(ErrorCode::kInternal)
        .Message("{}: expected {}-element {} array", function, kCount,
                 std::is_same_v<T, double> ? "float8" : "int8");
  }
  std::array<T, kCount> state{};
  for (uint32_t i = 0; i < kCount; ++i) state[i] = array.Fixed<T>(i);
  return state;
}
template <typename T, size_t kCount>
std::string WriteState(const std::array<T, kCount>& state) {
  ArrayBuilder array(std::is_same_v<T, double> ? type_oid::kFloat8 : type_oid::kInt8);
  for (const T value : state) array.AddFixed(value);
  return array.Finish();
}

Result<std::string> Accumulate(std::string_view bytes, double value) {
  HELIOS_TRY(auto state, (ReadState<double, 3>(bytes, "float8_accum")));
  const auto [old_count, old_sum, old_squares] = state;
  const double count = old_count + 1;
  const double sum = old_sum + value;
  double squares = old_squares;
  if (old_count > 0) {
    const double difference = value * count - sum;
    squares += difference * difference / (count * old_count);
    if (std::isinf(sum) || std::isinf(squares)) {
      if (!std::isinf(old_sum) && !std::isinf(value)) {
        return Error(ErrorCode::kNumericOutOfRange, ErrorReason::kFloatOverflow)
            .Message("value out of range: overflow");
      }
      squares = std::nan("");
    }
  } else if (!std::isfinite(value)) {
    squares = std::nan("");  // Their differences are not known.
  }
  return WriteState<double, 3>({count, sum, squares});
}
Result<std::string> AccumulateFloat(std::string_view bytes, float value) {
  return Accumulate(bytes, value);
}

// The state of the rows of both.
Result<std::string> CombineFloats(std::string_view a, std::string_view b) {
  HELIOS_TRY(const auto first, (ReadState<double, 3>(a, "float8_combine")));
  HELIOS_TRY(const auto second, (ReadState<double, 3>(b, "float8_combine")));
  if (first[0] == 0) return WriteState<double, 3>(second);
  if (second[0] == 0) return WriteState<double, 3>(first);
  const double count = first[0] + second[0];
  const double sum = first[1] + second[1];
  const double difference = first[1] / first[0] - second[1] / second[0];
  const double squares =
      first[2] + second[2] + first[0] * second[0] * difference * difference / count;
  const bool has_overflown =
      (std::isinf(sum) && !std::isinf(first[1]) && !std::isinf(second[1])) ||
      (std::isinf(squares) && !std::isinf(first[2]) && !std::isinf(second[2]));
  if (has_overflown) {
    return Error(ErrorCode::kNumericOutOfRange, ErrorReason::kFloatOverflow)
        .Message("value out of range: overflow");
  }
  return WriteState<double, 3>({count, sum, squares});
}

Result<std::optional<double>> Average(std::string_view bytes) {
  HELIOS_TRY(const auto state, (ReadState<double, 3>(bytes, "float8_avg")));
  if (state[0] == 0) return std::optional<double>();
  return std::optional<double>(state[1] / state[0]);
}
// `kFewer`: 1 for a sample, whose mean takes one degree of freedom.
template <int kFewer, bool kRoot>
Result<std::optional<double>> Deviation(std::string_view bytes) {
  HELIOS_TRY(const auto state,
             (ReadState<double, 3>(bytes, kRoot ? "float8_stddev" : "float8_var")));
  if (state[0] <= kFewer) return std::optional<double>();
  const double variance = state[2] / (state[0] - kFewer);
  return std::optional<double>(kRoot ? std::sqrt(variance) : variance);
}

template <typename T, int kSign>
Result<std::string> Count(std::string_view bytes, T value) {
  HELIOS_TRY(auto state, (ReadState<int64_t, 2>(bytes, "int4_avg_accum")));
  state[0] += kSign;
  state[1] = static_cast<int64_t>(static_cast<uint64_t>(state[1]) +
                                  static_cast<uint64_t>(int64_t{value} * kSign));
  return WriteState<int64_t, 2>(state);
}
Result<std::string> CombineCounts(std::string_view a, std::string_view b) {
  HELIOS_TRY(auto state, (ReadState<int64_t, 2>(a, "int4_avg_combine")));
  HELIOS_TRY(const auto other, (ReadState<int64_t, 2>(b, "int4_avg_combine")));
  for (size_t i = 0; i < state.size(); ++i) {
    state[i] =
        static_cast<int64_t>(static_cast<uint64_t>(state[i]) + static_cast<uint64_t>(other[i]));
  }
  return WriteState<int64_t, 2>(state);
}
Result<std::optional<Numeric>> CountedAverage(std::string_view bytes) {
  HELIOS_TRY(const auto state, (ReadState<int64_t, 2>(bytes, "int8_avg")));
  if (state[0] == 0) return std::optional<Numeric>();
  HELIOS_TRY(Numeric average,
             Numeric::Divide(Numeric::FromInt64(state[1]), Numeric::FromInt64(state[0])));
  return std::optional<Numeric>(std::move(average));
}

}  // namespace

std::span<const KernelEntry> TransitionKernels() {
  static constexpr KernelEntry kEntries[] = {
      {"int8inc", Map<Increment>},
      {"int8inc_any", Map<Increment>},  // Looks at the count alone.
      {"int8dec", Map<Decrement>},
      {"int8dec_any", Map<Decrement>},
      {"int2_sum", SumIntegers<int16_t>},
      {"int4_sum", SumIntegers<int32_t>},
      {"int8_sum", SumBigints},
      {"booland_statefunc", Map<Both>},
      {"boolor_statefunc", Map<Either>},
      {"float4_accum", Map<AccumulateFloat>},
      {"float8_accum", Map<Accumulate>},
      {"float8_combine", Map<CombineFloats>},
      {"float8_avg", Map<Average>},
      {"float8_var_pop", Map<Deviation<0, false>>},
      {"float8_var_samp", Map<Deviation<1, false>>},
      {"float8_stddev_pop", Map<Deviation<0, true>>},
      {"float8_stddev_samp", Map<Deviation<1, true>>},
      {"int2_avg_accum", Map<Count<int16_t, 1>>},
      {"int4_avg_accum", Map<Count<int32_t, 1>>},
      {"int2_avg_accum_inv", Map<Count<int16_t, -1>>},
      {"int4_avg_accum_inv", Map<Count<int32_t, -1>>},
      {"int4_avg_combine", Map<CombineCounts>},
      {"int8_avg", Map<CountedAverage>},
  };
  return kEntries;
}

}  // namespace helios::expr
