// Branches: the parts of transactions over several groups that wait here for a decision.
#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/check.h"
#include "storage/node/internal/prepared_registry.h"

namespace helios::storage {
namespace {

// More writes are staged. The commit of a branch has to log the others in one batch.
constexpr size_t kBranchBytesMax = 2 << 20;

}  // namespace

std::shared_ptr<const PreparedRegistry::BranchState> PreparedRegistry::StateOf(
    const PreparedBranch& branch, const hidb::WriteSet& writes) const {
  return std::make_shared<const BranchState>(
      BranchState{branch.decider, BranchKeys(writes), environment_.clock.MonotonicMicros()});
}

Status PreparedRegistry::PrepareBranch(const hidb::BranchRequest& request) {
  HELIOS_TRY(environment_.log.WriteStatus());
  hidb::WriteSet nothing(&memory_);
  hidb::WriteSet& writes = request.writes == nullptr ? nothing : *request.writes;
  if (writes.bytes() > kBranchBytesMax) HELIOS_TRY(environment_.stage(request.txn, &writes));
  PreparedRecord record;
  record.locks = environment_.locks.HeldBy(request.txn);
  record.owner = environment_.locks.OwnerOf(request.txn);
  record.branch = PreparedBranch{request.decider, request.branches, request.dropped_spaces,
                                 request.dropped_columns};
  Entry entry;
  entry.branch = StateOf(*record.branch, writes);
  {
    const sys::MutexLock lock(mutex_);
    AddEntry(request.txn, std::move(entry));
  }
  Status status;
  if (request.reads != nullptr) {
    hidb::CommitRequest commit;
    commit.txn = request.txn;
    commit.writes = &writes;
    commit.reads = request.reads;
    commit.snapshot = request.snapshot;
    status = Validate(commit, &record);
  }
  if (status.ok()) status = Append(request.txn, record, writes);
  if (!status.ok()) {
    Forget(request.txn);
    return status;
  }
  SetPrepared(request.txn);
  return Status::Ok();
}

Status PreparedRegistry::EndBranch(TxnId txn, Timestamp timestamp) {
  {
    sys::MutexLock lock(mutex_);
    while (true) {
      const auto found = entries_.find(txn.value());
      if (found == entries_.end()) return Status::Ok();
      HELIOS_CHECK(found->second.branch != nullptr);
      if (found->second.state == State::kPrepared) {
        found->second.state = State::kEnding;
        break;
      }
      changed_.Wait(lock);
    }
  }
  Status status =
      timestamp != 0 ? CommitStored(txn, timestamp) : EndUnwritten(txn, /*is_committed=*/false);
  if (status.ok()) {
    Forget(txn);
  } else {
    SetPrepared(txn);
  }
  return status;
}

std::vector<PreparedRegistry::Branch> PreparedRegistry::FindBranches(
    std::span<const ReadArea> areas) const {
  std::vector<Branch> found;
  const sys::MutexLock lock(mutex_);
  for (const auto& [txn, entry] : entries_) {
    // While it is being prepared, nobody can commit it.
    if (entry.branch == nullptr || entry.state == State::kPreparing) continue;
    const BranchKeys& keys = entry.branch->keys;
    const bool matters =
        std::ranges::any_of(areas, [&keys](const ReadArea& area) { return keys.Touches(area); });
    if (matters) found.push_back({TxnId(txn), entry.branch->decider});
  }
  return found;
}

std::vector<PreparedRegistry::Branch> PreparedRegistry::ListBranches(int64_t prepared_us) const {
  std::vector<Branch> listed;
  if (!has_branches()) return listed;
  const sys::MutexLock lock(mutex_);
  for (const auto& [txn, entry] : entries_) {
    if (entry.branch == nullptr || entry.state == State::kPreparing) continue;
    if (entry.branch->prepared_us <= prepared_us) {
      listed.push_back({TxnId(txn), entry.branch->decider, entry.branch->prepared_us});
    }
  }
  return listed;
}

TxnId PreparedRegistry::OldestBranch() const {
  const sys::MutexLock lock(mutex_);
  for (const auto& [txn, entry] : entries_) {
    if (entry.branch != nullptr) return TxnId(txn);
  }
  return TxnId(std::numeric_limits<uint64_t>::max());
}

}  // namespace helios::storage
