// OR REPLACE of other dialects changes an object's definition, and not who may see its rows.
#pragma once

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "query/sql/ast/ast.h"

namespace helios::compute {

class QueryRunner;

// RENAME with RenameStatement::replace. Row policies and audit marks always stay; the owner stays
// with the grants. 2BP01 if a policy does not fit the new columns.
Status ReplaceRelation(QueryRunner& runner, const sql::ast::RenameStatement& statement);
// Gives each column the grants of the old column with its name.
void KeepColumnGrants(const catalog::Table& old, catalog::Table* table);
// Keeps security_invoker and security_barrier, unless the new view names them.
void KeepViewSecurity(const catalog::Table& old, catalog::Table* view);

}  // namespace helios::compute
