#include "storage_api/internal/peer_holdings.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "envelope.pb.h"
#include "storage_api/groups.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

// A request that nobody waits for any more arrives soon, or never.
constexpr size_t kRefusedMax = 4096;

Status LostTransaction() {
  return Error(ErrorCode::kSerializationFailure)
      .Message("the transaction has lost its locks, and was rolled back")
      .Hint("The transaction might succeed if retried.");
}

}  // namespace

// --- requests

Result<CancelFlag> PeerHoldings::BeginRequest(uint64_t number) {
  const sys::MutexLock lock(mutex_);
  if (has_left_) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("storage has not heard from this server for too long");
  }
  if (snapshots_.contains(number) || scans_.contains(number)) return Malformed("request number");
  auto canceled = std::make_shared<std::atomic<bool>>(false);
  if (!requests_.emplace(number, canceled).second) return Malformed("request number");
  return canceled;
}

void PeerHoldings::EndRequest(uint64_t number) {
  const sys::MutexLock lock(mutex_);
  requests_.erase(number);
  changed_.notify_all();
}

void PeerHoldings::Cancel(uint64_t number) {
  const sys::MutexLock lock(mutex_);
  if (const auto request = requests_.find(number); request != requests_.end()) {
    request->second->store(true);
  }
  if (const auto scan = scans_.find(number); scan != scans_.end()) {
    scan->second.canceled->store(true);
  }
}

// --- snapshots

void PeerHoldings::AddSnapshot(uint64_t number, std::unique_ptr<SnapshotLease> lease) {
  const sys::MutexLock lock(mutex_);
  snapshot_times_.insert(lease->timestamp());
  HELIOS_CHECK(snapshots_.emplace(number, std::move(lease)).second);
}

Status PeerHoldings::CheckView(Timestamp timestamp) {
  if (keeps_snapshots_) {
    if (timestamp == kTimestampMax) return Status::Ok();
    const sys::MutexLock lock(mutex_);
    if (!snapshot_times_.empty() && *snapshot_times_.begin() <= timestamp) return Status::Ok();
  }
  // Others keep it: group 0 for data groups, and its hub for a server that has imported it.
  return storage_.across_groups().CheckSnapshot(timestamp);
}

// --- scans

PeerHoldings::OpenScan& PeerHoldings::AddScan(uint64_t number, OpenScan scan) {
  scan.is_busy = true;
  const sys::MutexLock lock(mutex_);
  const auto [added, is_new] = scans_.emplace(number, std::move(scan));
  HELIOS_CHECK(is_new);
  return added->second;
}

PeerHoldings::OpenScan* PeerHoldings::EnterScan(uint64_t number) {
  const sys::MutexLock lock(mutex_);
  const auto found = scans_.find(number);
  if (found == scans_.end() || found->second.is_busy) return nullptr;
  found->second.is_busy = true;
  return &found->second;
}

void PeerHoldings::LeaveScan(uint64_t number) {
  OpenScan ended;  // Destroyed without the lock.
  const sys::MutexLock lock(mutex_);
  const auto found = scans_.find(number);
  HELIOS_CHECK(found != scans_.end() && found->second.is_busy);
  found->second.is_busy = false;
  if (found->second.answer->has_ended()) {
    ended = std::move(found->second);
    scans_.erase(found);
  }
  changed_.notify_all();
}

// --- transactions

void PeerHoldings::AddTransaction(uint64_t number, TxnId txn) {
  const sys::MutexLock lock(mutex_);
  transactions_[txn].begun_by = number;
}

bool PeerHoldings::Enter(TxnId txn, const CancelFlag& canceled, sys::MutexLock& lock) {
  while (true) {
    const auto found = transactions_.find(txn);
    if (found == transactions_.end()) return false;
    if (found->second.user == nullptr) {
      found->second.user = canceled;
      return true;
    }
    changed_.Wait(lock);
  }
}

Status PeerHoldings::EnterTransaction(TxnId txn, const CancelFlag& canceled) {
  sys::MutexLock lock(mutex_);
  return Enter(txn, canceled, lock) ? Status::Ok() : LostTransaction();
}

Result<bool> PeerHoldings::AdmitTransaction(TxnId txn, uint64_t number,
                                            const CancelFlag& canceled) {
  sys::MutexLock lock(mutex_);
  if (Enter(txn, canceled, lock)) return false;
  if (refused_.contains(txn)) return LostTransaction();
  transactions_[txn] = {.begun_by = number, .user = canceled, .staged = {}};
  return true;
}

void PeerHoldings::LeaveTransaction(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto found = transactions_.find(txn);
  if (found != transactions_.end()) found->second.user = nullptr;
  changed_.notify_all();
}

void PeerHoldings::NoteStaged(TxnId txn, const WriteSet::StagedList& staged) {
  const sys::MutexLock lock(mutex_);
  for (const WriteSet::Staged& one : staged) transactions_.at(txn).staged.insert(one.timestamp);
}

bool PeerHoldings::HasStaged(TxnId txn, Timestamp timestamp) {
  const sys::MutexLock lock(mutex_);
  return transactions_.at(txn).staged.contains(timestamp);
}

void PeerHoldings::ForgetTransaction(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  transactions_.erase(txn);
  changed_.notify_all();
}

// --- temporary tables

void PeerHoldings::NoteCommit(const CommitRequest& request) {
  if (request.temporary_spaces.empty() && request.dropped_spaces.empty()) return;
  const sys::MutexLock lock(mutex_);
  temporary_spaces_.insert(request.temporary_spaces.begin(), request.temporary_spaces.end());
  for (const SpaceId space : request.dropped_spaces) temporary_spaces_.erase(space);
}

void PeerHoldings::DropTemporary() {
  CommitRequest request;
  {
    const sys::MutexLock lock(mutex_);
    request.dropped_spaces.assign(temporary_spaces_.begin(), temporary_spaces_.end());
    temporary_spaces_.clear();
  }
  if (request.dropped_spaces.empty()) return;
  request.txn = storage_.BeginTransaction(0);
  request.durable = false;
  // Otherwise they go when storage is opened again.
  if (!storage_.Commit(request).ok()) storage_.Abort(request.txn);
}

// --- switchover

std::string PeerHoldings::HandOver(OpenWork* work) {
  messages::Holdings holdings;
  const sys::MutexLock lock(mutex_);
  is_handed_over_ = true;
  for (const auto& [id, txn] : transactions_) {
    work->transactions.push_back(id);
    messages::Holdings::Transaction* const to = holdings.add_transactions();
    to->set_id(id.value());
    to->set_begun_by(txn.begun_by);
    to->mutable_staged()->Add(txn.staged.begin(), txn.staged.end());
  }
  for (const auto& [number, lease] : snapshots_) {
    work->oldest_snapshot = std::min(work->oldest_snapshot, lease->timestamp());
    messages::Holdings::Snapshot* const to = holdings.add_snapshots();
    to->set_request(number);
    to->set_timestamp(lease->timestamp());
  }
  for (const SpaceId space : temporary_spaces_) {
    work->temporary_spaces.push_back(space);
    holdings.add_temporary_spaces(space);
  }
  return holdings.SerializeAsString();
}

void PeerHoldings::TakeBack() {
  const sys::MutexLock lock(mutex_);
  is_handed_over_ = false;
}

void PeerHoldings::Inherit(std::string_view described, const InheritedWork& work) {
  messages::Holdings holdings;
  HELIOS_CHECK(holdings.ParseFromString(std::string(described)));
  for (const messages::Holdings::Snapshot& snapshot : holdings.snapshots())
    AddSnapshot(snapshot.request(),
                storage_.across_groups().switchover()->HoldSnapshot(snapshot.timestamp()));
  const sys::MutexLock lock(mutex_);
  for (const messages::Holdings::Transaction& txn : holdings.transactions()) {
    if (!work.transactions.contains(TxnId(txn.id()))) continue;
    transactions_[TxnId(txn.id())] = {.begun_by = txn.begun_by(),
                                      .user = nullptr,
                                      .staged = {txn.staged().begin(), txn.staged().end()},
                                      .is_inherited = true};
  }
  temporary_spaces_.insert(holdings.temporary_spaces().begin(), holdings.temporary_spaces().end());
}

bool PeerHoldings::IsInherited(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto found = transactions_.find(txn);
  return found != transactions_.end() && found->second.is_inherited;
}

// --- the end

void PeerHoldings::Abort(TxnId txn) {
  {
    sys::MutexLock lock(mutex_);
    while (true) {
      const auto found = transactions_.find(txn);
      if (found == transactions_.end()) return;
      if (found->second.user == nullptr) {
        found->second.user = std::make_shared<std::atomic<bool>>(false);
        break;
      }
      found->second.user->store(true);
      changed_.Wait(lock);
    }
  }
  storage_.Abort(txn);
  ForgetTransaction(txn);
}

void PeerHoldings::Refuse(TxnId txn) {
  {
    const sys::MutexLock lock(mutex_);
    refused_.insert(txn);
    if (refused_.size() > kRefusedMax) refused_.erase(refused_.begin());
  }
  Abort(txn);
}

void PeerHoldings::Release(uint64_t number) {
  Cancel(number);
  std::unique_ptr<SnapshotLease> lease;  // Both are destroyed without the lock.
  OpenScan scan;
  TxnId txn;
  {
    sys::MutexLock lock(mutex_);
    while (true) {
      const auto found = scans_.find(number);
      const bool is_busy = found != scans_.end() && found->second.is_busy;
      if (!is_busy && !requests_.contains(number)) break;
      changed_.Wait(lock);
    }
    if (const auto found = snapshots_.find(number); found != snapshots_.end()) {
      lease = std::move(found->second);
      snapshots_.erase(found);
      snapshot_times_.erase(snapshot_times_.find(lease->timestamp()));
    } else if (const auto open = scans_.find(number); open != scans_.end()) {
      scan = std::move(open->second);
      scans_.erase(open);
    } else {
      const auto begun = std::ranges::find_if(
          transactions_, [&](const auto& entry) { return entry.second.begun_by == number; });
      if (begun != transactions_.end()) txn = begun->first;
    }
  }
  if (txn.valid()) Abort(txn);
}

void PeerHoldings::Leave() {
  std::map<uint64_t, OpenScan> scans;
  std::map<uint64_t, std::unique_ptr<SnapshotLease>> snapshots;
  std::map<TxnId, Transaction> transactions;
  {
    sys::MutexLock lock(mutex_);
    has_left_ = true;
    for (auto& [number, canceled] : requests_) canceled->store(true);
    for (auto& [number, scan] : scans_) scan.canceled->store(true);
    while (!requests_.empty()) changed_.Wait(lock);
    if (is_handed_over_) {
      transactions_.clear();
      temporary_spaces_.clear();
    }
    scans.swap(scans_);
    snapshots.swap(snapshots_);
    transactions.swap(transactions_);
    snapshot_times_.clear();
  }
  // Scans read at the snapshots, and see what the transactions have written.
  scans.clear();
  for (const auto& [txn, state] : transactions) storage_.Abort(txn);
  DropTemporary();
}

}  // namespace helios::hidb
