#pragma once

#include <functional>

#include "common/base/status.h"
#include "common/sys/thread.h"

namespace helios::compute {

// Threads that give way to those of short statements. A session leaves its long work to one of them
// and waits. Its own thread could give way too, but never go back.
//
// Thread safety: all calls, from any thread. Lifetime: outlives all sessions.
class LongWork {
 public:
  LongWork();

  // Returns work(), which another thread has run. A caller that gives way itself runs it. Each call
  // has a thread to itself, since such work may wait for that of another call. The hand-over takes
  // some 20 µs.
  Status Run(const std::function<Status()>& work);

 private:
  sys::ElasticPool threads_;
};

}  // namespace helios::compute
