// Small blocks that a thread has freed, to be used again last in, first out. mimalloc goes through
// all free blocks of a page first, which have left the processor's cache by then.
#pragma once

#include <array>
#include <cstddef>
#include <cstdlib>
#include <new>
#include <utility>

namespace helios::internal {

// Thread safety: each thread has its own. It has no destructor, because blocks are freed after the
// objects of their thread.
class BlockCache {
 public:
  // Null: there is no memory. The block may go to free().
  void* Allocate(size_t bytes) {
    const size_t size = SizeClassOf(bytes);
    if (!kIsOn || size >= kClassCount) return std::malloc(bytes);
    Stack& stack = stacks_[size];
    if (stack.top == nullptr) return std::malloc((size + 1) * kStepBytes);
    ++stack.room;
    return std::exchange(stack.top, stack.top->below);
  }

  // Requires: Allocate of any thread has given the block for at least so many bytes.
  void Free(void* memory, size_t bytes) {
    const size_t size = SizeClassOf(bytes);
    if (!kIsOn || size >= kClassCount || memory == nullptr) return std::free(memory);
    Stack& stack = stacks_[size];
    if (stack.room == 0) {
      if (!was_opened_) Open();
      return std::free(memory);
    }
    --stack.room;
    stack.top = new (memory) Block{stack.top};
  }

 private:
#ifdef __SANITIZE_ADDRESS__
  static constexpr bool kIsOn = false;  // A kept block would hide a use after it was freed.
#else
  static constexpr bool kIsOn = true;
#endif
  static constexpr size_t kStepBytes = 16;
  static constexpr size_t kClassCount = 32;
  static constexpr size_t kClassBytesMax = 4096;

  struct Block {
    Block* below;
  };
  struct Stack {
    Block* top = nullptr;
    size_t room = 0;
  };

  // Of 0 bytes, it is no class.
  static size_t SizeClassOf(size_t bytes) { return (bytes - 1) / kStepBytes; }

  [[gnu::noinline]] void Open() {
    was_opened_ = true;
    struct Closer {
      ~Closer() { cache.Close(); }
      BlockCache& cache;
    };
    thread_local const Closer closer{*this};
    for (size_t size = 0; size < kClassCount; ++size)
      stacks_[size].room = kClassBytesMax / ((size + 1) * kStepBytes);
  }
  void Close() {
    for (Stack& stack : stacks_) {
      stack.room = 0;
      while (stack.top != nullptr) std::free(std::exchange(stack.top, stack.top->below));
    }
  }

  std::array<Stack, kClassCount> stacks_{};
  bool was_opened_ = false;
};

}  // namespace helios::internal
