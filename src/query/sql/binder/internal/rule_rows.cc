#include "query/sql/binder/internal/rule_rows.h"

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/definition/load.h"
#include "query/sql/definition/tree.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {

// Adds the columns of the scope's two relations to the rows.
NodePtr AddOldAndNew(BindContext& context, RuleRows rows, const QueryScope& scope,
                     const RuleColumns& used) {
  BoundColumns& columns = context.columns();
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = rows.node->ids;
  for (const uint32_t id : project->ids) project->expressions.push_back(columns.Make(id));
  const size_t count = scope.relations[0]->columns.size();
  for (size_t i = 0; i < 2 * count; ++i) {
    const uint32_t id = scope.relations[i / count]->columns[i % count].id;
    project->ids.push_back(id);
    ExprPtr& value = project->expressions.emplace_back();
    if (!used.contains(i)) {
      value = NullLike(*columns.Make(id));
      continue;
    }
    value = columns.Make(rows.ids[i % count]);
    if (rows.set == nullptr) continue;
    for (const auto& [position, assigned] : *rows.set) {
      if (position + count == i) value = assigned->Clone();
    }
  }
  project->children.push_back(std::move(rows.node));
  return project;
}

Result<NodePtr> FilterByCondition(BindContext& context, const catalog::Rule& rule,
                                  ast::BooleanTestKind kind, QueryScope& scope, NodePtr rows) {
  if (rule.condition.empty()) return rows;
  const catalog::Table& table = *context.snapshot().FindTable(rule.table);
  auto test = std::make_unique<ast::BooleanTest>();
  test->test = kind;
  HELIOS_TRY(test->operand, LoadExpression(rule.condition, context.planner().snapshot, &table));
  auto holder = std::make_unique<ast::SelectStatement>();
  holder->where = std::move(test);
  const ast::Expr& kept = *ast::As<ast::SelectStatement>(context.Keep(std::move(holder))).where;
  HELIOS_TRY(ExprPtr condition,
             InRule(context, table, [&] { return BindExpr(context, kept, scope); }));
  return plan::MakeFilter(std::move(rows), std::move(condition));
}

}  // namespace

ExprPtr NullLike(const expr::Expr& value) {
  Vector null(value.type, value.physical, 1);
  null.SetNull(0);
  return std::make_unique<expr::ConstantExpr>(Value::FromVector(null, 0));
}

std::vector<const catalog::Rule*> RulesThatFire(BindContext& context, const catalog::Table& table,
                                                catalog::Rule::Event event) {
  if (context.notes() != nullptr) return {};  // A definition keeps the statement as it is written.
  const char wanted = context.planner().settings.is_replica ? 'R' : 'O';
  std::vector<const catalog::Rule*> rules = catalog::RulesOf(context.snapshot(), table.oid);
  std::erase_if(rules, [&](const catalog::Rule* rule) {
    return rule->event != event || (rule->enabled != 'A' && rule->enabled != wanted);
  });
  return rules;
}

ScopeRelation* AddRowOf(BindContext& context, QueryScope& scope, const std::string& name,
                        const catalog::Table& table) {
  ScopeRelation* const row = AddDefinitionRelation(context, scope, name, LiveColumnsOf(table));
  row->table = table.oid;
  row->catalog_table = &table;
  for (const ScopeColumn& column : row->columns) {
    context.columns()[column.id].table = table.oid;
    context.columns()[column.id].column_number = table.FindColumn(column.name)->number;
  }
  return row;
}

QueryScope& NewRuleScope(BindContext& context, const catalog::Table& table) {
  QueryScope& scope = context.NewScope(nullptr, nullptr);
  scope.clause = Clause::kWhere;
  for (const char* name : {"old", "new"}) AddRowOf(context, scope, name, table);
  return scope;
}

Status CheckRuleReturning(BindContext& context, const catalog::Table& table,
                          const BoundQuery& action) {
  const std::vector<TableColumn> columns = LiveColumnsOf(table);
  if (action.columns.size() != columns.size())
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("RETURNING list has too {} entries",
                 action.columns.size() < columns.size() ? "few" : "many");
  for (size_t i = 0; i < columns.size(); ++i) {
    if (context.columns()[action.columns[i].id].type.oid == columns[i].type.oid) continue;
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("RETURNING list's entry {} has different type from column \"{}\"", i + 1,
                 columns[i].name);
  }
  return Status::Ok();
}

RuleColumns ColumnsMeant(const ast::Expr& expr, const catalog::Table& table) {
  const auto* const reference = ast::TryAs<ast::ColumnRef>(&expr);
  RuleColumns meant;
  if (reference == nullptr || expr.binding.object != definition::kOwnRow) return meant;
  const std::vector<TableColumn> columns = LiveColumnsOf(table);
  for (size_t i = 0; i < columns.size(); ++i) {
    if (expr.binding.part != definition::kWholeRow && columns[i].name != reference->names.back())
      continue;
    meant.insert(reference->names.front() == "new" ? columns.size() + i : i);
  }
  return meant;
}

Result<RuleColumns> ColumnsOfCondition(BindContext& context, const catalog::Rule& rule) {
  RuleColumns used;
  if (rule.condition.empty()) return used;
  const catalog::Table& table = *context.snapshot().FindTable(rule.table);
  HELIOS_TRY(const ast::ExprPtr condition,
             LoadExpression(rule.condition, context.planner().snapshot, &table));
  ast::WalkExprs(*condition, [&](ast::Expr& expr) {
    used.merge(ColumnsMeant(expr, table));
    return ast::WalkStep::kDescend;
  });
  return used;
}

Result<BoundQuery> RowsOfRule(BindContext& context, const catalog::Rule& rule, RuleRows rows,
                              const RuleColumns& used) {
  const catalog::Table& table = *context.snapshot().FindTable(rule.table);
  QueryScope& scope = NewRuleScope(context, table);
  BoundQuery query;
  std::vector<uint32_t> ids;
  for (const ScopeRelation* row : scope.relations) {
    for (const ScopeColumn& column : row->columns) {
      if (row->alias == "new" && used.contains(ids.size()) &&
          table.FindColumn(column.name)->generated)
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("rule \"{}\" cannot read generated column \"{}\" of NEW", rule.name,
                     column.name);
      query.columns.push_back({column.name, column.id});
      ids.push_back(column.id);
    }
  }
  HELIOS_TRY(NodePtr node, FilterByCondition(context, rule, ast::BooleanTestKind::kTrue, scope,
                                             AddOldAndNew(context, std::move(rows), scope, used)));
  query.node = Shape(std::move(node), ids);
  return query;
}

Result<NodePtr> RowsLeftByRules(BindContext& context, const catalog::Table& table,
                                catalog::Rule::Event event, RuleRows rows) {
  for (const catalog::Rule* rule : RulesThatFire(context, table, event)) {
    if (!rule->is_instead) continue;
    HELIOS_TRY(const RuleColumns used, ColumnsOfCondition(context, *rule));
    QueryScope& scope = NewRuleScope(context, table);
    const std::vector<uint32_t> ids = rows.node->ids;
    NodePtr node = AddOldAndNew(context, {std::move(rows.node), rows.ids, rows.set}, scope, used);
    HELIOS_TRY(node, FilterByCondition(context, *rule, ast::BooleanTestKind::kNotTrue, scope,
                                       std::move(node)));
    rows.node = Shape(std::move(node), ids);
  }
  return std::move(rows.node);
}

}  // namespace helios::sql::binder
