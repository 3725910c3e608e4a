#include "common/types/internal/vector_buffers.h"

#include <array>
#include <bit>
#include <cstdint>

namespace helios {
namespace {

// Buffers have 2, 4, 8, 16 or 32 KiB, and room for the counts of their shared pointer.
constexpr size_t kSmallestBytes = 2048;
constexpr size_t kSizeCount = 5;
constexpr size_t kCountsBytes = 64;
#ifdef __SANITIZE_ADDRESS__
constexpr size_t kKeptMax = 0;  // A kept buffer would hide a use after it was freed.
#else
constexpr size_t kKeptMax = 8;
#endif

// Without a destructor: vectors may be freed after the objects of their thread.
struct FreeBuffers {
  std::array<std::array<void*, kKeptMax>, kSizeCount> stacks;
  std::array<uint8_t, kSizeCount> counts;
  bool has_owner;
  bool is_closed;
};
thread_local constinit FreeBuffers free_buffers{};

struct FreeBuffersOwner {
  ~FreeBuffersOwner() {
    free_buffers.is_closed = true;
    for (size_t size = 0; size < kSizeCount; ++size) {
      uint8_t& count = free_buffers.counts[size];
      while (count > 0) ::operator delete(free_buffers.stacks[size][--count]);
    }
  }
};

size_t SizeOf(size_t byte_count) {
  const size_t value_bytes = byte_count > kCountsBytes ? byte_count - kCountsBytes : 1;
  return static_cast<size_t>(std::bit_width((value_bytes - 1) / kSmallestBytes));
}

void* Take(size_t byte_count) {
  const size_t size = SizeOf(byte_count);
  if (size >= kSizeCount) return ::operator new(byte_count);
  uint8_t& count = free_buffers.counts[size];
  if (count > 0) return free_buffers.stacks[size][--count];
  return ::operator new((kSmallestBytes << size) + kCountsBytes);
}

void GiveBack(void* buffer, size_t byte_count) {
  const size_t size = SizeOf(byte_count);
  if (size >= kSizeCount || free_buffers.counts[size] == kKeptMax || free_buffers.is_closed) {
    return ::operator delete(buffer);
  }
  if (!free_buffers.has_owner) {
    thread_local const FreeBuffersOwner owner;
    free_buffers.has_owner = true;
  }
  free_buffers.stacks[size][free_buffers.counts[size]++] = buffer;
}

// NOLINTBEGIN(readability-identifier-naming): the standard's names.
template <typename T>
struct BufferAllocator {
  using value_type = T;

  BufferAllocator() = default;
  template <typename Other>
  BufferAllocator(const BufferAllocator<Other>&) {}  // NOLINT(google-explicit-constructor)

  T* allocate(size_t count) { return static_cast<T*>(Take(count * sizeof(T))); }
  void deallocate(T* buffer, size_t count) { GiveBack(buffer, count * sizeof(T)); }
  friend bool operator==(const BufferAllocator&, const BufferAllocator&) = default;
};
// NOLINTEND(readability-identifier-naming)

}  // namespace

std::shared_ptr<char[]> NewVectorBuffer(size_t byte_count) {
  if (byte_count <= kSmallestBytes / 2) return std::make_shared_for_overwrite<char[]>(byte_count);
  return std::allocate_shared_for_overwrite<char[]>(BufferAllocator<char>(), byte_count);
}

}  // namespace helios
