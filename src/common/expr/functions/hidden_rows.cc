#include "common/expr/hidden_rows.h"

#include "common/expr/internal/eval_node.h"

namespace helios::expr {
namespace {

Status CheckShown(FunctionCall&, std::span<const Vector* const> arguments, size_t row_count,
                  Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (!IsTrue(*arguments[0], row)) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("conflicting row is not visible through view \"{}\"", arguments[1]->View(row));
    }
    out->Set<uint8_t>(row, 1);
  }
  return Status::Ok();
}

}  // namespace

const ScalarFunction* RequireShown() {
  static const ScalarFunction function = [] {
    ScalarFunction require;
    require.oid = kInvalidOid;
    require.name = "require_shown";
    require.arguments = {type_oid::kBool, type_oid::kText};
    require.result = type_oid::kBool;
    require.strict = false;
    require.volatility = Volatility::kVolatile;  // Planning must not compute it.
    require.kernel = CheckShown;
    return require;
  }();
  return &function;
}

}  // namespace helios::expr
