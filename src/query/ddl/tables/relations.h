// What statements about tables, views, indexes and sequences share.
#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/ast.h"

namespace helios::compute {

// A dotted name as a relation's, without its last `skip` parts. Requires: it has more.
sql::ast::RelationName RelationOf(const sql::ast::NameList& names, size_t skip = 0);

// The relation whose name, column or constraint a statement changes, if the current role owns it:
// 42809 if it is not of the type that the statement says. Null, with a notice: there is none, and
// IF EXISTS allows that.
Result<const catalog::Object*> FindRenamed(SessionCatalog& catalog,
                                           const sql::ast::RenameStatement& statement,
                                           sql::ast::ObjectType type);
// Keeps others from the relation, or from the table of an index.
Status LockRenamed(SessionCatalog& catalog, const catalog::Object& relation);

// The column that the name means to the session's dialect; null: there is none.
const catalog::Column* FindWrittenColumn(SessionCatalog& catalog, const catalog::Table& table,
                                         std::string_view name);

}  // namespace helios::compute
