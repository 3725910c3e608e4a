// How aggregates are split, and the calls that merge: sums of counts and of sums, and averages of
// sums with their counts. Results and errors are those of the aggregates in aggregate_numbers.cc
// and aggregate_values.cc.

#include "common/expr/split_aggregate.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/base/error_reasons.h"
#include "common/expr/function_registry.h"
#include "common/expr/internal/aggregate.h"
#include "common/types/datetime/datetime.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"

namespace helios::expr {
namespace {

namespace t = type_oid;

// --- counts, and sums of integers as bigints

struct Total {
  struct State {
    int64_t sum = 0;
    bool has_value = false;
  };
  static bool Apply(State& state, int64_t value) {
    state.has_value = true;
    return __builtin_add_overflow(state.sum, value, &state.sum);
  }
  static Status Failure() { return OutOfRange("bigint"); }
  static Status Combine(AggregateCall&, const uint8_t* source, uint8_t* target) {
    const auto& from = StateOf<State>(source);
    return from.has_value && Apply(StateOf<State>(target), from.sum) ? Failure() : Status::Ok();
  }
  static std::optional<int64_t> Finish(AggregateCall&, const State& state) {
    if (!state.has_value) return std::nullopt;
    return state.sum;
  }
};
struct TotalCount : Total {
  static int64_t Finish(AggregateCall&, const State& state) { return state.sum; }
};

// --- averages: (sum, count)

struct NumericAverage {
  struct Sums {
    NumericSum sum;
    int64_t count = 0;
  };
  struct State {
    Sums* sums = nullptr;  // Null: no values.
  };
  static Status Update(AggregateCall&, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    for (size_t row = 0; row < row_count; ++row) {
      State& state = StateOf<State>(states[row]);
      if (state.sums == nullptr) state.sums = new Sums();
      state.sums->sum.Add(arguments[0]->At<StringRef>(row));
      state.sums->count += arguments[1]->At<int64_t>(row);
    }
    return Status::Ok();
  }
  static Result<std::optional<Numeric>> Finish(AggregateCall&, const State& state) {
    if (state.sums == nullptr) return std::optional<Numeric>();
    HELIOS_TRY(const Numeric total, state.sums->sum.Sum());
    HELIOS_TRY(Numeric average, Numeric::Divide(total, Numeric::FromInt64(state.sums->count)));
    return std::optional<Numeric>(std::move(average));
  }
  static Status Combine(AggregateCall&, const uint8_t* source, uint8_t* target) {
    const Sums* const from = StateOf<State>(source).sums;
    if (from == nullptr) return Status::Ok();
    State& to = StateOf<State>(target);
    if (to.sums == nullptr) to.sums = new Sums();
    to.sums->sum.Merge(from->sum);
    to.sums->count += from->count;
    return Status::Ok();
  }
  static void Destroy(uint8_t* state) { delete StateOf<State>(state).sums; }
  static void Serialize(const uint8_t* bytes, std::string* out) {
    const State& state = StateOf<State>(bytes);
    if (state.sums == nullptr) return;
    AppendLittleEndian<int64_t>(out, state.sums->count);
    state.sums->sum.EncodeTo(out);
  }
  static Status Deserialize(AggregateCall&, std::string_view bytes, uint8_t* target) {
    if (bytes.empty()) return Status::Ok();
    State& state = StateOf<State>(target);
    state.sums = new Sums();
    ByteReader reader(bytes);
    HELIOS_TRY(state.sums->count, reader.LittleEndian<int64_t>());
    std::string_view rest = reader.rest();
    HELIOS_TRY(state.sums->sum, NumericSum::Decode(&rest));
    return Status::Ok();
  }
};

struct DoubleAverage {
  struct State {
    double sum = 0;
    int64_t count = 0;
    bool saw_infinity = false;
  };
  static Status Update(AggregateCall&, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    for (size_t row = 0; row < row_count; ++row) {
      State& state = StateOf<State>(states[row]);
      const auto sum = arguments[0]->At<double>(row);
      state.sum += sum;
      state.count += arguments[1]->At<int64_t>(row);
      state.saw_infinity |= std::isinf(sum);
      if (std::isinf(state.sum) && !state.saw_infinity) {
        return Error(ErrorCode::kNumericOutOfRange, ErrorReason::kFloatOverflow)
            .Message("value out of range: overflow");
      }
    }
    return Status::Ok();
  }
  static std::optional<double> Finish(AggregateCall&, const State& state) {
    if (state.count == 0) return std::nullopt;
    return state.sum / static_cast<double>(state.count);
  }
};

struct IntervalAverage {
  struct State {
    Interval sum;
    int64_t count = 0;
  };
  static Status Update(AggregateCall&, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    for (size_t row = 0; row < row_count; ++row) {
      State& state = StateOf<State>(states[row]);
      HELIOS_TRY(state.sum, AddIntervals(state.sum, arguments[0]->At<Interval>(row)));
      state.count += arguments[1]->At<int64_t>(row);
    }
    return Status::Ok();
  }
  static Result<std::optional<Interval>> Finish(AggregateCall&, const State& state) {
    if (state.count == 0) return std::optional<Interval>();
    HELIOS_TRY(const Interval average, DivideInterval(state.sum, static_cast<double>(state.count)));
    return std::optional<Interval>(average);
  }
};

template <typename A>
AggregateFunction Make(std::string_view name, std::vector<Oid> arguments, Oid result) {
  AggregateFunction function;
  function.oid = kInvalidOid;
  function.name = name;
  function.arguments = std::move(arguments);
  function.result = result;
  function.state_bytes = (sizeof(typename A::State) + 7) & ~size_t{7};
  function.init = InitState<typename A::State>;
  function.finalize = FinalizeEach<A>;
  if constexpr (requires { A::Serialize; }) {
    function.serialize = A::Serialize;
    function.deserialize = A::Deserialize;
    function.destroy = A::Destroy;
  } else {
    function.serialize = SerializeRaw<typename A::State>;
    function.deserialize = DeserializeRaw<typename A::State>;
  }
  if constexpr (requires { A::Combine; }) function.combine = A::Combine;
  if constexpr (requires { A::Update; }) {
    function.update = A::Update;
  } else {
    function.update = UpdateFixed<A, int64_t>;
    function.update_one = UpdateFixedOne<A, int64_t>;
  }
  return function;
}

// --- how aggregates are split

const AggregateFunction* Find(std::string_view name, Oid argument) {
  for (const AggregateFunction* function : AggregatesNamed(name)) {
    if (function->arguments == std::vector<Oid>{argument}) return function;
  }
  HELIOS_CHECK(false);
  return nullptr;
}

// Whether the result of several results is that of all rows.
bool MergesItself(const AggregateFunction& function) {
  static constexpr std::string_view kNames[] = {"min",     "max",     "bool_and",
                                                "bool_or", "every",   "bit_and",
                                                "bit_or",  "bit_xor", "range_intersect_agg"};
  if (function.arguments.size() != 1) return false;
  const bool has_same_type = function.result == function.arguments[0];
  return has_same_type &&
         (function.name == "sum" || std::ranges::find(kNames, function.name) != std::end(kNames));
}

std::optional<SplitAggregate> Split(const AggregateFunction& function) {
  static const AggregateFunction count = Make<TotalCount>("count", {t::kInt8}, t::kInt8);
  static const AggregateFunction sum = Make<Total>("sum", {t::kInt8}, t::kInt8);
  static const AggregateFunction numeric_average =
      Make<NumericAverage>("avg", {t::kNumeric, t::kInt8}, t::kNumeric);
  static const AggregateFunction double_average =
      Make<DoubleAverage>("avg", {t::kFloat8, t::kInt8}, t::kFloat8);
  static const AggregateFunction interval_average =
      Make<IntervalAverage>("avg", {t::kInterval, t::kInt8}, t::kInterval);

  if (MergesItself(function)) return SplitAggregate{{{&function}}, &function};
  if (function.name == "count" || function.name == "regr_count") {
    return SplitAggregate{{{&function}}, &count};
  }
  const Oid argument = function.arguments.size() == 1 ? function.arguments[0] : kInvalidOid;
  if (function.name == "sum") {
    if (argument == t::kInt8) return SplitAggregate{{{&function}}, Find("sum", t::kNumeric)};
    if (argument == t::kInt2 || argument == t::kInt4) return SplitAggregate{{{&function}}, &sum};
  }
  if (function.name != "avg") return std::nullopt;
  const SplitAggregate::Part counted{Find("count", t::kAny)};
  switch (argument) {
    case t::kInt2:
    case t::kInt4:
      // Sums of bigints have room for any number of them.
      return SplitAggregate{{{Find("sum", t::kInt8), t::kInt8}, counted}, &numeric_average};
    case t::kInt8:
    case t::kNumeric:
      return SplitAggregate{{{Find("sum", argument)}, counted}, &numeric_average};
    case t::kFloat4:
      return SplitAggregate{{{Find("sum", t::kFloat8), t::kFloat8}, counted}, &double_average};
    case t::kFloat8:
      return SplitAggregate{{{Find("sum", t::kFloat8)}, counted}, &double_average};
    case t::kInterval:
      return SplitAggregate{{{Find("sum", t::kInterval)}, counted}, &interval_average};
    default:
      return std::nullopt;
  }
}

}  // namespace

const SplitAggregate* FindSplit(const AggregateFunction& function) {
  static const auto* const splits = [] {
    auto* all = new std::map<const AggregateFunction*, SplitAggregate>();
    for (const AggregateFunction* one : AllAggregates()) {
      if (std::optional<SplitAggregate> split = Split(*one)) all->emplace(one, *std::move(split));
    }
    return all;
  }();
  const auto found = splits->find(&function);
  return found == splits->end() ? nullptr : &found->second;
}

}  // namespace helios::expr
