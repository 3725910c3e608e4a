#pragma once

#include <memory>
#include <span>

#include "storage/kv/kv_store.h"
#include "storage/node/columnar/version_segment.h"

namespace helios::storage {

// Shows the versions of segments with the keys and values that the row store would have. Rows are
// decoded only when a value is asked for. If that fails, the value is empty and the iterator has
// the error. Null: the segments have nothing that the options ask for.
//
// Requires: segments that ascend and do not overlap. Lifetime: shorter than the store's.
std::unique_ptr<kv::Iterator> MakeRunIterator(
    kv::KvStore& store, std::span<const std::shared_ptr<const VersionSegment>> run,
    const kv::ReadOptions& options);

}  // namespace helios::storage
