// Tables that become partitions and cease to be.
#pragma once

#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

class SessionParts;

// The table that PARTITION OF names, locked against everybody else. 42P17 when it is not
// partitioned.
Result<Oid> TakeParent(SessionCatalog& catalog, sql::ast::RelationName name);

// 42809 when just one of both is temporary. `verb`: what the statement does, for the message.
Status CheckPersistence(std::string_view verb, const catalog::Table& parent,
                        const catalog::Table& partition);

// 42804 or 42P21 unless the table has a column like this one, of a table that it is to follow.
Status CheckChildColumn(SessionCatalog& catalog, const catalog::Table& table,
                        const catalog::Column& above);

// 23514 when the default partition of `parent` holds rows that belong to the new partition.
Status CheckDefaultPartition(QueryRunner& runner, const catalog::Table& parent,
                             const catalog::Table& partition, const catalog::PartitionBound& bound);

// ALTER TABLE ... ATTACH PARTITION and DETACH PARTITION, the table being locked.
Status AttachPartition(QueryRunner& runner, Oid parent, const sql::ast::AlterCommand& command);
Status DetachPartition(QueryRunner& runner, Oid parent, const sql::ast::AlterCommand& command);
// The lock that either takes on the partitioned table.
hidb::TableLockMode LockOfPartitionCommand(const catalog::Snapshot& snapshot,
                                           const catalog::Table& parent,
                                           const sql::ast::AlterCommand& command);
// DETACH PARTITION ... CONCURRENTLY: keeps nobody out, and ends when nobody uses the partition
// through its former parent any more. Ends and begins transactions of the session.
Status DetachOnline(SessionParts& session, const sql::ast::AlterTableStatement& statement);

// ALTER INDEX ... ATTACH PARTITION
Status AttachIndex(SessionCatalog& catalog, const catalog::Object& index,
                   const sql::ast::AlterCommand& command);

// Makes ADD COLUMN of a table one for those that follow it: keys, checks and the sequence stay with
// the table.
Status AdaptColumn(const catalog::Table& above, sql::ast::ColumnDefinition* definition);

// Does to the partitions what a statement has done to a partitioned table, which was `before`.
Status AlterPartitions(QueryRunner& runner, const sql::ast::AlterTableStatement& statement,
                       const catalog::Table& before);

}  // namespace helios::compute
