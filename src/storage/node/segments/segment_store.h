#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/kv/kv_store.h"
#include "storage/node/columnar/columnar_versions.h"
#include "storage/node/segments/loaded_segments.h"
#include "storage/node/segments/open_rows.h"
#include "storage/node/segments/segment_builder.h"
#include "storage/node/segments/stub_writer.h"
#include "storage/node/segments/table_segments.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Makes column segments of tables that queries scan, and keeps them beside the rows. A segment is a
// copy, and may go at any time. Tables with storage_format HCC are the exception: their rows move
// into the segments (ADR 38, moved_rows.cc). The blocks of a segment also stay while
// ColumnarVersions reads them.
//
// A record beside the blocks of each segment lets the next start find it, with the keys that are
// known to have changed. Later changes are found by their versions in the store. Garbage collection
// may remove the last trace of a deleted row, so it must call KeepChanges before.
//
// Thread safety: all calls, from any thread; Open comes first.
class SegmentStore {
 public:
  struct Environment {
    SegmentBuilder::Environment build;
    ColumnarVersions& versions;
    // Moves the columnar versions of a table into the row store.
    std::function<Status(hidb::SpaceId, const ColumnarVersions::Stop&)> materialize;
    std::function<uint64_t(hidb::SpaceId)> row_count;
    std::function<uint64_t()> catalog_version;
    // Whether a transaction has changed a table's layout and may yet take that back. Then its reads
    // say nothing about the rows.
    std::function<bool()> is_layout_open;
    std::function<Timestamp()> watermark;
    // See GarbageCollector::WriteAgain.
    std::function<Status(const std::function<Status()>&)> write_again;
    // Whether a backup needs the store to have all that an old snapshot shows.
    std::function<bool()> is_backed_up = [] { return false; };
    size_t changed_bytes_max = 0;  // For the keys that changed since segments were made.
    bool is_kept = false;          // Over a restart. Else rows that lie in segments come back.
    bool has_thread = false;       // Else only Make makes segments.
  };
  explicit SegmentStore(Environment environment);
  ~SegmentStore();

  Status Open();
  kv::KvStore& store() const { return environment_.build.store; }

  // Null: there are none.
  std::shared_ptr<const SegmentList> Find(hidb::SpaceId table) const;
  // Where rows lie of which the store has stubs.
  RowHolders HoldersOf(hidb::SpaceId table) const;
  OpenRows& open_rows() const { return open_rows_; }
  // A query is about to scan this table, whose layout cannot change meanwhile. Segments of it may
  // be made soon.
  void NoteRead(const std::shared_ptr<const hidb::TableLayout>& table);
  // Whether changes must be noted at all.
  bool empty() const { return table_count_.load(std::memory_order_acquire) == 0; }
  // A key has a new version in the store, which nobody can see yet.
  void NoteChange(hidb::SpaceId space, std::string_view key);
  // The table is gone; whoever calls this deletes what is stored of its segments.
  void Drop(hidb::SpaceId table);
  // Makes segments where there are none, or outdated ones, and returns when that is done. Requires:
  // the layout of the table does not change meanwhile, or `is_current` tells.
  Status Make(const std::shared_ptr<const hidb::TableLayout>& table,
              const std::function<bool()>& is_current = {});
  // Before deletions in the space are removed from the store.
  Status KeepChanges(hidb::SpaceId space);

  // --- segments that are made while their rows are loaded (loaded_segments.cc)
  // Null: the rows of a load are to get no segments yet.
  std::unique_ptr<SegmentFiles> BeginLoad(const hidb::TableLayout& table, kv::TableLoader& loader);
  // The store has new versions in the range, which nobody can see yet.
  void NoteLoaded(hidb::SpaceId space, const hidb::KeyRange& range);
  // Those of loads that may yet be undone.
  LoadedSegments& loaded() { return loaded_; }
  // The loads are committed at `made_at`, with the buffered writes of their transaction. It still
  // keeps others from writing to the tables.
  void PublishLoaded(std::span<const Timestamp> staged, const hidb::WriteSet& writes,
                     Timestamp made_at);

  // Deletes the blocks of segments that nobody reads any more. To be called now and then.
  void EraseUnused();
  std::vector<hidb::SegmentState> List(hidb::SpaceId table) const;

 private:
  // Ids of segments that nobody can read any more.
  struct Unused {
    sys::Mutex mutex;
    std::vector<std::pair<hidb::SpaceId, uint64_t>> segments HELIOS_GUARDED_BY(mutex);
  };
  enum class Reason : uint8_t { kStop, kCollection };
  struct Due {
    std::shared_ptr<const hidb::TableLayout> table;
    uint64_t catalog_version = 0;
  };

  std::shared_ptr<TableSegments> TableOf(hidb::SpaceId space) const;
  std::shared_ptr<TableSegments> MakeTable(hidb::SpaceId space);
  std::vector<std::pair<hidb::SpaceId, std::shared_ptr<TableSegments>>> Tables() const;
  void Forget(hidb::SpaceId table);
  void Discard(hidb::SpaceId table);
  std::shared_ptr<const void> HoldBlocks(hidb::SpaceId space, uint64_t segment) const;

  Status Clear();
  Status Load();
  Result<std::shared_ptr<TableSegment>> LoadSegment(hidb::SpaceId space, uint64_t segment) const;
  Result<bool> HasStubsRecord(hidb::SpaceId space, uint64_t segment) const;
  Status FindChanges(hidb::SpaceId space, TableSegment* segment) const;
  void CompleteLoaded();

  Status MakeRange(const std::shared_ptr<const hidb::TableLayout>& table, TableSegments* segments,
                   const std::function<bool()>& is_current, hidb::KeyRange* range);
  void Install(hidb::SpaceId space, TableSegments* segments,
               const std::shared_ptr<TableSegment>& segment, const std::string& record);
  void Publish(hidb::SpaceId space, std::vector<LoadedSegment> loaded, Timestamp made_at);
  Timestamp NotedUpTo() const;
  void AddChanges(hidb::SpaceId space, TableSegment* segment, Timestamp up_to,
                  kv::WriteBatch* batch) const;
  enum class Sync : bool { kNo, kYes };
  Status WriteRecords(kv::WriteBatch* batch, Sync sync = Sync::kNo) HELIOS_REQUIRES(records_mutex_);
  Status KeepTable(hidb::SpaceId space, const SegmentList& segments, Reason reason)
      HELIOS_REQUIRES(records_mutex_);
  void Work();

  SegmentUse UseOf(const hidb::TableLayout& table) const;
  StubWriter MakeStubWriter(hidb::SpaceId table);
  Status MoveRows(const hidb::TableLayout& table, const TableSegments& segments,
                  const std::vector<hidb::KeyRange>& gaps);
  Status NoteEmptied(hidb::SpaceId table, TableSegment* segment);
  Status RestoreTable(hidb::SpaceId table);
  Status KeepHolders();
  bool RestoreHeld();
  Status EndHolding(hidb::SpaceId table, const RowHolders& holders);

  const Environment environment_;
  const SegmentBuilder builder_;
  const std::shared_ptr<std::atomic<int64_t>> changed_bytes_left_;
  const std::shared_ptr<Unused> unused_ = std::make_shared<Unused>();
  std::atomic<uint64_t> next_segment_{1};
  LoadedSegments loaded_;
  std::atomic<size_t> table_count_{0};
  std::atomic<bool> is_stopping_{false};
  sys::Mutex make_mutex_;  // One table at a time.
  // Held while records and the segments in memory change together; taken before mutex_.
  sys::Mutex records_mutex_;
  // Segments that are not in use any more, and whose records could not be deleted yet.
  std::vector<std::pair<hidb::SpaceId, uint64_t>> stale_ HELIOS_GUARDED_BY(records_mutex_);
  // Of segments that cannot be read, and may hold rows.
  std::vector<std::shared_ptr<const void>> damaged_;
  mutable OpenRows open_rows_;
  mutable sys::Mutex mutex_;
  std::map<hidb::SpaceId, std::shared_ptr<TableSegments>> tables_ HELIOS_GUARDED_BY(mutex_);

  sys::Mutex work_mutex_;
  sys::CondVar work_;
  std::map<hidb::SpaceId, Due> due_ HELIOS_GUARDED_BY(work_mutex_);
  sys::Thread thread_;
};

}  // namespace helios::storage
