// How much stack the calling thread has left. What recurses over something that a user made (a
// syntax tree, a plan, a value) asks here at each level, so that no depth of it ends the process.
#pragma once

#include <cstddef>
#include <cstdint>

#include "common/base/status.h"

namespace helios {

// What code below a check may use without asking: outside libraries, formatting, destructors of the
// tree that has grown so far.
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr size_t kStackReserveBytes = size_t{2} << 20;  // Frames are several times larger.
#else
inline constexpr size_t kStackReserveBytes = size_t{512} << 10;
#endif

namespace internal {
// The lowest address that a frame may have; before the thread's first question: above all frames.
extern thread_local constinit uintptr_t stack_floor;
// Finds the thread's stack, then answers.
bool FindStackAndCompare(uintptr_t frame);
}  // namespace internal

// Whether the reserve is all that is left. Costs a comparison.
inline bool StackIsLow() {
  const auto frame = reinterpret_cast<uintptr_t>(__builtin_frame_address(0));
  return frame < internal::stack_floor && internal::FindStackAndCompare(frame);
}

// Bytes between here and the reserve; 0 when the stack is low.
size_t StackBytesLeft();

// 54001 "stack depth limit exceeded".
Status StackDepthExceeded();
inline Status CheckStack() { return StackIsLow() ? StackDepthExceeded() : Status::Ok(); }

}  // namespace helios
