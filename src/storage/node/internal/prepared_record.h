#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "storage/txn/lock_table.h"
#include "storage_api/groups.h"
#include "storage_api/prepared.h"
#include "storage_api/read_set.h"
#include "storage_api/write_set.h"

namespace helios::storage {

// What a branch of a transaction over several groups has besides.
struct PreparedBranch {
  hidb::GroupId decider = 0;
  std::vector<hidb::GroupId> branches;  // The groups that prepared.
  std::vector<hidb::SpaceId> dropped_spaces;
  std::vector<hidb::DroppedColumn> dropped_columns;
};

// What is stored of a prepared transaction beside its writes (docs/formats/prepared.md).
struct PreparedRecord {
  std::string gid;
  std::string note;
  uint64_t owner = 0;  // Of its locks.
  std::vector<txn::LockTable::HeldLock> locks;
  std::shared_ptr<hidb::ReadSet> reads;         // Null: the transaction is not serializable.
  std::optional<PreparedBranch> branch;         // Absent: a client prepared it, and ends it.
  std::vector<hidb::GroupId> decides_for = {};  // Of one that a client ends: groups with branches.
};

// With the writes that are buffered, and where the staged ones are.
std::string EncodePrepared(const PreparedRecord& record, const hidb::WriteSet& writes);
// The writes come as those of one command. Requires: `writes` is empty. XX001, or 53200 from the
// tracker of the writes.
Result<PreparedRecord> DecodePrepared(std::string_view bytes, hidb::WriteSet* writes);
// Its gid and note alone.
Result<PreparedRecord> DecodePreparedName(std::string_view bytes);

// The part of a record that lists locks, in the order in which they were granted.
void AppendLocks(const std::vector<txn::LockTable::HeldLock>& locks, std::string* bytes);
Status ReadLocks(ByteReader* from, std::vector<txn::LockTable::HeldLock>* locks);

}  // namespace helios::storage
