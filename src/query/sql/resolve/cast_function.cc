#include "query/sql/resolve/cast_function.h"

#include <algorithm>

#include "common/expr/routine_call.h"
#include "query/sql/routines.h"
#include "query/sql/stored/describe_routine.h"

namespace helios::sql::binder {

namespace {

// The same bytes as a value of another type.
ExprPtr Relabel(const TypeRules& types, ExprPtr value, Oid type) {
  if (value->type.oid == type) return value;
  auto relabeled =
      std::make_unique<expr::CastExpr>(SqlType{type, -1}, expr::CastExpr::Method::kBinary, false);
  relabeled->location = value->location;
  relabeled->children.push_back(std::move(value));
  return types.Typed(std::move(relabeled));
}

// The call without its arguments; null: the function is gone.
std::unique_ptr<expr::FunctionExpr> CallOf(const catalog::Snapshot& snapshot, Oid function) {
  if (const auto found = snapshot.objects().find(function); found != snapshot.objects().end()) {
    RoutinePtr routine = DescribeRoutine(found->second);
    const expr::ScalarFunction* const scalar = &routine->scalar;
    return std::make_unique<expr::RoutineCallExpr>(scalar, SqlType{scalar->result, -1},
                                                   std::move(routine));
  }
  const auto built_in = expr::AllScalarFunctions();
  const auto found = std::ranges::find(built_in, function, &expr::ScalarFunction::oid);
  if (found == built_in.end()) return nullptr;
  return std::make_unique<expr::FunctionExpr>(*found, SqlType{(*found)->result, -1});
}

}  // namespace

const expr::Cast* DescribeCast(const catalog::Cast& cast) {
  using expr::CastMethod;
  static constexpr expr::Cast kCasts[] = {
      {kInvalidOid, kInvalidOid, CastContext::kImplicit, CastMethod::kFunction, nullptr},
      {kInvalidOid, kInvalidOid, CastContext::kAssignment, CastMethod::kFunction, nullptr},
      {kInvalidOid, kInvalidOid, CastContext::kExplicit, CastMethod::kFunction, nullptr}};
  return std::ranges::find(kCasts, static_cast<CastContext>(cast.context), &expr::Cast::context);
}

Result<ExprPtr> CallCastFunction(const TypeRules& types, const catalog::Cast& cast, ExprPtr value,
                                 SqlType target, bool is_explicit) {
  const int location = value->location;
  std::unique_ptr<expr::FunctionExpr> call = CallOf(types.lookup()->snapshot(), cast.function);
  if (call == nullptr) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("function with OID {} does not exist", cast.function)
        .Position(PositionOf(location));
  }
  const std::vector<Oid>& arguments = call->function->arguments;
  call->location = location;
  call->children.push_back(Relabel(types, std::move(value), arguments[0]));
  if (arguments.size() > 1) {
    call->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(target.typmod)));
  }
  if (arguments.size() > 2) {
    call->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Bool(is_explicit)));
  }
  return Relabel(types, types.Typed(std::move(call)), target.oid);
}

}  // namespace helios::sql::binder
