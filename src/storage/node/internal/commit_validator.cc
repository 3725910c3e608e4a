#include "storage/node/internal/commit_validator.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "storage_api/outside_values.h"

namespace helios::storage {

namespace {

Status Refusal() {
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not serialize access due to read/write dependencies among transactions")
      .Detail("Another transaction has written what this one has read, or the other way round.")
      .Hint("The transaction might succeed if retried.");
}

}  // namespace

CommitValidator::Commit CommitValidator::WritesOf(const hidb::CommitRequest& request) {
  Commit mine;
  if (request.writes == nullptr) return mine;
  mine.wrote_unknown = request.writes->has_staged();
  request.writes->ForEach(
      [&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>&) {
        if (hidb::IsOutsideSpace(space)) return;  // Its row is here too, and what reads note.
        mine.keys[space].emplace_back(key);
        mine.key_bytes += sizeof(std::string) + key.size();
      });
  return mine;
}

bool CommitValidator::IsRefused(const hidb::CommitRequest& request, const Commit& mine) const {
  if (request.snapshot < forgotten_ && !request.reads->empty()) return true;
  const bool is_outdated = std::ranges::any_of(commits_, [&](const Commit& commit) {
    return commit.timestamp > request.snapshot && Conflicts(commit, *request.reads);
  });
  return is_outdated || std::ranges::any_of(prepared_, [&](const auto& entry) {
           const Prepared& other = entry.second;
           return Conflicts(mine, *other.reads) ||
                  (other.kind == Kind::kBranch && Conflicts(other.writes, *request.reads));
         });
}

void CommitValidator::ForgetUpTo(Timestamp timestamp) {
  const sys::MutexLock lock(mutex_);
  forgotten_ = std::max(forgotten_, timestamp);
}

void CommitValidator::ForgetOld(Timestamp oldest) {
  while (!commits_.empty() && commits_.front().timestamp <= oldest) ForgetOldest();
}

Result<Timestamp> CommitValidator::Begin(
    const hidb::CommitRequest& request, const std::function<Result<Timestamp>()>& begin_timestamp) {
  HELIOS_CHECK(request.reads != nullptr);
  Commit mine = WritesOf(request);
  const Timestamp oldest = oldest_snapshot_();
  const sys::MutexLock lock(mutex_);
  ForgetOld(oldest);
  if (!prepared_.contains(request.txn.value()) && IsRefused(request, mine)) return Refusal();
  HELIOS_TRY(mine.timestamp, begin_timestamp());
  HELIOS_CHECK(commits_.empty() || commits_.back().timestamp < mine.timestamp);
  HELIOS_CHECK(forgotten_ < mine.timestamp);
  const Timestamp timestamp = mine.timestamp;
  Remember(std::move(mine));
  return timestamp;
}

void CommitValidator::Remember(Commit commit) {
  key_bytes_ += commit.key_bytes;
  const auto later = std::ranges::upper_bound(commits_, commit.timestamp, {}, &Commit::timestamp);
  commits_.insert(later, std::move(commit));
  while (key_bytes_ > kKeyBytesMax) {
    forgotten_ = std::max(forgotten_, commits_.front().timestamp);
    ForgetOldest();
  }
}

void CommitValidator::NoteBranch(TxnId txn, Timestamp timestamp) {
  const sys::MutexLock lock(mutex_);
  const auto found = prepared_.find(txn.value());
  if (found == prepared_.end()) return;
  Commit commit = found->second.writes;
  commit.timestamp = timestamp;
  Remember(std::move(commit));
}

Status CommitValidator::Prepare(const hidb::CommitRequest& request,
                                std::shared_ptr<const hidb::ReadSet> reads, Kind kind) {
  HELIOS_CHECK(request.reads != nullptr);
  Commit mine = WritesOf(request);
  const Timestamp oldest = oldest_snapshot_();
  const sys::MutexLock lock(mutex_);
  ForgetOld(oldest);
  // Two prepared ones may be committed in either order.
  const bool is_between = std::ranges::any_of(
      prepared_, [&](const auto& entry) { return Conflicts(entry.second.writes, *reads); });
  if (is_between || IsRefused(request, mine)) return Refusal();
  prepared_.emplace(request.txn.value(), Prepared{std::move(reads), std::move(mine), kind});
  return Status::Ok();
}

void CommitValidator::RestorePrepared(const hidb::CommitRequest& request,
                                      std::shared_ptr<const hidb::ReadSet> reads, Kind kind) {
  Commit mine = WritesOf(request);
  const sys::MutexLock lock(mutex_);
  prepared_.emplace(request.txn.value(), Prepared{std::move(reads), std::move(mine), kind});
}

void CommitValidator::EndPrepared(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  prepared_.erase(txn.value());
}

void CommitValidator::ForgetOldest() {
  HELIOS_CHECK(!commits_.empty());
  HELIOS_CHECK(key_bytes_ >= commits_.front().key_bytes);
  key_bytes_ -= commits_.front().key_bytes;
  commits_.pop_front();
}

size_t CommitValidator::remembered_count() const {
  const sys::MutexLock lock(mutex_);
  return commits_.size();
}

bool CommitValidator::Conflicts(const Commit& commit, const hidb::ReadSet& reads) {
  if (commit.wrote_unknown) return !reads.empty();
  return std::any_of(commit.keys.begin(), commit.keys.end(), [&](const auto& entry) {
    return std::any_of(entry.second.begin(), entry.second.end(),
                       [&](const std::string& key) { return reads.Covers(entry.first, key); });
  });
}

}  // namespace helios::storage
