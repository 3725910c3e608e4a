// Tables that inherit from others: INHERITS, and ALTER TABLE on a table and those below it.
#pragma once

#include <string>
#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// --- parents

// A table to inherit from, its columns kept as they are until the transaction ends. No editor may
// be at work.
Result<const catalog::Table*> LockParent(SessionCatalog& catalog,
                                         const sql::ast::RelationName& name);
// All that INHERITS names. None for a partition.
Result<std::vector<Oid>> TakeInherited(SessionCatalog& catalog,
                                       const sql::ast::CreateTableStatement& statement);

// ALTER TABLE ... INHERIT and NO INHERIT. Changes `table`, which the caller puts into the catalog.
Status ChangeParents(SessionCatalog& catalog, const sql::ast::AlterCommand& command,
                     catalog::Table* table);
// Makes the table's own what no parent has any more. Returns whether there was any.
bool TakeOver(const catalog::Snapshot& snapshot, catalog::Table* table);

// --- ALTER TABLE (inherited_alter.cc)

// Locks all tables below one that is locked. No editor may be at work.
Status LockChildTables(SessionCatalog& catalog, Oid table,
                       hidb::TableLockMode mode = hidb::TableLockMode::kAccessExclusive);
// Locks what the commands need besides the table itself.
Status LockRelatives(SessionCatalog& catalog, Oid table,
                     const sql::ast::AlterTableStatement& statement);

// Does to the tables below what a statement has done to a table, which was `before`.
Status AlterChildTables(QueryRunner& runner, const sql::ast::AlterTableStatement& statement,
                        const catalog::Table& before);

// The table and all below it, whose column gets another name. 42P16 when one of them has the column
// from a table besides these.
Result<std::vector<Oid>> FindRenamedTables(const catalog::Snapshot& snapshot,
                                           const catalog::Table& table, const std::string& column);

}  // namespace helios::compute
