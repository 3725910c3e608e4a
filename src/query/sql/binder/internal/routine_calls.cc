#include "query/sql/binder/internal/routine_calls.h"

#include <algorithm>
#include <optional>

#include "common/catalog/collation.h"
#include "common/expr/routine_call.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/inline_routine.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::binder {

namespace {

// The catalog has the type of a result without its modifier and its collation, as PostgreSQL's has.
// Nothing: the caller's dialect or the routine's language knows no more.
std::optional<psm::ProgramVariable> DeclaredResult(BindContext& context,
                                                   const catalog::Routine& routine) {
  if (!context.rules().AssignsArguments() || !IsPsmLanguage(routine.language)) return std::nullopt;
  const DialectParts* const parts = DialectOfRoutine(routine);
  if (parts == nullptr || parts->read_program == nullptr) return std::nullopt;
  Result<psm::Program> program = parts->read_program(routine);
  // Running it reports such a fault.
  if (!program.ok() || program->result.type.names.empty()) return std::nullopt;
  return std::move(program->result);
}

}  // namespace

Oid CollationOfResult(BindContext& context, const expr::Expr& call) {
  const RoutineFunction* const function = IsStringType(call.type.oid) ? RoutineOf(call) : nullptr;
  if (function == nullptr) return kInvalidOid;
  const std::optional<psm::ProgramVariable> result = DeclaredResult(context, function->routine());
  if (!result.has_value() || result->collation.empty()) return kInvalidOid;
  const auto& all = catalog::PredefinedCollations();
  const auto found = std::ranges::find(all, result->collation.back(), &catalog::Collation::name);
  return found == all.end() ? kInvalidOid : found->oid;
}

Result<ExprPtr> BindRoutineCall(BindContext& context, ResolvedCall call, QueryScope& scope,
                                int location) {
  const RoutinePtr function = call.callable.routine;
  const catalog::Routine& routine = function->routine();
  size_t index = 0;
  for (const catalog::RoutineArgument& parameter : routine.arguments) {
    if (!parameter.is_input() || index == call.arguments.size()) continue;
    ExprPtr& argument = call.arguments[index++];
    HELIOS_TRY(argument, FitDeclared(context, std::move(argument), parameter.declared_type, scope));
  }
  ExprPtr value;
  // FROM needs to know whose columns it gets.
  if (scope.clause != Clause::kFromFunction) {
    HELIOS_TRY(value, InlineRoutine(context, call));
  }
  if (value == nullptr) {
    // Constructors of ranges run no statements.
    context.planner().calls_routines |= expr::IsRoutine(*call.callable.scalar);
    value = MakeScalarCall(context.types(), std::move(call), location);
  }
  if (const std::optional<psm::ProgramVariable> result = DeclaredResult(context, routine)) {
    HELIOS_TRY(const SqlType type, context.ResolveType(result->type));
    if (type.oid == value->type.oid) value->type = type;
    context.has_collate() |= !result->collation.empty();
    return WithDeclaredType(std::move(value), result->declared_type);
  }
  if (routine.declared_result.empty()) return value;
  const ExprRules* const rules = ExprRulesOf(context.rules());
  if (rules != nullptr && RoutineOf(*value) != nullptr) {
    value->type = rules->TypeOfResult(value->type, routine.declared_result);
  }
  return WithDeclaredType(std::move(value), routine.declared_result);
}

}  // namespace helios::sql::binder
