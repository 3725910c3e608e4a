// Blocks, branches and loops.
//
// A statement that leaves others sets `flow_`. Each list of statements stops then, and the loop or
// block that is meant sets it back.
#include <algorithm>

#include "common/base/sqlstate.h"
#include "common/base/stack.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "common/types/type_lookup.h"
#include "query/pl/internal/conditions.h"
#include "query/pl/internal/frame.h"

namespace helios::pl {

bool PassesHandlers(ErrorCode code) {
  return code == ErrorCode::kWriteConflict || code == ErrorCode::kAdminShutdown ||
         code == ErrorCode::kCrashShutdown || code == ErrorCode::kIdleSessionTimeout;
}

namespace {

// OTHERS leaves out cancellation and failed assertions.
bool Catches(const Condition& condition, std::string_view sqlstate) {
  if (!condition.sqlstate.empty()) return sqlstate.starts_with(condition.sqlstate);
  return sqlstate != SqlState(ErrorCode::kQueryCanceled) && sqlstate != kAssertFailure;
}

}  // namespace

Status Frame::RunAll(const StatementList& list) {
  HELIOS_TRY(CheckStack());
  const Statement* const outer = current_;
  for (const auto& statement : list) {
    current_ = statement.get();
    if (Status status = RunOne(*statement); !status.ok()) [[unlikely]] {
      HELIOS_TRY(Handle(std::move(status)));
    }
    if (flow_ != Flow::kNext) break;
  }
  current_ = outer;
  return Status::Ok();
}

Status Frame::RunOne(const Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kBlock:
      return Run(As<Block>(statement));
    case StatementKind::kAssign:
      return Run(As<Assign>(statement));
    case StatementKind::kIf:
      return Run(As<If>(statement));
    case StatementKind::kCase:
      return Run(As<Case>(statement));
    case StatementKind::kLoop:
      return Run(As<Loop>(statement));
    case StatementKind::kWhile:
      return Run(As<While>(statement));
    case StatementKind::kForInteger:
      return Run(As<ForInteger>(statement));
    case StatementKind::kForQuery:
      return Run(As<ForQuery>(statement));
    case StatementKind::kForCursor:
      return Run(As<ForCursor>(statement));
    case StatementKind::kForExecute:
      return Run(As<ForExecute>(statement));
    case StatementKind::kForEach:
      return Run(As<ForEach>(statement));
    case StatementKind::kExit:
      return Run(As<Exit>(statement));
    case StatementKind::kReturn:
      return Run(As<Return>(statement));
    case StatementKind::kReturnNext:
      return Run(As<ReturnNext>(statement));
    case StatementKind::kReturnQuery:
      return Run(As<ReturnQuery>(statement));
    case StatementKind::kRaise:
      return Run(As<Raise>(statement));
    case StatementKind::kAssert:
      return Run(As<Assert>(statement));
    case StatementKind::kPerform:
    case StatementKind::kCall:
    case StatementKind::kSql:
      return Run(static_cast<const Sql&>(statement));
    case StatementKind::kExecute:
      return Run(As<Execute>(statement));
    case StatementKind::kDiagnostics:
      return Run(As<Diagnostics>(statement));
    case StatementKind::kOpen:
      return Run(As<Open>(statement));
    case StatementKind::kFetch:
      return Run(As<Fetch>(statement));
    case StatementKind::kClose:
      return Run(As<Close>(statement));
    case StatementKind::kEndTransaction:
      return Run(As<EndTransaction>(statement));
    case StatementKind::kHandledBlock:
      return Run(As<HandledBlock>(statement));
    case StatementKind::kCommand:
      return Run(As<Command>(statement));
    case StatementKind::kCursorCommand:
      return Run(As<CursorCommand>(statement));
    case StatementKind::kSignal:
      return Run(As<Signal>(statement));
    case StatementKind::kReadCondition:
      return Run(As<ReadCondition>(statement));
  }
  return Status::Ok();
}

Status Frame::Run(const Assign& statement) {
  const VariableId variable = statement.place.variable;
  if (variable == kNone) {
    HELIOS_TRY(Evaluate(statement.value, &scratch_));
    return SetPlace(statement.place, &scratch_);
  }
  const VariableType& type = routine_.type(variable);
  const Value& old = values_[variable];
  const bool may_grow = statement.place.field.empty() && !old.is_null() &&
                        old.physical() == PhysicalType::kVarlen && !type.is_record &&
                        !type.domain.valid() && !tree_.variables[variable].restriction;
  bool is_set = false;
  HELIOS_TRY(Evaluate(statement.value, &scratch_, may_grow ? variable : kNone, &is_set));
  if (is_set) return slots_.Count(host_, variable, old);
  HELIOS_TRY(ConvertResult(statement.value, statement.place, &scratch_));
  Status status = SetPlace(statement.place, &scratch_);
  if (status.ok() || statement.place.field.empty()) return status;
  return InQuery(tree_.queries[statement.value.query], std::move(status));
}

Status Frame::Run(const Block& block) {
  HELIOS_TRY(InitializeVariables(block));
  if (block.handlers.empty()) {
    HELIOS_TRY(RunAll(block.body));
  } else {
    Status status = host_.Within([&] { return RunAll(block.body); });
    if (!status.ok()) HELIOS_TRY(RunHandlers(block, std::move(status)));
  }
  if (flow_ == Flow::kExit && flow_target_ == block.id) flow_ = Flow::kNext;
  return Status::Ok();
}

Status Frame::InitializeVariables(const Block& block) {
  phase_ = "during statement block local variable initialization";
  for (const VariableId variable : block.variables) {
    const VariableDeclaration& declaration = tree_.variables[variable];
    phase_line_ = declaration.line;
    if (declaration.initial.exists()) {
      HELIOS_TRY(Evaluate(declaration.initial, &scratch_));
      HELIOS_TRY(ConvertResult(declaration.initial, {.variable = variable}, &scratch_));
      HELIOS_TRY(SetVariable(variable, &scratch_));
    } else if (declaration.cursor != nullptr) {
      // A bound cursor is opened under its own name.
      values_[variable] = Value::Bytes({type_oid::kRefcursor}, declaration.name);
    } else if (routine_.type(variable).domain.valid()) {
      scratch_ = Value::Null({type_oid::kText});
      HELIOS_TRY(SetVariable(variable, &scratch_));
    } else {
      values_[variable] = routine_.type(variable).null;
      shapes_[variable] = nullptr;
    }
  }
  phase_ = nullptr;
  phase_line_ = 0;
  return Status::Ok();
}

Status Frame::RunHandlers(const Block& block, Status error) {
  const std::string_view sqlstate = SqlState(error.code());
  const auto handler = std::ranges::find_if(block.handlers, [&](const Handler& candidate) {
    return std::ranges::any_of(candidate.conditions, [&](const Condition& condition) {
      return Catches(condition, sqlstate);
    });
  });
  if (handler == block.handlers.end() || PassesHandlers(error.code())) return error;

  ErrorInfo& info = error.mutable_info();
  if (!has_context_) AppendContextLine(Where(), &info.context);
  has_context_ = false;
  phase_ = nullptr;
  phase_line_ = 0;
  flow_ = Flow::kNext;
  current_ = &block;
  values_[block.sqlstate] = Value::Text(std::string(sqlstate));
  values_[block.sqlerrm] = Value::Text(info.message);
  const ErrorInfo* const outer = handled_;
  handled_ = &info;
  Status status = RunAll(handler->body);
  handled_ = outer;
  return status;
}

Status Frame::Run(const If& statement) {
  for (const If::Branch& branch : statement.branches) {
    HELIOS_TRY(const bool is_true, EvaluateCondition(branch.condition));
    if (is_true) return RunAll(branch.body);
  }
  return RunAll(statement.otherwise);
}

Status Frame::Run(const Case& statement) {
  if (statement.operand_variable != kNone) {
    HELIOS_TRY(Evaluate(statement.operand, &values_[statement.operand_variable]));
  }
  for (const If::Branch& branch : statement.branches) {
    HELIOS_TRY(const bool is_true, EvaluateCondition(branch.condition));
    if (is_true) return RunAll(branch.body);
  }
  if (statement.has_else) return RunAll(statement.otherwise);
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kCaseNotFound));
  return Error(code).Message("case not found").Hint("CASE statement is missing ELSE part.");
}

bool Frame::GoesOn(LabelId loop) {
  if (flow_ == Flow::kNext) return true;
  if (flow_ == Flow::kReturn || flow_target_ != loop) return false;
  const bool goes_on = flow_ == Flow::kContinue;
  flow_ = Flow::kNext;
  return goes_on;
}

Status Frame::Run(const Loop& statement) {
  uint32_t step_count = 0;
  do {
    HELIOS_TRY(host_.CheckInterrupts());
    if (IsProgramDue(statement.id, step_count++)) {
      HELIOS_TRY(const bool is_over, RunAsProgram(statement, statement.id, nullptr));
      if (is_over) break;
    }
    HELIOS_TRY(RunAll(statement.body));
  } while (GoesOn(statement.id));
  return Status::Ok();
}

Status Frame::Run(const While& statement) {
  uint32_t step_count = 0;
  do {
    HELIOS_TRY(host_.CheckInterrupts());
    if (IsProgramDue(statement.id, step_count++)) {
      HELIOS_TRY(const bool is_over, RunAsProgram(statement, statement.id, nullptr));
      if (is_over) break;
    }
    HELIOS_TRY(const bool is_true, EvaluateCondition(statement.condition));
    if (!is_true) break;
    HELIOS_TRY(RunAll(statement.body));
  } while (GoesOn(statement.id));
  return Status::Ok();
}

Status Frame::Run(const ForInteger& statement) {
  const auto evaluate = [this](const Expression& expression,
                               std::string_view what) -> Result<int64_t> {
    HELIOS_TRY(EvaluateAs(expression, {type_oid::kInt4}, &scratch_));
    if (scratch_.is_null()) {
      return Error(ErrorCode::kNullNotAllowed).Message("{} of FOR loop cannot be null", what);
    }
    return scratch_.As<int32_t>();
  };
  HELIOS_TRY(const int64_t lower, evaluate(statement.lower, "lower bound"));
  HELIOS_TRY(const int64_t upper, evaluate(statement.upper, "upper bound"));
  int64_t step = 1;
  if (statement.step.exists()) {
    HELIOS_TRY(step, evaluate(statement.step, "BY value"));
    if (step <= 0) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("BY value of FOR loop must be greater than zero");
    }
  }
  // In 64 bits, so that the last step cannot overflow.
  const int64_t sign = statement.is_reverse ? -1 : 1;
  Range range{.next = lower, .last = upper, .step = step * sign};
  bool has_run = false;
  uint32_t step_count = 0;
  for (; range.next * sign <= upper * sign; range.next += range.step) {
    HELIOS_TRY(host_.CheckInterrupts());
    has_run = true;
    if (IsProgramDue(statement.id, step_count++)) {
      HELIOS_TRY(const bool is_over, RunAsProgram(statement, statement.id, &range));
      if (is_over) break;
    }
    values_[statement.variable] = Value::Int4(static_cast<int32_t>(range.next));
    HELIOS_TRY(RunAll(statement.body));
    if (!GoesOn(statement.id)) break;
  }
  SetFound(has_run);
  return Status::Ok();
}

Status Frame::Run(const Exit& statement) {
  if (statement.condition.exists()) {
    HELIOS_TRY(const bool is_true, EvaluateCondition(statement.condition));
    if (!is_true) return Status::Ok();
  }
  flow_ = statement.is_continue ? Flow::kContinue : Flow::kExit;
  flow_target_ = statement.target;
  return Status::Ok();
}

namespace {

// The elements that lie in `count` places from `first` on, as an array of the inner dimensions.
std::string Slice(const ArrayReader& array, uint32_t first, uint32_t count, int32_t dimensions) {
  ArrayBuilder slice(array.element_type(), array.element_physical());
  for (uint32_t i = 0; i < count; ++i) slice.AddFrom(array, first + i);
  std::vector<int32_t> sizes;
  std::vector<int32_t> lower_bounds;
  for (int32_t i = array.dimension_count() - dimensions; i < array.dimension_count(); ++i) {
    sizes.push_back(array.dimension(i));
    lower_bounds.push_back(array.lower_bound(i));
  }
  return slice.Finish(sizes, lower_bounds);
}

}  // namespace

Status Frame::Run(const ForEach& statement) {
  Value value;
  HELIOS_TRY(Evaluate(statement.array, &value));
  const TypeLookup* const lookup = host_.text_format().lookup;
  if (value.is_null()) {
    return Error(ErrorCode::kNullNotAllowed).Message("FOREACH expression must not be null");
  }
  const Oid element = ElementTypeOf(value.type().oid, lookup);
  if (element == kInvalidOid) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("FOREACH expression must yield an array, not type {}",
                 FormatType(value.type(), lookup));
  }
  const ArrayReader array(value.bytes());
  if (statement.slice > array.dimension_count()) {
    return Error(ErrorCode::kArraySubscriptError)
        .Message("slice dimension ({}) is out of the valid range 0..{}", statement.slice,
                 array.dimension_count());
  }
  const VariableType& target = routine_.type(statement.target.places.front().variable);
  const bool takes_array = ElementTypeOf(target.type.oid, lookup) != kInvalidOid;
  if (!target.is_record && takes_array != (statement.slice > 0)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("{}", statement.slice > 0
                           ? "FOREACH ... SLICE loop variable must be of an array type"
                           : "FOREACH loop variable must not be of an array type");
  }
  uint32_t width = 1;
  for (int32_t i = 1; i <= statement.slice; ++i) {
    width *= static_cast<uint32_t>(array.dimension(array.dimension_count() - i));
  }
  Vector item({element}, array.element_physical(), 1);
  for (uint32_t i = 0; i < array.size(); i += width) {
    HELIOS_TRY(host_.CheckInterrupts());
    if (statement.slice > 0) {
      scratch_ = Value::Bytes(value.type(), Slice(array, i, width, statement.slice));
    } else {
      array.Load(i, &item, 0);
      scratch_ = Value::FromVector(item, 0);
    }
    HELIOS_TRY(SetElement(statement.target, &scratch_));
    HELIOS_TRY(RunAll(statement.body));
    if (!GoesOn(statement.id)) break;
  }
  SetFound(array.size() > 0);
  return Status::Ok();
}

// One place takes the element, several take the fields of a record.
Status Frame::SetElement(const RowTarget& target, Value* element) {
  if (target.places.size() == 1) return SetPlace(target.places.front(), element);
  const RowShapePtr shape = element->is_null() ? nullptr : routine_.ShapeOf(*element);
  if (shape == nullptr) return SetTarget(target, nullptr, nullptr);
  const std::vector<Value> fields = FieldsOf(*element, *shape);
  return SetTarget(target, shape, &fields);
}

}  // namespace helios::pl
