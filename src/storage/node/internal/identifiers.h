#pragma once

#include <atomic>
#include <cstdint>
#include <unordered_map>

#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Row ids and OIDs. Each counter is stored ahead of its use, in blocks, so that no id is given
// twice. A crash skips the rest of a block. The stored bounds are not synced: what is written with
// an id comes later in the same log, so it cannot outlive the bound. Where ids go to other
// groups or servers, which outlive a crash here, the bounds are synced.
//
// Thread safety: all calls, from any thread.
class Identifiers {
 public:
  Identifiers(kv::KvStore& store, CommitLog& log, bool serves_groups)
      : store_(store), log_(log), serves_groups_(serves_groups) {}
  Status Load();
  Result<uint64_t> AllocateRowIds(hidb::SpaceId space, uint64_t count);
  Result<uint32_t> AllocateOids(uint32_t count);
  // Of a space that was dropped; ids of spaces are never used again.
  void Forget(hidb::SpaceId space);

 private:
  struct Counter {
    uint64_t next = 1;
    uint64_t bound = 1;  // Ids below may be given.
  };
  Result<Counter*> CounterOf(hidb::SpaceId space) HELIOS_REQUIRES(mutex_);

  kv::KvStore& store_;
  CommitLog& log_;
  const bool serves_groups_;
  sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Counter> row_ids_ HELIOS_GUARDED_BY(mutex_);
  Counter oids_ HELIOS_GUARDED_BY(mutex_);
};

// Sequences. A state is stored up to 32 values ahead, as in PostgreSQL. Where the log is shared, a
// busy sequence is stored further ahead. After a crash, a value cannot come again once its
// transaction has committed. The commit's sync ensures it, or Sync if the transaction wrote
// nothing.
//
// Thread safety: all calls, from any thread.
class Sequences {
 public:
  Sequences(kv::KvStore& store, CommitLog& log) : store_(store), log_(log) {}
  Result<hidb::SequenceRange> Take(hidb::SpaceId sequence, const hidb::SequenceOptions& options,
                                   uint32_t count);
  Status Set(hidb::SpaceId sequence, const hidb::SequenceState& state);
  Result<hidb::SequenceState> Read(hidb::SpaceId sequence, const hidb::SequenceOptions& options);
  void Forget(hidb::SpaceId sequence);
  // Returns when all that was stored before is durable.
  Status Sync();
  // Stores the exact states, so that an orderly restart skips nothing.
  void AddExactStates(kv::WriteBatch* batch);

 private:
  struct Sequence {
    sys::Mutex mutex;
    bool loaded HELIOS_GUARDED_BY(mutex) = false;
    hidb::SequenceState state HELIOS_GUARDED_BY(mutex);
    // Values that may still be given before storing again, and for which increment.
    int64_t ahead HELIOS_GUARDED_BY(mutex) = 0;
    int64_t ahead_increment HELIOS_GUARDED_BY(mutex) = 0;
    int64_t block HELIOS_GUARDED_BY(mutex) = 0;  // So far ahead it was stored last.
  };
  std::shared_ptr<Sequence> Find(hidb::SpaceId id);
  Result<std::shared_ptr<Sequence>> Load(hidb::SpaceId id, const hidb::SequenceOptions& options);
  Status Store(hidb::SpaceId id, const hidb::SequenceState& state);

  kv::KvStore& store_;
  CommitLog& log_;
  // How often something was stored, and up to which of them it is durable.
  std::atomic<uint64_t> stored_count_{0};
  std::atomic<uint64_t> synced_count_{0};
  sys::Mutex sync_mutex_;  // Held by the one who syncs for all.
  sys::Mutex mutex_;       // Taken before that of a sequence.
  // Shared: a caller may use a sequence while another forgets it.
  std::unordered_map<hidb::SpaceId, std::shared_ptr<Sequence>> sequences_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
