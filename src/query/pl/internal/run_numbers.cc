// Loops as programs of their own: number_loop.h.
#include <algorithm>
#include <utility>

#include "query/pl/internal/frame.h"
#include "query/pl/internal/number_loop.h"

namespace helios::pl {
namespace {

// By this step, most parts of the body have run, and the loop may be a long one.
constexpr uint32_t kFirstTry = 16;
// A program that gave up is tried again after so many steps. By then, the interpreter has passed
// the place where that was, because a mark is never further back.
constexpr uint32_t kStepsPerTry = kNumberRepeats / 2 + kFirstTry;

}  // namespace

bool Frame::IsProgramDue(LabelId loop, uint32_t step_count) {
  if (tree_.is_psm) return false;  // Its integers may have ranges, and its errors handlers.
  if (step_count % kStepsPerTry == kFirstTry) return true;
  // A program that is there already pays off even for a few steps.
  return step_count == 0 && routine_.loop(loop).program != nullptr;
}

void Frame::StoreNumbers(const NumberLoop& loop) {
  for (const expr::NumberProgram::Variable& variable : loop.program.variables()) {
    if (!variable.is_written) continue;
    const expr::Number& number = loop.registers[variable.at];
    const VariableType& type = routine_.type(variable.slot);
    values_[variable.slot] = number.is_null ? type.null : expr::ValueOf(number, type.type);
  }
}

Result<bool> Frame::RunAsProgram(const Statement& statement, LabelId id, Range* range) {
  using Outcome = expr::NumberProgram::Outcome;
  LoopState& state = routine_.loop(id);
  if (state.credit == 0) return false;
  if (state.program == nullptr || !state.program->Holds(routine_)) {
    state.program = CompileNumberLoop(routine_, statement);
  }
  if (state.program == nullptr ||
      !state.program->program.Load(values_, &state.program->registers)) {
    --state.credit;
    return false;
  }
  const auto get_on = [&state] {
    state.credit = std::min(state.credit + 1, LoopState::kCreditMax);
  };
  NumberLoop& loop = *state.program;
  if (range != nullptr) {
    loop.registers[loop.next] = {range->next, 0, false};
    loop.registers[loop.last] = {range->last, 0, false};
    loop.registers[loop.step] = {range->step, 0, false};
  }
  loop.mark = loop.registers;
  expr::NumberProgram::Place place{.repeats_left = kNumberRepeats};
  Outcome outcome = loop.program.Run(&loop.registers, &place);
  for (; outcome == Outcome::kPaused; outcome = loop.program.Run(&loop.registers, &place)) {
    if (Status status = host_.CheckInterrupts(); !status.ok()) {
      StoreNumbers(loop);
      return status;
    }
    const bool is_at_top = place.step == 0;
    if (is_at_top) {
      loop.mark = loop.registers;
      get_on();
    }
    place.repeats_left = is_at_top ? kNumberRepeats : kNumberRepeats / 2;
  }
  if (outcome == Outcome::kFailed) {
    loop.registers = loop.mark;
    StoreNumbers(loop);
    if (range != nullptr) range->next = loop.registers[loop.next].bits;
    --state.credit;
    if (loop.is_partial) state.program = nullptr;
    return false;
  }
  StoreNumbers(loop);
  get_on();
  if (outcome == Outcome::kDone) return true;
  // The statement may call the routine again, which may replace the program.
  const NumberLoop::Stop stop = loop.stops[place.stop];
  const Statement* const outer = std::exchange(current_, stop.statement);
  HELIOS_TRY(RunOne(*stop.statement));
  if (stop.leaves_for) SetFound(true);
  current_ = outer;
  return true;
}

}  // namespace helios::pl
