#pragma once

#include "storage_api/storage_service.h"

namespace helios::hidb {

// What StorageService::FillIndex gets first, by itself, when an index is built beside writers: it
// takes away what the snapshot shows of the index.
//
// Writers that know the index began while others did not know it yet. Where one of the others was
// the later to change a row, the index has an entry that no row has, or lacks one. The entries of
// all rows of the snapshot are added now, so none of the earlier ones is needed.
inline IndexEntry BeginFill(Timestamp snapshot) { return {.version = snapshot}; }
inline bool IsBeginFill(std::span<const IndexEntry> entries) {
  return entries.size() == 1 && entries[0].key.empty();
}

}  // namespace helios::hidb
