#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <set>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "query/session/locks/advisory_waits.h"

namespace helios::compute {

// Lets a number of statements run at a time. Further ones wait, in the order of their arrival.
//
// A statement that waits for a lock keeps its place, and the holder of that lock may be waiting for
// a place. So that this is no deadlock, such a holder borrows the place of a blocked statement.
//
// Thread safety: all calls, from any thread.
class StatementPlaces {
 public:
  // `read_waits` tells which sessions wait for the locks of which.
  StatementPlaces(size_t place_count, std::function<WaitGraph()> read_waits)
      : place_count_(place_count), read_waits_(std::move(read_waits)) {}

  struct Request {
    int32_t process_id = 0;
    bool holds_locks = false;  // Its transaction may hold up others, so it waits in front.
  };
  // Returns once the session's statement has a place. 57014 when `canceled` is set before that.
  // Requires: the session has none.
  Status Take(const Request& request, const std::atomic<bool>& canceled);
  // Requires: the session has a place.
  void Leave(int32_t process_id);

  size_t running_count() const;
  size_t waiting_count() const;

 private:
  struct Waiter {
    Request request;
    sys::CondVar admitted;
  };
  using Queue = std::list<Waiter*>;

  Queue::iterator Admit(Queue::iterator waiter) HELIOS_REQUIRES(mutex_);
  void LendPlaces(const WaitGraph& waits) HELIOS_REQUIRES(mutex_);

  const size_t place_count_;
  const std::function<WaitGraph()> read_waits_;
  mutable sys::Mutex mutex_;
  std::set<int32_t> running_ HELIOS_GUARDED_BY(mutex_);
  Queue queue_ HELIOS_GUARDED_BY(mutex_);            // Empty while a place is free.
  int64_t looked_us_ HELIOS_GUARDED_BY(mutex_) = 0;  // At the waits; the maximum while one does.
};

}  // namespace helios::compute
