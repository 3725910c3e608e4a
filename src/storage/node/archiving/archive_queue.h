#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/archiving/archive_state.h"
#include "storage/node/commit_log.h"

namespace helios::storage {

// The records of the log that the archive does not have yet. Each lies in the store, in the batch
// that applies it, so a crash leaves no gap (docs/adr/0061-continuous-archive.md).
//
// Thread safety: all calls, from any thread. Lifetime: that of its log.
class ArchiveQueue {
 public:
  // Carries out an order in its place among the records, durably.
  using Submit = std::function<Status(const ArchiveOrder&)>;
  ArchiveQueue(kv::KvStore& store, Submit submit) : store_(store), submit_(std::move(submit)) {}

  // --- for the archiver
  ArchiveState state() const;
  // On return, state() shows the order's effect. Only a node that takes writes can give one.
  Status Order(const ArchiveOrder& order) { return submit_(order); }
  // Visits the records from position `first` to `last`, until `visit` returns false. They are
  // durable by then. XX001: one is missing. Requires: the queue holds them.
  using Visit = std::function<bool(const ArchiveMark& mark, std::string_view record)>;
  Status Read(uint64_t first, uint64_t last, const Visit& visit);
  // Frees the files of records that the archive has, sooner than compactions would.
  void Reclaim();
  // Whether the archive takes records at present. While it does, AwaitRoom waits for it.
  void SetDraining(bool is_draining);
  kv::KvStore& store() const { return store_; }

  // --- for the log
  // Reads the state. To be called first, and once.
  Status Load();
  // The state that the batch just written has led to. One writer at a time.
  void Show(const ArchiveState& state);
  // Slows loads down to the pace of the archive, so that they do not fill the queue. It never holds
  // up a commit, and waits only a few seconds for an archive that makes no progress.
  void AwaitRoom(size_t byte_count, const CommitLog::Commit& commit);

 private:
  kv::KvStore& store_;
  const Submit submit_;
  mutable sys::Mutex mutex_;
  sys::CondVar drained_;
  ArchiveState state_ HELIOS_GUARDED_BY(mutex_);
  bool is_draining_ HELIOS_GUARDED_BY(mutex_) = false;
};

// The log of a store that nobody shares, with a queue for the archive.
Result<std::unique_ptr<CommitLog>> OpenArchivedLog(kv::KvStore& store, const sys::Clock& clock);
// Switches off the queue of a store that is about to be written without it.
Status EndArchiving(kv::KvStore& store);

}  // namespace helios::storage
