#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/txn/timestamp_oracle.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Gives the transactions that bring changes their positions in the change log, and erases those
// below its floor (storage_api/change_log.h). Positions are drawn together with timestamps, so each
// snapshot shows a prefix of the log.
//
// Thread safety: Erase from one thread, all others from any.
class ChangeLog {
 public:
  ChangeLog(kv::KvStore& store, const sys::Clock& clock) : store_(store), clock_(clock) {}

  Status Load();

  // The last part that the transaction has written. None: it brings no changes.
  static std::optional<hidb::WriteSet::Write> FindSeal(const hidb::WriteSet* writes);
  // How many positions it takes. 0: it brings no changes.
  static uint64_t WidthOf(const hidb::WriteSet* writes);

  // Draws a timestamp, and `width` positions that begin at `position`.
  Result<Timestamp> Begin(txn::TimestampOracle& oracle, uint64_t width, uint64_t* position);

  struct Place {
    Timestamp timestamp = 0;
    uint64_t* position = nullptr;  // Where the transaction begins. It moves to the end.
    bool has_staged = false;       // Some of its parts may be in the store already.
  };
  // Adds the transaction's commit to the log, if it brings changes. True: that has its parts too,
  // which need no versions of their own.
  bool AddCommit(const hidb::CommitRequest& request, const Place& place,
                 kv::WriteBatch* batch) const;

  // Each node does it for itself. `visible`: a floor counts once all new snapshots show it.
  Status Erase(Timestamp visible);

 private:
  Status CompactIfIdle();
  // Where the last stored transaction ends. 0: there is none.
  Result<uint64_t> ReadLast() const;
  // 0: there is none.
  Result<uint64_t> ReadFloor(Timestamp visible) const;

  kv::KvStore& store_;
  const sys::Clock& clock_;
  sys::Mutex mutex_;  // Before the oracle's.
  uint64_t end_ HELIOS_GUARDED_BY(mutex_) = 0;
  uint64_t erased_ = 0;            // No transaction is left that ends up to here.
  bool has_erased_files_ = false;  // Files may still have what is erased.
  uint64_t last_before_ = 0;       // What ReadLast said to CompactIfIdle the time before.
};

}  // namespace helios::storage
