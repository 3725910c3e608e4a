// Ends computations that run too long or take too much memory, from wherever they are inside.
//
// A function of SQL may loop over a gigabyte, far below whoever knows of a cancellation or of a
// memory limit. So that nothing in between has to ask, or to hand anything on, work inside
// RunBounded is measured by itself:
// - `new` counts the bytes that the thread takes and gives back.
// - Loops that allocate little call CountSteps.
// After each megabyte or million of steps, the thread looks at the limits of its work. If one is
// passed, it throws, and RunBounded returns the error.
//
// This is the one place where our own code throws. It asks two things of what runs inside:
// - It cleans up in destructors, and these allocate nothing.
// - It calls nothing that must not be left half-way, such as storage, or a statement that is inside
//   a function. Whoever does so first makes an UnboundedScope.
//
// ThreadSanitizer has an allocator of its own. There, only CountSteps looks.
#pragma once

#include <atomic>
#include <cstdint>
#include <new>
#include <utility>

#include "common/base/memory.h"
#include "common/base/status.h"

namespace helios {

// What ends work. Null: nothing does.
struct WorkLimits {
  const std::atomic<bool>* canceled = nullptr;  // 57014 once it is set.
  MemoryTracker* memory = nullptr;              // 53200 when it has no room.
};

// Thrown inside RunBounded alone. A kind of bad_alloc, because `new` may throw nothing else.
class WorkEnded : public std::bad_alloc {};

class BoundedWork;

namespace internal {

struct WorkMeter {
  int64_t bytes_left = INT64_MAX;  // That `new` may take until the next look.
  int64_t steps_left = INT64_MAX;
  int64_t freed_bytes = 0;      // Since the last look.
  BoundedWork* work = nullptr;  // Null: nobody measures.
};
extern thread_local constinit WorkMeter work_meter;
extern thread_local constinit WorkLimits default_limits;
// Throws WorkEnded if a limit is passed.
void LookAtLimits();

}  // namespace internal

// A step is about a nanosecond of work, such as a byte of a text.
inline void CountSteps(size_t steps) {
  int64_t& left = internal::work_meter.steps_left;
  left -= static_cast<int64_t>(steps);
  if (left < 0) [[unlikely]]
    internal::LookAtLimits();
}

// The same for the inside of loops: it counts in a register.
class StepCounter {
 public:
  void Add(size_t steps) {
    pending_ += steps;
    if (pending_ < kStepsAtOnce) [[likely]]
      return;
    CountSteps(pending_);
    pending_ = 0;
  }

 private:
  static constexpr size_t kStepsAtOnce = 64 << 10;
  size_t pending_ = 0;
};

// While one lives, so many bytes count for the work: for a library that does not allocate by `new`.
class CountedBytes {
 public:
  explicit CountedBytes(size_t bytes) : bytes_(static_cast<int64_t>(bytes)) {
    internal::work_meter.bytes_left -= bytes_;
    if (internal::work_meter.bytes_left < 0) internal::LookAtLimits();
  }
  ~CountedBytes() { internal::work_meter.freed_bytes += bytes_; }
  CountedBytes(const CountedBytes&) = delete;

 private:
  const int64_t bytes_;
};

// How often this thread has looked at limits: tests find by it which functions can be ended.
uint64_t LookCount();

// The work of RunBounded.
//
// Thread safety: none; it measures the thread that made it, and ends there. Lifetime: what the
// limits name outlives it.
class BoundedWork {
 public:
  explicit BoundedWork(WorkLimits limits);
  ~BoundedWork();
  BoundedWork(const BoundedWork&) = delete;

  // Why the work has ended early; OK: it has not.
  Status TakeError() { return std::move(error_); }
  // What it has reserved for the bytes that it still holds.
  MemoryReservation TakeReservation() { return std::move(reservation_); }

 private:
  friend void internal::LookAtLimits();
  void Look();
  void CountBytes();

  const WorkLimits limits_;
  const internal::WorkMeter outer_;
  MemoryReservation reservation_;
  int64_t held_bytes_ = 0;  // Taken, and not given back yet.
  Status error_;
};

// While one lives, the thread is not measured.
class UnboundedScope {
 public:
  UnboundedScope() : outer_(std::exchange(internal::work_meter, {})) {}
  ~UnboundedScope() { internal::work_meter = outer_; }
  UnboundedScope(const UnboundedScope&) = delete;

 private:
  const internal::WorkMeter outer_;
};

// While one lives, the thread's work has these limits where it names none.
class DefaultLimitsScope {
 public:
  explicit DefaultLimitsScope(WorkLimits limits)
      : outer_(std::exchange(internal::default_limits, limits)) {}
  ~DefaultLimitsScope() { internal::default_limits = outer_; }
  DefaultLimitsScope(const DefaultLimitsScope&) = delete;

 private:
  const WorkLimits outer_;
};

// 53200, for an allocation that the system refuses.
Status OutOfMemory();

namespace internal {

template <typename Work>
Status RunInside(WorkLimits limits, const Work& work, MemoryReservation* kept) {
  BoundedWork bounds(limits);
  try {
    Status status = work();
    // A library may have caught what should have ended the work.
    Status error = bounds.TakeError();
    if (kept != nullptr && status.ok()) *kept = bounds.TakeReservation();
    return error.ok() ? std::move(status) : std::move(error);
  } catch (const WorkEnded&) {
    return bounds.TakeError();
  } catch (const std::bad_alloc&) {
    return OutOfMemory();
  }
}

}  // namespace internal

// Runs `work`, a function that returns a Status, within the limits. Memory counts until the work is
// done, or for as long as `kept`, if that is given: for whoever keeps the results.
template <typename Work>
Status RunBounded(WorkLimits limits, const Work& work, MemoryReservation* kept = nullptr) {
  Status status = internal::RunInside(limits, work, kept);
  // The results are part of what the work around this one holds, which may be too much.
  if (internal::work_meter.bytes_left < 0) internal::LookAtLimits();
  return status;
}

}  // namespace helios
