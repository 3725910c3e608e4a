#include "storage/node/commit_log.h"

namespace helios::storage {
namespace {

class StoreLog final : public CommitLog {
 public:
  explicit StoreLog(kv::KvStore& store) : store_(store) {}

  std::unique_ptr<kv::WriteBatch> NewBatch() override { return store_.NewBatch(); }
  Status Append(kv::WriteBatch* batch, const Commit& commit) override {
    return store_.Write(batch, commit.sync);
  }
  Status Sync() override { return store_.Sync(); }
  Status WriteStatus() const override { return store_.WriteStatus(); }
  Status ConfirmNewest() override { return Status::Ok(); }
  // Above all that was ever given out.
  Timestamp restart_point() const override { return kTimestampMax; }
  hidb::ReplicationState State() override { return {}; }
  bool is_shared() const override { return false; }

 private:
  kv::KvStore& store_;
};

}  // namespace

std::unique_ptr<CommitLog> MakeStoreLog(kv::KvStore& store) {
  return std::make_unique<StoreLog>(store);
}

}  // namespace helios::storage
