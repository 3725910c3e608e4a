#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/codec.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/types/codec/row_codec.h"
#include "common/types/embedding.h"
#include "storage/node/commit_log.h"
#include "storage/node/node.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

inline constexpr hidb::SpaceId kTableSpace = 20'000;
inline constexpr hidb::SpaceId kIndexSpace = 20'001;
inline constexpr hidb::CommandId kAllCommands = ~hidb::CommandId{0};

inline NodeOptions TestOptions(const std::string& directory) {
  NodeOptions options;
  options.directory = directory;
  options.memory_bytes = 32 << 20;
  options.background_maintenance = false;
  options.reserved_disk_bytes = 0;
  return options;
}

// A table (id int4, name text) by a two-letter key, with an index on name.
inline std::shared_ptr<const hidb::TableLayout> TestTable() {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = kTableSpace;
  table->columns.push_back({1, {type_oid::kInt4}, PhysicalType::kInt32, std::nullopt});
  table->columns.push_back({2, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
  return table;
}

inline std::shared_ptr<const hidb::IndexLayout> TestIndex() {
  auto index = std::make_shared<hidb::IndexLayout>();
  index->space = kIndexSpace;
  return index;
}

// Vectors of two dimensions, for an index of them, and how many rows a search there finds.
inline std::string TestVector(float x) {
  const std::vector<float> elements = {x, 1};
  return *MakeEmbedding(type_oid::kVector, elements);
}
inline size_t CountNearest(Node& node) {
  auto index = std::make_shared<hidb::IndexLayout>();
  index->space = kIndexSpace;
  index->vector.emplace();
  index->vector->type = type_oid::kVector;
  index->vector->dimension_count = 2;
  const auto snapshot = node.AcquireSnapshot().value();
  hidb::ScanRequest request;
  request.table = TestTable();
  request.index = std::move(index);
  request.columns = {0};
  request.nearest.emplace().vector = TestVector(0);
  request.view.timestamp = snapshot->timestamp();
  const auto stream = node.Scan(std::move(request)).value();
  Chunk rows;
  EXPECT_TRUE(stream->Next(&rows).ok());
  return rows.row_count();
}

inline std::string EncodeRow(int32_t id, const std::string& name) {
  RowEncoder encoder({1, 2});
  const std::vector<Value> values = {Value::Int4(id), Value::Text(name)};
  std::string row;
  encoder.Encode(values, &row);
  return row;
}

// The log of a group, which notes what the other members are told.
//
// Lifetime: shorter than that of the log behind it.
class SharedLog final : public CommitLog {
 public:
  explicit SharedLog(CommitLog& log) : log_(log) {}
  uint64_t operation_count() const { return operation_count_; }
  Timestamp complete() const { return complete_; }

  std::unique_ptr<kv::WriteBatch> NewBatch() override { return log_.NewBatch(); }
  Status Append(kv::WriteBatch* batch, const Commit& commit) override {
    operation_count_ += batch->operation_count();
    complete_ = std::max(complete_, commit.complete);
    return log_.Append(batch, commit);
  }
  Status Sync() override { return log_.Sync(); }
  Status WriteStatus() const override { return log_.WriteStatus(); }
  Status ConfirmNewest() override { return log_.ConfirmNewest(); }
  Timestamp restart_point() const override { return log_.restart_point(); }
  hidb::ReplicationState State() override { return log_.State(); }
  bool is_shared() const override { return true; }

 private:
  CommitLog& log_;
  uint64_t operation_count_ = 0;
  Timestamp complete_ = 0;
};

// What tests do with a node, in short.
class TestSession {
 public:
  explicit TestSession(Node& node)
      : node_(node), writes_(std::make_unique<hidb::WriteSet>(&tracker_)) {}

  hidb::WriteSet& writes() { return *writes_; }
  TxnId txn() {
    if (!txn_.valid()) txn_ = node_.BeginTransaction(0);
    return txn_;
  }
  Status Put(const std::string& key, int32_t id, const std::string& name,
             hidb::CommandId command = 1) {
    txn();
    return writes_->Put(kTableSpace, key, EncodeRow(id, name), command);
  }
  Status Delete(const std::string& key, hidb::CommandId command = 1) {
    txn();
    return writes_->Delete(kTableSpace, key, command);
  }
  Status PutEntry(const std::string& parts, const std::string& row_key,
                  hidb::CommandId command = 1) {
    std::string value;
    AppendVarint(&value, parts.size());
    return writes_->Put(kIndexSpace, parts + row_key, value, command);
  }
  Result<Timestamp> Commit(bool durable = true) {
    hidb::CommitRequest request;
    request.txn = txn();
    request.writes = writes_.get();
    request.durable = durable;
    auto result = node_.Commit(request);
    if (!result.ok()) node_.Abort(txn_);
    Reset();
    return result;
  }
  void Abort() {
    node_.Abort(txn());
    Reset();
  }
  hidb::ReadView View(Timestamp timestamp = kTimestampMax,
                      hidb::CommandId before = kAllCommands) const {
    return {timestamp, writes_.get(), before};
  }

 private:
  void Reset() {
    writes_ = std::make_unique<hidb::WriteSet>(&tracker_);
    txn_ = TxnId();
  }
  Node& node_;
  MemoryTracker tracker_{"test", 0};
  std::unique_ptr<hidb::WriteSet> writes_;
  TxnId txn_;
};

// "key:id:name" of every row that a scan returns, or the error.
inline std::vector<std::string> ScanAll(Node& node, hidb::ScanRequest request) {
  request.columns = {0, 1};
  request.with_row_key = true;
  auto stream = node.Scan(std::move(request));
  if (!stream.ok()) return {stream.status().ToString()};
  std::vector<std::string> rows;
  while (true) {
    Chunk chunk;
    if (Status status = (*stream)->Next(&chunk); !status.ok()) return {status.ToString()};
    if (chunk.row_count() == 0) return rows;
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      rows.push_back(std::string(chunk.column(2).View(row)) + ":" +
                     std::to_string(chunk.column(0).At<int32_t>(row)) + ":" +
                     std::string(chunk.column(1).View(row)));
    }
  }
}

inline hidb::ScanRequest TableScan(const hidb::ReadView& view, bool reverse = false,
                                   std::vector<hidb::KeyRange> ranges = {{}}) {
  hidb::ScanRequest request;
  request.table = TestTable();
  request.ranges = std::move(ranges);
  request.reverse = reverse;
  request.view = view;
  return request;
}

inline hidb::ScanRequest IndexScan(const hidb::ReadView& view, bool reverse = false,
                                   std::vector<hidb::KeyRange> ranges = {{}}) {
  hidb::ScanRequest request = TableScan(view, reverse, std::move(ranges));
  request.index = TestIndex();
  return request;
}

}  // namespace helios::storage
