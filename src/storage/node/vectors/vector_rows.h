#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/sys/mapped_file.h"
#include "common/sys/shared_mutex.h"
#include "common/types/embedding.h"
#include "storage/ann/vector_source.h"
#include "storage_api/vector_index.h"

namespace helios::sys {
class CipherFile;
}  // namespace helios::sys

namespace helios::storage {

// The full vectors of an index, by ordinal: dense ones in a mapped file or in memory, sparse ones
// in memory.
//
// Thread safety: readers from any thread; one writer at a time. An ordinal is written only while no
// search can know it.
class VectorRows final : public ann::VectorSource {
 public:
  // With an empty path the vectors go with the object.
  static Result<std::unique_ptr<VectorRows>> Open(const hidb::VectorIndexOptions& options,
                                                  const std::string& path);

  // `value` as the index's column has it. 22000 for other dimensions than the index's.
  Status Put(uint32_t ordinal, std::string_view value);
  Status Sync() { return file_ == nullptr ? Status::Ok() : file_->Sync(); }

  // For dense vectors in memory, which are saved as the bytes that a mapped file would have. These
  // count as writes. CopyOut gives the next bytes from `offset` on; none at the end.
  Status CopyIn(const sys::CipherFile& saved);
  std::string CopyOut(uint64_t offset) const;
  size_t memory_bytes() const;

  ann::VectorRef Get(uint32_t ordinal) const override;
  void Prefetch(uint32_t ordinal) const override;

  const ann::VectorShape& shape() const { return shape_; }

 private:
  struct Sparse {
    std::vector<uint32_t> indices;
    std::vector<float> values;
  };

  VectorRows(ann::VectorShape shape, std::unique_ptr<sys::MappedFile> file, size_t row_bytes)
      : shape_(shape), file_(std::move(file)), row_bytes_(row_bytes) {}

  uint64_t OffsetOf(uint32_t ordinal) const;

  const ann::VectorShape shape_;
  const std::unique_ptr<sys::MappedFile> file_;
  const size_t row_bytes_;
  uint64_t end_ = 0;  // Of what this object has written to `file_`.
  // Guards the list alone: elements stay in place.
  mutable sys::SharedMutex sparse_mutex_;
  std::deque<Sparse> sparse_ HELIOS_GUARDED_BY(sparse_mutex_);
};

// A value of the index's column as searches take it: bit strings are packed.
//
// Lifetime: the value outlives it.
class IndexedVector {
 public:
  IndexedVector(Oid type, std::string_view value);
  IndexedVector(const IndexedVector&) = delete;
  IndexedVector& operator=(const IndexedVector&) = delete;

  const ann::VectorRef& ref() const { return ref_; }

 private:
  std::optional<EmbeddingView> embedding_;
  std::vector<uint64_t> words_;  // Of a bit string.
  ann::VectorRef ref_;
};

ann::VectorShape ShapeOf(const hidb::VectorIndexOptions& options);

}  // namespace helios::storage
