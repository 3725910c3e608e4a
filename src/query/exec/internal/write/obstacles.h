#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/exec/internal/write/table_writer.h"

namespace helios::exec {

// The rows that stand in the way of new ones, by whichever unique constraint.
//
// Thread safety: none.
class Obstacles {
 public:
  // `target` outlives it.
  explicit Obstacles(const sql::plan::WriteTarget& target);

  // -1 for the primary key, then the unique indexes. MySQL asks them in this order.
  const std::vector<int32_t>& constraints() const { return constraints_; }

  // Looks for what is in the way of the rows, and locks it. Keys that are free are locked too.
  Status Find(TableWriter& writer, const Chunk& rows, hidb::RowLockMode mode);
  // How many of the rows, from the first on, have nothing to do with each other: they can be
  // written at once. Requires: Find had at least one row.
  size_t CountApart() const;
  // For each of the first `count` rows what the first of its constraints finds; empty: nothing.
  std::vector<std::string> FirstOf(size_t count) const;
  // All that is in the way of the first `count` rows.
  std::vector<std::string> AllOf(size_t count) const;

 private:
  std::vector<int32_t> constraints_;
  // By constraint and row.
  std::vector<std::vector<std::string>> holders_, keys_;
};

}  // namespace helios::exec
