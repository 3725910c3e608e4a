// What ALTER TABLE may do to a table that belongs to others: a partition, a partitioned table, one
// that inherits, or one that others inherit from.
#pragma once

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// Refuses what must be done to another table of the tree: to one above, because the part comes from
// there, or to those below as well, which ONLY leaves out.
Status CheckAlterInTree(const catalog::Snapshot& snapshot, const catalog::Table& table,
                        const sql::ast::AlterTableStatement& statement);

// Whether the action does the same to the column of this name in each table below. Other actions
// reach the tables below in another form, or not at all.
bool ChangesColumnsBelow(sql::ast::AlterAction action);

}  // namespace helios::compute
