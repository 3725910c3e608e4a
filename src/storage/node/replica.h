#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "cluster/raft/member.h"
#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage/node/archiving/archive_queue.h"
#include "storage/node/commit_log.h"
#include "storage/node/data_store.h"
#include "storage/node/node.h"
#include "storage/node/record.h"

namespace helios::storage {

// A group's data on this machine: it applies the shared log to the store, and takes the writes of
// the node that leads.
//
// Thread safety: all calls, from any thread. Lifetime: longer than the nodes on it and the member
// that drives it.
class Replica final : public CommitLog, public raft::StateMachine {
 public:
  explicit Replica(DataStore& data)
      : data_(data),
        queue_(data.store(), [this](const ArchiveOrder& order) { return ProposeOrder(order); }) {}

  // Reads how far the data are. To be called first, and once.
  Status Load();
  // Call it before the first write. `describe` adds what the log does not know of the group.
  void Connect(raft::Member* member, std::function<hidb::ReplicationState()> describe);
  // From now on, records of `bytes_min` or more are compressed whenever `is_known` says that all
  // members with data can read that. Call it before the first write.
  void AllowPacking(std::function<bool()> is_known, size_t bytes_min = size_t{64} << 10);
  // `check` is asked about records of the catalog while there is an older member. Call it before
  // the first write.
  void GuardFormat(std::function<bool()> has_older, std::function<Status(std::string_view)> check) {
    has_older_ = std::move(has_older);
    check_record_ = std::move(check);
  }
  // Opens a node on this data. It leads in `term`, or follows if that is 0. Requires: no other node
  // is open on the data.
  Result<std::unique_ptr<Node>> OpenNode(NodeOptions options, uint64_t term);
  // Before the node is closed.
  void DetachNode();

  std::unique_ptr<kv::WriteBatch> NewBatch() override;
  Status Append(kv::WriteBatch* batch, const Commit& commit) override;
  Status Sync() override { return Status::Ok(); }
  Status WriteStatus() const override { return data_.store().WriteStatus(); }
  Status ConfirmNewest() override { return member_->ConfirmLead(term_); }
  Timestamp restart_point() const override { return stored_complete_.load(); }
  hidb::ReplicationState State() override;
  Status CheckCatalogRecord(std::string_view record) const override {
    return has_older_member() ? check_record_(record) : Status::Ok();
  }
  bool has_older_member() const override { return has_older_ && has_older_(); }
  bool is_shared() const override { return true; }
  ArchiveQueue* archive_queue() override { return archive_clock_ != nullptr ? &queue_ : nullptr; }

  Status Apply(std::span<const std::string_view> records, const Write& write) override;
  size_t WeightOf(std::string_view record) const override;
  std::string MakeNote() override;
  void TakeNote(std::string_view note) override;

 private:
  Status Propose(const RecordBatch& record, const Commit& commit);
  Status ProposeOrder(const ArchiveOrder& order);

  DataStore& data_;
  // Every member with data keeps it, as the leader's records say: any of them may lead next.
  ArchiveQueue queue_;
  // Of a node that has an archive, else null; set before it is opened.
  const sys::Clock* archive_clock_ = nullptr;
  raft::Member* member_ = nullptr;
  std::function<hidb::ReplicationState()> describe_;
  std::function<bool()> knows_packing_;
  std::function<bool()> has_older_;
  std::function<Status(std::string_view)> check_record_;
  size_t packed_bytes_min_ = SIZE_MAX;
  sys::Mutex mutex_;  // Held while records come.
  Node* follower_ HELIOS_GUARDED_BY(mutex_) = nullptr;
  std::atomic<Node*> leader_{nullptr};
  uint64_t term_ = 0;  // Of the node that leads; set before it is opened.
  std::atomic<Timestamp> stored_complete_{0};
  std::atomic<Timestamp> complete_{0};  // Of what is applied.
};

}  // namespace helios::storage
