#include "query/sql/binder/internal/rule_action.h"

#include "query/sql/ast/dml.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/tree.h"

namespace helios::sql::binder {

namespace {

// The row of VALUES becomes a select list. Columns that get their DEFAULT are left out.
void SelectValues(ast::SelectStatement& select, std::vector<ast::AssignmentTarget>* columns) {
  if (select.values.empty()) return;
  for (ast::ExprPtr& value : select.values.front()) {
    if (value->kind == ast::ExprKind::kDefault && columns != nullptr &&
        select.targets.size() < columns->size()) {
      columns->erase(columns->begin() + std::ssize(select.targets));
    } else {
      select.targets.emplace_back().expr = std::move(value);
    }
  }
  select.values.clear();
}

std::vector<ast::FromPtr>& FromListOf(ast::Statement& action) {
  if (auto* update = ast::TryAs<ast::UpdateStatement>(&action)) return update->from;
  if (auto* deletion = ast::TryAs<ast::DeleteStatement>(&action)) return deletion->using_items;
  if (auto* select = ast::TryAs<ast::SelectStatement>(&action)) {
    SelectValues(*select, nullptr);
    return select->from;
  }
  auto& insert = ast::As<ast::InsertStatement>(action);
  if (insert.source == nullptr) insert.source = std::make_unique<ast::SelectStatement>();
  SelectValues(*insert.source, &insert.columns);
  return insert.source->from;
}

}  // namespace

std::string RuleRowsName(int depth) { return fmt::format("(rule {})", depth); }
std::string RuleColumnName(size_t position) { return fmt::format("({})", position); }

RuleColumns JoinWithRuleRows(const catalog::Snapshot& snapshot, const catalog::Table& table,
                             int depth, ast::Statement& action) {
  RuleColumns used;
  ast::ReplaceExprs(action, [&](ast::Expr& expr) -> ast::ExprPtr {
    auto row = std::make_unique<ast::Row>();
    for (const size_t position : ColumnsMeant(expr, table)) {
      used.insert(position);
      auto column = std::make_unique<ast::ColumnRef>();
      column->names = {RuleRowsName(depth), RuleColumnName(position)};
      row->fields.push_back(std::move(column));
    }
    if (row->fields.empty()) return nullptr;
    if (expr.binding.part != definition::kWholeRow) return std::move(row->fields.front());
    auto cast = std::make_unique<ast::Cast>();
    cast->type.names = {snapshot.FindSchema(table.schema)->name, table.name};
    cast->operand = std::move(row);
    return cast;
  });
  auto rows = std::make_unique<ast::FromTable>();
  rows->relation.name = RuleRowsName(depth);
  std::vector<ast::FromPtr>& from = FromListOf(action);
  from.insert(from.begin(), std::move(rows));
  return used;
}

}  // namespace helios::sql::binder
