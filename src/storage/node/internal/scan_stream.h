#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "common/types/codec/row_codec.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/gaps.h"
#include "storage/node/internal/read_point.h"
#include "storage_api/storage_service.h"

namespace helios {
class RowShapes;
}

namespace helios::storage {

class RowCache;
class SegmentStore;

// What scans need of their node. Lifetime: longer than every stream's.
struct ScanEnvironment {
  kv::KvStore& store;
  txn::SnapshotRegistry& snapshots;
  const StagedRegistry& staged;
  std::atomic<uint64_t>& outside_reads;  // Counts values read that lie outside their rows.
  // Told of dead versions that a scan had to pass over in a space.
  std::function<void(hidb::SpaceId space, uint64_t dead, uint64_t live)> note_dead;
  // Told of single entries that a search in an inverted index had to read.
  std::function<void(hidb::SpaceId index, uint64_t count)> note_entries;
  std::unique_ptr<Gaps> gaps = std::make_unique<Gaps>();
  // For single rows among what is read by column; null: they come from the store.
  RowCache* row_cache = nullptr;
  // Where rows lie of which the store has stubs.
  const SegmentStore* segments = nullptr;
};

// The columns of a table that a request wants, for the decoder of rows; `unread` are among them.
std::vector<RowColumn> WantedColumns(const hidb::TableLayout& table,
                                     const std::vector<uint32_t>& columns,
                                     const std::vector<uint32_t>& unread);
// Where a request counts what it holds; null: nowhere.
MemoryTracker* MemoryOf(const hidb::ScanRequest& request);
// A chunk of flat vectors for those columns, and a bytea for the row key, with room for so many
// rows.
Chunk MakeOutput(const hidb::TableLayout& table, const std::vector<uint32_t>& columns,
                 bool with_row_key, size_t row_count_max);

// Whether rows come with their keys. Where they come in the order of these, the request may ask for
// them twice: as the row key and as the order key.
inline bool WantsRowKeys(const hidb::ScanRequest& request) {
  return request.with_row_key || request.with_order_key;
}
// Repeats the row keys, the last column of `*rows`, if the request asks for them twice.
void RepeatRowKeys(const hidb::ScanRequest& request, Chunk* rows);

// `shapes` (may be null) learns which columns the rows have. Requires then: rows by row key.
std::unique_ptr<hidb::ScanStream> MakeScanStream(const ScanEnvironment& environment,
                                                 hidb::ScanRequest request,
                                                 RowShapes* shapes = nullptr);

}  // namespace helios::storage
