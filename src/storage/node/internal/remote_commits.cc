#include "storage/node/internal/remote_commits.h"

namespace helios::storage {

std::vector<TxnId> RemoteCommits::Admit(const hidb::TimestampRequest& request) {
  std::vector<TxnId> lost;
  const sys::MutexLock lock(mutex_);
  for (const TxnId txn : request.commits) {
    // Under the mutex: an abort is either listed here, or has released the locks.
    Commit* const commit = locks_.IsActive(txn) ? &commits_[txn] : nullptr;
    if (commit == nullptr || commit->is_aborted || is_stopped_) {
      lost.push_back(txn);
    } else {
      commit->group = request.group;
    }
  }
  return lost;
}

std::optional<hidb::GroupId> RemoteCommits::BeginAbort(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  Commit& commit = commits_[txn];
  commit.is_aborted = true;
  return commit.group == 0 ? std::nullopt : std::optional(commit.group);
}

void RemoteCommits::Postpone(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  const auto commit = commits_.find(txn);
  if (commit != commits_.end()) commit->second.is_postponed = true;
}

std::vector<std::pair<TxnId, hidb::GroupId>> RemoteCommits::ListPostponed() const {
  std::vector<std::pair<TxnId, hidb::GroupId>> postponed;
  const sys::MutexLock lock(mutex_);
  for (const auto& [txn, commit] : commits_) {
    if (commit.is_postponed) postponed.emplace_back(txn, commit.group);
  }
  return postponed;
}

void RemoteCommits::Forget(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  commits_.erase(txn);
}

std::map<TxnId, hidb::GroupId> RemoteCommits::Stop() {
  std::map<TxnId, hidb::GroupId> groups;
  const sys::MutexLock lock(mutex_);
  is_stopped_ = true;
  for (const auto& [txn, commit] : commits_) {
    if (commit.group != 0) groups.emplace(txn, commit.group);
  }
  return groups;
}

void RemoteCommits::Resume() {
  const sys::MutexLock lock(mutex_);
  is_stopped_ = false;
}

}  // namespace helios::storage
