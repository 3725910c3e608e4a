#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/txn/lock_table.h"
#include "storage_api/groups.h"

namespace helios::storage {

// What a leader leaves to its successor (docs/formats/prepared.md#switchover).
struct SwitchoverRecord {
  struct Transaction {
    TxnId id;
    uint64_t owner = 0;
    hidb::GroupId committing_group = 0;  // As in RemoteCommits.
    std::vector<txn::LockTable::HeldLock> locks;
    std::vector<Timestamp> staged;
  };
  uint64_t term = 0;
  TxnId first_txn;  // As in hidb::LeaderState.
  Timestamp oldest_snapshot = kTimestampMax;
  std::vector<Transaction> transactions;
  std::vector<hidb::SpaceId> temporary_spaces;
  std::string note;
};

std::string EncodeSwitchover(const SwitchoverRecord& record);
// XX001.
Result<SwitchoverRecord> DecodeSwitchover(std::string_view bytes);

}  // namespace helios::storage
