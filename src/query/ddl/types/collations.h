// CREATE COLLATION, and what other statements need of collations.
#pragma once

#include "common/catalog/collation.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/collation.h"

namespace helios::compute {

// Also ALTER COLLATION ... REFRESH VERSION.
Status RunCreateCollation(SessionCatalog& catalog,
                          const sql::ast::CreateCollationStatement& statement);

// What COLLATE of a definition names, for values of a type: 42804 when it has no collation.
Result<Oid> ResolveCollation(SessionCatalog& catalog, const sql::ast::NameList& names,
                             SqlType type);

// 0A000 for a column of a foreign key, or one that is referenced, whose collation is not
// deterministic: foreign keys compare bytes.
Status CheckReferenceCollation(const catalog::Snapshot& snapshot, const catalog::Column& column);
// The same for a column that gets another collation, if it refers to another or another to it.
Status CheckChangedCollation(const catalog::Snapshot& snapshot, const catalog::Table& table,
                             const catalog::Column& column);

// Of a part of the index, under which texts with different bytes may be equal. Null: none has one.
const catalog::Collation* NondeterministicCollationOf(const catalog::Snapshot& snapshot,
                                                      const catalog::Table& table,
                                                      const catalog::Index& index);
// 0A000 for an index that could not tell which texts are equal under the collation of a part.
Status CheckIndexCollations(const catalog::Snapshot& snapshot, const catalog::Table& table,
                            const catalog::Index& index);

}  // namespace helios::compute
