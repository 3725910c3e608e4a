// Blocks, handlers, choices and loops.
#include <fmt/format.h>

#include <utility>

#include "common/base/stack.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/errors/messages.h"
#include "dialect/oracle/procedural/internal/frame.h"
#include "dialect/oracle/procedural/parser/stored.h"

namespace helios::oracle {

Frame::Frame(Runner& runner, Unit& unit, std::string_view text)
    : runner_(runner),
      engine_session_(runner.engine_session()),
      unit_(unit),
      program_(unit.program),
      text_(text),
      number_(runner.NextFrameNumber()),
      data_(program_.variables.size()),
      step_(&program_.body) {}

Status Frame::RunAnonymous(std::span<Bind> binds) {
  binds_ = binds;
  for (size_t i = 0; i < binds.size(); ++i) {
    Datum& datum = data_[program_.binds[i]];
    datum.value = binds[i].value;
    if (!binds[i].is_cursor) continue;
    datum.kind = Datum::Kind::kCursor;
    datum.rows = std::static_pointer_cast<Rows>(binds[i].cursor);
  }
  return RunBody();
}

Status Frame::RunBody() {
  Result<Flow> flow = RunBlock(program_.body);
  if (flow.ok() && flow->kind != Flow::Kind::kReturn && program_.result != plsql::kNone) {
    flow = plsql::ErrorOfException(6503);
  }
  if (flow.ok() || is_broken_) return std::move(flow).status();
  Status error = std::move(flow).status();
  error.mutable_info().position = 0;
  error.mutable_info().context +=
      fmt::format("\nORA-06512: at {}line {}",
                  unit_.name.empty() ? "" : fmt::format("\"{}\", ", unit_.name), step_->line);
  return error;
}

Result<Frame::Flow> Frame::RunSteps(const std::vector<Step>& steps) {
  HELIOS_TRY(CheckStack());
  for (const Step& step : steps) {
    step_ = &step;
    HELIOS_TRY(runner_.CheckInterrupts());
    HELIOS_TRY(const Flow flow, RunStep(step));
    if (flow.kind != Flow::Kind::kNext) return flow;
  }
  return Flow();
}

Result<Frame::Flow> Frame::RunStep(const Step& step) {
  using enum Step::Kind;
  Status status;
  switch (step.kind) {
    case kBlock:
      return RunBlock(step);
    case kIf:
    case kCase:
      return RunChoice(step);
    case kLoop:
      return Repeat(step, [&] { return Holds(step.value); });
    case kCount:
      return RunCount(step);
    case kRows:
      return RunRows(step);
    case kExit:
    case kContinue: {
      HELIOS_TRY(const bool holds, Holds(step.value));
      if (!holds) return Flow();
      return Flow{step.kind == kExit ? Flow::Kind::kExit : Flow::Kind::kContinue, step.loop};
    }
    case kReturn:
      if (step.value != plsql::kNone) HELIOS_TRY(Assign(step));
      return Flow{Flow::Kind::kReturn};
    case kAssign:
      status = Assign(step);
      break;
    case kSql:
      status = RunSql(step);
      break;
    case kDynamic:
    case kOpenText:
      status = RunDynamic(step);
      break;
    case kOpen:
      status = OpenCursor(step);
      break;
    case kFetch:
      status = Fetch(step.variables[0], step.targets).status();
      break;
    case kClose:
      HELIOS_TRY(FindOpen(step.variables[0]));
      status = Store({step.variables[0]}, {.kind = Datum::Kind::kCursor});
      break;
    case kRaise:
      return Raise(step);
    case kCall:
      status = RunCall(step);
      break;
    case kHandler:
    case kBranch:
      HELIOS_CHECK(false);  // Parts of other steps.
  }
  HELIOS_TRY(std::move(status));
  return Flow();
}

std::string Frame::IdentityOf(plsql::VariableId exception) const {
  return fmt::format("exception {} of call {}", exception, number_);
}

Status Frame::Raise(const Step& step) const {
  if (step.variables.empty()) return handled_;
  const int32_t number = program_.variables[step.variables[0]].number;
  if (number != 0) return plsql::ErrorOfException(number);
  Status error = sql::dialect::oracle::Numbered(plsql::kUserException, plsql::kUserExceptionText);
  error.mutable_info().detail = IdentityOf(step.variables[0]);
  return error;
}

const plsql::Step* Frame::FindHandler(const Step& block, const Status& error) const {
  // A handler could go on as if its transaction were still there, or as if nobody had canceled.
  const std::string_view state = SqlState(error.code());
  if (is_broken_ || state.starts_with("57") || state.starts_with("40")) return nullptr;
  const int32_t number = MessageOf(error).number;
  for (const Step& handler : block.handlers) {
    if (handler.variables.empty()) return &handler;
    for (const plsql::VariableId exception : handler.variables) {
      const int32_t own = program_.variables[exception].number;
      if (own == 0 ? error.info().detail == IdentityOf(exception) : own == number) return &handler;
    }
  }
  return nullptr;
}

Result<Frame::Flow> Frame::RunBlock(const Step& block) {
  // The block's own handlers do not get the errors of its declarations.
  for (const plsql::VariableId id : block.variables) HELIOS_TRY(Declare(id));
  Result<Flow> flow = RunSteps(block.steps);
  if (const Step* const handler = flow.ok() ? nullptr : FindHandler(block, flow.status())) {
    Status outer = std::exchange(handled_, flow.status());
    flow = RunSteps(handler->steps);
    handled_ = std::move(outer);
  }
  for (const plsql::VariableId id : block.variables) data_[id].rows = nullptr;
  return flow;
}

Result<Frame::Flow> Frame::RunChoice(const Step& step) {
  if (step.kind == Step::Kind::kCase) {
    HELIOS_TRY(const Value index, EvaluateAs(step.value, type_oid::kInt4));
    if (index.is_null()) return plsql::ErrorOfException(6592);
    return RunSteps(step.steps.at(index.As<int32_t>()).steps);
  }
  for (const Step& branch : step.steps) {
    HELIOS_TRY(const bool holds, Holds(branch.value));
    if (holds) return RunSteps(branch.steps);
  }
  return Flow();
}

Result<Frame::Flow> Frame::Repeat(const Step& loop, const std::function<Result<bool>()>& next) {
  while (true) {
    step_ = &loop;
    HELIOS_TRY(runner_.CheckInterrupts());
    HELIOS_TRY(const bool goes_on, next());
    if (!goes_on) return Flow();
    HELIOS_TRY(const Flow flow, RunSteps(loop.steps));
    if (flow.kind == Flow::Kind::kNext) continue;
    if (flow.loop != loop.loop) return flow;
    if (flow.kind == Flow::Kind::kExit) return Flow();
  }
}

Result<Frame::Flow> Frame::RunCount(const Step& step) {
  HELIOS_TRY(const Value first, EvaluateAs(step.value, type_oid::kInt4));
  HELIOS_TRY(const Value last, EvaluateAs(step.last, type_oid::kInt4));
  if (first.is_null() || last.is_null()) return ValueError("");
  int64_t low = first.As<int32_t>(), high = last.As<int32_t>();
  return Repeat(step, [&]() -> Result<bool> {
    if (low > high) return false;
    data_[step.variables[0]].value =
        Value::Int4(static_cast<int32_t>(step.is_reverse ? high-- : low++));
    return true;
  });
}

Result<Frame::Flow> Frame::RunRows(const Step& step) {
  const plsql::VariableId cursor = step.targets[0].variable;
  data_[cursor].kind = Datum::Kind::kCursor;
  HELIOS_TRY(OpenCursor(step));
  Datum& record = data_[step.variables[0]] = {.kind = Datum::Kind::kRecord};
  for (const Column& column : data_[cursor].rows->columns()) AddField(column.field, &record);
  const plsql::Place target{step.variables[0]};
  Result<Flow> flow = Repeat(step, [&] { return Fetch(cursor, {&target, 1}); });
  data_[cursor].rows = nullptr;
  return flow;
}

}  // namespace helios::oracle
