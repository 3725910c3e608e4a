#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::compute {

// Calls back when a deadline passes, from a thread of its own that runs once a deadline was set.
//
// Thread safety: all calls, from any thread.
class DeadlineWatch {
 public:
  explicit DeadlineWatch(const sys::Clock& clock) : clock_(clock) {}
  ~DeadlineWatch();

  // `on_deadline` must be quick and must not call back into the watch. Returns a non-zero id.
  uint64_t Start(int64_t delay_us, std::function<void()> on_deadline);
  // After this the callback does not run and is not running.
  void Stop(uint64_t id);

 private:
  void Run();

  const sys::Clock& clock_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  // By (deadline, id). Guarded by mutex_, as all below.
  std::map<std::pair<int64_t, uint64_t>, std::function<void()>> deadlines_;
  std::map<uint64_t, int64_t> by_id_;
  uint64_t next_id_ = 1;
  bool stopping_ = false;
  std::unique_ptr<sys::Thread> thread_;
};

// One deadline, stopped when the object goes.
//
// Lifetime: the watch outlives it.
class Deadline {
 public:
  Deadline(DeadlineWatch& watch, int64_t delay_us, std::function<void()> on_deadline)
      : watch_(watch), id_(watch.Start(delay_us, std::move(on_deadline))) {}
  ~Deadline() { watch_.Stop(id_); }
  Deadline(const Deadline&) = delete;
  Deadline& operator=(const Deadline&) = delete;

 private:
  DeadlineWatch& watch_;
  const uint64_t id_;
};

}  // namespace helios::compute
