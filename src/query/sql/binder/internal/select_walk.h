#pragma once

#include <functional>

#include "query/sql/ast/select.h"

namespace helios::sql::binder {

// Visits every SELECT of the statement: those in FROM and WITH, of set operations, and sub-selects.
// None is visited twice.
using SelectVisitor = std::function<void(ast::SelectStatement&)>;
void VisitSelects(ast::Statement& query, const SelectVisitor& visit);
void VisitSelects(ast::Expr& root, const SelectVisitor& visit);

// Visits the items in FROM of this one SELECT, each join after its sides. `visit` may replace one.
void VisitFromItems(ast::SelectStatement& select, const std::function<void(ast::FromPtr&)>& visit);

}  // namespace helios::sql::binder
