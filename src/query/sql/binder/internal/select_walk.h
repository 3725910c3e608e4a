#pragma once

#include <functional>
#include <span>

#include "query/sql/ast/dml.h"
#include "query/sql/ast/select.h"

namespace helios::sql::binder {

// Visits every SELECT of the statement: those in FROM and WITH, of set operations, and sub-selects.
// None is visited twice.
using SelectVisitor = std::function<void(ast::SelectStatement&)>;
void VisitSelects(ast::Statement& query, const SelectVisitor& visit);
void VisitSelects(ast::Expr& root, const SelectVisitor& visit);

// Visits the items in FROM of this one SELECT, each join after its sides. `visit` may replace one.
void VisitFromItems(ast::SelectStatement& select, const std::function<void(ast::FromPtr&)>& visit);

// The parts of INSERT, UPDATE, DELETE or MERGE.
struct WriteParts {
  ast::RelationName* relation = nullptr;  // Null: the statement is none of these.
  std::unique_ptr<ast::Alias>* alias = nullptr;
  std::unique_ptr<ast::WithClause>* with = nullptr;
  std::vector<ast::TargetItem>* returning = nullptr;
  std::span<ast::FromPtr> from;
  std::vector<ast::AssignmentTarget*> columns;  // Those of the target that get values.
  std::span<ast::IndexElement> conflict_keys;
};
WriteParts PartsOf(ast::Statement& statement);
void VisitFromItems(const WriteParts& write, const std::function<void(ast::FromPtr&)>& visit);

// Visits the statements that write in a definition: its own, and those of its WITH.
void VisitWrites(ast::Expr& root, const std::function<void(ast::Statement&)>& visit);

}  // namespace helios::sql::binder
