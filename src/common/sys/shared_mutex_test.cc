// Goal: in a simulation a mutex that is held lets others go on until it is free.
// Method: a scheduler that gives the mutex back when somebody waits.
#include "common/sys/shared_mutex.h"

#include <gtest/gtest.h>

#include <functional>
#include <string>

namespace helios::sys {
namespace {

class OneThread final : public Scheduler {
 public:
  OneThread() { SetCurrent(this); }
  ~OneThread() override { SetCurrent(nullptr); }

  bool Wait(const std::function<bool()>& is_ready, int64_t /*deadline_us*/) override {
    ++wait_count;
    EXPECT_FALSE(is_ready());
    let_others_run();
    return is_ready();
  }
  int64_t MonotonicMicros() const override { return 0; }
  uint64_t Start(std::string /*name*/, std::function<void()> /*body*/) override { return 0; }
  bool HasEnded(uint64_t /*thread*/) const override { return true; }

  std::function<void()> let_others_run;
  int wait_count = 0;
};

// It takes the mutex in one function and gives it back in another, as threads would.
void TakeInTurn(SharedMutex& mutex, OneThread& scheduler) HELIOS_NO_THREAD_ANALYSIS {
  mutex.lock_shared();
  mutex.lock_shared();
  EXPECT_EQ(scheduler.wait_count, 0);
  scheduler.let_others_run = [&mutex]() HELIOS_NO_THREAD_ANALYSIS {
    mutex.unlock_shared();
    mutex.unlock_shared();
  };
  mutex.lock();
  EXPECT_EQ(scheduler.wait_count, 1);
  scheduler.let_others_run = [&mutex]() HELIOS_NO_THREAD_ANALYSIS { mutex.unlock(); };
  mutex.lock_shared();
  EXPECT_EQ(scheduler.wait_count, 2);
  mutex.unlock_shared();
}

TEST(SharedMutexTest, WritersWaitForReadersAndReadersForWriters) {
  OneThread scheduler;
  SharedMutex mutex;
  TakeInTurn(mutex, scheduler);
  { const WriterLock lock(mutex); }
  EXPECT_EQ(scheduler.wait_count, 2);
}

}  // namespace
}  // namespace helios::sys
