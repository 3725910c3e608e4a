#include "query/sql/stored/shown_keys.h"

#include <optional>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/binder/internal/target_list.h"

namespace helios::sql::binder {

namespace {

std::string NameOf(const ast::TargetItem& target) {
  return target.name.empty() ? TargetName(*target.expr) : target.name;
}

// The position of the output column that a key names or counts; none: the key is an expression.
std::optional<size_t> FindTarget(const ast::SelectStatement& select, const ast::Expr& key) {
  const auto* constant = ast::TryAs<ast::Constant>(&key);
  if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kInteger) {
    const auto position = static_cast<size_t>(constant->int_value) - 1;
    if (position < select.targets.size()) return position;
  }
  const auto* column = ast::TryAs<ast::ColumnRef>(&key);
  if (column == nullptr || column->star || column->names.size() != 1) return std::nullopt;
  for (size_t i = 0; i < select.targets.size(); ++i) {
    if (NameOf(select.targets[i]) == column->names[0]) return i;
  }
  return std::nullopt;
}

void ShowKey(const ast::SelectStatement& select, ast::ExprPtr* key) {
  if (*key == nullptr) return;
  const std::optional<size_t> position = FindTarget(select, **key);
  if (!position.has_value()) return;
  *key = ast::Clone(*select.targets[*position].expr);
  const auto* constant = ast::TryAs<ast::Constant>(key->get());
  if (constant == nullptr || constant->constant_kind != ast::ConstantKind::kInteger) return;
  // A bare number would be a position.
  auto cast = std::make_unique<ast::Cast>();
  cast->type.names = {"pg_catalog", "int4"};
  cast->operand = std::move(*key);
  *key = std::move(cast);
}

void ShowGroups(const ast::SelectStatement& select, std::vector<ast::GroupingItem>& items) {
  for (ast::GroupingItem& item : items) {
    ShowKey(select, &item.expr);
    ShowGroups(select, item.items);
  }
}

const ast::SelectStatement& FirstArm(const ast::SelectStatement& select) {
  const ast::SelectStatement* arm = &select;
  while (arm->left != nullptr) arm = arm->left.get();
  return *arm;
}

// Each query of a view's UNION is shown with the names of the first.
void NameArm(const ast::SelectStatement& first, ast::SelectStatement& arm) {
  if (arm.left != nullptr) NameArm(first, *arm.left);
  if (arm.right != nullptr) NameArm(first, *arm.right);
  if (arm.targets.size() != first.targets.size()) return;
  for (size_t i = 0; i < arm.targets.size(); ++i) {
    const std::string name = NameOf(first.targets[i]);
    if (name != "?column?" && NameOf(arm.targets[i]) != name) arm.targets[i].name = name;
  }
}

}  // namespace

void ShowKeys(ast::Statement& query) {
  VisitSelects(query, [&query](ast::SelectStatement& select) {
    if (select.op == ast::SetOperation::kNone) {
      for (ast::ExprPtr& key : select.distinct_on) ShowKey(select, &key);
      ShowGroups(select, select.group_by);
      for (ast::SortItem& item : select.order_by) ShowKey(select, &item.expr);
      return;
    }
    const ast::SelectStatement& first = FirstArm(select);
    if (&select == &query) NameArm(first, select);
    for (ast::SortItem& item : select.order_by) {
      const std::optional<size_t> position = FindTarget(first, *item.expr);
      if (!position.has_value()) continue;
      auto number = std::make_unique<ast::Constant>();
      number->constant_kind = ast::ConstantKind::kInteger;
      number->int_value = static_cast<int32_t>(*position) + 1;
      item.expr = std::move(number);
    }
  });
}

void NameOutput(const std::vector<std::string>& names, ast::Statement& query) {
  auto* select = ast::TryAs<ast::SelectStatement>(&query);
  if (select == nullptr) return;
  if (select->left != nullptr) NameOutput(names, *select->left);
  if (select->right != nullptr) NameOutput(names, *select->right);
  if (select->targets.size() != names.size()) return;
  for (size_t i = 0; i < names.size(); ++i) {
    if (NameOf(select->targets[i]) != names[i]) select->targets[i].name = names[i];
  }
}

}  // namespace helios::sql::binder
