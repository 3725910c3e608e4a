#include "common/expr/routine_call.h"

#include <algorithm>

namespace helios::expr {
namespace {

Result<RoutineServices*> ServicesOf(const EvalContext& context, std::string_view function) {
  auto* services = dynamic_cast<RoutineServices*>(context.session);
  if (services != nullptr) return services;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("function {} cannot be used in this place", function);
}

}  // namespace

Status CallRoutine(FunctionCall& call, std::span<const Vector* const> arguments, size_t row_count,
                   Vector* out) {
  const ScalarFunction& function = *call.function;
  HELIOS_TRY(RoutineServices * services, ServicesOf(call.context, function.name));
  for (size_t row = 0; row < row_count; ++row) {
    const bool has_null = std::ranges::any_of(
        arguments, [row](const Vector* argument) { return argument->IsNull(row); });
    if (function.strict && has_null) continue;
    HELIOS_TRY(services->CallRoutine(call, arguments, row, out, row));
  }
  return Status::Ok();
}

Result<std::unique_ptr<TableFunctionState>> StartRoutine(const TableFunction& function,
                                                         EvalContext& context,
                                                         std::span<const Vector* const> arguments,
                                                         size_t row,
                                                         std::span<const SqlType> types) {
  HELIOS_TRY(RoutineServices * services, ServicesOf(context, function.name));
  return services->StartRoutine(function, context, arguments, row, types);
}

bool CallsRoutines(const Expr& expr) {
  bool found = false;
  Walk(expr, [&found](const Expr& node) {
    if (node.kind == ExprKind::kFunction) found |= IsRoutine(*As<FunctionExpr>(node).function);
    return !found;
  });
  return found;
}

}  // namespace helios::expr
