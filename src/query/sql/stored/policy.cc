#include "query/sql/stored/policy.h"

#include <algorithm>
#include <unordered_set>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/definition/define.h"
#include "query/sql/definition/expand.h"
#include "query/sql/name_rights.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql {

namespace {
using binder::Temporarily;

// SELECT condition FROM schema.table
ast::StatementPtr QueryOver(ast::ExprPtr condition, const catalog::Table& table,
                            const catalog::Snapshot& snapshot) {
  auto query = std::make_unique<ast::SelectStatement>();
  ast::TargetItem& target = query->targets.emplace_back();
  target.expr = std::move(condition);
  auto from = std::make_unique<ast::FromTable>();
  if (const catalog::Schema* schema = snapshot.FindSchema(table.schema)) {
    from->relation.schema = schema->name;
  }
  from->relation.name = table.name;
  query->from.push_back(std::move(from));
  return query;
}

// The columns that stand outside of sub-selects.
std::unordered_set<const ast::ColumnRef*> OwnColumns(const ast::Expr& root) {
  std::unordered_set<const ast::ColumnRef*> own;
  ast::WalkExprs(root, [&own](const ast::Expr& expr) {
    if (const auto* column = ast::TryAs<ast::ColumnRef>(&expr)) own.insert(column);
    const auto* subquery = ast::TryAs<ast::Subquery>(&expr);
    if (subquery == nullptr) return ast::WalkStep::kDescend;
    if (subquery->left != nullptr) own.merge(OwnColumns(*subquery->left));
    return ast::WalkStep::kSkip;
  });
  return own;
}

}  // namespace

Result<catalog::Definition> BindPolicy(const ast::Expr& expr, const catalog::Table& table,
                                       PlannerContext& context) {
  // What other policies hide is no matter of this one's definition.
  const Temporarily role(context.role, Oid{catalog::kBootstrapRole});
  ast::ExprPtr root = ast::Clone(expr);
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binder::QueryScope scope;
  scope.clause = binder::Clause::kPolicy;
  const std::vector<TableColumn> columns = LiveColumnsOf(table);
  binder::ScopeRelation* row = binder::AddDefinitionRelation(binding, scope, table.name, columns);
  row->table = table.oid;
  if (const catalog::Schema* schema = context.snapshot->FindSchema(table.schema)) {
    row->schema = schema->name;
  }
  row->catalog_table = &table;
  Result<expr::ExprPtr> found = binder::BindExpr(binding, *root, scope);
  if (!found.ok()) return RefuseClosed(std::move(found).status(), context);
  HELIOS_TRY(RequireNames(scratch.privileges, context));
  expr::ExprPtr bound = std::move(found).value();
  HELIOS_TRY(bound, binding.types().CoerceBoolean(std::move(bound), "POLICY"));
  if (definition::Expand(binding.recorded(), &root)) return BindPolicy(*root, table, context);
  return definition::Define(std::move(root), binding, {.own_rows = scope.relations});
}

Result<ast::StatementPtr> QueryOfPolicy(const std::string& sql, const catalog::Table& table,
                                        const catalog::Snapshot& snapshot) {
  HELIOS_TRY(ast::ExprPtr condition, ParseExpression(sql));
  for (const ast::ColumnRef* column : OwnColumns(*condition)) {
    // The tree is our own: it is found by a walk that only looks.
    ast::NameList& names = const_cast<ast::ColumnRef*>(column)->names;
    if (names.size() == 1 && !column->star) names.insert(names.begin(), table.name);
  }
  return QueryOver(std::move(condition), table, snapshot);
}

std::string ConditionOf(ast::SelectStatement& query, const DeparseOptions& options) {
  ast::Expr& condition = *query.targets[0].expr;
  binder::DropQualifiers(condition);
  return Deparse(condition, options);
}

}  // namespace helios::sql
