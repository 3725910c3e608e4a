#pragma once

#include <functional>
#include <list>

#include "common/base/ids.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"

namespace helios::compute {

// Listeners hear of transactions in the order in which these committed, though commits go on side
// by side. Whoever has committed waits until no commit under way can be an earlier one.
//
// Thread safety: all calls, from any thread.
class NotificationOrder {
 public:
  // The commit of a transaction that notifies: made right before it.
  class Commit {
   public:
    explicit Commit(NotificationOrder& order);
    // The others wait for it no more.
    ~Commit();
    Commit(const Commit&) = delete;
    Commit& operator=(const Commit&) = delete;

    // The transaction has committed at `timestamp`; 0: it wrote nothing. Calls `deliver` when all
    // earlier ones have delivered theirs. Requires: the transaction holds no locks any more.
    void Deliver(Timestamp timestamp, const std::function<void()>& deliver);

   private:
    NotificationOrder& order_;
    const std::list<Timestamp>::iterator timestamp_;
  };

 private:
  bool HasEarlier(Timestamp timestamp) const HELIOS_REQUIRES(mutex_);

  sys::Mutex mutex_;  // Before that of the sessions' registry.
  sys::CondVar changed_;
  // By commit. One that is under way has the newest timestamp of when it began: its own is later.
  std::list<Timestamp> commits_ HELIOS_GUARDED_BY(mutex_);
  Timestamp newest_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::compute
