#include "protocol/common/attention_watch.h"

#include <mutex>
#include <unordered_map>
#include <utility>

#include "common/sys/clock.h"

namespace helios::protocol {

struct AttentionWatch::State {
  explicit State(sys::Reactor& its_reactor) : reactor(its_reactor) {}

  sys::Reactor& reactor;
  std::mutex mutex;  // Guards the rest.
  // With whether it was there at the last tick. Most requests end before their second one.
  std::unordered_map<Watched*, bool> running;
  bool is_scheduled = false;
};

AttentionWatch::AttentionWatch(sys::Reactor& reactor) : state_(std::make_shared<State>(reactor)) {}

void AttentionWatch::Schedule(const std::shared_ptr<State>& state) {
  state->reactor.PostAt(sys::SystemClock().MonotonicMicros() + kIntervalUs, [state] {
    const std::lock_guard lock(state->mutex);
    for (auto& [watched, was_there] : state->running) {
      if (std::exchange(was_there, true)) watched->LookForAttention();
    }
    state->is_scheduled = !state->running.empty();
    if (state->is_scheduled) Schedule(state);
  });
}

void AttentionWatch::Add(Watched* watched) {
  const std::lock_guard lock(state_->mutex);
  state_->running.emplace(watched, false);
  if (!std::exchange(state_->is_scheduled, true)) Schedule(state_);
}

void AttentionWatch::Remove(Watched* watched) {
  const std::lock_guard lock(state_->mutex);
  state_->running.erase(watched);
}

}  // namespace helios::protocol
