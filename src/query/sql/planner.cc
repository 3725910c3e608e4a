#include "query/sql/planner.h"

#include "common/base/bounded_result.h"
#include "query/sql/ast/dml.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/table.h"
#include "query/sql/ast/utility.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/cast_calls.h"
#include "query/sql/estimate_planner.h"
#include "query/sql/optimizer/estimates.h"
#include "query/sql/optimizer/optimizer.h"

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

// Leaves the plan ready for the passes.
Status BindPlan(const ast::Statement& statement, binder::BindContext& binding,
                optimizer::PassContext& passes) {
  PlannerContext& context = passes.planner;
  HELIOS_TRY(const ast::StatementPtr rewritten, context.rules->Rewrite(statement, context));
  HELIOS_TRY(binder::BindStatement(binding, rewritten == nullptr ? statement : *rewritten));
  binder::NoteCastFunctions(binding);
  passes.plan.shows_open_transactions = context.shows_open_transactions;
  passes.plan.calls_routines = context.calls_routines;
  HELIOS_TRY(optimizer::CheckDepth(passes.plan));
  optimizer::DropDomains(passes);
  return Status::Ok();
}
}  // namespace

Result<std::unique_ptr<plan::Plan>> PlanEstimate(const ast::Statement& statement, double confidence,
                                                 PlannerContext& context) {
  const auto refuse = [] {
    return optimizer::CannotEstimate("a statement other than SELECT",
                                     "Only queries that change nothing can be estimated.");
  };
  const auto* select = ast::TryAs<ast::SelectStatement>(&statement);
  if (select == nullptr || select->into != nullptr) return refuse();
  auto plan = std::make_unique<plan::Plan>();
  binder::BindContext binding(context, plan.get(), *context.rules);
  optimizer::PassContext passes{*plan, binding.columns().table(), context};
  HELIOS_TRY(BindPlan(statement, binding, passes));
  if (plan->writes) return refuse();
  if (plan->uses_foreign_tables) {
    return optimizer::CannotEstimate("a query with foreign tables", "Run the query itself.");
  }
  if (plan->statement_parameter_count > 0) {
    return optimizer::CannotEstimate("a query with parameters",
                                     "Write their values into its text.");
  }
  HELIOS_TRY(optimizer::OptimizeEstimate(passes));
  optimizer::FinishPlan(passes);
  optimizer::SendJoinKeys(passes);
  optimizer::FindDeterminedGroups(*plan);
  optimizer::MarkUnusedJoinColumns(*plan);
  HELIOS_TRY(optimizer::FinishEstimate(*plan, confidence));
  return plan;
}

namespace {

Result<std::unique_ptr<plan::Plan>> BindAndOptimize(const ast::Statement& statement,
                                                    PlannerContext& context) {
  const binder::Temporarily of_server(context.is_of_server,
                                      context.is_of_server || statement.is_of_server);
  auto plan = std::make_unique<plan::Plan>();
  binder::BindContext binding(context, plan.get(), *context.rules);
  optimizer::PassContext passes{*plan, binding.columns().table(), context};
  HELIOS_TRY(BindPlan(InnerStatement(statement), binding, passes));
  HELIOS_TRY(optimizer::Optimize(passes));
  optimizer::FinishPlan(passes);
  if (plan->uses_foreign_tables) HELIOS_TRY(optimizer::AskForeignServers(passes));
  if (context.settings.enable_optimizer) {
    optimizer::SendJoinKeys(passes);
    optimizer::FindDeterminedGroups(passes.plan);
  }
  optimizer::FindPointStatement(*plan);
  if (context.settings.enable_optimizer) {
    plan->wants_values = optimizer::WantsValues(*plan);
    optimizer::GatherFromGroups(passes);
    optimizer::ShortenAggregates(passes);
    optimizer::MarkUnusedJoinColumns(passes.plan);
  }
  return plan;
}

}  // namespace

Result<std::unique_ptr<plan::Plan>> PlanStatement(const ast::Statement& statement,
                                                  PlannerContext& context) {
  const binder::Temporarily bounded(context.is_bounded, true);
  return ComputeBounded({}, [&] { return BindAndOptimize(statement, context); });
}

}  // namespace helios::sql
