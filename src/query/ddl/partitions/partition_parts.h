// What a partition takes over from the table above it: indexes, keys, checks and triggers.
#pragma once

#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/table.h"

namespace helios::compute {

// The primary key, unique constraints and foreign keys of a table as CREATE TABLE writes them.
// Foreign keys keep their names.
std::vector<sql::ast::Constraint> KeysAsWritten(const catalog::Snapshot& snapshot,
                                                const catalog::Table& table);

// Gives the partitions of a table whatever they lack of it, and theirs in turn. Indexes, keys and
// checks are built and checked against the rows that are there.
Status CompletePartitions(QueryRunner& runner, Oid table);
// The same for one partition.
Status CompletePartition(QueryRunner& runner, Oid table, Oid partition);

// Whether the partition's index `own` can stand for the index `wanted` of the table above it.
bool IsSameIndex(const catalog::Table& above, const catalog::Index& wanted,
                 const catalog::Table& partition, const catalog::Index& own);

// Gives the partitions the row triggers of `table` in place of those that they had of `before`.
Status FollowTriggers(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& before,
                      const catalog::Table& table);

// The partition's foreign key that stands for one of the table above it; null: it has none.
const catalog::Constraint* FindReference(const catalog::Table& above,
                                         const catalog::Constraint& wanted,
                                         const catalog::Table& partition);

// Whether the constraint came from the table above.
bool IsInherited(const catalog::Snapshot& snapshot, const catalog::Table& partition,
                 const catalog::Constraint& constraint);

// A primary key, unique constraint or foreign key as a statement would say it.
sql::ast::Constraint KeyAsWritten(const catalog::Snapshot& snapshot, const catalog::Table& table,
                                  const catalog::Constraint& constraint);

}  // namespace helios::compute
