#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "query/exec/internal/write/row_locker.h"
#include "query/sql/plan/partitioned_parent.h"

namespace helios::exec {

// Looks up the rows that one foreign key refers to, in the table or in its partitions.
//
// The look-up locks the parent with KeyShare before it searches. Whoever deletes a parent, or
// changes its key, holds the Update lock on it. So no child can appear while its parent goes.
//
// Thread safety: none.
class ParentLookup {
 public:
  ParentLookup(QueryState& query, const plan::ReferenceTarget& reference);

  // The parts of the referenced key, as Find takes them.
  const std::vector<KeyColumn>& parts() const { return parts_; }
  // Which of the keys have a row. Keys in ascending order let transactions lock in one order.
  Status Find(std::span<const std::string> keys, std::vector<bool>* found);

 private:
  // A table that holds parents.
  struct Holder {
    std::shared_ptr<const hidb::TableLayout> layout;
    std::shared_ptr<const hidb::IndexLayout> index;  // Null: the primary key.
    RowLocker locker;
  };

  Status FindIn(Holder& holder, std::span<const std::string> keys, std::vector<bool>* found);
  Status FindByIndex(Holder& holder, std::span<const std::string> keys, std::vector<bool>* found);
  // With PERIOD: whether parents cover the range that ends the key. They are locked against
  // updates.
  Result<bool> FindCover(Holder& holder, std::string_view key);
  // The ranges that overlap `period`, of the parents whose keys begin so, and their rows.
  Result<std::string> ReadPeriods(const Holder& holder, const std::string& prefix,
                                  std::string_view period, std::vector<std::string>* row_keys);
  Status LockAll(Holder& holder, std::span<const std::string> row_keys, std::vector<bool>* present);
  Result<bool> Lock(Holder& holder, const std::string& row_key);
  Result<Holder*> HolderOf(uint32_t leaf);
  // The leaf of each key; kNone: no partition takes it.
  Status Route(std::span<const std::string> keys, std::vector<uint32_t>* leaves) const;

  QueryState& query_;
  const plan::ReferenceTarget& reference_;
  const plan::PartitionedParent* const partitions_;  // Null: there are none.
  const std::vector<KeyColumn> parts_;
  std::vector<std::unique_ptr<Holder>> holders_;  // The table, or by leaf; null: not needed yet.
};

}  // namespace helios::exec
