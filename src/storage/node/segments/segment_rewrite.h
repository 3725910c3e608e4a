#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/node/segments/segment_store.h"
#include "storage_api/bulk_load.h"
#include "storage_api/scan.h"

namespace helios::storage {

// Keeps the segments of a table in step with a load that updates or deletes rows. A segment with
// few changes is told their keys. One that they would wear out is merged with them into new
// segments, which are read from the commit on.
//
// Thread safety: none.
class SegmentRewrite {
 public:
  struct Source {
    // The newest committed rows: all columns, then the row key.
    std::function<Result<std::unique_ptr<hidb::ScanStream>>(const hidb::KeyRange&)> scan;
    // Whether the transaction may have staged writes there, other than this load.
    std::function<bool(const hidb::KeyRange&)> has_own_writes;
  };

  // `loader` null: no segments are made. Requires: the load's timestamp is registered as staged.
  SegmentRewrite(SegmentStore& store, kv::TableLoader* loader, hidb::BulkLoadRequest request,
                 Source source);

  // As BulkLoad::AddRows.
  void Add(const Chunk& rows, std::span<const std::string> keys);
  // Wears out the segments that were merged, and returns their successors.
  std::vector<LoadedSegment> Finish();

 private:
  struct Changes {
    Chunk rows;
    size_t first_row;  // That of the first key.
    std::vector<std::string> keys;
  };

  void Take(Changes changes);
  void BeginMerge();
  void LeaveSegment();
  void NoteWaiting();
  // Without keys: passes on all old rows that are left.
  Status Merge(const Changes& changes);
  void MergeChunk(const Changes& changes, size_t* next_change);
  void EndLoad();

  SegmentStore& store_;
  kv::TableLoader* const loader_;
  const hidb::BulkLoadRequest request_;
  const Source source_;
  const std::shared_ptr<const SegmentList> old_segments_;  // Null: there are none.
  size_t segment_index_ = 0;  // The first that does not end before the keys to come.

  // Of that segment.
  enum class Stage : uint8_t { kCounting, kNoting, kMerging };
  Stage stage_ = Stage::kCounting;
  std::vector<Changes> waiting_;
  size_t waiting_count_ = 0;
  size_t waiting_bytes_ = 0;
  std::unique_ptr<hidb::ScanStream> scan_;
  Chunk old_rows_;
  size_t next_old_ = 0;

  std::unique_ptr<SegmentLoad> load_;  // Of adjoining segments. Null while merging: it has failed.
  std::vector<hidb::KeyRange> merged_;
  std::vector<LoadedSegment> made_;
};

}  // namespace helios::storage
