#pragma once

#include <memory>
#include <span>
#include <vector>

#include "common/types/vector.h"
#include "fragment.pb.h"
#include "storage_api/internal/content.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/scan.h"

namespace helios::hidb {

// Writes the chunks of one answer. Constant columns travel as one value, and columns of entries as
// their numbers: the entries themselves go along when they are new. Scaled numerics stay integers.
//
// Thread safety: none.
class ChunkEncoder {
 public:
  void Encode(const Chunk& chunk, messages::FilteredResultSet* out);

 private:
  // By column: the entries that the other side has. Held, so that no others take their address.
  std::vector<std::shared_ptr<const void>> entries_;
};

// Reads them. Long strings stay in the message, which the chunk's vectors keep.
//
// Thread safety: none.
class ChunkDecoder {
 public:
  // Of the answer to this request.
  explicit ChunkDecoder(const ScanRequest& request);

  // kDataCorrupted when the bytes are no rows of those columns.
  Status Decode(messages::FilteredResultSet& message, Chunk* out);

 private:
  Status DecodeColumn(size_t index, size_t row_count, messages::Column& column, Vector* out);

  const std::vector<TypeForm> columns_;
  std::vector<Content> contents_;  // By column.
  const bool takes_scaled_;
  // By column: the entries that came last.
  struct Entries {
    Vector values;
    uint32_t count = 0;
  };
  std::vector<Entries> entries_;
};

}  // namespace helios::hidb
