// min and max of any type, sums of numeric and string_agg: states with variable parts.

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "common/expr/any_row.h"
#include "common/expr/internal/aggregate.h"
#include "common/expr/internal/hot_loop.h"
#include "common/expr/internal/kept_value.h"
#include "common/expr/kernel/families.h"
#include "common/types/compare.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "common/types/numeric/wide.h"
#include "common/types/type_lookup.h"

namespace helios::expr {
namespace {

// --- min and max by the type's comparison; of equal values the last one, as PostgreSQL has it ---

CompareFunction ComparatorOf(SqlType type, PhysicalType physical) {
  return CompareFunctionOf(type.oid, physical);
}

Status NoComparison() {
  return Error(ErrorCode::kUndefinedFunction)
      .Message("could not identify a comparison function for this type");
}

template <bool kMax>
struct AnyExtreme {
  using State = KeptValue;
  static Status Update(AggregateCall& call, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    const Vector& values = *arguments[0];
    const PhysicalType physical = values.physical();
    const size_t width = PhysicalWidth(physical);
    const CompareFunction compare = ComparatorOf(values.type(), physical);
    if (compare == nullptr) return NoComparison();
    for (size_t row = 0; row < row_count; ++row) {
      State& state = StateOf<State>(states[row]);
      const char* candidate = values.RawData() + values.Position(row) * width;
      if (state.has_value) {
        const int order = compare(candidate, state.value);
        if (kMax ? order < 0 : order > 0) continue;
      }
      KeepValue(call.arena, candidate, physical, &state);
    }
    return Status::Ok();
  }
  // From the last row to the first, so that each entry of a dictionary is compared once.
  static Status UpdateOne(AggregateCall& call, Arguments arguments, size_t row_count,
                          uint8_t* state) {
    if (row_count == 0) return Status::Ok();
    const Vector& values = *arguments[0];
    const size_t width = PhysicalWidth(values.physical());
    const CompareFunction compare = ComparatorOf(values.type(), values.physical());
    if (compare == nullptr) return NoComparison();
    const auto value_of = [&](size_t row) {
      return values.RawData() + values.Position(row) * width;
    };
    std::vector<uint8_t> is_compared(values.entry_count());
    size_t best = row_count - 1;
    for (size_t row = values.is_constant() ? 0 : best; row-- > 0;) {
      if (!is_compared.empty() && std::exchange(is_compared[values.Position(row)], 1) != 0)
        continue;
      const int order = compare(value_of(row), value_of(best));
      if (kMax ? order > 0 : order < 0) best = row;
    }
    const Vector chosen = Vector::Dictionary(
        values, std::make_shared<const Selection>(1, static_cast<SelectionIndex>(best)));
    const Vector* const argument = &chosen;
    return Update(call, {&argument, 1}, 1, &state);
  }
  static Status Combine(AggregateCall& call, const uint8_t* source, uint8_t* target) {
    const State& from = StateOf<State>(source);
    State& to = StateOf<State>(target);
    if (!from.has_value) return Status::Ok();
    const SqlType type = call.argument_types[0];
    const PhysicalType physical = PhysicalTypeOf(type.oid, call.context.text_format.lookup);
    const CompareFunction compare = ComparatorOf(type, physical);
    if (to.has_value) {
      const int order = compare(from.value, to.value);
      if (kMax ? order < 0 : order > 0) return Status::Ok();
    }
    KeepValue(call.arena, from.value, physical, &to);
    return Status::Ok();
  }
  static Status Finalize(AggregateCall&, uint8_t* const* states, size_t count, Vector* out,
                         size_t first_row) {
    for (size_t i = 0; i < count; ++i) ShowValue(StateOf<State>(states[i]), out, first_row + i);
    return Status::Ok();
  }
};

template <bool kMax>
AggregateFunction MakeExtreme() {
  AggregateFunction function;
  function.state_bytes = sizeof(KeptValue);
  function.init = InitState<KeptValue>;
  function.update = AnyExtreme<kMax>::Update;
  function.update_one = AnyExtreme<kMax>::UpdateOne;
  function.combine = AnyExtreme<kMax>::Combine;
  function.finalize = AnyExtreme<kMax>::Finalize;
  function.serialize = SerializeValue;
  function.deserialize = DeserializeValue;
  return function;
}

// Of numerics, by their coefficients where they have some.
template <bool kMax>
Status UpdateNumericExtreme(AggregateCall& call, Arguments arguments, size_t row_count,
                            uint8_t* const* states) {
  const Vector& values = *arguments[0];
  for (size_t row = 0; row < row_count; ++row) {
    auto& state = StateOf<KeptValue>(states[row]);
    const auto kept = std::bit_cast<StringRef>(state.value);
    WideNumeric a, b;
    const bool is_wide = LoadWideNumeric(values, row, &a) && state.has_value &&
                         DecodeWideNumeric(kept, &b) &&
                         RaiseWideScale(std::max(a.scale, b.scale), a.scale < b.scale ? &a : &b);
    if (is_wide && (kMax ? a.coefficient < b.coefficient : a.coefficient > b.coefficient)) continue;
    const StringRef value = IsScaled(values)
                                ? EncodeSmallNumeric(values.At<int64_t>(row), ScaleOf(values))
                                : values.At<StringRef>(row);
    const int order =
        is_wide || !state.has_value ? 0 : CompareNumericEncoded(value.view(), kept.view());
    if (kMax ? order >= 0 : order <= 0) {
      KeepValue(call.arena, reinterpret_cast<const char*>(&value), PhysicalType::kVarlen, &state);
    }
  }
  return Status::Ok();
}

// The last of the greatest or least encoded numerics. None: there are other ones, or large ones.
template <bool kMax>
[[gnu::flatten]] std::optional<size_t> FindExtremeRow(const Vector& values, size_t row_count) {
  if (IsScaled(values) || row_count < 2) return std::nullopt;
  WideNumeric best;
  size_t best_row = 0;
  for (size_t row = 0; row < row_count; ++row) {
    WideNumeric value;
    if (!DecodeWideNumeric(values.At<StringRef>(row), &value)) return std::nullopt;
    if (value.scale > best.scale && !RaiseWideScale(value.scale, &best)) return std::nullopt;
    // Twelve bytes leave room for so many more digits.
    constexpr int32_t kSafeDigits = 14;
    if (best.scale - value.scale > kSafeDigits || !values.At<StringRef>(row).is_inline())
      return std::nullopt;
    const __int128 raised = value.coefficient * kWidePowersOfTen[best.scale - value.scale];
    if (row > 0 && (kMax ? raised < best.coefficient : raised > best.coefficient)) continue;
    best.coefficient = raised;
    best_row = row;
  }
  return best_row;
}

template <bool kMax>
Status UpdateNumericExtremeOne(AggregateCall& call, Arguments arguments, size_t row_count,
                               uint8_t* state) {
  if (const std::optional<size_t> row = FindExtremeRow<kMax>(*arguments[0], row_count)) {
    const Vector chosen = Vector::Dictionary(*arguments[0], std::make_shared<Selection>(1, *row));
    const Vector* const argument = &chosen;
    return UpdateNumericExtreme<kMax>(call, {&argument, 1}, 1, &state);
  }
  if (!IsScaled(*arguments[0]) || arguments[0]->is_constant() || row_count == 0) {
    return UpdateNumericExtreme<kMax>(call, arguments, row_count,
                                      std::vector(row_count, state).data());
  }
  const FixedArgument<int64_t> coefficients(*arguments[0], row_count);
  int64_t best = coefficients.data[0];
  for (const int64_t one : std::span(coefficients.data, row_count))
    best = kMax ? std::max(best, one) : std::min(best, one);
  Vector chosen(arguments[0]->type(), PhysicalType::kInt64, 1);
  chosen.Set(0, best);
  const Vector* const argument = &chosen;
  return UpdateNumericExtreme<kMax>(call, {&argument, 1}, 1, &state);
}

template <bool kMax>
AggregateFunction MakeNumericExtreme() {
  AggregateFunction function = MakeExtreme<kMax>();
  function.takes_scaled = true;
  function.update = UpdateNumericExtreme<kMax>;
  function.update_one = UpdateNumericExtremeOne<kMax>;
  return function;
}

// --- sums of numeric ---

// Coefficients of one scale add up in 128 bits; what does not fit goes to `rest`.
struct NumericSumState {
  StateInt128 sum = 0;
  int64_t count = 0;
  int32_t scale = 0;
  NumericSum* rest = nullptr;
};

inline bool MultiplyByPowerOfTen(StateInt128* value, int32_t power) {
  WideNumeric raised{*value, 0};
  if (!RaiseWideScale(power, &raised)) return false;
  *value = raised.coefficient;
  return true;
}

inline bool AddSmall(NumericSumState* state, StateInt128 coefficient, int32_t scale) {
  if (scale != state->scale) {
    if (scale < state->scale) {
      if (!MultiplyByPowerOfTen(&coefficient, state->scale - scale)) return false;
    } else {
      if (!MultiplyByPowerOfTen(&state->sum, scale - state->scale)) return false;
      state->scale = scale;
    }
  }
  __int128 sum = state->sum;
  if (__builtin_add_overflow(sum, static_cast<__int128>(coefficient), &sum)) return false;
  state->sum = sum;
  return true;
}
NumericSum& Rest(NumericSumState* state) {
  if (state->rest == nullptr) state->rest = new NumericSum();
  return *state->rest;
}
inline void AddNumeric(NumericSumState* state, const StringRef& encoded) {
  WideNumeric small;
  ++state->count;
  if (DecodeWideNumeric(encoded, &small) && AddSmall(state, small.coefficient, small.scale)) {
    return;
  }
  Rest(state).Add(encoded);
}
void AddScaled(NumericSumState* state, StateInt128 coefficient, int32_t scale) {
  if (!AddSmall(state, coefficient, scale)) {
    Rest(state).Add(StringRef(Numeric::FromParts(coefficient, scale).Encode()));
  }
}
Status UpdateNumericSum(AggregateCall&, Arguments arguments, size_t row_count,
                        uint8_t* const* states) {
  const Vector& values = *arguments[0];
  if (IsScaled(values)) {
    const int32_t scale = ScaleOf(values);
    const FixedArgument<int64_t> coefficients(values, row_count);
    for (size_t row = 0; row < row_count; ++row) {
      auto& state = StateOf<NumericSumState>(states[row]);
      ++state.count;
      __int128 sum = state.sum;
      if (state.scale == scale && !__builtin_add_overflow(sum, coefficients.at(row), &sum))
          [[likely]] {
        state.sum = sum;
      } else {
        AddScaled(&state, coefficients.at(row), scale);
      }
    }
    return Status::Ok();
  }
  const StringRef* data = values.Data<StringRef>();
  for (size_t row = 0; row < row_count; ++row) {
    AddNumeric(&StateOf<NumericSumState>(states[row]), data[values.Position(row)]);
  }
  return Status::Ok();
}
// Fewer than 2^31 rows. The halves of 64 bits are summed apart: neither sum can overflow.
template <typename PositionOf>
__int128 SumOf(const int64_t* coefficients, size_t row_count, const PositionOf& position_of) {
  uint64_t low = 0;
  int64_t high = 0;
  for (size_t row = 0; row < row_count; ++row) {
    const int64_t coefficient = coefficients[position_of(row)];
    low += static_cast<uint32_t>(coefficient);
    high += coefficient >> 32;
  }
  return (static_cast<__int128>(high) << 32) + low;
}
Status UpdateNumericSumOne(AggregateCall&, Arguments arguments, size_t row_count, uint8_t* state) {
  const Vector& values = *arguments[0];
  if (IsScaled(values)) {
    const int64_t* const coefficients = values.Data<int64_t>();
    __int128 sum = 0;
    if (values.kind() == VectorKind::kDictionary) {
      const SelectionIndex* const positions = values.selection()->data();
      sum = SumOf(coefficients, row_count, [&](size_t row) { return positions[row]; });
    } else if (values.is_constant()) {
      sum = SumOf(coefficients, row_count, [](size_t) { return 0; });
    } else {
      sum = SumOf(coefficients, row_count, [](size_t row) { return row; });
    }
    StateOf<NumericSumState>(state).count += static_cast<int64_t>(row_count);
    AddScaled(&StateOf<NumericSumState>(state), sum, ScaleOf(values));
    return Status::Ok();
  }
  const StringRef* data = values.Data<StringRef>();
  for (size_t row = 0; row < row_count; ++row) {
    AddNumeric(&StateOf<NumericSumState>(state), data[values.Position(row)]);
  }
  return Status::Ok();
}
Status CombineNumericSum(AggregateCall&, const uint8_t* source, uint8_t* target) {
  const NumericSumState& from = StateOf<NumericSumState>(source);
  NumericSumState& to = StateOf<NumericSumState>(target);
  to.count += from.count;
  if (!AddSmall(&to, from.sum, from.scale)) {
    Rest(&to).Add(StringRef(Numeric::FromParts(from.sum, from.scale).Encode()));
  }
  if (from.rest != nullptr) Rest(&to).Merge(*from.rest);
  return Status::Ok();
}
Result<Numeric> Total(const NumericSumState& state) {
  Numeric total = Numeric::FromParts(state.sum, state.scale);
  if (state.rest == nullptr) return total;
  HELIOS_TRY(const Numeric rest, state.rest->Sum());
  return Numeric::Add(total, rest);
}
struct SumNumeric {
  using State = NumericSumState;
  static Result<std::optional<Numeric>> Finish(AggregateCall&, const State& state) {
    if (state.count == 0) return std::optional<Numeric>();
    HELIOS_TRY(Numeric total, Total(state));
    return std::optional<Numeric>(std::move(total));
  }
};
// Most sums fit 64 bits, and need no Numeric on their way out.
Status FinalizeNumericSum(AggregateCall& call, uint8_t* const* states, size_t count, Vector* out,
                          size_t first_row) {
  for (size_t i = 0; i < count; ++i) {
    const NumericSumState& state = StateOf<NumericSumState>(states[i]);
    const auto small = static_cast<int64_t>(state.sum);
    if (state.count != 0 && state.rest == nullptr && small == state.sum) {
      out->Set(first_row + i, EncodeSmallNumeric(small, state.scale));
    } else {
      HELIOS_TRY(FinalizeEach<SumNumeric>(call, states + i, 1, out, first_row + i));
    }
  }
  return Status::Ok();
}
struct AverageNumeric {
  using State = NumericSumState;
  static Result<std::optional<Numeric>> Finish(AggregateCall&, const State& state) {
    if (state.count == 0) return std::optional<Numeric>();
    HELIOS_TRY(const Numeric total, Total(state));
    HELIOS_TRY(Numeric average, Numeric::Divide(total, Numeric::FromInt64(state.count)));
    return std::optional<Numeric>(std::move(average));
  }
};
Status FinalizeNumericAverage(AggregateCall& call, uint8_t* const* states, size_t count,
                              Vector* out, size_t first_row) {
  for (size_t i = 0; i < count; ++i) {
    const auto& state = StateOf<NumericSumState>(states[i]);
    if (WideNumeric average;
        state.rest == nullptr &&
        DivideWideNumerics({state.sum, state.scale}, {state.count, 0}, &average)) {
      StoreWideNumeric(average, out, first_row + i);
      out->validity().SetValid(first_row + i);
    } else {
      HELIOS_TRY(FinalizeEach<AverageNumeric>(call, states + i, 1, out, first_row + i));
    }
  }
  return Status::Ok();
}

void DestroyNumericSum(uint8_t* state) { delete StateOf<NumericSumState>(state).rest; }
void SerializeNumericSum(const uint8_t* bytes, std::string* out) {
  const NumericSumState& state = StateOf<NumericSumState>(bytes);
  AppendLengthPrefixed(out, Numeric::FromParts(state.sum, state.scale).Encode());
  AppendLittleEndian<int64_t>(out, state.count);
  if (state.rest != nullptr) state.rest->EncodeTo(out);
}
Status DeserializeNumericSum(AggregateCall&, std::string_view bytes, uint8_t* target) {
  ByteReader reader(bytes);
  HELIOS_TRY(const std::string_view encoded, reader.LengthPrefixed());
  HELIOS_TRY(const Numeric sum, Numeric::DecodeChecked(encoded));
  NumericSumState& state = StateOf<NumericSumState>(target);
  state.sum = sum.small_coefficient();
  state.scale = sum.scale();
  HELIOS_TRY(state.count, reader.LittleEndian<int64_t>());
  if (reader.empty()) return Status::Ok();
  std::string_view rest = reader.rest();
  HELIOS_TRY(Rest(&state), NumericSum::Decode(&rest));
  return Status::Ok();
}
AggregateFunction MakeNumericSum(decltype(AggregateFunction::finalize) finalize) {
  AggregateFunction function;
  function.state_bytes = sizeof(NumericSumState);
  function.init = InitState<NumericSumState>;
  function.takes_scaled = true;
  function.update = UpdateNumericSum;
  function.update_one = UpdateNumericSumOne;
  function.combine = CombineNumericSum;
  function.finalize = finalize;
  function.destroy = DestroyNumericSum;
  function.serialize = SerializeNumericSum;
  function.deserialize = DeserializeNumericSum;
  return function;
}

// --- string_agg ---

struct StringAggregate {
  struct State {
    ArenaBuffer text;
    bool has_value = false;
  };
  static Status Update(AggregateCall& call, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    for (size_t row = 0; row < row_count; ++row) {
      if (arguments[0]->IsNull(row)) continue;
      State& state = StateOf<State>(states[row]);
      if (state.has_value && !arguments[1]->IsNull(row)) {
        state.text.Append(call.arena, arguments[1]->View(row));
      }
      state.has_value = true;
      if (size_t{state.text.size} + arguments[0]->View(row).size() > 0x3fffffff) {
        return Error(ErrorCode::kProgramLimitExceeded)
            .Message("out of memory")
            .Detail("Cannot enlarge string buffer beyond 1073741823 bytes.");
      }
      state.text.Append(call.arena, arguments[0]->View(row));
    }
    return Status::Ok();
  }
  static std::optional<std::string_view> Finish(AggregateCall&, const State& state) {
    if (!state.has_value) return std::nullopt;
    return state.text.view();
  }
};
AggregateFunction MakeStringAggregate() {
  AggregateFunction function;
  function.ignores_nulls = false;
  function.order_matters = true;
  function.state_bytes = sizeof(StringAggregate::State);
  function.init = InitState<StringAggregate::State>;
  function.update = StringAggregate::Update;
  function.finalize = FinalizeEach<StringAggregate>;
  return function;
}

AggregateFunction MakeAnyValue() {
  AggregateFunction function = *AnyRowAggregate();
  function.ignores_nulls = true;
  return function;
}

}  // namespace

std::span<const AggregateEntry> ValueAggregates() {
  static const std::vector<AggregateEntry>* const entries = new std::vector<AggregateEntry>{
      {"min", "1700", MakeNumericExtreme<false>()},
      {"max", "1700", MakeNumericExtreme<true>()},
      {"min", "*", MakeExtreme<false>()},
      {"max", "*", MakeExtreme<true>()},
      {"sum", "1700", MakeNumericSum(FinalizeNumericSum)},
      {"avg", "1700", MakeNumericSum(FinalizeNumericAverage)},
      {"any_value", "*", MakeAnyValue()},
      {"string_agg", "*", MakeStringAggregate()},
  };
  return *entries;
}

}  // namespace helios::expr
