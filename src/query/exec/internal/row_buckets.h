#pragma once

#include <deque>
#include <functional>
#include <span>

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Rows that several threads have read, split by the hash of their keys. A bucket gives its rows in
// the order that one thread would have read them in. Buckets spill.
//
// Thread safety: Add for different workers at the same time; later, Drain for different buckets.
class RowBuckets {
 public:
  RowBuckets(QueryState& query, size_t worker_count, double expected_rows);

  size_t bucket_count() const { return bucket_count_; }
  // `place`: Operator::input_place of the rows.
  Status Add(size_t worker, uint64_t place, const Chunk& rows, std::span<const Vector* const> keys);
  // Hands over all rows of the bucket, and frees them.
  Status Drain(size_t bucket, const std::function<Status(const Chunk&)>& take);
  uint64_t spilled_bytes() const;

 private:
  // What one worker has put into one bucket.
  struct Part {
    struct Stretch {
      uint64_t place;
      uint64_t row_count;
    };
    ChunkBuffer rows;
    std::deque<Stretch> stretches = {};
    ChunkBuffer::Cursor cursor = {};
    Chunk rest = {};  // Read, and not handed over.
  };

  size_t bucket_count_ = 1;
  std::vector<std::unique_ptr<Part>> parts_;  // By worker, then by bucket.
};

}  // namespace helios::exec
