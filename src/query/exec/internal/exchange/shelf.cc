#include "query/exec/internal/exchange/shelf.h"

#include <string>
#include <utility>

#include "query/exec/chunk_buffer.h"

namespace helios::exec {

Result<bool> Shelf::Reserve(size_t byte_count) {
  const size_t wanted_bytes = held_bytes_ + byte_count;
  // The operators that make and read the rows need room beside them.
  const bool is_over = wanted_bytes > options_.memory_bytes ||
                       (options_.memory != nullptr && options_.memory->WouldExceed(wanted_bytes));
  if (is_over && options_.spill != nullptr) return false;
  if (options_.memory != nullptr) {
    Status counted = reservation_.Resize(wanted_bytes);
    if (!counted.ok() && options_.spill != nullptr) return false;
    HELIOS_TRY(std::move(counted));
  }
  held_bytes_ = wanted_bytes;
  return true;
}

Status Shelf::Add(size_t list, Chunk rows) {
  const size_t byte_count = rows.ApproximateBytes() + rows.column_count() * sizeof(Vector);
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(failure_);
  HELIOS_TRY(const bool fits, Reserve(byte_count));
  if (fits) {
    lists_[list].push_back({.rows = std::move(rows), .byte_count = byte_count});
    return Status::Ok();
  }
  if (file_ == nullptr) {
    HELIOS_TRY(file_, options_.spill->Create());
  }
  std::string bytes;
  SerializeChunk(rows, &bytes);
  lists_[list].push_back({.rows = {}, .offset = file_->size(), .byte_count = bytes.size()});
  failure_ = file_->Append(bytes);
  return failure_;
}

size_t Shelf::CountChunks(size_t list) const {
  const sys::MutexLock lock(mutex_);
  return lists_[list].size();
}

Status Shelf::Read(size_t list, size_t index, Chunk* out) {
  *out = Chunk();
  std::string bytes;
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_TRY(failure_);
    if (index >= lists_[list].size()) return Status::Ok();
    const Entry& entry = lists_[list][index];
    if (entry.rows.row_count() > 0) {
      *out = entry.rows;
      return Status::Ok();
    }
    HELIOS_TRY(file_->Read(entry.offset, entry.byte_count, &bytes));
  }
  return DeserializeChunk(bytes, out);
}

void Shelf::Clear(size_t list) {
  std::vector<Entry> entries;  // Destroyed without the lock.
  const sys::MutexLock lock(mutex_);
  entries.swap(lists_[list]);
  for (const Entry& entry : entries) {
    if (entry.rows.row_count() > 0) held_bytes_ -= entry.byte_count;
  }
  // It shrinks, which cannot fail.
  if (options_.memory != nullptr) static_cast<void>(reservation_.Resize(held_bytes_).ok());
}

}  // namespace helios::exec
