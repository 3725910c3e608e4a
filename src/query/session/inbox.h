#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/growing_reservation.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "query/session/session.h"

namespace helios::compute {

// The channels that a session listens to, and the notifications that have come for it.
//
// Thread safety: all calls, from any thread.
class Inbox {
 public:
  // `memory` outlives it.
  explicit Inbox(MemoryTracker* memory) : reservation_(memory) {}

  // Keeps those of `notifications` whose channel the session listens to. False: there are none.
  // 53200 when its client leaves too many: the session then listens no more, and is to end.
  Result<bool> Add(const std::vector<Notification>& notifications);
  // What has come since the last call.
  std::vector<Notification> Take();

  // Does LISTEN (true) and UNLISTEN (false) in order; UNLISTEN of an empty name means all channels.
  void Apply(const std::vector<std::pair<std::string, bool>>& listens);
  std::set<std::string> channels() const;

 private:
  void Clear() HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  std::set<std::string> channels_ HELIOS_GUARDED_BY(mutex_);
  std::vector<Notification> notifications_ HELIOS_GUARDED_BY(mutex_);
  size_t byte_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  GrowingReservation reservation_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::compute
