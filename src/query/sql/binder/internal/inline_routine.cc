#include "query/sql/binder/internal/inline_routine.h"

#include <algorithm>
#include <span>

#include "common/catalog/collation.h"
#include "common/expr/routine_call.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/definition/load.h"

namespace helios::sql::binder {

namespace {
using expr::As;
using expr::ExprKind;
using expr::Volatility;

// Bodies stand in bodies no deeper than this.
constexpr size_t kDepthMax = 16;

// The one expression that the body selects; null: there is more to it.
ast::ExprPtr OnlyExpression(const catalog::Routine& routine, const PlannerContext& context) {
  const auto statements = LoadBody(routine, context.snapshot);
  if (!statements.ok() || statements->size() != 1) return nullptr;
  auto* select = ast::TryAs<ast::SelectStatement>(statements->front().get());
  if (select == nullptr || select->targets.size() != 1) return nullptr;
  ast::ExprPtr expr = std::move(select->targets[0].expr);
  select->targets.clear();
  const auto* column = ast::TryAs<ast::ColumnRef>(expr.get());
  const bool is_star = column != nullptr && column->star;
  return !is_star && ast::Equal(*select, ast::SelectStatement()) ? std::move(expr) : nullptr;
}

Volatility Worse(Volatility a, Volatility b) {
  if (a == Volatility::kVolatile || b == Volatility::kVolatile) return Volatility::kVolatile;
  return a == Volatility::kStable ? a : b;
}

// How long a value of the expression stays as it is. Text forms may depend on settings.
Volatility VolatilityOf(const expr::Expr& root) {
  Volatility volatility = Volatility::kImmutable;
  expr::Walk(root, [&volatility](const expr::Expr& node) {
    if (node.kind == ExprKind::kFunction) {
      volatility = Worse(volatility, As<expr::FunctionExpr>(node).function->volatility);
    } else if (node.kind == ExprKind::kCast) {
      const auto& cast = As<expr::CastExpr>(node);
      using Method = expr::CastExpr::Method;
      if (cast.function != nullptr) {
        volatility = Worse(volatility, cast.function->volatility);
      } else if (cast.method != Method::kBinary && cast.method != Method::kLength) {
        volatility = Worse(volatility, Volatility::kStable);
      }
    }
    return true;
  });
  return volatility;
}

// Whether a NULL anywhere in the expression makes it NULL.
bool IsStrict(const expr::Expr& expr) {
  switch (expr.kind) {
    case ExprKind::kConstant:
    case ExprKind::kParameter:
      return true;
    case ExprKind::kFunction:
      if (!As<expr::FunctionExpr>(expr).function->strict) return false;
      break;
    case ExprKind::kCast:
      if (As<expr::CastExpr>(expr).method == expr::CastExpr::Method::kDomain) return false;
      break;
    default:
      return false;
  }
  return std::ranges::all_of(expr.children, [](const ExprPtr& child) { return IsStrict(*child); });
}

// Whether each argument is evaluated as often as by a call.
bool KeepsArguments(const expr::Expr& body, std::span<const ExprPtr> arguments, bool is_strict) {
  std::vector<size_t> uses(arguments.size());
  expr::Walk(body, [&uses](const expr::Expr& node) {
    if (node.kind == ExprKind::kParameter) ++uses[As<expr::ParameterExpr>(node).slot];
    return true;
  });
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (uses[i] == 1) continue;
    const expr::Expr& argument = *arguments[i];
    if (uses[i] == 0 && is_strict) return false;
    if (expr::ContainsVolatile(argument) || expr::ContainsSubplan(argument) ||
        expr::CallsRoutines(argument)) {
      return false;
    }
  }
  return true;
}

// Whether the expression has the collation of the one argument that has any.
bool PassesCollation(const BindContext& context, const expr::Expr& expr) {
  if (catalog::CollationOf(context.snapshot(), expr.type.oid) == kInvalidOid) return false;
  if (expr.kind == ExprKind::kParameter) return true;
  if (expr.kind == ExprKind::kFieldSelect) return false;
  for (size_t i = 0; i < expr.children.size(); ++i) {
    const bool is_condition =
        expr.kind == ExprKind::kCase && i % 2 == 0 && i + 1 < expr.children.size();
    if (!is_condition && PassesCollation(context, *expr.children[i])) return true;
  }
  return false;
}

// A call derives one collation from all its arguments. Its body runs under that, and so does what
// is made of the result. Whether the same comes of the body in the place of the call, where each
// operator looks at its own operands. `has_own`: the body names collations itself.
bool KeepsCollations(BindContext& context, const ResolvedCall& call, const expr::Expr& body,
                     bool has_own) {
  const bool gives_text = catalog::CollationOf(context.snapshot(), call.result) != kInvalidOid;
  if (has_own && gives_text) return false;
  if (!context.has_collate()) return true;
  const auto text_count = std::ranges::count_if(call.types, [&context](SqlType type) {
    return catalog::CollationOf(context.snapshot(), type.oid) != kInvalidOid;
  });
  // The standard's bodies are bound for ever when they are made.
  const bool is_fixed = !call.callable.routine->routine().analyzed_body.empty();
  if (text_count == 0) return true;
  return text_count == 1 && !is_fixed && (!gives_text || PassesCollation(context, body));
}

void TakeNeeds(const plan::Plan& from, BindContext& context) {
  for (const plan::PrivilegeNeed& need : from.privileges) {
    const Oid role = need.role == kInvalidOid ? context.needs().role() : need.role;
    for (const int16_t column : need.columns) {
      context.needs().AddPrivilegeAs(role, need.object, need.privilege, column);
    }
  }
}

}  // namespace

Result<ExprPtr> InlineRoutine(BindContext& context, const ResolvedCall& call, bool may_be_null) {
  const RoutineFunction& function = *call.callable.routine;
  const catalog::Routine& routine = function.routine();
  const bool is_strict = routine.strict && may_be_null;
  PlannerContext& planner = context.planner();
  const std::vector<Oid>& outer = planner.inlined;
  // Whoever looks at the statement's own text wants the call.
  if (context.notes() != nullptr) return ExprPtr();
  if (routine.language != "sql" || routine.security_definer || !routine.settings.empty() ||
      !function.fields.empty() || routine.result.oid == type_oid::kVoid ||
      call.result == type_oid::kRecord || outer.size() >= kDepthMax ||
      std::ranges::find(outer, routine.oid) != outer.end()) {
    return ExprPtr();
  }
  const ast::ExprPtr tree = OnlyExpression(routine, planner);
  if (tree == nullptr) return ExprPtr();

  PlannerContext inner = planner;
  inner.inlined.push_back(routine.oid);
  inner.result_types.clear();
  inner.parameter_types.clear();
  for (const SqlType& type : call.types) inner.parameter_types.push_back(type.oid);
  VariableNames names = ArgumentNames(routine, call.types, *tree);
  names.is_stored = !routine.analyzed_body.empty() && !routine.binds_late;
  inner.variables = &names;
  plan::Plan scratch;
  HELIOS_TRY(const Rules* const rules, RulesOfBody(routine));
  BindContext binding(inner, &scratch, *rules);
  if (!routine.dialect.empty()) binding.types().stored_rules() = rules;
  QueryScope scope;
  scope.clause = Clause::kDefault;  // Neither aggregates nor sub-selects.
  // What is wrong with the body is told when it runs, if it does.
  Result<ExprPtr> bound = BindExpr(binding, *tree, scope);
  if (bound.ok()) {
    bound = binding.types().TryCoerce(std::move(bound).value(), {call.result, -1},
                                      CastContext::kAssignment, -1);
  }
  if (!bound.ok() || *bound == nullptr) return ExprPtr();
  const expr::Expr& body = **bound;
  const auto declared = static_cast<Volatility>(routine.volatility);
  if (binding.parameters().types.size() > call.types.size() ||
      Worse(VolatilityOf(body), declared) != declared || (is_strict && !IsStrict(body)) ||
      !KeepsArguments(body, call.arguments, is_strict) ||
      !KeepsCollations(context, call, body, binding.has_collate())) {
    return ExprPtr();
  }
  TakeNeeds(scratch, context);
  context.has_collate() |= binding.has_collate();
  planner.calls_routines |= inner.calls_routines;
  planner.shows_open_transactions |= inner.shows_open_transactions;
  return expr::Rewrite(std::move(bound).value(), [&call](ExprPtr node) {
    if (node->kind != ExprKind::kParameter) return node;
    return call.arguments[As<expr::ParameterExpr>(*node).slot]->Clone();
  });
}

}  // namespace helios::sql::binder
