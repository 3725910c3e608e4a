#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/types/codec/row_shapes.h"
#include "storage/column/segment_writer.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/segments/segment_record.h"
#include "storage/txn/snapshot_registry.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

struct BuildOptions {
  // The segment has all that rows have, so that it can hold them.
  bool can_hold_rows = false;
  // Whether the table still has the layout that it is built by: rows may have gained a column.
  // Null: the caller sees to that.
  std::function<bool()> is_current;
  // Whether somebody sweeps what was rolled back, so that it is worth waiting for.
  bool awaits_sweep = false;
};

// Makes column segments of the rows of a table.
//
// Thread safety: one call at a time.
class SegmentBuilder {
 public:
  struct Environment {
    kv::KvStore& store;
    const StagedRegistry& staged;
    txn::SnapshotRegistry& snapshots;
    std::function<std::unique_ptr<hidb::ScanStream>(hidb::ScanRequest, RowShapes*)> scan_rows;
    std::function<std::unique_ptr<hidb::SnapshotLease>()> acquire_newest;
    // Returns when all commits that have begun are stored. On a follower it may return too early:
    // the snapshot of a segment must then not lie below the timestamp that it gives.
    std::function<Timestamp()> await_stored;
    // Then staged writes of transactions that are alive look like those that were rolled back.
    bool is_follower = false;
  };
  SegmentBuilder(Environment environment, const std::atomic<bool>& is_stopping)
      : environment_(std::move(environment)), is_stopping_(is_stopping) {}

  // Makes the first segment of the range and stores its blocks as those of `segment`. The range of
  // the record begins where the other does. None: there are too few rows left, the range begins
  // with undecided writes (segment_builder.cc), or the table has another layout by now.
  // Requires: the keys that change in the range are noted from now on.
  Result<std::optional<SegmentRecord>> Build(const std::shared_ptr<const hidb::TableLayout>& table,
                                             hidb::KeyRange range, uint64_t segment,
                                             const BuildOptions& options = {}) const;

 private:
  struct Undecided;
  Undecided FindUndecided(hidb::SpaceId space, const hidb::KeyRange& range, Timestamp made_at,
                          bool holds_rows) const;
  bool EndBeforeUndecided(hidb::SpaceId space, Timestamp made_at, const BuildOptions& options,
                          hidb::KeyRange* range) const;
  Result<std::vector<ColumnId>> FindLargeColumns(const hidb::TableLayout& table) const;
  static std::vector<ColumnId> CheckColumns(const RowShapes& shapes,
                                            std::span<const column::ColumnSpec> specs,
                                            std::vector<ColumnId>* left_out);
  Status WriteBlocks(hidb::SpaceId space, uint64_t segment,
                     const std::vector<std::string>& blocks) const;

  const Environment environment_;
  const std::atomic<bool>& is_stopping_;
};

}  // namespace helios::storage
