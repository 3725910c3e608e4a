#include "query/sql/binder/internal/routine_calls.h"

#include "common/expr/routine_call.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/inline_routine.h"

namespace helios::sql::binder {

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
  if (routine.declared_result.empty()) return value;
  return WithDeclaredType(std::move(value), routine.declared_result);
}

}  // namespace helios::sql::binder
