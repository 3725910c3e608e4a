// The log of a single server that has an archive. Batches are records, as in a group. One at a
// time gets its position and is written, so the queue has the order of the store's own log. Syncs
// come after that, and are shared.
#include <utility>

#include "storage/node/archiving/archive_queue.h"
#include "storage/node/loads/record_files.h"
#include "storage/node/record.h"

namespace helios::storage {
namespace {

constexpr size_t kQueuePackedBytesMin = 64 << 10;

class ArchivedLog final : public CommitLog {
 public:
  ArchivedLog(kv::KvStore& store, const sys::Clock& clock)
      : store_(store),
        clock_(clock),
        queue_(store, [this](const ArchiveOrder& order) { return Follow(order); }) {}

  std::unique_ptr<kv::WriteBatch> NewBatch() override { return std::make_unique<RecordBatch>(); }

  Status Append(kv::WriteBatch* batch, const Commit& commit) override {
    if (!batch->frees_space()) HELIOS_TRY(WriteStatus());
    if (batch->operation_count() > 0) HELIOS_TRY(Write(static_cast<RecordBatch&>(*batch), commit));
    return commit.sync ? store_.Sync() : Status::Ok();
  }

  Status Sync() override { return store_.Sync(); }
  Status WriteStatus() const override { return store_.WriteStatus(); }
  Status ConfirmNewest() override { return Status::Ok(); }
  Timestamp restart_point() const override { return kTimestampMax; }
  hidb::ReplicationState State() override { return {}; }
  bool is_shared() const override { return false; }
  ArchiveQueue* archive_queue() override { return &queue_; }

 private:
  Status Write(const RecordBatch& batch, const Commit& commit) {
    const std::string bytes = batch.byte_count() < kQueuePackedBytesMin
                                  ? batch.Encode(commit)
                                  : batch.EncodePacked(commit);
    queue_.AwaitRoom(bytes.size(), commit);
    const std::unique_ptr<kv::WriteBatch> stored = store_.NewBatch();
    if (batch.frees_space()) stored->SetFreesSpace();
    const Record record = Record::Over(batch);
    HELIOS_TRY(StoreOrAdd({&record, 1}, store_, stored.get(), /*skips=*/nullptr));
    const sys::MutexLock lock(mutex_);
    ArchiveState state = queue_.state();
    QueueRecord(bytes, clock_.UnixMicros(), &state, stored.get());
    HELIOS_TRY(store_.Write(stored.get(), /*sync=*/false));
    queue_.Show(state);
    return Status::Ok();
  }

  Status Follow(const ArchiveOrder& order) {
    {
      const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
      batch->SetFreesSpace();
      const sys::MutexLock lock(mutex_);
      ArchiveState state = queue_.state();
      FollowOrder(order, clock_.UnixMicros(), &state, batch.get());
      HELIOS_TRY(store_.Write(batch.get(), /*sync=*/false));
      queue_.Show(state);
    }
    return store_.Sync();
  }

  kv::KvStore& store_;
  const sys::Clock& clock_;
  ArchiveQueue queue_;
  sys::Mutex mutex_;  // Held from reading the queue's state to showing the next one.
};

}  // namespace

Result<std::unique_ptr<CommitLog>> OpenArchivedLog(kv::KvStore& store, const sys::Clock& clock) {
  std::unique_ptr<CommitLog> log = std::make_unique<ArchivedLog>(store, clock);
  HELIOS_TRY(log->archive_queue()->Load());
  return log;
}

}  // namespace helios::storage
