// Reads and writes the records of the change log's spaces, outside any session's transaction.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/session/changes/change.h"
#include "storage_api/storage_service.h"
#include "storage_api/write_set.h"

namespace helios::compute {

struct EngineCore;

struct LogRecord {
  std::string key;
  std::string bytes;
};
// The first records of a range: as many as fit a chunk. None: it has none.
Result<std::vector<LogRecord>> ReadLogRecords(hidb::StorageService& storage, hidb::SpaceId space,
                                              hidb::KeyRange range, Timestamp snapshot);
// No transaction that ends up to here can be read any more.
Result<Lsn> ReadLogFloor(hidb::StorageService& storage, Timestamp snapshot);
Result<Lsn> ReadLogEnd(hidb::StorageService& storage, Timestamp snapshot);

// A transaction of its own. It takes no locks: see slot_locks.h for who writes what.
//
// Thread safety: none.
class LogCommit {
 public:
  explicit LogCommit(EngineCore& core);
  ~LogCommit();
  LogCommit(const LogCommit&) = delete;

  TxnId txn() const { return txn_; }
  Status Put(hidb::SpaceId space, std::string_view key, std::string bytes);
  Status Delete(hidb::SpaceId space, std::string_view key);
  // Durable on return, as are all commits that were visible before.
  Status Finish();

 private:
  hidb::StorageService& storage_;
  const TxnId txn_;
  hidb::WriteSet writes_;
  bool is_finished_ = false;
};

}  // namespace helios::compute
