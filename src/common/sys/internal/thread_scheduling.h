#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>

namespace helios::sys::internal {

// The structure of sched_setattr(2), which the C library declares only from version 2.41 on.
struct ThreadScheduling {
  uint32_t byte_count = sizeof(ThreadScheduling);
  uint32_t policy = 0;
  uint64_t flags = 0;
  int32_t niceness = 0;
  uint32_t real_time_priority = 0;
  uint64_t slice_ns = 0;  // 0: the kernel has no slices for single threads.
  uint64_t deadline_ns = 0;
  uint64_t period_ns = 0;

  // That of the calling thread. False: the system does not tell.
  bool Read() { return syscall(SYS_sched_getattr, 0, this, sizeof(*this), 0) == 0; }
};
static_assert(sizeof(ThreadScheduling) == 48, "the kernel's SCHED_ATTR_SIZE_VER0");

}  // namespace helios::sys::internal
