// What a reader of the change log gets (docs/adr/0081-changes-commit-with-their-rows.md).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/types/value.h"

namespace helios::compute {

// A position in the change log. Positions count bytes, and all databases share them.
using Lsn = uint64_t;

struct ChangedColumn {
  int16_t number = 0;  // attnum
  std::string name;
  SqlType type;
  // Of its values. A domain has those of its base type. Other types of users have their text,
  // because the type may be gone when the change is read.
  SqlType value_type;
  PhysicalType physical = PhysicalType::kInt32;
  bool is_identity = false;  // Part of the replica identity. With FULL, all columns are.
  bool is_key = false;       // Part of the primary key.
  bool is_generated = false;
  bool not_null = false;
};

// A table as it was when its rows changed. Rows of a partitioned table name their partition.
struct ChangedTable {
  Oid oid = kInvalidOid;
  std::string schema;
  std::string name;
  char replica_identity = 'd';         // As pg_class.relreplident.
  std::vector<ChangedColumn> columns;  // By number, without dropped ones.
  std::string routes;  // What its publications said then: catalog::EncodeTableRoutes.
};
// One reader gives the same pointer for as long as a table's definition stays the same.
using ChangedTablePtr = std::shared_ptr<const ChangedTable>;

struct Change {
  enum class Kind : uint8_t { kBegin, kInsert, kUpdate, kDelete, kTruncate, kMessage, kCommit };
  Kind kind = Kind::kBegin;
  Lsn lsn = 0;  // Its own. They rise from change to change. That of kCommit is `end_lsn`.

  // --- of the transaction
  uint32_t xid = 0;
  Lsn commit_lsn = 0;
  Lsn end_lsn = 0;        // Who confirms this one has the whole transaction.
  int64_t commit_us = 0;  // Since 2000-01-01 UTC.

  // --- of kInsert, kUpdate and kDelete. A row has a value for each column of `table`.
  ChangedTablePtr table;
  // Has the columns of the replica identity, and NULL for the others. Empty: the change is an
  // insert, or the table has no identity.
  std::vector<Value> old_row;
  bool changes_identity = false;  // The update has given one of these columns another value.
  std::vector<Value> new_row;
  // Positions of large values that the update has left alone: `new_row` has NULL there. With
  // REPLICA IDENTITY FULL there are none.
  std::vector<uint32_t> unchanged;

  // --- of kTruncate
  std::vector<ChangedTablePtr> tables;  // Also partitioned ones, beside their partitions.
  bool cascades = false;
  bool restarts_sequences = false;

  // --- of kMessage. One that is not transactional comes without kBegin and kCommit.
  bool is_transactional = true;
  std::string prefix;
  std::string content;
};

}  // namespace helios::compute
