// WITHIN GROUP: percentile_cont, percentile_disc, mode, and the ranks of a hypothetical row. Rows
// reach the states in the order that WITHIN GROUP asks for. Percentiles and mode also take them in
// any order, if their finalize is told the wanted one.

#include <cmath>

#include "common/base/error_reasons.h"
#include "common/expr/internal/aggregate.h"
#include "common/expr/internal/hot_loop.h"
#include "common/expr/internal/order_statistics.h"
#include "common/expr/internal/value_list.h"
#include "common/expr/kernel/array_values.h"
#include "common/expr/kernel/families.h"
#include "common/types/array.h"
#include "common/types/datetime/datetime.h"
#include "common/types/numeric/scaled.h"
#include "common/types/order_code.h"
#include "common/types/type_lookup.h"

namespace helios::expr {
namespace {

// The values of one group, NULLs left out, and the direct argument as it was first seen.
struct PercentileState {
  ValueList values;
  bool has_rows = false;
  std::optional<double> fraction;
  std::string_view fractions;  // A float8[], in the arena.
};

void NoteFraction(AggregateCall& call, Arguments arguments, size_t row, PercentileState* state) {
  state->has_rows = true;
  const Vector& fraction = *arguments[0];
  if (arguments.size() == 1 || fraction.IsNull(row)) return;
  if (fraction.physical() == PhysicalType::kVarlen) {
    state->fractions = call.arena.Copy(fraction.View(row));
  } else {
    state->fraction = fraction.At<double>(row);
  }
}

// mode() has no fraction.
Status CollectValues(AggregateCall& call, Arguments arguments, size_t row_count,
                     uint8_t* const* states) {
  const Vector& values = *arguments.back();
  const ValueList::Store store{
      call.arena, call.kept == nullptr ? nullptr : static_cast<ValueSpill*>(call.kept->get())};
  const auto add = [&]<typename T>(OrderCoder<T>) {
    const FixedArgument<T> all(values, row_count);
    const int32_t scale = IsScaled(values) ? ScaleOf(values) : -1;
    const bool all_valid = values.validity().AllValid();
    for (size_t row = 0; row < row_count; ++row) {
      auto& state = StateOf<PercentileState>(states[row]);
      if (!state.has_rows) NoteFraction(call, arguments, row, &state);
      if (!all_valid && values.IsNull(row)) continue;
      if constexpr (std::is_same_v<T, StringRef>) {
        if (values.physical() == PhysicalType::kVarlen) {
          state.values.AddString(store, all.at(row));
          continue;
        }
      }
      state.values.Add<T>(store, all.at(row), scale);
    }
  };
  if (!WithOrderCoder(values.type().oid, values.physical(), add)) add(OrderCoder<StringRef>());
  return Status::Ok();
}

Status CombinePercentiles(AggregateCall&, const uint8_t* source, uint8_t* target) {
  auto& to = StateOf<PercentileState>(target);
  if (to.has_rows) {
    to.values.Take(StateOf<PercentileState>(source).values);
  } else {
    to = StateOf<PercentileState>(source);
  }
  return Status::Ok();
}

ListOrder OrderOfValues(const AggregateCall& call) {
  if (call.sort_orders.empty()) return ListOrder::kAsAdded;
  return call.sort_orders[0].descending ? ListOrder::kDescending : ListOrder::kAscending;
}

Status CheckFraction(double fraction) {
  if (fraction >= 0 && fraction <= 1) return Status::Ok();
  return Error(ErrorCode::kNumericOutOfRange)
      .Message("percentile value {} is not between 0 and 1", fraction);
}

// The first value at which `fraction` of the rows has passed.
size_t DiscreteIndex(double fraction, size_t count) {
  const auto rank = static_cast<size_t>(std::ceil(fraction * static_cast<double>(count)));
  return rank == 0 ? 0 : rank - 1;
}

template <typename T>
Result<T> Interpolate(const T& low, const T& high, double part);
template <>
Result<double> Interpolate(const double& low, const double& high, double part) {
  return low + part * (high - low);
}
template <>
Result<Interval> Interpolate(const Interval& low, const Interval& high, double part) {
  HELIOS_TRY(const Interval difference, SubtractIntervals(high, low));
  HELIOS_TRY(const Interval share, MultiplyInterval(difference, part));
  return AddIntervals(low, share);
}
// Both leave the result in the first row of `out`, which has two.
template <typename T>
Status FindContinuous(const AggregateCall& call, const ValueList& values, double fraction,
                      Vector* out) {
  const size_t last = values.size() - 1;
  const double position = fraction * static_cast<double>(last);
  const auto first = static_cast<size_t>(std::floor(position));
  const auto second = static_cast<size_t>(std::ceil(position));
  HELIOS_TRY(SelectByRank(values, OrderOfValues(call), first, second - first + 1, out));
  if (first == second) return Status::Ok();
  T* const both = out->Data<T>();
  HELIOS_TRY(both[0], Interpolate<T>(both[0], both[1], position - static_cast<double>(first)));
  return Status::Ok();
}

Status FindDiscrete(const AggregateCall& call, const ValueList& values, double fraction,
                    Vector* out) {
  return SelectByRank(values, OrderOfValues(call), DiscreteIndex(fraction, values.size()), 1, out);
}

// Results in the shape of the array of fractions.
std::string FinishAs(const ArrayReader& shape, const ArrayBuilder& results) {
  if (shape.dimension_count() == 0) return results.Finish();
  return results.Finish(DimensionsOf(shape), LowerBoundsOf(shape));
}

// One result for each group: for one fraction a value, for an array of fractions an array of its
// shape.
template <auto kFind>
Status FinalizePercentiles(AggregateCall& call, uint8_t* const* states, size_t count, Vector* out,
                           size_t first_row) {
  const Oid type = call.argument_types[1].oid;
  Vector value({type}, PhysicalTypeOf(type, call.context.text_format.lookup), 2);
  for (size_t i = 0; i < count; ++i) {
    const auto& state = StateOf<PercentileState>(states[i]);
    out->SetNull(first_row + i);
    HELIOS_TRY(CheckFraction(state.fraction.value_or(0)));
    if (state.values.size() == 0) continue;
    if (state.fraction.has_value()) {
      HELIOS_TRY(kFind(call, state.values, *state.fraction, &value));
      out->CopyFrom(first_row + i, value, 0);
    }
    if (state.fractions.empty()) continue;
    const ArrayReader fractions(state.fractions);
    ArrayBuilder builder(ElementTypeOf(call.result_type.oid, call.context.text_format.lookup),
                         value.physical());
    for (uint32_t k = 0; k < fractions.size(); ++k) {
      if (fractions.IsNull(k)) {
        builder.AddNull();
        continue;
      }
      HELIOS_TRY(CheckFraction(fractions.Fixed<double>(k)));
      HELIOS_TRY(kFind(call, state.values, fractions.Fixed<double>(k), &value));
      builder.AddFrom(value, 0);
    }
    out->SetString(first_row + i, FinishAs(fractions, builder));
  }
  return Status::Ok();
}

AggregateFunction MakePercentile(decltype(AggregateFunction::finalize) finalize) {
  AggregateFunction function;
  function.ignores_nulls = false;
  function.order_matters = true;
  function.state_bytes = sizeof(PercentileState);
  function.init = InitState<PercentileState>;
  function.update = CollectValues;
  function.finalize = finalize;
  function.combine = CombinePercentiles;
  function.takes_scaled = true;
  return function;
}

Status FinalizeMode(AggregateCall& call, uint8_t* const* states, size_t count, Vector* out,
                    size_t first_row) {
  if (EqualFunctionOf(out->type().oid, out->physical()) == nullptr) {
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownOperator)
        .Message("could not identify an equality operator for this type");
  }
  for (size_t i = 0; i < count; ++i) {
    const ValueList& values = StateOf<PercentileState>(states[i]).values;
    out->SetNull(first_row + i);
    if (values.size() > 0)
      HELIOS_TRY(SelectMostFrequent(values, OrderOfValues(call), first_row + i, out));
  }
  return Status::Ok();
}

// --- ranks of a row that is not there ---

std::string BytesOf(const Vector& vector, size_t row) {
  if (vector.physical() == PhysicalType::kVarlen) return std::string(vector.View(row));
  const size_t width = PhysicalWidth(vector.physical());
  return std::string(vector.RawData() + vector.Position(row) * width, width);
}

struct RankState {
  struct Seen {
    int64_t before = 0;    // Rows that sort before the hypothetical one.
    int64_t peers = 0;     // Rows equal to it.
    int64_t distinct = 0;  // Distinct rows before it.
    int64_t total = 0;
    std::vector<std::string> previous;  // The last row counted in `distinct`.
    std::vector<bool> previous_nulls;
  };
  Seen* seen = nullptr;
};
void DestroyRank(uint8_t* state) { delete StateOf<RankState>(state).seen; }
Status UpdateRank(AggregateCall& call, Arguments arguments, size_t row_count,
                  uint8_t* const* states) {
  const size_t key_count = arguments.size() / 2;
  for (size_t row = 0; row < row_count; ++row) {
    RankState& state = StateOf<RankState>(states[row]);
    if (state.seen == nullptr) state.seen = new RankState::Seen();
    RankState::Seen& seen = *state.seen;
    ++seen.total;
    int order = 0;
    for (size_t k = 0; k < key_count && order == 0; ++k) {
      const SortOrder sort = k < call.sort_orders.size() ? call.sort_orders[k] : SortOrder{};
      order = CompareRowsForSort(*arguments[key_count + k], row, *arguments[k], row, sort);
    }
    if (order == 0) ++seen.peers;
    if (order >= 0) continue;
    ++seen.before;
    std::vector<std::string> key(key_count);
    std::vector<bool> nulls(key_count);
    for (size_t k = 0; k < key_count; ++k) {
      nulls[k] = arguments[key_count + k]->IsNull(row);
      if (!nulls[k]) key[k] = BytesOf(*arguments[key_count + k], row);
    }
    if (seen.distinct == 0 || key != seen.previous || nulls != seen.previous_nulls) {
      ++seen.distinct;
      seen.previous = std::move(key);
      seen.previous_nulls = std::move(nulls);
    }
  }
  return Status::Ok();
}
struct Rank {
  using State = RankState;
  static int64_t Finish(AggregateCall&, const State& state) {
    return state.seen == nullptr ? 1 : state.seen->before + 1;
  }
};
struct DenseRank {
  using State = RankState;
  static int64_t Finish(AggregateCall&, const State& state) {
    return state.seen == nullptr ? 1 : state.seen->distinct + 1;
  }
};
struct PercentRank {
  using State = RankState;
  static double Finish(AggregateCall&, const State& state) {
    if (state.seen == nullptr || state.seen->total == 0) return 0;
    return static_cast<double>(state.seen->before) / static_cast<double>(state.seen->total);
  }
};
struct CumeDist {
  using State = RankState;
  static double Finish(AggregateCall&, const State& state) {
    if (state.seen == nullptr) return 1;
    return static_cast<double>(state.seen->before + state.seen->peers + 1) /
           static_cast<double>(state.seen->total + 1);
  }
};
template <typename F>
AggregateFunction MakeRank() {
  AggregateFunction function;
  function.ignores_nulls = false;
  function.order_matters = true;
  function.state_bytes = sizeof(RankState);
  function.init = InitState<RankState>;
  function.update = UpdateRank;
  function.finalize = FinalizeEach<F>;
  function.destroy = DestroyRank;
  return function;
}

}  // namespace

std::span<const AggregateEntry> OrderedSetAggregates() {
  static const std::vector<AggregateEntry>* const entries = new std::vector<AggregateEntry>{
      {"percentile_cont", "701 701", MakePercentile(FinalizePercentiles<FindContinuous<double>>)},
      {"percentile_cont", "1022 701", MakePercentile(FinalizePercentiles<FindContinuous<double>>)},
      {"percentile_cont", "701 1186",
       MakePercentile(FinalizePercentiles<FindContinuous<Interval>>)},
      {"percentile_cont", "1022 1186",
       MakePercentile(FinalizePercentiles<FindContinuous<Interval>>)},
      {"percentile_disc", "*", MakePercentile(FinalizePercentiles<FindDiscrete>)},
      {"mode", "*", MakePercentile(FinalizeMode)},
      {"rank", "*", MakeRank<Rank>()},
      {"dense_rank", "*", MakeRank<DenseRank>()},
      {"percent_rank", "*", MakeRank<PercentRank>()},
      {"cume_dist", "*", MakeRank<CumeDist>()},
  };
  return *entries;
}

}  // namespace helios::expr
