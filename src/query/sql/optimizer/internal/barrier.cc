#include "query/sql/optimizer/internal/barrier.h"

#include <utility>

#include "common/catalog/routine.h"
#include "common/expr/function_registry.h"
#include "common/expr/internal_functions.h"
#include "common/expr/leakproof.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using plan::NodePtr;

bool HasColumns(const expr::Expr& root) {
  bool found = false;
  expr::Walk(root, [&found](const expr::Expr& expr) {
    found |= expr.kind == ExprKind::kColumn || expr.kind == ExprKind::kLetValue ||
             expr.kind == ExprKind::kSubplan;
    return !found;
  });
  return found;
}

class LeakFinder {
 public:
  explicit LeakFinder(const PassContext& context) : context_(context) {}

  // Whether the node, for itself, may tell of its children's values.
  bool MayTell(const expr::Expr& expr) const {
    switch (expr.kind) {
      case ExprKind::kFunction:
        return MayTell(As<expr::FunctionExpr>(expr).function);
      case ExprKind::kIsDistinct:
        return MayTell(As<expr::IsDistinctExpr>(expr).equality);
      case ExprKind::kNullIf:
        return MayTell(As<expr::NullIfExpr>(expr).equality);
      case ExprKind::kScalarArrayOp:
        return MayTell(As<expr::ScalarArrayOpExpr>(expr).function);
      case ExprKind::kInList:
        return MayTell(As<expr::InListExpr>(expr).equality);
      case ExprKind::kMinMax: {
        const expr::Operator* less = expr::LessOperator(expr.type.oid);
        return less == nullptr || MayTell(less->function);
      }
      case ExprKind::kCast: {
        const auto& cast = As<expr::CastExpr>(expr);
        if (cast.method == expr::CastExpr::Method::kBinary) return false;
        // A length is checked, and what does not fit is an error.
        return cast.method != expr::CastExpr::Method::kFunction || cast.type.typmod >= 0 ||
               MayTell(cast.function);
      }
      case ExprKind::kSubplan:
        return true;
      default:
        return false;
    }
  }

 private:
  // ctid is computed here, and a column in PostgreSQL.
  static bool MakesTid(const expr::ScalarFunction* function) {
    return function == expr::GetInternalFunction(expr::InternalFunction::kTidOfRowId) ||
           function == expr::GetInternalFunction(expr::InternalFunction::kTidOfRowKey);
  }
  bool MayTell(const expr::ScalarFunction* function) const {
    if (function == nullptr) return true;
    if (function->oid < kFirstUserOid)
      return !expr::IsLeakproof(function->oid) && !MakesTid(function);
    const catalog::Routine* routine = context_.planner.snapshot->FindRoutine(function->oid);
    return routine == nullptr || !routine->leakproof;
  }

  const PassContext& context_;
};

}  // namespace

bool IsBarrier(const plan::Node& node) {
  return node.kind == plan::NodeKind::kFilter &&
         static_cast<const plan::FilterNode&>(node).is_barrier;
}

bool KeepsSecrets(const expr::Expr& condition, const PassContext& context) {
  const LeakFinder finder(context);
  bool keeps = true;
  expr::Walk(condition, [&](const expr::Expr& expr) {
    keeps = keeps && !(finder.MayTell(expr) && HasColumns(expr));
    return keeps;
  });
  return keeps;
}

void DropBarriers(NodePtr& node) {
  for (NodePtr& child : node->children) DropBarriers(child);
  if (!IsBarrier(*node)) return;
  NodePtr child = std::move(node->children[0]);
  node = std::move(child);
}

}  // namespace helios::sql::optimizer
