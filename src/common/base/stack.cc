#include "common/base/stack.h"

#include <pthread.h>

#include "common/base/check.h"

namespace helios {
namespace internal {

thread_local constinit uintptr_t stack_floor = UINTPTR_MAX;

bool FindStackAndCompare(uintptr_t frame) {
  if (stack_floor == UINTPTR_MAX) {
    pthread_attr_t attributes;
    void* begin = nullptr;
    size_t bytes = 0;
    HELIOS_CHECK(pthread_getattr_np(pthread_self(), &attributes) == 0);
    HELIOS_CHECK(pthread_attr_getstack(&attributes, &begin, &bytes) == 0);
    pthread_attr_destroy(&attributes);
    // A thread with less stack than the reserve has none for recursion.
    stack_floor = reinterpret_cast<uintptr_t>(begin) + kStackReserveBytes;
  }
  return frame < stack_floor;
}

}  // namespace internal

size_t StackBytesLeft() {
  if (StackIsLow()) return 0;
  return reinterpret_cast<uintptr_t>(__builtin_frame_address(0)) - internal::stack_floor;
}

Status StackDepthExceeded() {
  return Error(ErrorCode::kStatementTooComplex)
      .Message("stack depth limit exceeded")
      .Hint("Nest expressions and queries less deeply.");
}

}  // namespace helios
