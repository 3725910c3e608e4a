#include "query/sql/binder/internal/cast_calls.h"

#include <set>

#include "common/catalog/cast.h"
#include "common/expr/routine_call.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {

class CastCalls {
 public:
  CastCalls(BindContext& context, std::set<Oid> functions)
      : context_(context), functions_(std::move(functions)) {}

  void Visit(const plan::Node& node) {
    plan::ForEachExpr(node, [this](const expr::Expr& expr) { Visit(expr); });
    for (const NodePtr& child : node.children) Visit(*child);
  }

 private:
  void Visit(const expr::Expr& root) {
    expr::Walk(root, [this](const expr::Expr& node) {
      if (node.kind == expr::ExprKind::kFunction) {
        const expr::ScalarFunction& function = *expr::As<expr::FunctionExpr>(node).function;
        if (functions_.contains(function.oid)) Note(function);
      } else if (node.kind == expr::ExprKind::kCast) {
        const auto& cast = expr::As<expr::CastExpr>(node);
        if (cast.element != nullptr) Visit(*cast.element);
      }
      return true;
    });
  }

  void Note(const expr::ScalarFunction& function) {
    NeedExecute(context_, kInvalidOid, function.oid);
    if (!expr::IsRoutine(function)) return;
    context_.needs().AddDependency(function.oid);
    context_.planner().calls_routines = true;
  }

  BindContext& context_;
  const std::set<Oid> functions_;
};

}  // namespace

void NoteCastFunctions(BindContext& context) {
  std::set<Oid> functions;
  for (const catalog::Cast* cast : catalog::Casts(context.snapshot())) {
    if (cast->function != kInvalidOid) functions.insert(cast->function);
  }
  if (functions.empty()) return;
  CastCalls calls(context, std::move(functions));
  if (context.plan().root != nullptr) calls.Visit(*context.plan().root);
  for (const NodePtr& subplan : context.subplans()) calls.Visit(*subplan);
}

}  // namespace helios::sql::binder
