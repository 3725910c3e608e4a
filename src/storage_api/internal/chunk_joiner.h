#pragma once

#include <cstddef>
#include <vector>

#include "common/base/status.h"
#include "common/types/vector.h"
#include "storage_api/scan.h"

namespace helios::hidb {

// Makes one chunk of several small ones of a stream. A selective scan gives a few rows of each
// vector, and a message costs as much as hundreds of rows.
//
// Thread safety: none. Lifetime: the stream outlives it.
class ChunkJoiner {
 public:
  // Without `is_read_whole`, the reader may stop early. He then waits for at most half as many
  // chunks again as he has had.
  ChunkJoiner(ScanStream& stream, bool is_read_whole)
      : stream_(stream), is_read_whole_(is_read_whole) {}

  // As ScanStream::Next. An error comes behind all rows before it.
  Status Next(Chunk* out);

 private:
  // Reads into `next_`, unless that is done.
  void LookAhead();

  ScanStream& stream_;
  const bool is_read_whole_;
  size_t taken_count_ = 0;  // Of the stream's chunks.
  bool has_next_ = false;
  Chunk next_;  // Without rows: the end.
  Status end_;
};

}  // namespace helios::hidb
