#include "sql/planner.h"

#include "sql/ast/dml.h"
#include "sql/ast/maintenance.h"
#include "sql/ast/object.h"
#include "sql/ast/table.h"
#include "sql/ast/utility.h"
#include "sql/binder/internal/binder.h"
#include "sql/binder/internal/cast_calls.h"
#include "sql/optimizer/optimizer.h"

namespace helios::sql {

namespace {
// The query that the statement wraps, or the statement itself.
const ast::Statement& InnerStatement(const ast::Statement& statement) {
  const ast::Statement* inner = nullptr;
  switch (statement.kind) {
    case ast::StatementKind::kExplain:
      inner = ast::As<ast::ExplainStatement>(statement).query.get();
      break;
    case ast::StatementKind::kCreateTableAs:
      inner = ast::As<ast::CreateTableAsStatement>(statement).query.get();
      break;
    case ast::StatementKind::kDeclareCursor:
      inner = ast::As<ast::DeclareCursorStatement>(statement).query.get();
      break;
    case ast::StatementKind::kCopy:
      inner = ast::As<ast::CopyStatement>(statement).query.get();
      break;
    case ast::StatementKind::kPrepare:
      inner = ast::As<ast::PrepareStatement>(statement).query.get();
      break;
    case ast::StatementKind::kCreateView:
      inner = ast::As<ast::CreateViewStatement>(statement).query.get();
      break;
    default:
      return statement;
  }
  return inner == nullptr ? statement : InnerStatement(*inner);
}
}  // namespace

Result<std::unique_ptr<plan::Plan>> PlanStatement(const ast::Statement& statement,
                                                  PlannerContext& context) {
  auto plan = std::make_unique<plan::Plan>();
  binder::BindContext binding(context, plan.get(), *context.rules);
  const ast::Statement& inner = InnerStatement(statement);
  HELIOS_TRY(const ast::StatementPtr rewritten, context.rules->Rewrite(inner, context));
  HELIOS_TRY(binder::BindStatement(binding, rewritten == nullptr ? inner : *rewritten));
  binder::NoteCastFunctions(binding);
  plan->shows_open_transactions = context.shows_open_transactions;
  plan->calls_routines = context.calls_routines;
  optimizer::PassContext passes{*plan, binding.columns().table(), context};
  HELIOS_TRY(optimizer::CheckDepth(*plan));
  optimizer::DropDomains(passes);
  HELIOS_TRY(optimizer::Optimize(passes));
  optimizer::FinishPlan(passes);
  if (context.settings.enable_optimizer) {
    optimizer::SendJoinKeys(passes);
    optimizer::FindDeterminedGroups(passes.plan);
  }
  optimizer::FindPointStatement(*plan);
  if (context.settings.enable_optimizer) {
    optimizer::GatherFromGroups(passes);
    optimizer::ShortenAggregates(passes);
    optimizer::MarkUnusedJoinColumns(passes.plan);
  }
  return plan;
}

}  // namespace helios::sql
