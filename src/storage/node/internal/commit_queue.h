#pragma once

#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "common/sys/semaphore.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// A commit on its way through the queue.
class CommitEntry {
 public:
  explicit CommitEntry(const hidb::CommitRequest& request) : request(request) {}

  const hidb::CommitRequest& request;
  // What the stages say of it.
  Status status;
  Timestamp timestamp = 0;
  size_t operation_count = 0;
  uint64_t deletion_count = 0;

 private:
  friend class CommitQueue;
  enum class Task : uint8_t { kNone, kAppend, kSync };
  Task task_ = Task::kNone;  // Why it is woken. kNone: it has its outcome.
  // The entry may be gone once it is woken.
  sys::Semaphore woken_;
};

// Group commit (DeWitt et al. 1984) in two stages that run side by side: commits are appended to
// the log, then made durable. Commits that arrive while a group is being appended form the next
// group. Whatever is appended during a sync waits for the next sync, which serves all of it.
//
// The queue has no thread. The first commit of a group appends for all, and the first one that
// waits for a sync syncs for all. The others sleep, and each is woken once.
//
// Thread safety: Commit, from any thread.
class CommitQueue {
 public:
  struct Options {
    // Appends a group and fills in its entries; those with an error go no further.
    std::function<void(std::span<CommitEntry* const> group)> append;
    // Makes durable what was appended, in that order: one group or more.
    std::function<void(std::span<CommitEntry* const> appended)> sync;
    // 1: each stage is called by one thread at a time, though both may run at once. More is for a
    // log whose appends are durable, and wait for other machines. So many groups then pass both
    // stages side by side, each by itself and in any order.
    size_t in_flight_count_max = 1;
  };

  explicit CommitQueue(Options options) : options_(std::move(options)) {}
  // Requires: nobody commits.
  ~CommitQueue();

  // Returns when the entry is durable or has an error.
  void Commit(CommitEntry* entry);
  // How many wait to be appended.
  size_t waiting_count() const;

 private:
  using Task = CommitEntry::Task;
  using Group = std::vector<CommitEntry*>;

  // Appends the leader's group. Returns what the leader does next.
  Task Append(CommitEntry* leader);
  // Makes the appended commits durable, of which the leader is the first.
  void Sync(CommitEntry* leader);
  // Takes the first that waits, if another group may begin now. Null: none begins.
  CommitEntry* TakeLeader() HELIOS_REQUIRES(mutex_);
  Group TakeGroup(CommitEntry* leader);
  static Task Await(CommitEntry* entry);
  static void Wake(CommitEntry* entry, Task task);
  // Wakes all but the first.
  static void Finish(const Group& group);

  const Options options_;
  mutable sys::Mutex mutex_;
  // To be appended, in the order of their coming.
  Group waiting_ HELIOS_GUARDED_BY(mutex_);
  // To be made durable, in the order of the log.
  Group appended_ HELIOS_GUARDED_BY(mutex_);
  size_t appending_count_ HELIOS_GUARDED_BY(mutex_) = 0;  // Who append, or were woken to.
  bool is_gathering_ HELIOS_GUARDED_BY(mutex_) = false;   // One of them has no group yet.
  bool is_syncing_ HELIOS_GUARDED_BY(mutex_) = false;     // Somebody syncs, or was woken to.
};

}  // namespace helios::storage
