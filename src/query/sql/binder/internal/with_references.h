// Which table names of a statement mean a query of a WITH around it.
#pragma once

#include <string>

#include "common/base/status.h"
#include "query/sql/ast/select.h"
#include "query/sql/resolve/rules.h"

namespace helios::sql::binder {

// Whether a table name in the statement means the WITH query `name` outside of it: without a
// schema, and no WITH in between defines the name anew.
bool Mentions(const Rules& rules, const ast::Statement& statement, const std::string& name);

// Of a query that refers to itself: 42P19 unless it is a UNION whose second term does so, once, in
// a place where the rows of the round before can stand. As PostgreSQL's checkWellFormedRecursion.
Status CheckRecursion(const Rules& rules, const ast::CommonTable& table);

}  // namespace helios::sql::binder
