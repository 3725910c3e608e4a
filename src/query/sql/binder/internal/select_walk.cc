#include "query/sql/binder/internal/select_walk.h"

#include "query/sql/ast/util.h"

namespace helios::sql::binder {

namespace {

std::span<ast::CommonTable> TablesOf(ast::Statement& statement) {
  auto* const select = ast::TryAs<ast::SelectStatement>(&statement);
  auto* const with = select != nullptr ? &select->with : PartsOf(statement).with;
  if (with == nullptr || *with == nullptr) return {};
  return (*with)->tables;
}

void VisitFrom(ast::Statement& statement, const SelectVisitor& visit);

void VisitFrom(ast::FromItem& item, const SelectVisitor& visit) {
  if (auto* query = ast::TryAs<ast::FromSubquery>(&item)) VisitFrom(*query->query, visit);
  if (auto* join = ast::TryAs<ast::FromJoin>(&item)) {
    VisitFrom(*join->left, visit);
    VisitFrom(*join->right, visit);
  }
}

void VisitFrom(ast::Statement& statement, const SelectVisitor& visit) {
  auto* select = ast::TryAs<ast::SelectStatement>(&statement);
  if (select == nullptr) {
    const WriteParts write = PartsOf(statement);
    for (ast::CommonTable& table : TablesOf(statement)) VisitFrom(*table.query, visit);
    for (const ast::FromPtr& item : write.from) VisitFrom(*item, visit);
    auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
    if (insert != nullptr && insert->source != nullptr) VisitFrom(*insert->source, visit);
    return;
  }
  visit(*select);
  if (select->with != nullptr) {
    for (ast::CommonTable& table : select->with->tables) VisitFrom(*table.query, visit);
  }
  if (select->left != nullptr) VisitFrom(*select->left, visit);
  if (select->right != nullptr) VisitFrom(*select->right, visit);
  for (const ast::FromPtr& item : select->from) VisitFrom(*item, visit);
}

void VisitItem(ast::FromPtr& item, const std::function<void(ast::FromPtr&)>& visit) {
  if (auto* join = ast::TryAs<ast::FromJoin>(item.get())) {
    VisitItem(join->left, visit);
    VisitItem(join->right, visit);
  }
  visit(item);
}

}  // namespace

void VisitFromItems(ast::SelectStatement& select, const std::function<void(ast::FromPtr&)>& visit) {
  for (ast::FromPtr& item : select.from) VisitItem(item, visit);
}

void VisitSelects(ast::Expr& root, const SelectVisitor& visit) {
  ast::WalkExprs(root, [&](ast::Expr& expr) {
    if (auto* subquery = ast::TryAs<ast::Subquery>(&expr)) VisitFrom(*subquery->query, visit);
    return ast::WalkStep::kDescend;
  });
}

void VisitSelects(ast::Statement& query, const SelectVisitor& visit) {
  VisitFrom(query, visit);
  ast::WalkExprs(query, [&](ast::Expr& expr) {
    if (auto* subquery = ast::TryAs<ast::Subquery>(&expr)) VisitFrom(*subquery->query, visit);
    return ast::WalkStep::kDescend;
  });
}

WriteParts PartsOf(ast::Statement& statement) {
  WriteParts parts;
  const auto take = [&parts](auto& write, std::span<ast::FromPtr> from) {
    parts = {&write.relation, &write.alias, &write.with, &write.returning, from, {}, {}};
  };
  const auto add = [&parts](std::vector<ast::AssignmentTarget>& columns) {
    for (ast::AssignmentTarget& column : columns) parts.columns.push_back(&column);
  };
  const auto add_set = [&add](std::vector<ast::Assignment>& list) {
    for (ast::Assignment& assignment : list) add(assignment.targets);
  };
  if (auto* insert = ast::TryAs<ast::InsertStatement>(&statement)) {
    take(*insert, {});
    add(insert->columns);
    if (insert->on_conflict == nullptr) return parts;
    add_set(insert->on_conflict->assignments);
    parts.conflict_keys = insert->on_conflict->elements;
  } else if (auto* update = ast::TryAs<ast::UpdateStatement>(&statement)) {
    take(*update, update->from);
    add_set(update->assignments);
  } else if (auto* deletion = ast::TryAs<ast::DeleteStatement>(&statement)) {
    take(*deletion, deletion->using_items);
  } else if (auto* merge = ast::TryAs<ast::MergeStatement>(&statement)) {
    take(*merge, {&merge->source, 1});
    for (ast::MergeWhen& when : merge->whens) {
      add(when.columns);
      add_set(when.assignments);
    }
  }
  return parts;
}

void VisitFromItems(const WriteParts& write, const std::function<void(ast::FromPtr&)>& visit) {
  for (ast::FromPtr& item : write.from) VisitItem(item, visit);
}

void VisitWrites(ast::Expr& root, const std::function<void(ast::Statement&)>& visit) {
  auto* const subquery = ast::TryAs<ast::Subquery>(&root);
  if (subquery == nullptr) return;
  if (subquery->query->kind != ast::StatementKind::kSelect) visit(*subquery->query);
  for (ast::CommonTable& table : TablesOf(*subquery->query)) {
    if (table.query->kind != ast::StatementKind::kSelect) visit(*table.query);
  }
}

}  // namespace helios::sql::binder
