#include "dialect/pg/functions/plain_columns.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "query/sql/ast/ast.h"
#include "query/sql/ast/util.h"
#include "query/sql/output_name.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

// The columns in the tree that are not inside a sub-select.
template <typename Tree>
void CollectColumns(Tree& tree, std::vector<ast::ColumnRef*>* columns) {
  ast::WalkExprs(tree, [columns](ast::Expr& part) {
    if (auto* const subquery = ast::TryAs<ast::Subquery>(&part)) {
      if (subquery->left != nullptr) CollectColumns(*subquery->left, columns);
      return ast::WalkStep::kSkip;
    }
    auto* const column = ast::TryAs<ast::ColumnRef>(&part);
    if (column != nullptr && !column->star && column->names.size() == 2) columns->push_back(column);
    return ast::WalkStep::kDescend;
  });
}

// Whether the name by itself would mean an item of the select list that is something else.
bool IsHiddenByItem(const ast::SelectStatement& query, const ast::Expr& key) {
  const auto* const column = ast::TryAs<ast::ColumnRef>(&key);
  return column != nullptr &&
         std::ranges::any_of(query.targets, [column](const ast::TargetItem& item) {
           const auto* const shown = ast::TryAs<ast::ColumnRef>(item.expr.get());
           if (shown != nullptr && shown->names == column->names) return false;
           return (item.name.empty() ? sql::OutputNameOf(*item.expr).value_or("") : item.name) ==
                  column->names.back();
         });
}

}  // namespace

void UnqualifyColumns(ast::SelectStatement* query) {
  if (query->from.size() != 1 || query->from[0]->kind == ast::FromKind::kJoin) return;
  std::vector<ast::FromPtr> from = std::exchange(query->from, {});
  std::unique_ptr<ast::WithClause> with = std::move(query->with);
  std::vector<ast::ColumnRef*> columns;
  CollectColumns(*query, &columns);
  query->from = std::move(from);
  query->with = std::move(with);
  const auto keep_if_hidden = [&](const ast::ExprPtr& key) {
    if (IsHiddenByItem(*query, *key)) std::erase(columns, key.get());
  };
  for (const ast::SortItem& item : query->order_by) keep_if_hidden(item.expr);
  std::ranges::for_each(query->distinct_on, keep_if_hidden);
  for (ast::ColumnRef* const column : columns) column->names.erase(column->names.begin());
}

}  // namespace helios::compute
