// range_agg and range_intersect_agg.

#include "common/expr/internal/aggregate.h"
#include "common/expr/internal/range_functions.h"
#include "common/types/range.h"

namespace helios::expr {
namespace {

struct RangeState {
  ArenaBuffer ranges;  // One behind the other, in any order.
  bool has_value = false;
};

// Bytes of the ranges of one group; a multirange of them would be no value.
constexpr size_t kStateBytesMax = 0x3fffffff;

// range_agg: the ranges of all rows.
struct Collected {
  static Status Add(Arena& arena, std::string_view ranges, RangeState* state) {
    state->has_value = true;
    if (state->ranges.size + ranges.size() > kStateBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("ranges of one group take more than {} bytes", kStateBytesMax);
    }
    state->ranges.Append(arena, ranges);
    return Status::Ok();
  }
  static std::string Finish(const AggregateCall&, std::string_view ranges) {
    return MakeMultirange(ranges);
  }
};

// range_intersect_agg: what all rows have in common.
template <auto kIntersect>
struct Common {
  static Status Add(Arena& arena, std::string_view ranges, RangeState* state) {
    if (state->has_value) {
      state->ranges.Assign(arena, kIntersect(state->ranges.view(), ranges));
    } else {
      state->ranges.Assign(arena, ranges);
    }
    state->has_value = true;
    return Status::Ok();
  }
  static std::string Finish(const AggregateCall&, std::string_view ranges) {
    return std::string(ranges);
  }
};

template <typename A>
struct RangeAggregate {
  using State = RangeState;
  static Status Update(AggregateCall& call, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    for (size_t row = 0; row < row_count; ++row) {
      HELIOS_TRY(A::Add(call.arena, arguments[0]->View(row), &StateOf<State>(states[row])));
    }
    return Status::Ok();
  }
  static Status Combine(AggregateCall& call, const uint8_t* source, uint8_t* target) {
    const State& from = StateOf<State>(source);
    if (!from.has_value) return Status::Ok();
    return A::Add(call.arena, from.ranges.view(), &StateOf<State>(target));
  }
  static std::optional<std::string> Finish(AggregateCall& call, const State& state) {
    if (!state.has_value) return std::nullopt;
    return A::Finish(call, state.ranges.view());
  }
};

void Serialize(const uint8_t* bytes, std::string* out) {
  const RangeState& state = StateOf<RangeState>(bytes);
  out->push_back(state.has_value ? 1 : 0);
  out->append(state.ranges.view());
}
Status Deserialize(AggregateCall& call, std::string_view bytes, uint8_t* target) {
  if (bytes.empty()) {
    return Error(ErrorCode::kDataCorrupted).Message("a spilled aggregate state is too short");
  }
  RangeState& state = StateOf<RangeState>(target);
  state.has_value = bytes[0] != 0;
  state.ranges.Assign(call.arena, bytes.substr(1));
  return Status::Ok();
}

template <typename A>
AggregateFunction Make() {
  AggregateFunction function;
  function.state_bytes = sizeof(RangeState);
  function.init = InitState<RangeState>;
  function.update = RangeAggregate<A>::Update;
  function.combine = RangeAggregate<A>::Combine;
  function.finalize = FinalizeEach<RangeAggregate<A>>;
  function.serialize = Serialize;
  function.deserialize = Deserialize;
  return function;
}

}  // namespace

std::span<const AggregateEntry> RangeAggregates() {
  static const AggregateEntry entries[] = {
      {"range_agg", "*", Make<Collected>()},
      {"range_intersect_agg", "3831", Make<Common<IntersectRanges>>()},
      {"range_intersect_agg", "4537", Make<Common<IntersectMultiranges>>()},
  };
  return entries;
}

}  // namespace helios::expr
