#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace helios::sys {

// Decides which thread runs, in place of the system: a simulation runs all of them on one thread of
// the machine, each on a stack of its own, in an order that follows from its seed. Mutex, CondVar,
// Semaphore and Thread ask it where there is one.
//
// Thread safety: none; all calls come from the one thread of the machine.
class Scheduler {
 public:
  virtual ~Scheduler() = default;

  // Runs others until `is_ready` holds. False: `deadline_us` came first, on the clock of the
  // simulation. Requires: the caller is a thread of this scheduler.
  virtual bool Wait(const std::function<bool()>& is_ready, int64_t deadline_us) = 0;
  virtual int64_t MonotonicMicros() const = 0;
  // Starts a thread; the number is for HasEnded.
  virtual uint64_t Start(std::string name, std::function<void()> body) = 0;
  virtual bool HasEnded(uint64_t thread) const = 0;

  // Of the calling thread; null: the system decides.
  static Scheduler* Current() { return current_; }

 protected:
  static void SetCurrent(Scheduler* scheduler) { current_ = scheduler; }

 private:
  static constinit thread_local Scheduler* current_;
};

}  // namespace helios::sys
