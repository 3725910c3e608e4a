#pragma once

#include <rocksdb/file_system.h>

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "common/base/status.h"
#include "common/sys/fault_plan.h"
#include "common/sys/mutex.h"
#include "storage/kv/internal/append_space.h"
#include "storage/kv/internal/log_end.h"
#include "storage/kv/internal/log_inventory.h"
#include "storage/kv/internal/space_budget.h"
#include "storage/kv/open.h"

namespace helios::kv {

// What the file system has noticed, and the space that it keeps for a full disk.
//
// RocksDB cannot continue a log after a failed append, nor undo a commit whose note in the manifest
// fails. So the space for both is allocated before a batch is written (ReserveLog). If the device
// has no room for a write, the reserve file is removed, and the write is repeated. Whoever sees
// `reserve_used` sends no new writes.
//
// A flush waits until there is space: RocksDB 7.8 stops for one that fails, and does not always get
// going again.
//
// Thread safety: all calls, from any thread.
class FileSystemWatch {
 public:
  // `budget` says how long compactions may go on; null: until the device is full.
  explicit FileSystemWatch(std::shared_ptr<const SpaceBudget> budget = nullptr);

  std::atomic<bool> sync_failed{false};
  std::atomic<bool> reserve_used{false};
  std::atomic<bool> engine_stopped{false};          // RocksDB waits for space, and to be resumed.
  std::atomic<bool> compaction_lacks_space{false};  // The last one did.
  std::atomic<bool> refuses_writes{false};
  std::atomic<int> stalled_families{0};  // RocksDB slows writes down: compactions lag behind.
  std::atomic<uint64_t> syncs{0};

  // Keeps `byte_count` bytes of the device, if any are wanted, in a file at `path`.
  Status KeepReserve(const std::string& path, uint64_t byte_count);
  // The same with what an earlier run has kept there, if it has.
  void FindReserve(const std::string& path);
  // Gives them back. False: there were none.
  bool ReleaseReserve();

  // For a flush that has met the end of the device: waits a moment. False: the store is closed, and
  // the flush shall fail.
  bool AwaitSpace();
  void EndWaiting();
  // RocksDB repeats a compaction that does not fit. Each attempt would make the disk count as full.
  bool AdmitsCompaction() const {
    return budget_ == nullptr ||
           budget_->AdmitsCompaction(/*may_use_reserve=*/refuses_writes || !compaction_lacks_space);
  }

  // Whether the log has room for a batch of this size: without, it must not be written. Pair a
  // success with ReleaseLog once the batch is written, or has failed.
  bool ReserveLog(uint64_t batch_bytes);
  void ReleaseLog(uint64_t batch_bytes);

  // The files that space is taken for.
  enum class Kept : uint8_t { kLog, kManifest };
  bool BeginFile(Kept kind, const void* file, const std::string& path,
                 AppendSpace::Allocate allocate);
  void EndFile(Kept kind, const void* file);
  void NoteAppended(Kept kind, const void* file, uint64_t byte_count);

  // The log that is appended to: `sync` makes it durable, or says that it cannot.
  void BeginLog(const void* file, std::function<bool()> sync);
  void EndLog(const void* file);
  bool HasLog() {
    const sys::MutexLock lock(log_mutex_);
    return sync_log_ != nullptr;
  }
  // Makes the log durable before another takes its place. Otherwise a crash could keep writes to
  // the new log and lose the end of this one. True without a log.
  bool SyncLog();

  // How much is written of the log in use; nothing for other files.
  std::optional<uint64_t> LogBytes(const std::string& path) const;

  // The newest log of which something is durable, and how much.
  void NoteLogSynced(LogMark mark);
  LogMark log_mark() const;

  // The log that an append failed for, for good, is still the one in use: nothing may be written.
  void NoteLogFailed(const std::string& path);
  bool LogIsBroken() const;

  // The file that was last opened for reading from begin to end: a log or a manifest.
  void NoteRead(const std::string& path);
  std::string last_read() const;

 private:
  AppendSpace& SpaceOf(Kept kind) HELIOS_REQUIRES(mutex_) {
    return kind == Kept::kLog ? log_space_ : manifest_space_;
  }
  bool ReleaseReserveLocked() HELIOS_REQUIRES(mutex_);

  const std::shared_ptr<const SpaceBudget> budget_;
  sys::Mutex waiting_mutex_;
  sys::CondVar waiting_ended_;
  bool is_closing_ HELIOS_GUARDED_BY(waiting_mutex_) = false;

  // Held while the log is synced, so before mutex_.
  sys::Mutex log_mutex_;
  const void* log_file_ HELIOS_GUARDED_BY(log_mutex_) = nullptr;
  std::function<bool()> sync_log_ HELIOS_GUARDED_BY(log_mutex_);

  mutable sys::Mutex mutex_;
  std::string reserve_ HELIOS_GUARDED_BY(mutex_);  // Path; empty: none.
  AppendSpace log_space_ HELIOS_GUARDED_BY(mutex_);
  AppendSpace manifest_space_ HELIOS_GUARDED_BY(mutex_);
  LogMark log_mark_ HELIOS_GUARDED_BY(mutex_);
  std::string log_ HELIOS_GUARDED_BY(mutex_);
  uint64_t log_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::string failed_log_ HELIOS_GUARDED_BY(mutex_);
  std::string last_read_ HELIOS_GUARDED_BY(mutex_);
};

// Marks its thread as a compacting one while it lives. RocksDB marks only the threads of its own
// pools.
class CompactingThread {
 public:
  CompactingThread();
  ~CompactingThread();
  CompactingThread(const CompactingThread&) = delete;

 private:
  const uint64_t pool_before_;
};

// The file system `target`, watched. It remembers failed syncs, because afterwards
// nothing is known of unsynced data. It keeps the inventory of logs (null: none), injects planned
// faults, and tells what is durable.
std::shared_ptr<rocksdb::FileSystem> NewWatchedFileSystem(
    const std::shared_ptr<rocksdb::FileSystem>& target, std::shared_ptr<FileSystemWatch> watch,
    std::shared_ptr<LogInventory> logs, sys::FaultPlan* faults, DurabilityTracker* durability);

}  // namespace helios::kv
