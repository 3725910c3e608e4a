// The states of one chunk advance in rounds. A round takes the next row of each state, and
// evaluates the transition once for all of them. So many groups cost little more than one call for
// each round, and the rows of one state still come one after the other.
#include "common/expr/user_aggregate.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <span>
#include <vector>

#include "common/base/canceled.h"
#include "common/expr/evaluator.h"
#include "common/expr/internal/aggregate.h"

namespace helios::expr {
namespace {

// From this size on, a state asks for its memory before it has it.
constexpr size_t kLargeBytes = 1 << 20;
// As string_agg has it.
constexpr size_t kTextBytesMax = 0x3fffffff;

struct State {
  alignas(8) char value[16] = {};  // As it lies in a vector; long strings in `buffer`.
  ArenaBuffer buffer;
  uint64_t row_count = 0;   // That the state holds.
  uint32_t round = 0;       // Used while a chunk is put in rounds.
  bool is_started = false;  // Else it is the initial state.
  bool is_null = false;
};

// What one execution keeps for a call.
struct Run {
  Run(const UserAggregate& aggregate, EvalContext& context)
      : transition(*aggregate.transition, context) {
    if (aggregate.inverse != nullptr) inverse.emplace(*aggregate.inverse, context);
    if (aggregate.final != nullptr) final.emplace(*aggregate.final, context);
  }

  Evaluator transition;
  std::optional<Evaluator> inverse, final;
  Vector initial;  // A constant.
};

const UserAggregate& Called(const AggregateCall& call) {
  return static_cast<const UserAggregate&>(*call.function);
}

Result<Run*> RunOf(AggregateCall& call) {
  HELIOS_CHECK(call.kept != nullptr);
  if (*call.kept == nullptr) {
    const UserAggregate& aggregate = Called(call);
    auto run = std::make_shared<Run>(aggregate, call.context);
    run->initial = Vector::ConstantNull(aggregate.state, aggregate.state_physical);
    if (aggregate.initial != nullptr) {
      HELIOS_TRY(const Value value, EvaluateConstant(*aggregate.initial, call.context));
      if (!value.is_null()) run->initial = value.ToConstant();
    }
    *call.kept = std::move(run);
  }
  return static_cast<Run*>(call.kept->get());
}

// Makes row `row` of `from` the state. The value may lie in the state that it replaces.
Status Keep(AggregateCall& call, const Vector& from, size_t row, State* state) {
  state->is_started = true;
  state->is_null = from.IsNull(row);
  if (state->is_null) return Status::Ok();
  const size_t width = PhysicalWidth(from.physical());
  std::memcpy(state->value, from.RawData() + from.Position(row) * width, width);
  if (from.physical() != PhysicalType::kVarlen) return Status::Ok();
  StringRef reference;
  std::memcpy(&reference, state->value, sizeof(reference));
  if (reference.is_inline()) return Status::Ok();
  const std::string_view bytes = reference.view();
  ArenaBuffer& buffer = state->buffer;
  buffer.size = 0;  // What was there need not move along; it stays readable in the arena.
  buffer.Reserve(call.arena, bytes.size());
  std::memmove(buffer.data, bytes.data(), bytes.size());
  buffer.size = static_cast<uint32_t>(bytes.size());
  reference = StringRef(buffer.view());
  std::memcpy(state->value, &reference, sizeof(reference));
  return Status::Ok();
}

// The states as a column. It refers to their strings, and is good until one of them changes.
template <typename StateAt>
Vector Column(const UserAggregate& aggregate, const Run& run, size_t count,
              const StateAt& state_at) {
  Vector column(aggregate.state, aggregate.state_physical, count);
  const size_t width = PhysicalWidth(aggregate.state_physical);
  for (size_t i = 0; i < count; ++i) {
    const State& state = state_at(i);
    const bool is_null = state.is_started ? state.is_null : run.initial.IsNull(0);
    if (is_null) {
      column.SetNull(i);
      continue;
    }
    std::memcpy(column.RawData() + i * width,
                state.is_started ? state.value : run.initial.RawData(), width);
  }
  return column;
}

// Evaluates a step for the rows, each of another state, and keeps what it gives.
Status Step(AggregateCall& call, const Run& run, Evaluator& step, Arguments arguments,
            std::shared_ptr<const Selection> rows, uint8_t* const* states, Vector* result) {
  const auto state_at = [&](size_t i) -> const State& {
    return StateOf<State>(states[(*rows)[i]]);
  };
  Chunk input;
  input.AddColumn(Column(Called(call), run, rows->size(), state_at));
  for (const Vector* argument : arguments) input.AddColumn(Vector::Dictionary(*argument, rows));
  input.SetRowCount(rows->size());
  return step.Evaluate(input, result);
}

// Rows in rounds: no two rows of a round have the same state.
struct Rounds {
  Selection rows;
  std::vector<size_t> ends;  // Of each round, in `rows`.
};
Rounds InRounds(size_t row_count, uint8_t* const* states) {
  Rounds rounds;
  std::vector<uint32_t> round_of(row_count);
  for (size_t row = 0; row < row_count; ++row) {
    round_of[row] = StateOf<State>(states[row]).round++;
    if (round_of[row] == rounds.ends.size()) rounds.ends.push_back(0);
    ++rounds.ends[round_of[row]];
  }
  size_t begin = 0;
  for (size_t& end : rounds.ends) {
    const size_t count = end;
    end = begin;  // Grows to the end below.
    begin += count;
  }
  rounds.rows.resize(row_count);
  for (size_t row = 0; row < row_count; ++row) {
    rounds.rows[rounds.ends[round_of[row]]++] = static_cast<SelectionIndex>(row);
    StateOf<State>(states[row]).round = 0;
  }
  return rounds;
}

Status Advance(AggregateCall& call, Run& run, Arguments arguments,
               std::span<const SelectionIndex> round, uint8_t* const* states) {
  const UserAggregate& aggregate = Called(call);
  auto rows = std::make_shared<Selection>();
  rows->reserve(round.size());
  for (const SelectionIndex row : round) {
    State& state = StateOf<State>(states[row]);
    if (aggregate.ignores_nulls && !state.is_started && run.initial.IsNull(0)) {
      HELIOS_TRY(Keep(call, *arguments[0], row, &state));
      state.row_count = 1;
    } else if (!aggregate.ignores_nulls || !state.is_started || !state.is_null) {
      rows->push_back(row);
    }
  }
  if (rows->empty()) return Status::Ok();
  Vector result;
  HELIOS_TRY(Step(call, run, run.transition, arguments, rows, states, &result));
  for (size_t i = 0; i < rows->size(); ++i) {
    State& state = StateOf<State>(states[(*rows)[i]]);
    HELIOS_TRY(Keep(call, result, i, &state));
    ++state.row_count;
    if (!state.is_null || aggregate.inverse == nullptr) continue;
    return Error(ErrorCode::kNullNotAllowed)
        .Message("moving-aggregate transition function must not return null");
  }
  return Status::Ok();
}

Status Update(AggregateCall& call, Arguments arguments, size_t row_count, uint8_t* const* states) {
  HELIOS_TRY(Run * run, RunOf(call));
  const Rounds rounds = InRounds(row_count, states);
  size_t begin = 0;
  for (const size_t end : rounds.ends) {
    if (call.context.IsCanceled()) return Canceled();
    const std::span<const SelectionIndex> all(rounds.rows);
    HELIOS_TRY(Advance(call, *run, arguments, all.subspan(begin, end - begin), states));
    begin = end;
  }
  return Status::Ok();
}

// Short texts lie in the state itself, others in its buffer.
Status Append(AggregateCall& call, std::string_view more, State* state) {
  StringRef text;
  std::memcpy(&text, state->value, sizeof(text));
  const size_t byte_count = size_t{text.size()} + more.size();
  if (byte_count > kTextBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("out of memory")
        .Detail("Cannot enlarge string buffer beyond {} bytes.", kTextBytesMax);
  }
  ArenaBuffer& buffer = state->buffer;
  if (text.is_inline()) buffer.Assign(call.arena, text.view());
  buffer.Append(call.arena, more);
  text = StringRef(buffer.view());
  std::memcpy(state->value, &text, sizeof(text));
  return Status::Ok();
}

Status UpdateTexts(AggregateCall& call, Arguments arguments, size_t row_count,
                   uint8_t* const* states) {
  HELIOS_TRY(Run * run, RunOf(call));
  for (size_t row = 0; row < row_count; ++row) {
    State& state = StateOf<State>(states[row]);
    if (!state.is_started) {
      const bool has_initial = !run->initial.IsNull(0);
      HELIOS_TRY(has_initial ? Keep(call, run->initial, 0, &state)
                             : Keep(call, *arguments[0], row, &state));
      if (!has_initial) continue;
    }
    HELIOS_TRY(Append(call, arguments[0]->View(row), &state));
  }
  return Status::Ok();
}

Status Remove(AggregateCall& call, Arguments arguments, size_t row_count, uint8_t* bytes,
              bool* removed) {
  HELIOS_TRY(Run * run, RunOf(call));
  State& state = StateOf<State>(bytes);
  const std::vector<uint8_t*> states(row_count, bytes);
  for (size_t row = 0; row < row_count; ++row) {
    *removed = run->inverse.has_value() && state.row_count > 0 && !state.is_null;
    if (!*removed) return Status::Ok();
    if (state.row_count == 1) {  // The last row leaves the initial state, whatever came before.
      state.is_started = false;
      state.row_count = 0;
      continue;
    }
    if (call.context.IsCanceled()) return Canceled();
    auto rows = std::make_shared<const Selection>(1, static_cast<SelectionIndex>(row));
    Vector result;
    HELIOS_TRY(Step(call, *run, *run->inverse, arguments, rows, states.data(), &result));
    *removed = !result.IsNull(0);
    if (!*removed) return Status::Ok();
    HELIOS_TRY(Keep(call, result, 0, &state));
    --state.row_count;
  }
  return Status::Ok();
}

// Writes the answers for a column of last states.
Status Finish(Run& run, Vector states, size_t count, Vector* out, size_t first_row) {
  Vector result = std::move(states);
  if (run.final.has_value()) {
    Chunk input;
    input.AddColumn(std::move(result));
    input.SetRowCount(count);
    HELIOS_TRY(run.final->Evaluate(input, &result));
  }
  for (size_t i = 0; i < count; ++i) out->CopyFrom(first_row + i, result, i);
  return Status::Ok();
}

Status Finalize(AggregateCall& call, uint8_t* const* states, size_t count, Vector* out,
                size_t first_row) {
  if (count == 0) return Status::Ok();
  HELIOS_TRY(Run * run, RunOf(call));
  const auto state_at = [states](size_t i) -> const State& { return StateOf<State>(states[i]); };
  return Finish(*run, Column(Called(call), *run, count, state_at), count, out, first_row);
}

Status FinalizeGathered(AggregateCall& call, uint8_t* const* states, size_t count, Vector* out,
                        size_t first_row) {
  if (count == 0) return Status::Ok();
  HELIOS_TRY(Run * run, RunOf(call));
  const UserAggregate& aggregate = Called(call);
  Vector arrays(aggregate.state, aggregate.state_physical, count);
  AggregateCall gathered = call;
  gathered.result_type = aggregate.state;
  HELIOS_TRY(aggregate.gatherer->finalize(gathered, states, count, &arrays, 0));
  for (size_t i = 0; i < count; ++i) {
    if (arrays.IsNull(i)) arrays.CopyFrom(i, run->initial, 0);  // There was no row.
  }
  return Finish(*run, std::move(arrays), count, out, first_row);
}

}  // namespace

UserAggregate::UserAggregate() {
  order_matters = true;
  state_bytes = sizeof(State);
  init = InitState<State>;
  update = Update;
  finalize = Finalize;
}

std::shared_ptr<UserAggregate> UserAggregate::Copy() const {
  const auto clone = [](const ExprPtr& step) -> ExprPtr {
    return step == nullptr ? nullptr : step->Clone();
  };
  auto copy = std::make_shared<UserAggregate>();
  static_cast<AggregateFunction&>(*copy) = *this;
  copy->state = state;
  copy->state_physical = state_physical;
  copy->initial = clone(initial);
  copy->transition = clone(transition);
  copy->inverse = clone(inverse);
  copy->final = clone(final);
  copy->gatherer = gatherer;
  return copy;
}

void UserAggregate::SetInverse(ExprPtr step) {
  inverse = std::move(step);
  remove = Remove;
}

void UserAggregate::AppendTexts() { update = UpdateTexts; }

void UserAggregate::GatherBy(const AggregateFunction& array_agg) {
  gatherer = &array_agg;
  state_bytes = array_agg.state_bytes;
  init = array_agg.init;
  update = array_agg.update;
  destroy = array_agg.destroy;
  finalize = FinalizeGathered;
}

}  // namespace helios::expr
