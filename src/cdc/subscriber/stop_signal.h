#pragma once

#include <cstdint>
#include <set>

#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"

namespace helios::compute {
class SessionState;
}

namespace helios::subscriber {

// Tells workers to end, whether they sleep, run a statement or wait for the publisher.
//
// Thread safety: all calls, from any thread.
class StopSignal {
 public:
  void Stop();
  bool is_stopped() const;
  // False: it was stopped.
  bool Sleep(int64_t duration_us);

  // Stop terminates the session, also if it came earlier.
  void Attach(compute::SessionState* session);
  void Detach(compute::SessionState* session);

 private:
  mutable sys::Mutex mutex_;
  sys::CondVar stopped_;
  bool is_stopped_ HELIOS_GUARDED_BY(mutex_) = false;
  std::set<compute::SessionState*> sessions_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::subscriber
