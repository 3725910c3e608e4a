#include "common/expr/one_row.h"

#include <algorithm>
#include <utility>

#include "common/expr/bounded.h"
#include "common/expr/function.h"

namespace helios::expr {
namespace {

bool IsPure(const ScalarFunction& function) {
  return function.strict && function.kernel != nullptr && !function.needs_session &&
         function.volatility != Volatility::kVolatile;
}

bool IsTrue(const Vector& value) { return value.Data<uint8_t>()[0] != 0; }

bool IsLarge(const Vector& value) {
  constexpr size_t kLargeBytes = 64 << 10;
  return value.physical() == PhysicalType::kVarlen && !value.IsNull(0) &&
         value.View(0).size() > kLargeBytes;
}

}  // namespace

std::unique_ptr<OneRowEvaluator> OneRowEvaluator::Make(const Expr& expr, EvalContext& context) {
  std::unique_ptr<OneRowEvaluator> made(new OneRowEvaluator(context));
  if (!made->Add(expr)) return nullptr;
  // Vectors do not move any more.
  for (Step& step : made->steps_) {
    made->may_run_long_ |= step.value.physical() == PhysicalType::kVarlen;
    for (const size_t argument : step.arguments) {
      step.pointers.push_back(&made->steps_[argument].value);
    }
  }
  return made;
}

bool OneRowEvaluator::Add(const Expr& expr) {
  Step step;
  step.value = Vector(expr.type, expr.physical, /*row_count_max=*/1);
  switch (expr.kind) {
    case ExprKind::kConstant:
      As<ConstantExpr>(expr).value.Store(&step.value, 0);
      break;
    case ExprKind::kParameter:
      step.kind = Step::Kind::kParameter;
      step.parameter = As<ParameterExpr>(expr).slot;
      break;
    case ExprKind::kFunction:
      if (!AddCall(As<FunctionExpr>(expr), &step)) return false;
      break;
    case ExprKind::kNot:
    case ExprKind::kIsNull:
      // A row value is tested by its fields.
      if (const Oid type = expr.children[0]->type.oid;
          type == type_oid::kRecord || FindType(type) == nullptr)
        return false;
      if (!Add(*expr.children[0])) return false;
      step.arguments = {steps_.size() - 1};
      step.kind = expr.kind == ExprKind::kNot ? Step::Kind::kNot : Step::Kind::kIsNull;
      if (expr.kind == ExprKind::kIsNull) step.flag = As<IsNullExpr>(expr).negated;
      break;
    case ExprKind::kAnd:
    case ExprKind::kOr:
      if (!AddLogic(expr, expr.kind == ExprKind::kOr, &step)) return false;
      break;
    default:
      return false;
  }
  steps_.push_back(std::move(step));
  return true;
}

bool OneRowEvaluator::AddCall(const FunctionExpr& call, Step* step) {
  if (!IsPure(*call.function)) return false;
  step->kind = Step::Kind::kCall;
  step->call = &call;
  for (const ExprPtr& child : call.children) {
    if (!Add(*child)) return false;
    step->arguments.push_back(steps_.size() - 1);
    step->types.push_back(child->type);
  }
  return true;
}

// Each child with a branch behind it, then `step`.
bool OneRowEvaluator::AddLogic(const Expr& expr, bool decisive, Step* step) {
  std::vector<size_t> branches;
  for (const ExprPtr& child : expr.children) {
    if (!Add(*child)) return false;
    step->arguments.push_back(steps_.size() - 1);
    Step branch;
    branch.kind = Step::Kind::kBranch;
    branch.flag = decisive;
    branch.arguments = {steps_.size() - 1};
    branches.push_back(steps_.size());
    steps_.push_back(std::move(branch));
  }
  for (const size_t branch : branches) steps_[branch].target = steps_.size();
  step->kind = Step::Kind::kJoin;
  step->flag = decisive;
  return true;
}

Status OneRowEvaluator::ReadParameter(Step* step) const {
  if (step->parameter >= context_.parameters.size()) {
    return Error(ErrorCode::kUndefinedParameter)
        .Message("there is no parameter ${}", step->parameter + 1);
  }
  const Value& value = context_.parameters[step->parameter];
  if (value.is_null()) {
    step->value.SetNull(0);
  } else if (value.physical() == PhysicalType::kVarlen) {
    // The bytes stay where they are while the expression is evaluated.
    step->value.Set(0, StringRef(value.bytes()));
  } else {
    value.Store(&step->value, 0);
  }
  return Status::Ok();
}

Status OneRowEvaluator::Call(Step* step) {
  const bool has_null = std::ranges::any_of(
      step->pointers, [](const Vector* argument) { return argument->IsNull(0); });
  if (has_null) {
    step->value.SetNull(0);
    return Status::Ok();
  }
  if (step->value.physical() == PhysicalType::kVarlen) {
    // It holds what the last result referred to.
    step->value = Vector(step->value.type(), PhysicalType::kVarlen, /*row_count_max=*/1);
  } else {
    step->value.validity().Reset();
  }
  FunctionCall call{context_,    step->types,          step->call->type,
                    step->state, step->call->function, step->call};
  HELIOS_TRY(step->call->function->kernel(call, step->pointers, 1, &step->value));
  has_large_result_ |= IsLarge(step->value);
  return Status::Ok();
}

void OneRowEvaluator::DropLargeResults() {
  for (Step& step : steps_) {
    if (step.kind != Step::Kind::kCall || !IsLarge(step.value)) continue;
    step.value = Vector(step.value.type(), PhysicalType::kVarlen, /*row_count_max=*/1);
    step.value.SetNull(0);
  }
  has_large_result_ = false;
}

Status OneRowEvaluator::Evaluate(Value* out) {
  // Numbers take less time than counting it.
  Status status = may_run_long_ ? RunBounded(LimitsOf(context_), [this] { return Run(); }) : Run();
  if (status.ok()) *out = Value::FromVector(steps_.back().value, 0);
  if (has_large_result_) [[unlikely]]
    DropLargeResults();
  return status;
}

Status OneRowEvaluator::Run() {
  using Kind = Step::Kind;
  for (size_t position = 0; position < steps_.size(); ++position) {
    Step& step = steps_[position];
    switch (step.kind) {
      case Kind::kConstant:
        break;
      case Kind::kParameter:
        HELIOS_TRY(ReadParameter(&step));
        break;
      case Kind::kCall:
        HELIOS_TRY(Call(&step));
        break;
      case Kind::kNot:
        if (step.pointers[0]->IsNull(0)) {
          step.value.SetNull(0);
        } else {
          step.value.Set<uint8_t>(0, IsTrue(*step.pointers[0]) ? 0 : 1);
        }
        break;
      case Kind::kIsNull:
        step.value.Set<uint8_t>(0, step.pointers[0]->IsNull(0) != step.flag ? 1 : 0);
        break;
      case Kind::kBranch:
        if (!step.pointers[0]->IsNull(0) && IsTrue(*step.pointers[0]) == step.flag) {
          steps_[step.target].value.Set<uint8_t>(0, step.flag ? 1 : 0);
          position = step.target;
        }
        break;
      case Kind::kJoin:
        if (std::ranges::any_of(step.pointers,
                                [](const Vector* part) { return part->IsNull(0); })) {
          step.value.SetNull(0);
        } else {
          step.value.Set<uint8_t>(0, step.flag ? 0 : 1);
        }
        break;
    }
  }
  return Status::Ok();
}

}  // namespace helios::expr
