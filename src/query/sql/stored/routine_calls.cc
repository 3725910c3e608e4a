#include "query/sql/stored/routine_calls.h"

#include "query/sql/binder/internal/binder.h"
#include "query/sql/routines.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql {

namespace {

RoutineCalls Choose(Oid called, const binder::RecordedNames& recorded) {
  RoutineCalls calls;
  for (const auto& [call, meant] : recorded.called) {
    if (meant == called) calls.insert(call);
  }
  return calls;
}

}  // namespace

std::optional<RoutineCalls> CallsOf(Oid called, const std::vector<TableColumn>& columns,
                                    const ast::Expr& expr, PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  binder::QueryScope scope;
  binder::AddNamedRows(binding, scope, columns, expr);
  if (!binder::BindExpr(binding, expr, scope).ok()) return std::nullopt;
  return Choose(called, binding.recorded());
}

std::optional<RoutineCalls> CallsOf(Oid called, const ast::Statement& query,
                                    const catalog::Routine* body, PlannerContext& context) {
  std::optional<BodyContext> inside;
  if (body != nullptr) inside.emplace(*body, query, context);
  plan::Plan plan;
  binder::BindContext binding(inside.has_value() ? inside->planner() : context, &plan);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  if (!binder::BindStatement(binding, query).ok()) return std::nullopt;
  return Choose(called, binding.recorded());
}

std::set<Oid> CalledIn(const std::vector<TableColumn>& columns, const ast::Expr& expr,
                       PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  binder::QueryScope scope;
  binder::AddNamedRows(binding, scope, columns, expr);
  std::set<Oid> called;
  if (!binder::BindExpr(binding, expr, scope).ok()) return called;
  for (const auto& [call, meant] : binding.recorded().called) called.insert(meant);
  return called;
}

}  // namespace helios::sql
