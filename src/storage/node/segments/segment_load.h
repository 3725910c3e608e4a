#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/memory.h"
#include "common/sys/mutex.h"
#include "storage/kv/table_load.h"
#include "storage/node/columnar/version_segment.h"
#include "storage/node/loads/load_rows.h"
#include "storage/node/segments/segment_record.h"
#include "storage/node/segments/sorting_writer.h"
#include "storage/node/segments/table_segment.h"

namespace helios::storage {

// A segment whose blocks are stored, of rows that are in no snapshot yet.
struct LoadedSegment {
  uint64_t id = 0;
  SegmentRecord record;                // But for `made_at`, which is when the rows are committed.
  std::shared_ptr<const void> blocks;  // As TableSegment::blocks.
  VersionsRecord versions;             // Without timestamp and writer. Empty for a mere copy.
  std::shared_ptr<TableSegment> own = nullptr;  // Shared with the scans of its transaction.
};

// Writes the blocks of a load's segments into table files.
//
// Thread safety: all calls, from any thread.
class SegmentFiles {
 public:
  struct Environment {
    kv::TableLoader& loader;
    std::function<uint64_t()> next_id;
    std::function<std::shared_ptr<const void>(uint64_t segment)> hold_blocks;
  };
  SegmentFiles(Environment environment, hidb::SpaceId table)
      : environment_(std::move(environment)), table_(table) {}

  // Gives the segment its id. After an error, all calls return it.
  Status Add(LoadedSegment segment, const std::vector<std::string>& blocks);
  // The blocks are durable then. Nobody else knows of them.
  Result<std::vector<LoadedSegment>> Finish();

 private:
  Status Write(uint64_t segment, const std::vector<std::string>& blocks) HELIOS_REQUIRES(mutex_);

  const Environment environment_;
  const hidb::SpaceId table_;
  sys::Mutex mutex_;
  Status status_ HELIOS_GUARDED_BY(mutex_);
  std::unique_ptr<kv::TableLoad> files_ HELIOS_GUARDED_BY(mutex_);
  uint64_t file_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;  // Of the last one.
  std::vector<LoadedSegment> segments_ HELIOS_GUARDED_BY(mutex_);
};

// Encodes all rows of one range of keys into segments, mostly a single one.
//
// Thread safety: none. After an error it is of no more use.
class SegmentLoad {
 public:
  // Which of the rows are stored nowhere else.
  enum class Versions : uint8_t {
    kNone,
    kAll,
    kMarked,  // A boolean column behind the table's says which.
  };
  SegmentLoad(SegmentFiles& files, std::shared_ptr<const hidb::TableLayout> table,
              MemoryTracker* memory, Versions versions, std::string range_begin)
      : files_(files),
        table_(std::move(table)),
        memory_(memory),
        versions_(versions),
        range_begin_(std::move(range_begin)) {}

  // What an update leaves as it is. The rows are then exactly those of `segment`, and `table` has
  // only the other columns.
  struct Unchanged {
    kv::KvStore& store;
    std::shared_ptr<const TableSegment> segment;
    std::vector<ColumnId> columns;
  };
  void Adopt(Unchanged unchanged) { unchanged_.emplace(std::move(unchanged)); }

  Versions versions() const { return versions_; }
  // Requires: all columns of the table, and keys that ascend from call to call.
  Status Add(LoadRows rows);
  Status End(std::string range_end);

 private:
  bool AddsRowIds() const { return table_->key_columns.empty() && !unchanged_.has_value(); }
  Status AddUnchanged(const Unchanged& unchanged, column::EncodedSegment* encoded);
  void Begin();
  void NoteTaken(const LoadRows& rows, size_t begin, size_t end);
  Status CountMemory(const LoadRows& rows);

  SegmentFiles& files_;
  const std::shared_ptr<const hidb::TableLayout> table_;
  MemoryReservation memory_;
  const Versions versions_;
  std::string range_begin_;  // Of the segment at hand.
  size_t unit_bytes_ = 0;    // Of the rows that are not encoded yet.
  std::optional<SortingWriter> writer_;
  std::optional<Unchanged> unchanged_;
  LoadedSegment segment_;
};

}  // namespace helios::storage
