#include "storage/node/internal/commit_queue.h"

#include <utility>

#include "common/base/check.h"

namespace helios::storage {
namespace {

// Beyond this a larger group saves nothing: the disk waits for the bytes.
constexpr size_t kGroupBytesMax = 1 << 20;

}  // namespace

CommitQueue::~CommitQueue() {
  const sys::MutexLock lock(mutex_);
  HELIOS_CHECK(waiting_.empty());
  HELIOS_CHECK(appended_.empty());
}

void CommitQueue::Commit(CommitEntry* entry) {
  HELIOS_CHECK(entry->request.writes != nullptr);
  CommitEntry* leader = nullptr;
  {
    const sys::MutexLock lock(mutex_);
    waiting_.push_back(entry);
    leader = TakeLeader();
  }
  HELIOS_CHECK(leader == nullptr || leader == entry);  // Nobody waits who could lead.
  Task task = leader == entry ? Task::kAppend : Await(entry);
  if (task == Task::kAppend) task = Append(entry);
  if (task == Task::kSync) Sync(entry);
}

CommitEntry* CommitQueue::TakeLeader() {
  if (waiting_.empty() || is_gathering_) return nullptr;
  if (appending_count_ == options_.in_flight_count_max) return nullptr;
  ++appending_count_;
  is_gathering_ = true;
  CommitEntry* const leader = waiting_.front();
  waiting_.erase(waiting_.begin());
  return leader;
}

CommitQueue::Group CommitQueue::TakeGroup(CommitEntry* leader) {
  Group group = {leader};
  CommitEntry* next = nullptr;
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(is_gathering_);
    size_t bytes = leader->request.writes->bytes();
    auto end = waiting_.begin();
    while (end != waiting_.end() && bytes < kGroupBytesMax) {
      bytes += (*end++)->request.writes->bytes();
    }
    group.insert(group.end(), waiting_.begin(), end);
    waiting_.erase(waiting_.begin(), end);
    is_gathering_ = false;
    next = TakeLeader();
  }
  Wake(next, Task::kAppend);
  return group;
}

CommitQueue::Task CommitQueue::Append(CommitEntry* leader) {
  const Group group = TakeGroup(leader);
  options_.append(group);
  const bool is_appended = leader->status.ok();
  const bool shares_sync = is_appended && options_.in_flight_count_max == 1;
  CommitEntry* next = nullptr;
  bool syncs = false;
  {
    const sys::MutexLock lock(mutex_);
    --appending_count_;
    if (shares_sync) {
      appended_.insert(appended_.end(), group.begin(), group.end());
      syncs = !std::exchange(is_syncing_, true);
    }
    next = TakeLeader();
  }
  Wake(next, Task::kAppend);
  if (shares_sync) return syncs ? Task::kSync : Await(leader);
  if (is_appended) options_.sync(group);
  Finish(group);
  return Task::kNone;
}

void CommitQueue::Sync(CommitEntry* leader) {
  Group group;
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(is_syncing_);
    group.swap(appended_);
  }
  HELIOS_CHECK(!group.empty());
  HELIOS_CHECK(group.front() == leader);
  options_.sync(group);
  CommitEntry* next = nullptr;
  {
    const sys::MutexLock lock(mutex_);
    is_syncing_ = !appended_.empty();
    if (is_syncing_) next = appended_.front();
  }
  // First: the disk is idle until it runs.
  Wake(next, Task::kSync);
  Finish(group);
}

CommitQueue::Task CommitQueue::Await(CommitEntry* entry) {
  entry->woken_.Acquire();
  return entry->task_;
}

void CommitQueue::Wake(CommitEntry* entry, Task task) {
  if (entry == nullptr) return;
  entry->task_ = task;
  entry->woken_.Release();
}

void CommitQueue::Finish(const Group& group) {
  for (CommitEntry* entry : std::span(group).subspan(1)) Wake(entry, Task::kNone);
}

size_t CommitQueue::waiting_count() const {
  const sys::MutexLock lock(mutex_);
  return waiting_.size();
}

}  // namespace helios::storage
