#pragma once

#include <cstdint>
#include <memory>

#include "common/sys/reactor.h"

namespace helios::protocol {

// In some protocols a client cancels a request over the connection on which it runs, where nobody
// reads meanwhile. So the reactor's thread looks at the requests that run, at intervals. A short
// request costs no system call, and a server without requests does not tick.
//
// Thread safety: all calls, from any thread. Lifetime: the reactor outlives it.
class AttentionWatch {
 public:
  static constexpr int64_t kIntervalUs = 20'000;

  class Watched {
   public:
    virtual ~Watched() = default;
    // On the reactor's thread: must not block.
    virtual void LookForAttention() = 0;
  };

  explicit AttentionWatch(sys::Reactor& reactor);

  void Add(Watched* watched);
  // No call of LookForAttention runs once this returns.
  void Remove(Watched* watched);

 private:
  struct State;
  static void Schedule(const std::shared_ptr<State>& state);
  // Shared with the reactor's callback.
  const std::shared_ptr<State> state_;
};

}  // namespace helios::protocol
