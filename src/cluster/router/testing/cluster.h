#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/router/router.h"
#include "cluster/router/testing/lossy_service.h"
#include "common/base/codec.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/types/codec/row_codec.h"
#include "storage/node/node.h"

namespace helios::router {

// Several groups in one process, each of one node, and a router over them. The table of group n has
// the space TableOf(n), and rows with a key and a number.
//
// Thread safety: all calls but those that open and close, from any thread.
class TestCluster final : public hidb::Groups {
 public:
  explicit TestCluster(size_t group_count, bool is_on_disk = false)
      : nodes_(group_count), services_(group_count) {
    for (hidb::GroupId group = 0; group < group_count; ++group) {
      if (is_on_disk) directories_.push_back(std::make_unique<sys::TemporaryDirectory>());
      const hidb::SpaceId space = TableOf(group);
      spaces_.Place({&space, 1}, group);
    }
    Open();
  }
  ~TestCluster() override { Close(); }

  static hidb::SpaceId TableOf(hidb::GroupId group) { return 20'000 + group; }

  void Open() {
    for (hidb::GroupId group = 0; group < nodes_.size(); ++group) OpenNode(group);
    OpenRouter();
  }
  void OpenRouter() {
    RouterOptions options;
    options.groups = this;
    options.spaces = &spaces_;
    options.deadlock_patience_us = 50'000;
    options.outcome_patience_us = 50'000;
    Result<std::unique_ptr<Router>> router = Router::Open(options);
    ASSERT_TRUE(router.ok()) << router.status().ToString();
    router_ = std::move(*router);
  }
  // Returns when its last calls have ended.
  void CloseRouter() { router_.reset(); }
  // The data groups first: they ask group 0.
  void Close() {
    CloseRouter();
    for (auto node = nodes_.rbegin(); node != nodes_.rend(); ++node) node->reset();
  }
  // Everything, as after a loss of power in the whole cluster. Requires: on disk.
  void Restart() {
    Close();
    Heal();
    clock_.Advance(kOrphanedUs);
    Open();
  }
  // One group gets a new leader, who has only what is stored. Requires: on disk,
  // and no call is under way, not even one for the second phase of a commit.
  void Replace(hidb::GroupId group) {
    nodes_[group].reset();
    OpenNode(group);
  }

  Result<hidb::StorageService*> Find(hidb::GroupId group) override {
    {
      const sys::MutexLock lock(mutex_);
      if (on_find_) on_find_(group);
    }
    if (group == unreachable_.load()) {
      return Error(ErrorCode::kConnectionFailure).Message("group {} does not answer", group);
    }
    return services_.at(group).get();
  }

  Router& router() { return *router_; }
  storage::Node& node(hidb::GroupId group) { return *nodes_[group]; }
  // How the router and the other groups reach it.
  LossyService& service(hidb::GroupId group) { return *services_[group]; }
  SpaceMap& spaces() { return spaces_; }
  sys::ManualClock& clock() { return clock_; }
  // No call reaches this group any more.
  void Cut(hidb::GroupId group) { unreachable_ = group; }
  void Heal() { unreachable_ = kNoGroup; }
  // Has each group end what others have left.
  void RunMaintenance() {
    clock_.Advance(kOrphanedUs);
    for (const auto& node : nodes_) node->RunMaintenance();
  }

  // Called when somebody is about to call a group.
  void OnFind(std::function<void(hidb::GroupId)> on_find) {
    const sys::MutexLock lock(mutex_);
    on_find_ = std::move(on_find);
  }

 private:
  static constexpr hidb::GroupId kNoGroup = ~hidb::GroupId{0};
  static constexpr int64_t kOrphanedUs = 10 * sys::kMicrosPerSecond;

  void OpenNode(hidb::GroupId group) {
    storage::NodeOptions options;
    if (!directories_.empty()) options.directory = directories_[group]->path();
    options.memory_bytes = 32 << 20;
    options.background_maintenance = false;
    options.reserved_disk_bytes = 0;
    options.clock = &clock_;
    options.groups = this;
    options.group = group;
    Result<std::unique_ptr<storage::Node>> node = storage::OpenNode(options);
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    nodes_[group] = std::move(*node);
    services_[group] = std::make_unique<LossyService>(*nodes_[group]);
  }

  sys::ManualClock clock_;
  std::vector<std::unique_ptr<sys::TemporaryDirectory>> directories_;  // Empty: in memory.
  SpaceMap spaces_;
  sys::Mutex mutex_;
  std::function<void(hidb::GroupId)> on_find_ HELIOS_GUARDED_BY(mutex_);
  std::atomic<hidb::GroupId> unreachable_{kNoGroup};
  std::vector<std::unique_ptr<storage::Node>> nodes_;
  std::vector<std::unique_ptr<LossyService>> services_;
  std::unique_ptr<Router> router_;
};

inline std::shared_ptr<const hidb::TableLayout> LayoutOf(hidb::GroupId group) {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = TestCluster::TableOf(group);
  table->columns.push_back({1, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  return table;
}

// A transaction as a session would run it.
class TestTransaction {
 public:
  explicit TestTransaction(hidb::StorageService& storage)
      : storage_(storage), txn_(storage.BeginTransaction(0)), writes_(&tracker_) {}
  ~TestTransaction() {
    if (txn_.valid()) storage_.Abort(txn_);
  }

  TxnId id() const { return txn_; }
  hidb::WriteSet& writes() { return writes_; }
  void NextCommand() { ++command_; }
  hidb::CommandId command() const { return command_; }

  Status Lock(hidb::GroupId group, const std::string& key,
              hidb::LockWait wait = hidb::LockWait::kWait) {
    const std::vector<std::string> keys = {key};
    hidb::RowLockRequest request;
    request.txn = txn_;
    request.space = TestCluster::TableOf(group);
    request.keys = keys;
    request.options.wait = wait;
    request.snapshot = kTimestampMax;
    return storage_.LockRows(request).status();
  }
  // The newest state, with the transaction's own writes, or as of a snapshot.
  Result<std::optional<int64_t>> Read(hidb::GroupId group, const std::string& key,
                                      Timestamp timestamp = kTimestampMax) {
    hidb::GetRequest request;
    request.table = LayoutOf(group);
    request.row_keys = {key};
    request.columns = {0};
    request.view = {timestamp, &writes_, command_ + 1};
    Chunk rows;
    std::vector<bool> found;
    HELIOS_TRY(storage_.Get(request, &rows, &found));
    if (!found[0]) return std::optional<int64_t>();
    return std::optional(rows.column(0).At<int64_t>(0));
  }
  Status Put(hidb::GroupId group, const std::string& key, int64_t number) {
    RowEncoder encoder({1});
    const std::vector<Value> values = {Value::Int8(number)};
    std::string row;
    encoder.Encode(values, &row);
    return writes_.Put(TestCluster::TableOf(group), key, row, command_);
  }
  // Locks the row, and adds to its number.
  Status Add(hidb::GroupId group, const std::string& key, int64_t amount) {
    HELIOS_TRY(Lock(group, key));
    HELIOS_TRY(const std::optional<int64_t> number, Read(group, key));
    return Put(group, key, number.value_or(0) + amount);
  }
  Result<Timestamp> Commit() {
    hidb::CommitRequest request;
    request.txn = txn_;
    request.writes = &writes_;
    Result<Timestamp> timestamp = storage_.Commit(request);
    if (timestamp.ok()) txn_ = TxnId();
    return timestamp;
  }

 private:
  hidb::StorageService& storage_;
  TxnId txn_;
  MemoryTracker tracker_{"test", 0};
  hidb::WriteSet writes_;
  hidb::CommandId command_ = 1;
};

// The numbers of all rows of a table, by key.
inline Result<std::map<std::string, int64_t>> ReadAll(hidb::StorageService& storage,
                                                      hidb::GroupId group, Timestamp timestamp) {
  hidb::ScanRequest request;
  request.table = LayoutOf(group);
  request.ranges = {{}};
  request.columns = {0};
  request.with_row_key = true;
  request.view.timestamp = timestamp;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, storage.Scan(std::move(request)));
  std::map<std::string, int64_t> rows;
  while (true) {
    Chunk chunk;
    HELIOS_TRY(stream->Next(&chunk));
    if (chunk.row_count() == 0) return rows;
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      rows.emplace(chunk.column(1).View(row), chunk.column(0).At<int64_t>(row));
    }
  }
}

// The sum over all groups as of one snapshot.
inline Result<int64_t> SumOf(hidb::StorageService& storage, size_t group_count) {
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, storage.AcquireSnapshot());
  int64_t sum = 0;
  for (hidb::GroupId group = 0; group < group_count; ++group) {
    HELIOS_TRY(const auto rows, ReadAll(storage, group, snapshot->timestamp()));
    for (const auto& [key, number] : rows) sum += number;
  }
  return sum;
}

}  // namespace helios::router
