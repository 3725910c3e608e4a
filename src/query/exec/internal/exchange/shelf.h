#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "common/types/vector.h"
#include "query/exec/spill.h"

namespace helios::exec {

// Keeps whole chunks in several lists, without copying them. Chunks that come after its memory is
// used up go to a spill file.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than what the options name.
class Shelf {
 public:
  struct Options {
    MemoryTracker* memory = nullptr;  // Null: nobody counts.
    SpillArea* spill = nullptr;       // Null: over the tracker's limit is 53200.
    size_t memory_bytes = 0;
  };
  Shelf(const Options& options, size_t list_count)
      : options_(options), lists_(list_count), reservation_(options.memory) {}

  // Requires: the chunk has rows, and nobody changes its vectors any more.
  Status Add(size_t list, Chunk rows);
  size_t CountChunks(size_t list) const;
  // No rows: the list has no such chunk.
  Status Read(size_t list, size_t index, Chunk* out);
  // Empties a list, and gives its memory back.
  void Clear(size_t list);

 private:
  struct Entry {
    Chunk rows;  // Without rows: they are in the file.
    uint64_t offset = 0;
    size_t byte_count = 0;  // In memory, or in the file.
  };
  // Whether the bytes may stay in memory. They are counted then.
  Result<bool> Reserve(size_t byte_count) HELIOS_REQUIRES(mutex_);

  const Options options_;
  mutable sys::Mutex mutex_;
  std::vector<std::vector<Entry>> lists_ HELIOS_GUARDED_BY(mutex_);
  size_t held_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;
  MemoryReservation reservation_ HELIOS_GUARDED_BY(mutex_);
  std::unique_ptr<SpillFile> file_ HELIOS_GUARDED_BY(mutex_);
  Status failure_ HELIOS_GUARDED_BY(mutex_);  // Of the file, which is of no use after one.
};

}  // namespace helios::exec
