#pragma once

#include <ucontext.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/sys/clock.h"
#include "common/sys/randomness.h"
#include "common/sys/scheduler.h"

namespace helios::sim {

// Runs threads as fibers on one thread of the machine, in an order that follows from the seed, with
// a clock that moves when nobody has anything to do.
//
// Fibers belong to a machine of the simulation. When that crashes, its fibers just stop: no
// destructor runs, as with kill -9, and what they had is lost to the process too.
class Fibers final : public sys::Scheduler {
 public:
  explicit Fibers(uint64_t seed);
  ~Fibers() override;

  bool Wait(const std::function<bool()>& is_ready, int64_t deadline_us) override;
  int64_t MonotonicMicros() const override { return now_us_; }
  uint64_t Start(std::string name, std::function<void()> body) override;
  bool HasEnded(uint64_t thread) const override;

  // Runs `action` at that time, outside of all fibers.
  void At(int64_t time_us, std::function<void()> action);
  // A fiber belongs to the machine of who starts it; this one to `machine`.
  uint64_t StartOn(int machine, std::string name, std::function<void()> body);
  // Of a running fiber: lets that much time go by.
  void Sleep(int64_t time_us);
  void Crash(int machine);
  // Runs fibers and actions until `is_done` holds, or that much time has gone by.
  bool Run(const std::function<bool()>& is_done, int64_t time_us);
  // Called after each step.
  void SetCheck(std::function<void()> check) { check_ = std::move(check); }

  uint64_t Random() { return random_ = Next(random_); }
  // One in `count`.
  bool Chance(uint64_t count) { return Random() % count == 0; }
  uint64_t step_count() const { return step_count_; }

 private:
  struct Fiber {
    uint64_t id = 0;
    int machine = 0;
    std::string name;
    std::function<void()> body;
    std::function<bool()> is_ready;
    int64_t deadline_us = 0;
    bool is_timeout = false;
    bool is_ended = false;
    ucontext_t context;
    std::unique_ptr<char[]> stack;
  };

  static uint64_t Next(uint64_t state);
  static void Enter();
  bool Step();

  uint64_t random_;
  int64_t now_us_ = 1'000'000;
  uint64_t last_id_ = 0;
  uint64_t step_count_ = 0;
  std::vector<std::unique_ptr<Fiber>> fibers_;
  // Crashed ones: their stacks may hold what others still refer to.
  std::vector<std::unique_ptr<Fiber>> dead_;
  std::multimap<int64_t, std::function<void()>> actions_;
  Fiber* running_ = nullptr;
  ucontext_t main_;
  std::function<void()> check_;
};

// A machine's clock: wrong by an offset, and faster or slower than the others.
class SkewedClock final : public sys::Clock {
 public:
  SkewedClock(const Fibers& fibers, int64_t offset_us, double rate)
      : fibers_(fibers), offset_us_(offset_us), rate_(rate) {}
  int64_t MonotonicMicros() const override {
    return static_cast<int64_t>(static_cast<double>(fibers_.MonotonicMicros()) * rate_);
  }
  int64_t UnixMicros() const override {
    return 1'700'000'000'000'000 + MonotonicMicros() + offset_us_;
  }

 private:
  const Fibers& fibers_;
  const int64_t offset_us_;
  const double rate_;
};

}  // namespace helios::sim
