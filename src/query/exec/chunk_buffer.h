#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/vector.h"
#include "query/exec/spill.h"

namespace helios::exec {

// A chunk as bytes of a spill file. Both ends are this process: the format may change at will.
void SerializeChunk(const Chunk& chunk, std::string* out);
// kDataCorrupted when the bytes are not such a chunk.
Status DeserializeChunk(std::string_view bytes, Chunk* out);

// A flat copy that shares nothing with its source but long strings, which are copied too.
Vector CopyVector(const Vector& from, const SelectionIndex* selection, size_t count);
Chunk CopyChunk(const Chunk& from);
Chunk CopyRow(const Chunk& from, size_t row);
// Whether two rows of key columns are equal, NULLs alike.
bool SameKeys(const Chunk& a, size_t a_row, const Chunk& b, size_t b_row);

// Keeps rows in their order, for one writer and later readers. They move to a spill file when they
// outgrow their share of memory. A chunk ends after kVectorRowsMax rows, or earlier if the rows are
// large.
//
// Thread safety: none.
class ChunkBuffer {
 public:
  // A reader's place.
  struct Cursor {
    size_t chunk = 0;
    size_t row = 0;
  };

  // `spill` null: never spills, 53200 instead.
  ChunkBuffer(MemoryTracker* tracker, SpillArea* spill, size_t memory_bytes);

  // Copies the rows.
  Status Append(const Chunk& chunk);
  uint64_t row_count() const { return ends_.empty() ? 0 : ends_.back(); }
  // Replaces `out` by rows from the cursor on and moves it past them; no rows: nothing more as yet.
  Status Read(Cursor* cursor, Chunk* out);
  // Where a row lies. Requires: row < row_count().
  Cursor Find(uint64_t row) const {
    if (has_short_chunks_) return Search(row);
    return {static_cast<size_t>(row / kVectorRowsMax), static_cast<size_t>(row % kVectorRowsMax)};
  }
  // The numbers of a chunk's first row, and of the first one behind it.
  uint64_t ChunkBegin(size_t index) const { return index == 0 ? 0 : ends_[index - 1]; }
  uint64_t ChunkEnd(size_t index) const { return ends_[index]; }
  // Chunk `index` where it lies in memory, until the next Append or Clear; null: it is on disk.
  const Chunk* Resident(size_t index) const {
    return index < spilled_.size() ? nullptr : &chunks_[index - spilled_.size()];
  }
  void Clear();
  uint64_t spilled_bytes() const { return file_ == nullptr ? 0 : file_->size(); }
  size_t memory_bytes() const { return bytes_; }

 private:
  Cursor Search(uint64_t row) const;
  Status StartChunk(const Chunk& like);
  // The first of the rows from `first` on that is not for the last chunk any more; counts the long
  // strings of those before it.
  size_t FindEnd(const Chunk& chunk, size_t first, size_t* string_bytes) const;
  bool IsGrowing(size_t index) const {
    return index + 1 == ends_.size() && !chunks_.empty() && !is_closed_;
  }
  // Writes out all chunks; none of them takes rows any more.
  Status SpillAll();

  MemoryTracker* const tracker_;
  SpillArea* const spill_;
  const size_t memory_bytes_;
  MemoryReservation reservation_;
  size_t bytes_ = 0;
  std::vector<Chunk> chunks_;   // After the spilled ones.
  std::vector<uint64_t> ends_;  // Of all chunks: the number of the first row behind each.
  bool has_short_chunks_ = false;
  size_t row_count_max_ = 0;  // Of the last chunk, as are the next two.
  size_t string_bytes_ = 0;
  bool is_closed_ = false;
  struct Extent {
    uint64_t offset;
    size_t bytes;
  };
  std::vector<Extent> spilled_;
  std::unique_ptr<SpillFile> file_;
};

// Shows rows [first, first + count) of a chunk without moving data.
Chunk SliceRows(const Chunk& chunk, size_t first, size_t count);
// Copies rows of `from` behind the rows of `to` (flat, of the same types), as many as fit below
// `rows_max`. Returns the first row not taken.
size_t AppendRows(const Chunk& from, size_t first, size_t rows_max, Chunk* to);
// Flat columns of the same types as `like`, no rows.
Chunk EmptyLike(const Chunk& like, size_t row_count_max = kVectorRowsMax);
// Bytes of the long strings in one row.
size_t LongStringBytes(const Chunk& chunk, size_t row);

// Collects rows of chunks into full chunks of at most `rows_max` rows.
class ChunkBuilder {
 public:
  explicit ChunkBuilder(size_t rows_max) : rows_max_(rows_max) {}
  bool full() const { return chunk_.row_count() >= rows_max_; }
  size_t row_count() const { return chunk_.row_count(); }
  // Appends rows from `first` on until full; returns the first row not taken.
  size_t Append(const Chunk& chunk, size_t first);
  Chunk Take();

 private:
  const size_t rows_max_;
  Chunk chunk_;
};

}  // namespace helios::exec
