// What CREATE TABLE and ALTER TABLE do otherwise for foreign tables.
#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// Makes a new table, which has no columns yet, a foreign one.
Status MakeForeign(SessionCatalog& catalog, const sql::ast::CreateTableStatement& statement,
                   catalog::Table* table);

// Changes the options of a column, or those of the table if `column` is empty. 42809 unless the
// table is foreign.
Status ChangeOptionsOfForeign(SessionCatalog& catalog, const std::string& column,
                              const std::vector<sql::ast::Option>& changes, catalog::Table* table);

// 0A000 for a constraint that needs an index or looks at another table, if the table is foreign.
Status CheckForeignConstraint(const catalog::Table& table, const sql::ast::Constraint& constraint);

// Refuses the commands that a foreign table cannot have done to it. Requires: it is one.
Status CheckForeignAlter(const sql::ast::AlterTableStatement& statement,
                         const catalog::Table& table);

}  // namespace helios::compute
