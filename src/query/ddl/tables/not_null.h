// NOT NULL as a constraint with a name, which it is in PostgreSQL 18. The column keeps all of it.
#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

inline constexpr auto kNotNullConstraint = static_cast<catalog::ConstraintKind>('n');

inline bool HasNotNull(const catalog::Column& column) {
  return column.not_null || column.refuses_new_nulls;
}

// Requires: HasNotNull.
catalog::Constraint NotNullOf(const catalog::Table& table, const catalog::Column& column);
// The table and the column whose constraint has this OID. Null: there is none.
std::pair<const catalog::Table*, const catalog::Column*> FindNotNull(
    const catalog::Snapshot& snapshot, Oid oid);
// The same by name. At version 15, only names count that somebody has given.
const catalog::Column* FindNotNull(SessionCatalog& catalog, const catalog::Table& table,
                                   const std::string& name);

// Turns ADD, DROP and VALIDATE of such constraints into commands about their columns.
void NameNotNullColumns(SessionCatalog& catalog, const catalog::Table& table,
                        sql::ast::AlterTableStatement* statement);

}  // namespace helios::compute
