// PARTITION BY and FOR VALUES: from what statements say to what the catalog holds.
#pragma once

#include <string>

#include "query/ddl/ddl_editor.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/table.h"

namespace helios::compute {

// The key of a table whose columns are there. 42P17, 42703 and the like as PostgreSQL has them.
Result<catalog::PartitionKey> MakePartitionKey(SessionCatalog& catalog,
                                               const sql::ast::PartitionKey& definition,
                                               const catalog::Table& table);

// The bound of a new partition of `parent`, called `name`. An error if other partitions hold some
// of its rows, or if it fits the key in no way.
Result<catalog::PartitionBound> MakePartitionBound(QueryRunner& runner,
                                                   const sql::ast::PartitionBound& definition,
                                                   const catalog::Table& parent,
                                                   const std::string& name);

// Puts the partition among those of `parent`, in the order in which they are read.
Status InsertPartition(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                       const catalog::Table& partition, catalog::Table* parent);

// Bounds hold values as text: gives those of users' types the text that `after` has for them.
Status RenameInBounds(DdlEditor& editor, const TypeLookup& after);

// A unique key of a partitioned table has every column of the partition key: then it is kept true
// partition by partition. 0A000.
Status CheckUniqueInPartitions(const catalog::Table& table, const catalog::Index& index);
// The same for an exclusion constraint, which must compare these columns with `=`.
Status CheckExclusionInPartitions(const catalog::Table& table,
                                  const catalog::Constraint& constraint);

}  // namespace helios::compute
