#include "common/base/bounded_work.h"

#include <malloc.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdlib>
#include <exception>

#include "common/base/canceled.h"
#include "common/base/internal/block_cache.h"

namespace helios {
namespace {

constexpr int64_t kBytesPerLook = int64_t{1} << 20;
constexpr int64_t kStepsPerLook = int64_t{1} << 20;  // A millisecond or so.
// Less than this is not worth a question: what spills may just have filled the memory.
constexpr size_t kUncountedBytes = size_t{16} << 20;

thread_local constinit uint64_t look_count = 0;

}  // namespace

namespace internal {

thread_local constinit WorkMeter work_meter;
thread_local constinit WorkLimits default_limits;

void LookAtLimits() {
  WorkMeter& meter = work_meter;
  if (meter.work != nullptr) {
    meter.work->Look();
  } else {
    meter.bytes_left = meter.steps_left = INT64_MAX;
  }
}

}  // namespace internal

using internal::default_limits;
using internal::work_meter;

uint64_t LookCount() { return look_count; }

BoundedWork::BoundedWork(WorkLimits limits)
    : limits_{limits.canceled != nullptr ? limits.canceled : default_limits.canceled,
              limits.memory != nullptr ? limits.memory : default_limits.memory},
      outer_(work_meter),
      reservation_(limits_.memory) {
  work_meter = {kBytesPerLook, kStepsPerLook, 0, this};
}

BoundedWork::~BoundedWork() {
  CountBytes();
  work_meter = outer_;
  if (outer_.work != nullptr) work_meter.bytes_left -= held_bytes_;
}

void BoundedWork::CountBytes() {
  held_bytes_ += kBytesPerLook - work_meter.bytes_left - work_meter.freed_bytes;
  // What was there before may be given back too, as the results of the work before this.
  held_bytes_ = std::max<int64_t>(held_bytes_, 0);
  work_meter.bytes_left = kBytesPerLook;
  work_meter.freed_bytes = 0;
}

void BoundedWork::Look() {
  CountBytes();
  work_meter.steps_left = kStepsPerLook;
  ++look_count;
  // An exception is on its way already, and destructors run.
  if (std::uncaught_exceptions() > 0) return;
  if (limits_.canceled != nullptr && limits_.canceled->load(std::memory_order_relaxed)) {
    error_ = Canceled();
  } else if (limits_.memory != nullptr) {
    const auto held = static_cast<size_t>(held_bytes_);
    if (held > kUncountedBytes || reservation_.bytes() > 0) error_ = reservation_.Resize(held);
  }
  if (!error_.ok()) throw WorkEnded();
}

Status OutOfMemory() {
  return Error(ErrorCode::kOutOfMemory)
      .Message("out of memory")
      .Detail("The system refused an allocation.");
}

}  // namespace helios

// The allocator of the program. malloc is the C library's, or that of mimalloc where it is linked.
#ifndef __SANITIZE_THREAD__

namespace {

thread_local constinit helios::internal::BlockCache block_cache;

constexpr size_t kHugePageBytes = size_t{2} << 20;

// Large hash tables and sorts otherwise wait for page faults and for the TLB.
void AskForHugePages(void* memory, size_t bytes) {
  constexpr size_t kPageBytes = 4096;
  const size_t offset = reinterpret_cast<uintptr_t>(memory) % kPageBytes;
  madvise(static_cast<char*>(memory) - offset, offset + bytes, MADV_HUGEPAGE);
}

void CountFreed(void* memory) {
  // Libraries free without saying how much.
  if (helios::internal::work_meter.work != nullptr) {
    helios::internal::work_meter.freed_bytes += static_cast<int64_t>(malloc_usable_size(memory));
  }
}

}  // namespace

void* operator new(size_t bytes) {
  int64_t& left = helios::internal::work_meter.bytes_left;
  left -= static_cast<int64_t>(bytes);
  if (left < 0) [[unlikely]]
    helios::internal::LookAtLimits();
  void* const memory = block_cache.Allocate(bytes);
  if (memory == nullptr) [[unlikely]]
    throw std::bad_alloc();
  if (bytes >= kHugePageBytes) [[unlikely]]
    AskForHugePages(memory, bytes);
  return memory;
}
void* operator new[](size_t bytes) { return operator new(bytes); }
// mimalloc and AddressSanitizer have their own, whose blocks do not fit the cache.
void* operator new(size_t bytes, const std::nothrow_t& /*tag*/) noexcept {
  return block_cache.Allocate(bytes);
}
void* operator new[](size_t bytes, const std::nothrow_t& /*tag*/) noexcept {
  return block_cache.Allocate(bytes);
}

void operator delete(void* memory) noexcept {
  CountFreed(memory);
  std::free(memory);
}
void operator delete[](void* memory) noexcept { operator delete(memory); }
void operator delete(void* memory, size_t bytes) noexcept {
  helios::internal::work_meter.freed_bytes += static_cast<int64_t>(bytes);
  block_cache.Free(memory, bytes);
}
void operator delete[](void* memory, size_t bytes) noexcept { operator delete(memory, bytes); }

#endif
