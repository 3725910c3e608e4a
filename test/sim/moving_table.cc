#include "test/sim/moving_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "common/base/memory.h"
#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_codec.h"
#include "test/sim/network.h"

namespace helios::sim {
namespace {

using Mode = hidb::TableLockMode;
using Rows = std::vector<std::pair<std::string, int64_t>>;  // Keys and balances.

constexpr hidb::SpaceId kSpace = 40'000;
constexpr hidb::SpaceId kIndex = 40'001;  // By the balance.
constexpr uint64_t kAccounts = 8;
constexpr int64_t kStart = 100;
constexpr int64_t kLockTimeoutUs = 50'000;

// A row id: its lower bits are the slot.
std::string KeyOf(uint64_t number) {
  std::string key;
  AppendBigEndian<uint64_t>(&key, number);
  return key;
}
std::string EntryOf(const std::string& key, int64_t balance) {
  return KeyOf(static_cast<uint64_t>(balance)) + key;
}

std::shared_ptr<const hidb::TableLayout> Layout() {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = kSpace;
  table->columns.push_back({1, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  return table;
}

Result<Rows> ScanRows(hidb::StorageService& storage, hidb::ReadView view) {
  hidb::ScanRequest request;
  request.table = Layout();
  request.ranges = {{}};
  request.columns = {0};
  request.with_row_key = true;
  request.view = std::move(view);
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, storage.Scan(std::move(request)));
  Rows rows;
  while (true) {
    Chunk chunk;
    HELIOS_TRY(stream->Next(&chunk));
    if (chunk.row_count() == 0) return rows;
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      rows.emplace_back(chunk.column(1).View(row), chunk.column(0).At<int64_t>(row));
    }
  }
}

hidb::GetRequest AskFor(const std::string& key, Timestamp timestamp) {
  return {.table = Layout(), .row_keys = {key}, .columns = {0}, .view = {.timestamp = timestamp}};
}

}  // namespace

// A transaction that undoes itself unless it is committed.
class MovingTable::Work {
 public:
  explicit Work(hidb::StorageService& storage)
      : storage_(storage), txn_(storage.BeginTransaction(0)) {}
  ~Work() {
    if (!is_over_) storage_.Abort(txn_);
  }

  Status LockTable(Mode mode) {
    return storage_.LockTable(txn_, kSpace, mode, {.timeout_us = kLockTimeoutUs});
  }
  // The balance. 40001 if the row has changed since the snapshot.
  Result<int64_t> LockRow(const std::string& key, Timestamp snapshot = kTimestampMax) {
    hidb::RowLockRequest lock{.txn = txn_, .space = kSpace, .keys = {&key, 1}};
    lock.snapshot = snapshot;
    lock.options.timeout_us = kLockTimeoutUs;
    hidb::LockedRows locked;
    HELIOS_TRY(storage_.LockAndGet(lock, AskFor(key, snapshot), &locked));
    if (locked.outcomes[0].changed) return Error(ErrorCode::kSerializationFailure).Message("old");
    if (!locked.found[0]) return Error(ErrorCode::kDataCorrupted).Message("an account is missing");
    return locked.rows.column(0).At<int64_t>(0);
  }
  Status Write(const std::string& key, int64_t before, int64_t after) {
    const hidb::Slot slot = hidb::ShardMap().SlotOfRow(key);
    std::string row;
    RowEncoder({1}).Encode(std::vector{Value::Int8(after)}, &row);
    std::string entry;
    AppendVarint(&entry, sizeof(after));
    HELIOS_TRY(writes_.Delete(kIndex, EntryOf(key, before), 1, slot));
    HELIOS_TRY(writes_.Put(kIndex, EntryOf(key, after), entry, 1, slot));
    return writes_.Put(kSpace, key, row, 1, slot);
  }
  Status Commit() {
    HELIOS_TRY(storage_.Commit({.txn = txn_, .writes = &writes_}));
    is_over_ = true;
    return Status::Ok();
  }

 private:
  hidb::StorageService& storage_;
  MemoryTracker memory_{"simulation", 0};
  hidb::WriteSet writes_{&memory_};
  const TxnId txn_;
  bool is_over_ = false;
};

MovingTable::MovingTable(Fibers& fibers, router::SpaceMap& spaces)
    : fibers_(fibers), spaces_(spaces) {
  Place({.groups = {1, 2}, .past_groups = {0, 1, 2}});
}

void MovingTable::Place(hidb::ShardMap shards) {
  shards_ = std::make_shared<const hidb::ShardMap>(std::move(shards));
  spaces_.PlaceShards(kSpace, {&kIndex, 1}, shards_);
}

void MovingTable::Act(hidb::StorageService& storage) {
  const uint64_t choice = fibers_.Random() % 4;
  const Status status = !is_open_     ? Open(storage)
                        : choice == 0 ? Look(storage)
                        : choice == 1 ? Pay(storage)
                                      : Move(storage);
  if (status.Is(ErrorCode::kDataCorrupted)) problem_ = status.info().message;
}

Status MovingTable::Open(hidb::StorageService& storage) {
  Work work(storage);
  HELIOS_TRY(work.LockTable(Mode::kAccessExclusive));
  HELIOS_TRY(const Rows known, ScanRows(storage, {.timestamp = kTimestampMax}));
  // Only then is it known that no snapshot lacks them.
  is_open_ = is_open_ || !known.empty();
  if (is_open_) return Status::Ok();
  for (uint64_t account = 0; account < kAccounts; ++account) {
    HELIOS_TRY(work.Write(KeyOf(account), kStart, kStart));
  }
  return work.Commit();
}

Status MovingTable::Pay(hidb::StorageService& storage) {
  std::unique_ptr<hidb::SnapshotLease> snapshot;
  if (fibers_.Chance(2)) {  // As REPEATABLE READ.
    HELIOS_TRY(snapshot, storage.AcquireSnapshot());
    fibers_.Sleep(static_cast<int64_t>(fibers_.Random() % 30'000));
  }
  Work work(storage);
  HELIOS_TRY(work.LockTable(Mode::kRowExclusive));
  const uint64_t first = fibers_.Random() % (kAccounts - 1);
  const uint64_t second = first + 1 + fibers_.Random() % (kAccounts - 1 - first);
  for (const uint64_t account : {first, second}) {
    const std::string key = KeyOf(account);
    HELIOS_TRY(const int64_t balance,
               work.LockRow(key, snapshot == nullptr ? kTimestampMax : snapshot->timestamp()));
    HELIOS_TRY(work.Write(key, balance, balance + (account == first ? 1 : -1)));
  }
  return work.Commit();
}

Status MovingTable::Move(hidb::StorageService& storage) {
  std::shared_ptr<const hidb::ShardMap> shards;
  {
    Work work(storage);
    HELIOS_TRY(work.LockTable(Mode::kRowExclusive));
    shards = shards_;
    HELIOS_TRY(const auto snapshot, storage.AcquireSnapshot(hidb::SnapshotHorizon::kStored));
    for (const hidb::GroupId group : shards->Groups()) {
      if (!shards->is_moving()) break;
      const hidb::GroupPart part{shards, group};
      HELIOS_TRY(Rows rows, ScanRows(storage, {.timestamp = snapshot->timestamp(), .part = part}));
      std::erase_if(rows, [&](const auto& row) { return part.Has(shards->SlotOfRow(row.first)); });
      if (rows.empty()) continue;
      rows.resize(std::min<size_t>(rows.size(), 3));
      for (const auto& [key, seen] : rows) {
        HELIOS_TRY(const int64_t balance, work.LockRow(key));
        HELIOS_TRY(work.Write(key, balance, balance));
      }
      return work.Commit();
    }
  }
  return Switch(storage, std::move(shards));
}

// Begins a move, or ends the one that has no rows left.
Status MovingTable::Switch(hidb::StorageService& storage,
                           std::shared_ptr<const hidb::ShardMap> from) {
  Work work(storage);
  HELIOS_TRY(work.LockTable(Mode::kAccessExclusive));
  HELIOS_TRY(const auto now, storage.AcquireSnapshot(hidb::SnapshotHorizon::kStored));
  if (shards_ != from) return Status::Ok();
  hidb::ShardMap next = *from;
  ++next.change_count;
  if (from->is_moving()) {
    next.groups = std::exchange(next.next_groups, {});
    next.settled_at = now->timestamp();
  } else {
    next.next_groups.resize(1 + fibers_.Random() % 4);
    for (uint32_t& group : next.next_groups) {
      group = static_cast<uint32_t>(fibers_.Random() % kGroupCount);
    }
  }
  Place(std::move(next));
  return Status::Ok();
}

Status MovingTable::Look(hidb::StorageService& storage) {
  HELIOS_TRY(const auto snapshot, storage.AcquireSnapshot());
  if (fibers_.Chance(2)) fibers_.Sleep(static_cast<int64_t>(fibers_.Random() % 60'000));
  Work work(storage);
  HELIOS_TRY(work.LockTable(Mode::kAccessShare));
  const hidb::ReadView view{.timestamp = snapshot->timestamp()};
  HELIOS_TRY(const Rows rows, ScanRows(storage, view));
  int64_t sum = 0;
  for (const auto& [key, balance] : rows) sum += balance;
  if (rows.size() != kAccounts || sum != kStart * static_cast<int64_t>(kAccounts)) {
    problem_ = fmt::format("the moving table shows {} accounts with {}", rows.size(), sum);
    return Status::Ok();
  }
  const auto& [key, balance] = rows[fibers_.Random() % kAccounts];
  Chunk row;
  std::vector<bool> found;
  HELIOS_TRY(storage.Get(AskFor(key, view.timestamp), &row, &found));
  if (!found[0] || row.column(0).At<int64_t>(0) != balance) {
    problem_ = "a moving account shows otherwise by its key";
  }
  const std::string entry = EntryOf(key, balance);
  HELIOS_TRY(const bool has_entry,
             storage.Exists(kIndex, {entry, KeyPrefixEnd(entry)}, view, nullptr));
  if (!has_entry) problem_ = "a moving account lacks its index entry";
  return Status::Ok();
}

}  // namespace helios::sim
