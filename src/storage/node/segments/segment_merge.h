#pragma once

#include <memory>
#include <utility>

#include "storage/node/loads/load_rows.h"
#include "storage/node/segments/segment_load.h"
#include "storage_api/bulk_load.h"
#include "storage_api/scan.h"

namespace helios::storage {

// Merges the rows of a range with the updates or deletions of a load, for new segments.
//
// Thread safety: none. After an error it is of no more use.
class SegmentMerge {
 public:
  // `old_rows`: the newest committed rows of the range, with the columns of the changes and then
  // the row key.
  SegmentMerge(std::unique_ptr<hidb::ScanStream> old_rows, hidb::LoadKind kind, SegmentLoad* out)
      : scan_(std::move(old_rows)), kind_(kind), out_(*out) {}

  // Requires: keys of old rows, which ascend from call to call.
  Status Add(const LoadRows& changes);
  // Passes on the old rows that are left.
  Status Finish();

 private:
  // False: there are no more.
  Result<bool> ReadOld();
  Status MergeSome(const LoadRows& changes, size_t* next_change);

  const std::unique_ptr<hidb::ScanStream> scan_;
  const hidb::LoadKind kind_;
  SegmentLoad& out_;
  LoadRows old_;
  size_t next_old_ = 0;
};

}  // namespace helios::storage
