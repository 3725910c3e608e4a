#include "query/sql/binder/internal/user_aggregates.h"

#include <algorithm>
#include <utility>

#include "common/expr/routine_call.h"
#include "common/expr/user_aggregate.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/binder/internal/inline_routine.h"

namespace helios::sql::binder {

namespace {

using Steps = catalog::Aggregate::Steps;

// Whether the frame is one that the moving steps are for: their inverse takes back what a row
// added, so that the row must have the same arguments each time.
bool WantsMovingSteps(const catalog::Aggregate& aggregate, const plan::WindowNode::Call& call) {
  if (aggregate.moving.transition == kInvalidOid) return false;
  if (aggregate.moving.final_modify == 'r' && aggregate.plain.final_modify != 'r') return true;
  const auto is_volatile = [](const ExprPtr& part) {
    return part != nullptr && expr::ContainsVolatile(*part);
  };
  return call.frame.start != plan::WindowFrame::Bound::kUnboundedPreceding &&
         !std::ranges::any_of(call.arguments, is_volatile) && !is_volatile(call.filter);
}

// pg_proc.oid
constexpr Oid kArrayAppend = 378;
constexpr Oid kTextCat = 1258;

// The aggregate that gathers values of the type into an array; null: none does.
const expr::AggregateFunction* GathererOf(const TypeRules& types, Oid element) {
  if (types.IsArray(element)) return nullptr;
  for (const expr::AggregateFunction* function : expr::AggregatesNamed("array_agg")) {
    if (function->arguments == std::vector<Oid>{type_oid::kAnyNonArray}) return function;
  }
  return nullptr;
}

// Makes the aggregate for the types of one call.
class AggregateMaker {
 public:
  AggregateMaker(BindContext& context, const ResolvedCall& call, int location)
      : context_(context),
        types_(context.types()),
        call_(call),
        routine_(call.callable.routine->routine()),
        location_(location) {}

  Result<const expr::AggregateFunction*> Make(const plan::WindowNode::Call* window);

 private:
  Status CheckWindow(const Steps& steps) const;
  // The first argument may have to stand for the state.
  Status CheckStart(const Steps& steps, bool is_strict) const;
  Callable FunctionOf(Oid oid) const;
  // `may_be_null`: a strict function may get a NULL.
  Result<ExprPtr> CallStep(Oid function, std::vector<ExprPtr> arguments, Oid result,
                           bool may_be_null);
  // The state and the arguments, as columns.
  std::vector<ExprPtr> Inputs() const;
  // The state, and NULLs in place of the arguments if the function wants those.
  std::vector<ExprPtr> FinalInputs(const Steps& steps) const;

  BindContext& context_;
  TypeRules& types_;
  const ResolvedCall& call_;
  const catalog::Routine& routine_;
  const int location_;
  SqlType state_;
};

Status AggregateMaker::CheckWindow(const Steps& steps) const {
  if (steps.final_modify == 'r') return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message(
          "aggregate function {} does not support use as a window function",
          context_.lookup().NameOf(type_oid::kRegprocedure, routine_.oid).value_or(routine_.name));
}

Status AggregateMaker::CheckStart(const Steps& steps, bool is_strict) const {
  const bool has_start =
      !is_strict || steps.initial.has_value() ||
      (!call_.types.empty() && types_.IsBinaryCoercible(call_.types[0].oid, state_.oid) &&
       types_.Physical(call_.types[0].oid) == types_.Physical(state_.oid));
  if (has_start) return Status::Ok();
  return Error(ErrorCode::kInvalidFunctionDefinition)
      .Message("aggregate {} needs to have compatible input type and transition type",
               routine_.oid);
}

Callable AggregateMaker::FunctionOf(Oid oid) const {
  Callable callable;
  if (const catalog::Routine* routine = context_.snapshot().FindRoutine(oid)) {
    callable.routine = sql::FunctionOf(*routine, context_.planner().snapshot);
    callable.scalar = &callable.routine->scalar;
  } else {
    const auto built_in = expr::AllScalarFunctions();
    const auto found = std::ranges::find(built_in, oid, &expr::ScalarFunction::oid);
    if (found != built_in.end()) callable.scalar = *found;
  }
  if (callable.scalar == nullptr) return callable;
  callable.arguments = callable.scalar->arguments;
  callable.result = callable.scalar->result;
  return callable;
}

std::vector<ExprPtr> AggregateMaker::Inputs() const {
  std::vector<ExprPtr> inputs;
  inputs.push_back(types_.Typed(std::make_unique<expr::ColumnExpr>(0, state_)));
  for (const SqlType& type : call_.types) {
    const auto index = static_cast<uint32_t>(inputs.size());
    inputs.push_back(types_.Typed(std::make_unique<expr::ColumnExpr>(index, type)));
  }
  return inputs;
}

std::vector<ExprPtr> AggregateMaker::FinalInputs(const Steps& steps) const {
  std::vector<ExprPtr> inputs = Inputs();
  inputs.resize(1);
  if (!steps.final_extra) return inputs;
  for (const SqlType& type : call_.types) {
    Value null = Value::Null(type);
    null.SetPhysical(types_.Physical(type.oid));
    inputs.push_back(std::make_unique<expr::ConstantExpr>(std::move(null)));
  }
  return inputs;
}

Result<ExprPtr> AggregateMaker::CallStep(Oid function, std::vector<ExprPtr> arguments, Oid result,
                                         bool may_be_null) {
  ResolvedCall step;
  step.callable = FunctionOf(function);
  if (step.callable.scalar == nullptr || step.callable.arguments.size() != arguments.size()) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("function with OID {} does not exist", function)
        .Position(PositionOf(location_));
  }
  const std::string_view name = step.callable.scalar->name;
  step.arguments = std::move(arguments);
  HELIOS_TRY(CoerceArguments(context_, &step, location_));
  if (step.result != result) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("return type of function {} is not {}", name, types_.Name(result))
        .Position(PositionOf(location_));
  }
  // Whoever may call the aggregate need not be allowed to call what it is made of.
  NeedExecute(context_, routine_.owner, function);
  if (step.callable.routine != nullptr) {
    const bool had_collate = std::exchange(context_.has_collate(), false);
    Result<ExprPtr> body = InlineRoutine(context_, step, may_be_null);
    // A step is looked through for the collation of its call alone.
    const bool has_collate = std::exchange(context_.has_collate(), had_collate);
    HELIOS_TRY(ExprPtr inlined, std::move(body));
    // The standard's bodies do not run under the collation of a call.
    const bool is_fixed = had_collate && !step.callable.routine->routine().analyzed_body.empty();
    if (inlined != nullptr && !has_collate && !is_fixed) return inlined;
    context_.planner().calls_routines |= expr::IsRoutine(*step.callable.scalar);
  }
  return MakeScalarCall(types_, std::move(step), -1);
}

Result<const expr::AggregateFunction*> AggregateMaker::Make(const plan::WindowNode::Call* window) {
  // What the steps are made of is not the statement's own text.
  const Temporarily casts(types_.shown_casts(), static_cast<ShownCasts*>(nullptr));
  const Temporarily literals(types_.session_literals(), static_cast<SessionLiterals*>(nullptr));
  const catalog::Aggregate& definition = *routine_.aggregate;
  const bool moves = window != nullptr && WantsMovingSteps(definition, *window);
  const Steps& steps = moves ? definition.moving : definition.plain;
  if (window != nullptr) HELIOS_TRY(CheckWindow(steps));
  std::vector<Oid> actual;
  for (const SqlType& type : call_.types) actual.push_back(type.oid);
  std::vector<Oid> declared = routine_.InputTypes();
  HELIOS_TRY(state_.oid,
             context_.resolver().ResolvePolymorphic(actual, &declared, steps.state, location_));
  auto made = std::make_shared<expr::UserAggregate>();
  const expr::AggregateFunction& described = *call_.callable.aggregate;
  made->oid = described.oid;
  made->name = described.name;
  made->arguments = described.arguments;
  made->result = described.result;
  made->variadic = described.variadic;
  made->state = state_;
  made->state_physical = types_.Physical(state_.oid);
  const Callable transition = FunctionOf(steps.transition);
  made->ignores_nulls = transition.scalar != nullptr && transition.scalar->strict;
  HELIOS_TRY(CheckStart(steps, made->ignores_nulls));
  if (steps.initial.has_value()) {
    auto text =
        std::make_unique<expr::ConstantExpr>(Value::Bytes({type_oid::kUnknown}, *steps.initial));
    HELIOS_TRY(made->initial, types_.Cast(std::move(text), state_, -1));
  }
  HELIOS_TRY(made->transition, CallStep(steps.transition, Inputs(), state_.oid, false));
  if (moves) {
    HELIOS_TRY(ExprPtr inverse, CallStep(definition.inverse, Inputs(), state_.oid, false));
    made->SetInverse(std::move(inverse));
  }
  if (steps.transition == kTextCat && !moves) made->AppendTexts();
  const bool starts_empty = !steps.initial.has_value() || *steps.initial == "{}";
  if (steps.transition == kArrayAppend && starts_empty && !moves &&
      types_.Element(state_.oid) == call_.types[0].oid) {
    const expr::AggregateFunction* const gatherer = GathererOf(types_, call_.types[0].oid);
    if (gatherer != nullptr) made->GatherBy(*gatherer);
  }
  made->has_value_of_no_rows = steps.initial.has_value();
  if (steps.final != kInvalidOid) {
    HELIOS_TRY(made->final, CallStep(steps.final, FinalInputs(steps), call_.result, true));
    made->has_value_of_no_rows |= !FunctionOf(steps.final).scalar->strict;
  }
  context_.plan().kept.push_back(call_.callable.routine);
  context_.plan().kept.push_back(made);
  return static_cast<const expr::AggregateFunction*>(made.get());
}

}  // namespace

Result<const expr::AggregateFunction*> FunctionFor(BindContext& context, const ResolvedCall& call,
                                                   const plan::WindowNode::Call* window,
                                                   int location) {
  if (call.callable.routine == nullptr) return call.callable.aggregate;
  return AggregateMaker(context, call, location).Make(window);
}

}  // namespace helios::sql::binder
