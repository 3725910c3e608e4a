// INSERT, UPDATE, DELETE and COPY on foreign tables.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/triggers.h"

namespace helios::exec {

// Sends changes of rows to the server of a foreign table, in batches, and calls the table's row
// triggers. Constraints are the server's to check.
//
// Each call leaves in `written` as many rows as the server has changed. They have the table's
// columns, as the server has them now, only with `returns`.
//
// Thread safety: none.
class ForeignWriter {
 public:
  // `role`: as plan::ForeignRead::role.
  ForeignWriter(QueryState& query, const plan::WriteTarget& target, Oid role, bool returns);

  Status Insert(Chunk rows, bool skips_conflicts, Chunk* written);
  // An UPDATE of the columns `set`, which sends those in `sent`; without `new_rows` a DELETE.
  // Columns of `old_rows` behind the row key follow the table's in `written`.
  Status Change(Chunk old_rows, std::vector<std::string> keys, Chunk* new_rows,
                const SetColumns& set, std::span<const uint32_t> sent, Chunk* written);

 private:
  Chunk NoRows() const;
  size_t BatchRows(const Chunk* rows, size_t first, size_t end, size_t width) const;
  // Returns how many rows the server has changed.
  Result<uint64_t> Send(const std::string& sql, std::span<const Value> parameters, size_t row_count,
                        Chunk* written);

  QueryState& query_;
  const plan::WriteTarget& target_;
  const Oid role_;
  const bool returns_;
  RowTriggers triggers_;
};

// Requires: the node writes a foreign table.
OperatorPtr MakeForeignWrite(QueryState& query, const plan::InsertNode& node, OperatorPtr child);
OperatorPtr MakeForeignWrite(QueryState& query, const plan::UpdateNode& node, OperatorPtr child);
OperatorPtr MakeForeignWrite(QueryState& query, const plan::DeleteNode& node, OperatorPtr child);

// 0A000 where the statement runs without a session.
Result<ForeignAccess*> ForeignAccessOf(const QueryState& query);

}  // namespace helios::exec
