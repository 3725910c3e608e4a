#include "test/sim/ledger.h"

#include <vector>

#include "common/base/codec.h"
#include "common/base/memory.h"
#include "common/types/codec/row_codec.h"

namespace helios::sim {
namespace {

constexpr hidb::SpaceId kAccounts = 20'000;
constexpr hidb::SpaceId kEntries = 20'001;

std::shared_ptr<const hidb::TableLayout> LayoutOf(hidb::SpaceId space) {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = space;
  table->columns.push_back({1, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  return table;
}

std::string KeyOf(uint64_t number) {
  std::string key;
  AppendBigEndian<uint64_t>(&key, number);
  return key;
}

std::string RowOf(int64_t value) {
  RowEncoder encoder({1});
  const std::vector<Value> values = {Value::Int8(value)};
  std::string row;
  encoder.Encode(values, &row);
  return row;
}

// A transaction that undoes itself unless it is committed.
class Work {
 public:
  explicit Work(storage::Node& node) : node_(node), txn_(node.BeginTransaction(0)) {}
  ~Work() {
    if (!is_over_) node_.Abort(txn_);
  }
  TxnId txn() const { return txn_; }
  hidb::WriteSet& writes() { return writes_; }
  // Commits that ask to be durable share a record with others that wait. Without asking, each gets
  // one of its own; in a group's log it is durable all the same.
  Status Commit(bool shares_record = true) {
    hidb::CommitRequest request{.txn = txn_, .writes = &writes_, .durable = shares_record};
    HELIOS_TRY(node_.Commit(request));
    is_over_ = true;
    return Status::Ok();
  }

 private:
  storage::Node& node_;
  MemoryTracker memory_{"simulation", 0};
  hidb::WriteSet writes_{&memory_};
  const TxnId txn_;
  bool is_over_ = false;
};

Status LockAccounts(storage::Node& node, TxnId txn, const std::vector<std::string>& keys,
                    const std::atomic<bool>& canceled) {
  hidb::RowLockRequest lock{.txn = txn, .space = kAccounts, .keys = keys};
  lock.snapshot = kTimestampMax;
  lock.options.canceled = &canceled;
  lock.options.timeout_us = 2 * sys::kMicrosPerSecond;
  return node.LockRows(lock).status();
}

Status ReadAll(storage::Node& node, hidb::SpaceId space, Timestamp timestamp,
               const std::function<void(uint64_t key, int64_t value)>& add) {
  hidb::ScanRequest request;
  request.table = LayoutOf(space);
  request.ranges = {{}};
  request.columns = {0};
  request.with_row_key = true;
  request.view.timestamp = timestamp;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> rows, node.Scan(std::move(request)));
  while (true) {
    Chunk chunk;
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) return Status::Ok();
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      add(LoadBigEndian<uint64_t>(chunk.column(1).View(row).data()),
          chunk.column(0).At<int64_t>(row));
    }
  }
}

}  // namespace

Status OpenLedger(storage::Node& node, const std::atomic<bool>& canceled) {
  Work work(node);
  // Somebody else may be at it.
  HELIOS_TRY(LockAccounts(node, work.txn(), {KeyOf(0)}, canceled));
  HELIOS_TRY(const LedgerState state, ReadLedger(node));
  if (state.account_count == kAccountCount) return Status::Ok();
  for (int account = 0; account < kAccountCount; ++account) {
    HELIOS_TRY(work.writes().Put(kAccounts, KeyOf(account), RowOf(kAccountStart), 1));
  }
  return work.Commit();
}

Status Transfer(storage::Node& node, int from, int to, uint64_t number,
                const std::atomic<bool>& canceled) {
  Work work(node);
  const std::vector<std::string> keys = {KeyOf(std::min(from, to)), KeyOf(std::max(from, to))};
  HELIOS_TRY(LockAccounts(node, work.txn(), keys, canceled));
  // As a session does that holds locks: what is stored, and no more than this server knows for
  // certain.
  HELIOS_TRY(const auto snapshot, node.AcquireSnapshot(hidb::SnapshotHorizon::kStored));
  hidb::GetRequest request;
  request.table = LayoutOf(kAccounts);
  request.row_keys = keys;
  request.columns = {0};
  request.view.timestamp = snapshot->timestamp();
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(node.Get(request, &rows, &found));
  if (rows.row_count() != 2) return Error(ErrorCode::kInternal).Message("an account is missing");
  for (int row = 0; row < 2; ++row) {
    const int64_t change = (row == 0) == (from < to) ? -1 : 1;
    HELIOS_TRY(work.writes().Put(kAccounts, keys[row],
                                 RowOf(rows.column(0).At<int64_t>(row) + change), 1));
  }
  HELIOS_TRY(work.writes().Put(kEntries, KeyOf(number), RowOf(from), 1));
  return work.Commit();
}

Status AddEntry(storage::Node& node, uint64_t number) {
  Work work(node);
  HELIOS_TRY(work.writes().Put(kEntries, KeyOf(number), RowOf(0), 1));
  return work.Commit(/*shares_record=*/false);
}

Result<LedgerState> ReadLedger(storage::Node& node) {
  HELIOS_TRY(const auto snapshot, node.AcquireSnapshot());
  LedgerState state;
  HELIOS_TRY(ReadAll(node, kAccounts, snapshot->timestamp(), [&](uint64_t, int64_t value) {
    ++state.account_count;
    state.sum += value;
  }));
  // Rows by key come by another way, through a cache: both must agree, within one snapshot.
  hidb::GetRequest request;
  request.table = LayoutOf(kAccounts);
  for (int account = 0; account < kAccountCount; ++account) {
    request.row_keys.push_back(KeyOf(account));
  }
  request.columns = {0};
  request.view.timestamp = snapshot->timestamp();
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(node.Get(request, &rows, &found));
  for (size_t row = 0; row < rows.row_count(); ++row) {
    state.sum_by_key += rows.column(0).At<int64_t>(row);
  }
  HELIOS_TRY(ReadAll(node, kEntries, snapshot->timestamp(),
                     [&](uint64_t number, int64_t) { state.entries.insert(number); }));
  return state;
}

}  // namespace helios::sim
