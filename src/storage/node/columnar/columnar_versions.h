#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/columnar/version_segment.h"
#include "storage/node/commit_log.h"

namespace helios::storage {

// The versions that bulk loads have written to column segments alone (ADR 107). No single one can
// be deleted. A segment goes as a whole: with its table, with a rollback, or when it is
// *materialized*, which writes the versions that are no garbage to the row store.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the store's.
class ColumnarVersions {
 public:
  using Stop = std::function<bool()>;

  // A damaged record is an error only for the readers of its table.
  static Result<std::unique_ptr<ColumnarVersions>> Open(kv::KvStore& store);

  // Without these versions.
  kv::KvStore& row_store() const { return store_; }
  bool empty() const { return table_bits_.load(std::memory_order_acquire) == 0; }
  std::vector<hidb::SpaceId> ListTables() const;
  // Null: the table has none.
  std::shared_ptr<const TableVersions> Find(hidb::SpaceId table) const;
  // Whether versions may still be read from the blocks of this segment.
  bool NeedsBlocks(hidb::SpaceId table, uint64_t segment);
  // All versions of one space, here and in the row store. Requires: `lower` begins with the space.
  std::unique_ptr<kv::Iterator> NewIterator(kv::ReadOptions options) const;

  // Requires: their blocks and records are stored.
  void Add(hidb::SpaceId table, const VersionSegmentList& segments);
  // The table is gone. The caller deletes what is stored of it.
  void Drop(hidb::SpaceId table);
  // Removes the versions of loads that were rolled back. `log` null: their records are deleted
  // already. After an error, some of them stay.
  Status Sweep(std::span<const Timestamp> undone, CommitLog* log);

  // Materializes the segments of loads up to a timestamp. After an error or a stop, the remaining
  // ones are as before.
  Status Materialize(hidb::SpaceId table, Timestamp up_to, Timestamp watermark, const Stop& stop);
  // The same for the segments that are mostly garbage.
  Status Collect(hidb::SpaceId table, Timestamp watermark, const Stop& stop);

 private:
  explicit ColumnarVersions(kv::KvStore& store) : store_(store) {}
  void Remove(hidb::SpaceId table, const std::function<bool(const VersionSegment&)>& is_removed);
  void Replace(hidb::SpaceId table, VersionSegmentList segments, Status damage)
      HELIOS_REQUIRES(mutex_);
  Result<std::vector<uint64_t>> FindSuperseded(const VersionSegment& segment,
                                               Timestamp watermark) const;
  Status MaterializeOne(const std::shared_ptr<const VersionSegment>& segment,
                        std::span<const uint64_t> superseded);

  kv::KvStore& store_;
  // A bit for each table, by its lowest bits. Readers of most other tables take no mutex.
  std::atomic<uint64_t> table_bits_{0};
  // Held while a segment goes, so that no rows are written after a sweep or a drop. Taken first.
  sys::Mutex removal_mutex_;
  mutable sys::Mutex mutex_;
  std::map<hidb::SpaceId, std::shared_ptr<const TableVersions>> tables_ HELIOS_GUARDED_BY(mutex_);
  // By id, also those that only iterators have.
  std::map<uint64_t, std::weak_ptr<const VersionSegment>> readable_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
