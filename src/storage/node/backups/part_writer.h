#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/thread_annotations.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/backups/part_files.h"
#include "storage/node/internal/erasures.h"
#include "storage/node/internal/staged_registry.h"
#include "storage_api/backup_parts.h"

namespace helios::storage {

// What a node does for backups of its cluster (docs/adr/0072-backups-of-a-cluster.md).
//
// Thread safety: all calls, from any thread.
class PartWriter final : public hidb::BackupParts {
 public:
  struct Environment {
    uint32_t group = 0;
    bool is_follower = false;  // Then another node of the group answers.
    const sys::Clock& clock;
    kv::KvStore& store;
    const kv::Encryption* encryption = nullptr;  // Null: files are plain.
    const StagedRegistry& staged;
    sys::Mutex& catalog_mutex;  // A commit that changes the catalog holds it until it is visible.
    std::function<Result<Timestamp>()> newest;  // No commit so far lies above it.
    // Returns when all that a snapshot there shows is in the store, and durable.
    std::function<Status(Timestamp)> await_complete;
    std::function<Timestamp()> oldest_snapshot;
  };
  explicit PartWriter(Environment environment) : environment_(std::move(environment)) {}

  Status Hold(const hidb::BackupAttempt& attempt) override;
  Result<hidb::BackupMoment> Mark(const hidb::BackupAttempt& attempt) override;
  Result<hidb::BackupPart> Write(const hidb::BackupAttempt& attempt, Timestamp timestamp,
                                 const std::atomic<bool>& canceled) override;
  Status End(const hidb::BackupAttempt& attempt,
             const std::optional<std::vector<uint32_t>>& kept) override;

  // Whether a backup may need what only old snapshots show.
  bool IsHeld();
  // True: a backup may need them, and TakeDeferred gives them later.
  bool DeferErasure(const std::vector<hidb::SpaceId>& spaces,
                    const std::vector<hidb::DroppedColumn>& columns);
  // Nothing while a backup is held.
  Erasure TakeDeferred();

 private:
  struct Held {
    int64_t until_us = 0;  // Monotonic.
    Cut cut;               // What Mark has found.
  };

  Status Check(const hidb::BackupAttempt& attempt) const;
  Result<Held*> Find(const hidb::BackupAttempt& attempt) HELIOS_REQUIRES(mutex_);
  bool HasHolds() HELIOS_REQUIRES(mutex_);
  void Release(const hidb::BackupAttempt& attempt);
  Result<std::unique_ptr<sys::FileLock>> LockParts(const hidb::BackupAttempt& attempt) const;
  Status ReadMoment(Cut* cut) const;
  Result<hidb::BackupPart> Copy(const hidb::BackupAttempt& attempt, Cut cut,
                                const std::atomic<bool>& canceled) const;

  const Environment environment_;
  sys::Mutex mutex_;
  std::map<std::string, Held> holds_ HELIOS_GUARDED_BY(mutex_);  // By the name of the attempt.
  Erasure deferred_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
