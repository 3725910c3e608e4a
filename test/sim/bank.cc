#include "test/sim/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>

#include "common/base/codec.h"
#include "common/base/memory.h"
#include "common/types/codec/row_codec.h"
#include "storage_api/inverted_index.h"
#include "test/sim/network.h"
#include "storage_api/prepared.h"
#include "storage_api/read_set.h"

namespace helios::sim {
namespace {

constexpr uint64_t kAccounts = 4;  // In each group.
constexpr int64_t kStart = 100;    // On each account.
constexpr uint64_t kLists = 2;     // In each group.
// Keys: accounts, then the length of each list, then what the lists hold.
constexpr uint64_t kLengths = 100;
constexpr uint64_t kEntries = 1'000;
constexpr uint64_t kEntriesMax = 1'000'000;  // In a list.
// Behind the lists: the tally, then a row for each transaction that has added to it.
constexpr uint64_t kTally = kEntries + kLists * kEntriesMax;
constexpr uint64_t kTicket = UINT64_MAX;
constexpr int64_t kLockTimeoutUs = 2 * sys::kMicrosPerSecond;

hidb::SpaceId SpaceOf(hidb::GroupId group) { return 20'000 + group; }
// An inverted index, which leads from a balance to the accounts that have it.
hidb::SpaceId IndexOf(hidb::GroupId group) { return 30'000 + group; }

std::shared_ptr<const hidb::TableLayout> LayoutOf(hidb::GroupId group) {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = SpaceOf(group);
  table->columns.push_back({1, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  return table;
}

std::string KeyOf(uint64_t number) {
  std::string key;
  AppendBigEndian<uint64_t>(&key, number);
  return key;
}

// All words have one length, so none begins another.
std::string WordOf(int64_t balance) { return KeyOf(static_cast<uint64_t>(balance)); }

// A transaction that undoes itself unless it is committed.
class Work {
 public:
  explicit Work(hidb::StorageService& storage)
      : storage_(storage), txn_(storage.BeginTransaction(0)) {}
  ~Work() {
    if (!is_over_) storage_.Abort(txn_);
  }
  TxnId txn() const { return txn_; }

  Status Lock(hidb::GroupId group, const std::vector<std::string>& keys) {
    hidb::RowLockRequest lock{.txn = txn_, .space = SpaceOf(group), .keys = keys};
    lock.snapshot = kTimestampMax;
    lock.options.timeout_us = kLockTimeoutUs;
    return storage_.LockRows(lock).status();
  }
  // The newest values of the rows that are there.
  Result<std::vector<int64_t>> Read(hidb::GroupId group, const std::vector<std::string>& keys) {
    hidb::GetRequest request;
    request.table = LayoutOf(group);
    request.row_keys = keys;
    request.columns = {0};
    request.view.timestamp = snapshot_ == nullptr ? kTimestampMax : snapshot_->timestamp(); request.view.reads = reads();
    Chunk rows;
    std::vector<bool> found;
    HELIOS_TRY(storage_.Get(request, &rows, &found));
    std::vector<int64_t> values;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      values.push_back(rows.column(0).At<int64_t>(row));
    }
    return values;
  }
  Status Put(hidb::GroupId group, const std::string& key, int64_t number) {
    RowEncoder encoder({1});
    const std::vector<Value> values = {Value::Int8(number)};
    std::string row;
    encoder.Encode(values, &row);
    return writes_.Put(SpaceOf(group), key, row, 1);
  }
  Status PutEntry(hidb::GroupId group, const std::string& key, int64_t balance) {
    const std::string word = WordOf(balance);
    std::string entry;
    AppendVarint(&entry, word.size());
    return writes_.Put(IndexOf(group), word + key, entry, 1);
  }
  Status DeleteEntry(hidb::GroupId group, const std::string& key, int64_t balance) {
    return writes_.Delete(IndexOf(group), WordOf(balance) + key, 1);
  }
  Status Commit(bool is_durable = true) {
    hidb::CommitRequest request{.txn = txn_, .writes = &writes_};
    request.durable = is_durable; request.reads = reads(); if (snapshot_ != nullptr) request.snapshot = snapshot_->timestamp();
    HELIOS_TRY(storage_.Commit(request));
    is_over_ = true;
    return Status::Ok();
  }

 Status CommitInTwoPhases() {
HELIOS_TRY(storage_.prepared().Prepare({.txn = txn_, .gid = std::to_string(txn_.value()), .writes = &writes_, .reads = reads(), .snapshot = snapshot_ == nullptr ? 0 : snapshot_->timestamp(), .count_max = SIZE_MAX}));
is_over_ = true;
if (storage_.prepared().Commit(txn_).ok()) return Status::Ok();
return Error(ErrorCode::kStatementCompletionUnknown).Message("somebody else commits it");
}

Status BeSerializable() { HELIOS_TRY(snapshot_, storage_.AcquireSnapshot()); return Status::Ok(); }

private: hidb::ReadSet* reads() { return snapshot_ == nullptr ? nullptr : &reads_; }

hidb::StorageService& storage_; std::unique_ptr<hidb::SnapshotLease> snapshot_; hidb::ReadSet reads_;
  MemoryTracker memory_{"simulation", 0};
  hidb::WriteSet writes_{&memory_};
  const TxnId txn_;
  bool is_over_ = false;
};

// Entries say in how many groups the payment is.
int64_t EntryOf(uint64_t number, size_t group_count) {
  return static_cast<int64_t>(number * (kGroupCount + 1) + group_count);
}

Status AddRows(hidb::StorageService& storage, hidb::GroupId group, hidb::ScanRequest request,
               Timestamp timestamp, std::map<uint64_t, int64_t>* rows) {
  request.table = LayoutOf(group);
  request.columns = {0};
  request.with_row_key = true;
  request.view.timestamp = timestamp;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, storage.Scan(std::move(request)));
  while (true) {
    Chunk chunk;
    HELIOS_TRY(stream->Next(&chunk));
    if (chunk.row_count() == 0) return Status::Ok();
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      rows->emplace(LoadBigEndian<uint64_t>(chunk.column(1).View(row).data()),
                    chunk.column(0).At<int64_t>(row));
    }
  }
}

hidb::ScanRequest AllRows() {
  hidb::ScanRequest request;
  request.ranges = {{}};
  return request;
}
// By the index.
hidb::ScanRequest AccountsWith(hidb::GroupId group, int64_t balance) {
  auto index = std::make_shared<hidb::IndexLayout>();
  index->space = IndexOf(group);
  index->inverted = true;
  auto query = std::make_shared<hidb::EntryQuery>();
  query->kind = hidb::EntryQuery::Kind::kWord;
  query->word = WordOf(balance);
  query->is_exact = true;
  hidb::ScanRequest request;
  request.index = std::move(index);
  request.entries = std::move(query);
  return request;
}

// Looks for the accounts that have as much as the first one, which the rows tell too.
Status Search(hidb::StorageService& storage, hidb::GroupId group, Timestamp timestamp,
              const std::map<uint64_t, int64_t>& rows, std::string* problem) {
  if (rows.empty()) return Status::Ok();
  const int64_t balance = rows.begin()->second;
  std::map<uint64_t, int64_t> wanted;
  for (const auto& [key, value] : rows) {
    if (key < kLengths && value == balance) wanted.emplace(key, value);
  }
  std::map<uint64_t, int64_t> found;
  const Status status = AddRows(storage, group, AccountsWith(group, balance), timestamp, &found);
  if (!status.ok() && !status.Is(ErrorCode::kIndexCorrupted)) return status;
  if (!status.ok() || found != wanted) {
    *problem = fmt::format("the index of group {} finds {} accounts instead of {}", group,
                           found.size(), wanted.size());
  }
  return Status::Ok();
}

}  // namespace

void PlaceBank(router::SpaceMap& spaces) {
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    const hidb::SpaceId own[] = {SpaceOf(group), IndexOf(group)};
    spaces.Place(own, group);
  }
}

Status OpenBank(hidb::StorageService& storage) {
  Work work(storage);
  // Somebody else may be at it.
  HELIOS_TRY(work.Lock(0, {KeyOf(0)}));
  HELIOS_TRY(const std::vector<int64_t> known, work.Read(0, {KeyOf(0)}));
  if (!known.empty()) return Status::Ok();
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    for (uint64_t account = 0; account < kAccounts; ++account) {
      HELIOS_TRY(work.Put(group, KeyOf(account), kStart));
      HELIOS_TRY(work.PutEntry(group, KeyOf(account), kStart));
    }
    for (uint64_t list = 0; list < kLists; ++list) {
      HELIOS_TRY(work.Put(group, KeyOf(kLengths + list), 0));
    }
  }
  return work.Commit();
}

Payment DrawPayment(Fibers& fibers, uint64_t number) {
  Payment payment{.number = number, .keeps_outcome = fibers.Chance(4)};
  payment.is_durable = payment.keeps_outcome || !fibers.Chance(3);
  payment.is_prepared = fibers.Chance(6);
const size_t part_count = fibers.Chance(4) ? 3 : 2;
  const bool is_local = part_count == 2 && fibers.Chance(5);
  const auto first = static_cast<hidb::GroupId>(fibers.Random() % kGroupCount);
  for (size_t part = 0; part < part_count; ++part) {
    const auto step = static_cast<hidb::GroupId>(is_local ? 0 : part);
    payment.parts.push_back({.group = (first + step) % kGroupCount,
                             .account = fibers.Random() % kAccounts,
                             .list = fibers.Random() % kLists,
                             .change = part == 0 ? 1 - static_cast<int64_t>(part_count) : 1});
  }
  if (is_local) payment.parts[1].account = (payment.parts[0].account + 1) % kAccounts;
  // Whoever locks in the order of groups never waits in a circle.
  if (!fibers.Chance(6)) std::ranges::sort(payment.parts, {}, &Payment::Part::group);
  return payment;
}

Status Pay(hidb::StorageService& storage, const Payment& payment, TxnId* kept) {
  Work work(storage);
  if (payment.keeps_outcome) {
    HELIOS_TRY(storage.KeepOutcome(work.txn()));
    *kept = work.txn();
  }
  const bool is_local = payment.parts[0].group == payment.parts[1].group;
  for (size_t index = 0; index < payment.parts.size(); ++index) {
    const Payment::Part& part = payment.parts[index];
    const std::vector<std::string> keys = {KeyOf(part.account), KeyOf(kLengths + part.list)};
    HELIOS_TRY(work.Lock(part.group, keys));
    HELIOS_TRY(const std::vector<int64_t> values, work.Read(part.group, keys));
    if (values.size() != 2) return Error(ErrorCode::kInternal).Message("an account is missing");
    HELIOS_TRY(work.Put(part.group, keys[0], values[0] + part.change));
    HELIOS_TRY(work.DeleteEntry(part.group, keys[0], values[0]));
    HELIOS_TRY(work.PutEntry(part.group, keys[0], values[0] + part.change));
    if (is_local && index > 0) continue;
    const uint64_t place = kEntries + part.list * kEntriesMax + static_cast<uint64_t>(values[1]);
    const size_t group_count = is_local ? 1 : payment.parts.size();
    HELIOS_TRY(work.Put(part.group, keys[1], values[1] + 1));
    HELIOS_TRY(work.Put(part.group, KeyOf(place), EntryOf(payment.number, group_count)));
  }
  return payment.is_prepared ? work.CommitInTwoPhases() : work.Commit(payment.is_durable); }

void CommitPrepared(hidb::StorageService& storage) { const auto listed = storage.prepared().List(); if (!listed.ok()) return;
for (const hidb::PreparedTransaction& one : *listed) (void)storage.prepared().Commit(one.txn).ok(); }

Result<int64_t> DrawTicket(hidb::StorageService& storage, Fibers& fibers) {
Work work(storage);
HELIOS_TRY(work.BeSerializable());
const std::vector<std::string> keys = {KeyOf(kTicket)};
int64_t ticket = 1;
// Tickets lie in data groups. Who reads group 0 too has that one decide.
for (hidb::GroupId group = fibers.Chance(3) ? 0 : 1; group < kGroupCount; ++group) { HELIOS_TRY(const std::vector<int64_t> last, work.Read(group, keys)); if (!last.empty()) ticket = std::max(ticket, last[0] + 1); }
fibers.Sleep(static_cast<int64_t>(fibers.Random() % 10'000));
const hidb::GroupId own = fibers.Chance(2) ? 1 : 2;
HELIOS_TRY(work.Lock(own, keys));
HELIOS_TRY(work.Put(own, keys[0], ticket));
HELIOS_TRY(fibers.Chance(4) ? work.CommitInTwoPhases() : work.Commit());
return ticket;
}

Status Count(hidb::StorageService& storage, Fibers& fibers, hidb::GroupId group) {
  Work work(storage);
  HELIOS_TRY(storage.LockTable(work.txn(), SpaceOf(group), hidb::TableLockMode::kExclusive,
                               {.timeout_us = kLockTimeoutUs}));
  HELIOS_TRY(const std::vector<int64_t> tally, work.Read(group, {KeyOf(kTally)}));
  if (fibers.Chance(2)) fibers.Sleep(static_cast<int64_t>(fibers.Random() % 10'000));
  HELIOS_TRY(work.Put(group, KeyOf(kTally), tally.empty() ? 1 : tally[0] + 1));
  HELIOS_TRY(work.Put(group, KeyOf(kTally + work.txn().value()), 0));
  return work.Commit();
}

Result<bool> LosesLock(hidb::StorageService& storage, Fibers& fibers) {
  const hidb::GroupId group = fibers.Chance(2) ? 1 : 2;
  const std::vector<std::string> keys = {KeyOf(fibers.Random() % kAccounts)};
  Work work(storage);
  HELIOS_TRY(work.Lock(group, keys));
  HELIOS_TRY(const std::vector<int64_t> before, work.Read(group, keys));
  fibers.Sleep(static_cast<int64_t>(fibers.Random() % 80'000));
  HELIOS_TRY(const std::vector<int64_t> after, work.Read(group, keys));
  HELIOS_TRY(work.Commit());
  return before != after;
}

Result<BankState> ReadBank(hidb::StorageService& storage) {
  HELIOS_TRY(const auto snapshot, storage.AcquireSnapshot());
  BankState state;
  int64_t sum = 0;
  std::map<int64_t, int64_t> entry_counts;
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    std::map<uint64_t, int64_t> rows;
    HELIOS_TRY(AddRows(storage, group, AllRows(), snapshot->timestamp(), &rows));
    rows.erase(kTicket);
if (const auto tally = rows.find(kTally); tally != rows.end()) {
      const int64_t count = std::distance(tally, rows.end()) - 1;
      if (count != tally->second) {
        state.problem = fmt::format("group {} has counted {} of {}", group, tally->second, count);
      }
      rows.erase(tally, rows.end());
    }
    state.is_open |= !rows.empty();
    HELIOS_TRY(Search(storage, group, snapshot->timestamp(), rows, &state.problem));
    int64_t length_sum = 0;
    int64_t entry_count = 0;
    for (const auto& [key, value] : rows) {
      if (key < kLengths) {
        sum += value;
      } else if (key < kEntries) {
        length_sum += value;
      } else {
        ++entry_count;
        ++entry_counts[value];
      }
    }
    if (length_sum != entry_count) {
      state.problem =
          fmt::format("group {} shows {} entries in lists of {}", group, entry_count, length_sum);
    }
  }
  for (const auto& [entry, count] : entry_counts) {
    const int64_t payment = entry / (kGroupCount + 1);
    state.payments.insert(static_cast<uint64_t>(payment));
    if (count == entry % (kGroupCount + 1)) continue;
    state.problem = fmt::format("payment {} shows in {} of {} groups", payment, count,
                                entry % (kGroupCount + 1));
  }
  const int64_t total = kStart * static_cast<int64_t>(kAccounts) * kGroupCount;
  if (state.is_open && sum != total) {
    state.problem += fmt::format(", the sum is {} and not {}", sum, total);
  }
  return state;
}

Status LockBank(hidb::StorageService& storage) { CommitPrepared(storage);
  Work work(storage);
  std::vector<std::string> keys;
  for (uint64_t account = 0; account < kAccounts; ++account) keys.push_back(KeyOf(account));
  for (uint64_t list = 0; list < kLists; ++list) keys.push_back(KeyOf(kLengths + list));
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    HELIOS_TRY(storage.LockTable(work.txn(), SpaceOf(group), hidb::TableLockMode::kExclusive,
                                 {.timeout_us = kLockTimeoutUs}));
    HELIOS_TRY(work.Lock(group, keys));
  }
  return Status::Ok();
}

}  // namespace helios::sim
