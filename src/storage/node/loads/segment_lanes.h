#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "storage/node/loads/bulk_load.h"
#include "storage/node/loads/lane.h"
#include "storage/node/loads/load_rows.h"
#include "storage/node/segments/segment_store.h"
#include "storage_api/bulk_load.h"
#include "storage_api/scan.h"

namespace helios::storage {

// Keeps the column segments of a table in step with a load. Several threads take turns, each with
// the rows of one segment.
//
// - Inserted rows become new segments.
// - A segment with few updates or deletions is told their keys.
// - A segment that they would wear out is merged with them into a new one. An update encodes
//   only the columns that it changes, if the segment is up to date.
//
// A mere copy that cannot be made is left out. A segment that stores versions fails the load.
//
// Thread safety: none.
class SegmentLanes {
 public:
  struct Environment {
    SegmentStore& store;
    kv::TableLoader* loader;  // Null: no segments are made.
    bool may_store_versions;  // False: all versions have to pass a log.
    size_t lane_count;
    size_t lane_bytes_max;  // Of the rows that wait for one thread.
    ScanCommitted scan;
    // Whether the transaction may have staged writes there, other than this load.
    std::function<bool(const hidb::KeyRange&)> has_own_writes;
    // Takes the versions that no segment stores, in the order of their keys.
    std::function<Status(const LoadRows&)> write_rows;
  };

  // Requires: the load's timestamp is registered as staged.
  SegmentLanes(Environment environment, hidb::BulkLoadRequest request);

  Status Add(const LoadRows& rows);
  // Returns when it holds none of the rows any more.
  Status Drain();
  // Wears out the segments that the load outdates, and returns the new ones.
  Result<std::vector<LoadedSegment>> Finish(const std::string& last_key);

 private:
  struct Turn;

  Status AddInserted(const LoadRows& rows);
  Status AddChanged(const LoadRows& rows);
  Status TakeChanges(LoadRows rows);
  Status BeginMerge();
  Status HandWaiting();
  Status LeaveSegment();
  Status NoteChanges(const LoadRows& rows);
  std::vector<uint32_t> ListEncodedColumns(const TableSegment& old) const;
  void BeginTurn(std::string range_begin, std::shared_ptr<const hidb::TableLayout> columns);
  Status AddToTurn(LoadRows rows);
  Status EndTurn(std::string range_end);
  Status Post(size_t byte_count, std::function<Status(Turn&)> work);

  const Environment environment_;
  const hidb::BulkLoadRequest request_;
  const std::unique_ptr<SegmentFiles> files_;  // Null: no segments are made.
  const bool stores_versions_;
  std::shared_ptr<Turn> turn_;  // Shared with the lane. Null: none has begun.
  size_t turn_count_ = 0;
  size_t row_count_ = 0;  // That the segment at hand has got.

  const std::shared_ptr<const SegmentList> old_segments_;  // Null: there are none.
  size_t segment_index_ = 0;  // The first that does not end before the keys to come.
  bool is_decided_ = false;   // Whether that segment is merged. Until then its changes wait.
  std::vector<LoadRows> waiting_;
  size_t waiting_bytes_ = 0;
  std::vector<hidb::KeyRange> merged_;

  std::vector<std::unique_ptr<Lane>> lanes_;  // Last: they use the others.
};

}  // namespace helios::storage
