#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/sys/mutex.h"
#include "storage/node/segments/table_segment.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Scans of fewer rows do not ask for segments, and no segment holds so few.
inline constexpr uint64_t kSegmentRowsMin = 16'384;
// When segments are made, small tables and the last rows of large ones are copied from this many
// on.
inline constexpr uint64_t kCopiedRowsMin = 1024;

// What a table wants of its segments.
enum class SegmentUse : uint8_t {
  kCopies,  // They stand beside the rows.
  kRows,    // They hold the rows.
};

// Whether a segment is no longer what its table should have.
bool IsOutdated(const TableSegment& segment, const hidb::TableLayout& table, SegmentUse use);

// The segments in which rows of a table may lie, as of one moment.
struct RowHolders {
  std::shared_ptr<const SegmentList> current;
  std::shared_ptr<const SegmentList> replaced;  // In the order of their making.

  // The segment that has the row of this version; null: none. Requires: somebody may see the
  // version.
  std::shared_ptr<const TableSegment> Find(std::string_view key, Timestamp version) const;
};

// The column segments of one table.
//
// Thread safety: all calls, from any thread; builds from one thread at a time.
class TableSegments {
 public:
  std::shared_ptr<const SegmentList> Capture() const;
  RowHolders CaptureHolders() const;
  // Whether rows, of which there are about so many, lack a segment, or have an outdated one.
  bool HasWork(const hidb::TableLayout& table, SegmentUse use, uint64_t row_count) const;
  // A key is about to get a new version. Before anybody sees it.
  void NoteChange(std::string_view key);

  // Puts a segment of the last run in the place of those in its range.
  void Add(std::shared_ptr<TableSegment> segment);
  // From now on the keys that change in the range are noted, until Install or StopBuild.
  void StartBuild(const hidb::KeyRange& range);
  void StopBuild();
  // Puts the segment in the place of those in its range, with the changes noted so far. Returns
  // those that go.
  SegmentList Install(std::shared_ptr<TableSegment> segment);
  // Nobody scans any of them from now on.
  SegmentList RemoveAll();
  // Forgets replaced segments that no reader of snapshots from `watermark` on needs.
  void ReleaseReplaced(Timestamp watermark);
  // Many keys in the range are about to get new versions, as NoteChange is told of one.
  void NoteLoaded(const hidb::KeyRange& range);
  // As Install, without a build: nobody can have changed its rows.
  SegmentList Replace(std::shared_ptr<TableSegment> segment);

 private:
  struct Build {
    hidb::KeyRange range;
    std::unordered_set<std::string> changed;
    std::vector<hidb::KeyRange> loaded;
  };
  SegmentList Place(std::shared_ptr<TableSegment> segment) HELIOS_REQUIRES(mutex_);
  void KeepNeeded(const SegmentList& segments) HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  std::shared_ptr<const SegmentList> segments_ HELIOS_GUARDED_BY(mutex_) =
      std::make_shared<SegmentList>();
  // Out of use, but for stubs of their rows.
  std::shared_ptr<const SegmentList> replaced_ HELIOS_GUARDED_BY(mutex_) =
      std::make_shared<SegmentList>();
  std::optional<Build> build_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
