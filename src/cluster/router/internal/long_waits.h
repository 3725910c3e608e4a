#pragma once

#include <cstdint>
#include <functional>
#include <set>

#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::router {

// Notes requests for locks that may be part of a deadlock over several groups. While one of them
// has waited for longer than the patience, a thread searches, again and again.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its waits.
class LongWaits {
 public:
  // A request, from its beginning to its end.
  class Wait {
   public:
    explicit Wait(LongWaits& waits) : waits_(waits), begun_us_(waits.Begin()) {}
    ~Wait() { waits_.End(begun_us_); }
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;

   private:
    LongWaits& waits_;
    const int64_t begun_us_;
  };

  LongWaits(const sys::Clock& clock, int64_t patience_us, std::function<void()> search)
      : clock_(clock), patience_us_(patience_us), search_(std::move(search)) {}
  ~LongWaits();

 private:
  int64_t Begin();
  void End(int64_t begun_us);
  void Loop();

  const sys::Clock& clock_;
  const int64_t patience_us_;
  const std::function<void()> search_;
  sys::Mutex mutex_;
  std::multiset<int64_t> begun_us_ HELIOS_GUARDED_BY(mutex_);  // Of those that have not ended.
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  bool has_thread_ HELIOS_GUARDED_BY(mutex_) = false;  // Since the first request.
  sys::CondVar stopping_;
  sys::Thread thread_;
};

}  // namespace helios::router
