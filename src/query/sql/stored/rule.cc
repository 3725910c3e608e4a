// Binds the condition and the actions of CREATE RULE.
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/rule_rows.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/definition/define.h"
#include "query/sql/definition/expand.h"
#include "query/sql/name_rights.h"
#include "query/sql/stored/statements.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql {

namespace {

Status CheckAction(ast::Statement& action, const catalog::Rule& rule) {
  const auto refuse = [](std::string_view what) {
    return Error(ErrorCode::kFeatureNotSupported).Message("{} not supported in rules", what);
  };
  const auto* select = ast::TryAs<ast::SelectStatement>(&action);
  const binder::WriteParts write = binder::PartsOf(action);
  if (select == nullptr && write.relation == nullptr)
    return refuse("NOTIFY is").Hint("Call pg_notify() in a trigger.");
  if (write.relation != nullptr && !write.returning->empty() &&
      (!rule.is_instead || !rule.condition.empty())) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("RETURNING lists are not supported in {} rules",
                 rule.is_instead ? "conditional" : "non-INSTEAD");
  }
  if (const auto* insert = ast::TryAs<ast::InsertStatement>(&action)) select = insert->source.get();
  if (select != nullptr && select->left != nullptr)
    return refuse("UNION, INTERSECT and EXCEPT are");
  if (select != nullptr && select->values.size() > 1) return refuse("VALUES with several rows is");
  return Status::Ok();
}

// `root`: the condition, or an ast::Subquery around an action.
Result<catalog::Definition> DefineForRule(ast::ExprPtr root, bool is_action,
                                          const catalog::Table& table, catalog::Rule::Event event,
                                          PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binder::QueryScope& scope = binder::NewRuleScope(binding, table);
  const std::vector<binder::ScopeRelation*> rows = scope.relations;
  if (event == catalog::Rule::Event::kInsert) scope.relations = {rows[1]};
  if (event == catalog::Rule::Event::kDelete) scope.relations = {rows[0]};
  if (is_action) {
    for (binder::ScopeRelation* row : rows) row->columns_visible = false;
    const ast::Statement& action = *ast::As<ast::Subquery>(*root).query;
    const auto* const select = ast::TryAs<ast::SelectStatement>(&action);
    HELIOS_TRY(const binder::BoundQuery bound,
               select != nullptr ? binder::BindQuery(binding, *select, &scope, nullptr)
                                 : binder::BindDml(binding, action, &scope, nullptr));
    if (select == nullptr && !bound.columns.empty())
      HELIOS_TRY(binder::CheckRuleReturning(binding, table, bound));
  } else {
    HELIOS_TRY(expr::ExprPtr bound, binder::BindExpr(binding, *root, scope));
    HELIOS_TRY(binding.types().CoerceBoolean(std::move(bound), "WHERE").status());
  }
  HELIOS_TRY(RequireNames(scratch.privileges, context));
  if (definition::Expand(binding.recorded(), &root))
    return DefineForRule(std::move(root), is_action, table, event, context);
  return definition::Define(std::move(root), binding, {.own_rows = rows, .is_query = is_action});
}

}  // namespace

Status AnalyzeRule(const ast::CreateRuleStatement& statement, const catalog::Table& table,
                   PlannerContext& context, catalog::Rule* rule) {
  const binder::Temporarily role(context.role, Oid{catalog::kBootstrapRole});
  if (statement.where != nullptr) {
    HELIOS_TRY(rule->condition, DefineForRule(ast::Clone(*statement.where), /*is_action=*/false,
                                              table, rule->event, context));
  }
  for (const ast::StatementPtr& action : statement.actions) {
    auto root = std::make_unique<ast::Subquery>();
    root->query = ast::Clone(*action);
    HELIOS_TRY(CheckAction(*root->query, *rule));
    HELIOS_TRY(rule->actions.emplace_back(),
               DefineForRule(std::move(root), /*is_action=*/true, table, rule->event, context));
  }
  return Status::Ok();
}

}  // namespace helios::sql
