#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cluster/router/testing/cluster.h"
#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_codec.h"
#include "storage_api/shards.h"

namespace helios::router {

// A table (id bigint PRIMARY KEY, number bigint UNIQUE) in all groups of a cluster, one shard each.
// Numbers by id.
using ShardedRows = std::map<int64_t, int64_t>;
inline constexpr hidb::SpaceId kShardedTable = 21'000;
inline constexpr hidb::SpaceId kShardedIndex = 21'001;

inline std::string IntegerKey(int64_t value) {
  std::string key;
  EXPECT_TRUE(AppendKey(KeyColumn({type_oid::kInt8}), Value::Int8(value), &key).ok());
  return key;
}

inline std::shared_ptr<const hidb::ShardMap> PlaceShardedTable(TestCluster& cluster,
                                                               hidb::GroupId group_count) {
  auto shards = std::make_shared<hidb::ShardMap>();
  shards->row_key = {KeyColumn({type_oid::kInt8})};
  shards->slot_columns = {0};
  for (hidb::GroupId group = 0; group < group_count; ++group) shards->groups.push_back(group);
  cluster.spaces().PlaceShards(kShardedTable, {&kShardedIndex, 1}, shards);
  return shards;
}

// An id that lies in the group, the smallest from `first` on.
inline int64_t IdIn(const hidb::ShardMap& shards, hidb::GroupId group, int64_t first = 1) {
  while (shards.GroupOfSlot(shards.SlotOfRow(IntegerKey(first))) != group) ++first;
  return first;
}

inline std::shared_ptr<const hidb::TableLayout> ShardedLayout(
    std::shared_ptr<const hidb::ShardMap> shards = nullptr) {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = kShardedTable;
  table->columns.push_back({1, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  table->columns.push_back({2, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  table->key_columns = {0};
  table->shards = std::move(shards);
  return table;
}

// What one group has of the table.
inline ShardedRows RowsIn(hidb::StorageService& group, Timestamp timestamp = kTimestampMax) {
  hidb::ScanRequest request;
  request.table = ShardedLayout();
  request.ranges = {{}};
  request.columns = {0, 1};
  request.view.timestamp = timestamp;
  Result<std::unique_ptr<hidb::ScanStream>> stream = group.Scan(std::move(request));
  EXPECT_TRUE(stream.ok()) << stream.status().ToString();
  ShardedRows rows;
  while (stream.ok()) {
    Chunk chunk;
    const Status status = (*stream)->Next(&chunk);
    EXPECT_TRUE(status.ok()) << status.ToString();
    if (chunk.row_count() == 0) break;
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      rows.emplace(chunk.column(0).At<int64_t>(row), chunk.column(1).At<int64_t>(row));
    }
  }
  return rows;
}

// A transaction that writes as a session would. It looks for numbers in all groups by itself.
class ShardedTransaction {
 public:
  ShardedTransaction(TestCluster& cluster, std::shared_ptr<const hidb::ShardMap> shards)
      : cluster_(cluster), shards_(std::move(shards)), txn_(cluster.router()) {}

  TxnId id() const { return txn_.id(); }
  TestTransaction& txn() { return txn_; }

  Result<std::vector<hidb::RowLockOutcome>> Lock(hidb::SpaceId space,
                                                 const std::vector<int64_t>& values,
                                                 hidb::LockWait wait = hidb::LockWait::kWait) {
    std::vector<std::string> keys;
    keys.reserve(values.size());
    for (const int64_t value : values) keys.push_back(IntegerKey(value));
    hidb::RowLockRequest request;
    request.txn = txn_.id();
    request.space = space;
    request.keys = keys;
    request.options.wait = wait;
    request.snapshot = kTimestampMax;
    return cluster_.router().LockRows(request);
  }
  // Whether the group has the number, as the transaction sees it in the newest state.
  Result<bool> HasIn(hidb::GroupId group, int64_t number) {
    const std::string parts = IntegerKey(number);
    hidb::ReadView view{kTimestampMax, &txn_.writes(), txn_.command() + 1};
    view.part = {shards_, group};
    return cluster_.node(group).Exists(kShardedIndex, {parts, KeyPrefixEnd(parts)}, view, nullptr);
  }
  Result<bool> Has(int64_t number) {
    for (const hidb::GroupId group : shards_->Groups()) {
      HELIOS_TRY(const bool is_there, HasIn(group, number));
      if (is_there) return true;
    }
    return false;
  }
  // 23505 when another row has the number.
  Status Insert(int64_t id, int64_t number) {
    HELIOS_TRY(Lock(kShardedTable, {id}).status());
    HELIOS_TRY(Lock(kShardedIndex, {number}).status());
    HELIOS_TRY(const bool is_there, Has(number));
    if (is_there) return Error(ErrorCode::kUniqueViolation).Message("{} is there", number);
    HELIOS_TRY(Put(id, number));
    txn_.writes().AddRowCount(kShardedTable, 1, txn_.command());
    return Status::Ok();
  }
  Status Delete(int64_t id, int64_t number) {
    HELIOS_TRY(Lock(kShardedTable, {id}).status());
    HELIOS_TRY(Lock(kShardedIndex, {number}).status());
    const std::string key = IntegerKey(id);
    const hidb::Slot slot = shards_->SlotOfRow(key);
    HELIOS_TRY(txn_.writes().Delete(kShardedTable, key, txn_.command(), slot));
    txn_.writes().AddRowCount(kShardedTable, -1, txn_.command());
    return txn_.writes().Delete(kShardedIndex, IntegerKey(number) + key, txn_.command(), slot);
  }
  // Without locks.
  Status Put(int64_t id, int64_t number) {
    const std::string key = IntegerKey(id);
    const hidb::Slot slot = shards_->SlotOfRow(key);
    RowEncoder encoder({1, 2});
    const std::vector<Value> values = {Value::Int8(id), Value::Int8(number)};
    std::string row;
    encoder.Encode(values, &row);
    HELIOS_TRY(txn_.writes().Put(kShardedTable, key, row, txn_.command(), slot));
    const std::string parts = IntegerKey(number);
    std::string value;
    AppendVarint(&value, parts.size());
    return txn_.writes().Put(kShardedIndex, parts + key, value, txn_.command(), slot);
  }
  Result<Timestamp> Commit() { return txn_.Commit(); }

 private:
  TestCluster& cluster_;
  const std::shared_ptr<const hidb::ShardMap> shards_;
  TestTransaction txn_;
};

}  // namespace helios::router
