#include <algorithm>
#include <optional>

#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/merge_cursor.h"
#include "storage/node/internal/outside_reader.h"
#include "storage/node/internal/row_cache.h"
#include "storage/node/internal/row_counts.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/internal/split.h"
#include "storage/node/node.h"
#include "storage/node/search/disk_candidates.h"
#include "storage/node/segments/segment_ranges.h"
#include "storage/node/segments/segment_scan.h"
#include "storage/node/segments/segment_store.h"
#include "storage/node/segments/segment_units.h"
#include "storage/node/vectors/memory_candidates.h"
#include "storage/node/vectors/nearest_scan.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage/txn/snapshot_registry.h"
#include "storage_api/scan_steps.h"
#include "storage_api/units.h"

namespace helios::storage {
namespace {

// Parts that threads read side by side: with fewer, some threads would be done long before others.
constexpr size_t kSegmentPartsMin = 4;

// Whether the view's transaction has a write to the range that is not in the store.
bool HasBuffered(const hidb::ReadView& view, hidb::SpaceId space, const hidb::KeyRange& range) {
  if (view.writes == nullptr) return false;
  const auto buffer = view.writes->Capture().buffer;
  return !buffer
              ->Range(space, range.begin, range.end, /*reverse=*/false, /*count_max=*/1,
                      view.before_command, view.part)
              .empty();
}

// Whether this reads the table from its first row on, be it one of several scans that share it. Who
// wants the keys is about to write, and reads the table once.
bool IsReadThrough(const hidb::ScanRequest& request) {
  return request.limit == 0 && !request.with_row_key && !request.ranges.empty() &&
         request.ranges.front().begin.empty();
}

// Whether some of the range lies in a sorted segment.
bool HasSorted(const SegmentList& segments, const hidb::KeyRange& range) {
  return std::ranges::any_of(segments, [&range](const std::shared_ptr<TableSegment>& segment) {
    const hidb::KeyRange& covered = segment->range;
    return segment->is_sorted && (covered.end.empty() || range.begin < covered.end) &&
           (range.end.empty() || covered.begin < range.end);
  });
}

// Reads rows by their keys as `view` shows them. Requires: all that it shows is there.
Status ReadRows(const ScanEnvironment& environment, HighestKeys* highest_keys,
                const hidb::GetRequest& request, const hidb::ReadView& view, Chunk* out,
                std::vector<bool>* found) {
  const ReadPoint read_point(view, environment.snapshots, environment.staged, /*shows_rows=*/true);
  // Whoever wants no columns mostly is about to insert, in ascending order as often as not.
  if (!request.columns.empty()) highest_keys = nullptr;
  const SegmentStore* const segments = request.columns.empty() ? nullptr : environment.segments;
  RowReader rows({environment.store, environment.row_cache, highest_keys, segments},
                 request.table->space, read_point, view);
  RowDecoder decoder(WantedColumns(*request.table, request.columns, request.unread_columns));
  std::optional<OutsideReader> outside;  // Made when a value lies outside its row.
  *out = MakeOutput(*request.table, request.columns, /*with_row_key=*/false,
                    /*row_count_max=*/request.row_keys.size());
  found->assign(request.row_keys.size(), false);
  size_t row = 0;
  for (size_t index = 0; index < request.row_keys.size(); ++index) {
    if (view.reads != nullptr) {
      view.reads->AddKey(request.table->space, request.row_keys[index]);
    }
    std::string_view value;
    HELIOS_TRY(const bool exists, rows.Find(request.row_keys[index], &value));
    if (!exists) continue;
    (*found)[index] = true;
    if (out->column_count() > 0) {
      HELIOS_TRY(decoder.Decode(value, out, row));
      if (!decoder.outside().empty()) {
        if (!outside.has_value()) {
          outside.emplace(environment.store, environment.outside_reads, *request.table,
                          request.columns, read_point, view, OutsideReader::Order::kByKey);
        }
        outside->Note(request.row_keys[index], row, decoder.outside());
      }
    }
    ++row;
  }
  out->SetRowCount(row);
  if (outside.has_value()) HELIOS_TRY(outside->Read({}, nullptr, out));
  return read_point.AwaitDurable();
}

class Lease final : public hidb::SnapshotLease {
 public:
  struct Options {
    bool is_alone = false;   // No other node can have newer commits.
    bool is_shared = false;  // With what other groups have committed.
  };
  Lease(txn::SnapshotRegistry& registry, hidb::SnapshotHorizon horizon, Options options)
      : registry_(registry), options_(options) {
    if (options.is_shared) {
      registry_.AcquireShared(&entry_, horizon);
    } else {
      registry_.Acquire(&entry_, horizon);
    }
  }
  ~Lease() override { registry_.Release(&entry_); }
  Timestamp timestamp() const override { return entry_.timestamp(); }
  bool IsNewest(hidb::SnapshotHorizon horizon) const override {
    return options_.is_alone && registry_.NewestShared(horizon) == entry_.timestamp();
  }

 private:
  txn::SnapshotRegistry& registry_;
  txn::SnapshotRegistry::Entry entry_;
  const Options options_;
};

// Of a snapshot that somebody else has taken.
class LaterLease final : public hidb::SnapshotLease {
 public:
  LaterLease(txn::SnapshotRegistry& registry, Timestamp timestamp)
      : registry_(registry), is_held_(registry.AcquireAt(&entry_, timestamp)) {}
  ~LaterLease() override {
    if (is_held_) registry_.Release(&entry_);
  }
  Timestamp timestamp() const override { return entry_.timestamp(); }
  bool is_held() const { return is_held_; }

 private:
  txn::SnapshotRegistry& registry_;
  txn::SnapshotRegistry::Entry entry_;
  const bool is_held_;
};

// The rows of a snapshot that nobody else keeps.
class LeasedStream final : public hidb::ScanStream {
 public:
  LeasedStream(std::unique_ptr<hidb::SnapshotLease> lease, std::unique_ptr<hidb::ScanStream> rows)
      : lease_(std::move(lease)), rows_(std::move(rows)) {}
  Status Next(Chunk* out) override { return rows_->Next(out); }
  std::optional<hidb::NearestReport> nearest_report() const override {
    return rows_->nearest_report();
  }
  hidb::SegmentReport segment_report() const override { return rows_->segment_report(); }

 private:
  const std::unique_ptr<hidb::SnapshotLease> lease_;
  const std::unique_ptr<hidb::ScanStream> rows_;
};

}  // namespace

std::unique_ptr<hidb::SnapshotLease> Node::LeaseOf(hidb::SnapshotHorizon horizon) {
  return std::make_unique<Lease>(*snapshots_, horizon, Lease::Options{});
}

std::unique_ptr<hidb::SnapshotLease> Node::HoldSnapshot(Timestamp timestamp) {
  auto lease = std::make_unique<LaterLease>(*snapshots_, timestamp);
  return lease->is_held() ? std::move(lease) : nullptr;
}

Result<std::unique_ptr<hidb::SnapshotLease>> Node::AcquireSnapshot(hidb::SnapshotHorizon horizon) {
  if (options_.is_follower) {
    // Not between the rows of a commit and its catalog: readers keep a catalog with their snapshot.
    const sys::MutexLock lock(shown_catalog_mutex_);
    return LeaseOf(horizon);
  }
  std::unique_ptr<hidb::SnapshotLease> lease = std::make_unique<Lease>(
      *snapshots_, horizon, Lease::Options{.is_alone = !log_->is_shared(), .is_shared = true});
  // Afterwards: what was newest then, the snapshot shows.
  HELIOS_TRY(log_->ConfirmNewest());
  return lease;
}

Result<std::unique_ptr<hidb::ScanStream>> Node::Scan(hidb::ScanRequest request) {
  HELIOS_CHECK(request.table != nullptr);
  if (request.steps != nullptr) {
    if (options_.steps == nullptr) return std::unique_ptr<hidb::ScanStream>();
    return options_.steps->Run(*this, std::move(request), options_.groups);
  }
  if (options_.groups == nullptr) return ScanHere(std::move(request));
  // An entry of an index mostly comes with a change of its row, but for those of a new index.
  std::vector<ReadArea> areas;
  if (request.index == nullptr) {
    areas.push_back({.space = request.table->space, .ranges = request.ranges});
  } else {
    areas = {{.space = request.index->space}, {.space = request.table->space}};
  }
  HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> lease,
             across_groups_->BeginRead(areas, &request.view));
  HELIOS_TRY(std::unique_ptr<hidb::ScanStream> rows, ScanHere(std::move(request)));
  if (lease == nullptr) return rows;
  return std::make_unique<LeasedStream>(std::move(lease), std::move(rows));
}

Result<std::unique_ptr<hidb::ScanStream>> Node::ScanHere(hidb::ScanRequest request) {
  scans_.fetch_add(1, std::memory_order_relaxed);
  if (request.nearest.has_value()) {
    search::DiskIndexes& on_disk = vector_indexes_->on_disk();
    if (request.nearest->wants_counts)
      return search::ScanCorpusCounts(*scan_environment_, on_disk, request);
    HELIOS_TRY(std::shared_ptr<VectorIndex> index,
               vector_indexes_->Open(
                   *request.index,
                   {.canceled = request.context == nullptr ? nullptr : request.context->canceled}));
    // Whoever begins the scan has waited for the whole table.
    const auto fetch_rows = [this](const hidb::GetRequest& rows, Chunk* out,
                                   std::vector<bool>* found) {
      point_reads_.fetch_add(rows.row_keys.size(), std::memory_order_relaxed);
      return ReadRows(*scan_environment_, /*highest_keys=*/nullptr, rows, rows.view, out, found);
    };
    const auto scan_rows = [this](hidb::ScanRequest rows) { return ScanHere(std::move(rows)); };
    const auto make_candidates = [&](const hidb::ScanRequest& kept) {
      return index == nullptr ? search::MakeDiskCandidates(*scan_environment_, on_disk, kept)
                              : MakeMemoryCandidates(*scan_environment_, index, kept);
    };
    auto rows = MakeNearestScan(std::move(request), make_candidates, fetch_rows, scan_rows);
    if (index != nullptr) vector_indexes_->NoteSearch(*index);
    return rows;
  }
  // A segment is decoded in whole chunks, which is wasted on a few rows.
  constexpr uint64_t kFewRows = 256;
  const bool wants_few = request.first_rows != 0 && request.first_rows <= kFewRows &&
                         !request.any_order && request.filter == nullptr;
  if (!wants_few && CanReadSegments(request)) {
    std::shared_ptr<const SegmentList> segments =
        request.table->has_segments ? segments_->Find(request.table->space) : nullptr;
    // Whoever looks for rows to change may wear segments out, and has them made anew. A table that
    // is only written gets none.
    const bool may_cause = !request.with_row_key || segments != nullptr;
    if (may_cause && IsReadThrough(request)) segments_->NoteRead(request.table);
    if (auto own = segments_->loaded().FindOwn(request.table->space, request.view))
      segments = std::move(own);
    if (segments != nullptr && SpanManyRows(*segments, request.ranges)) {
      return MakeSegmentScan(*scan_environment_, std::move(request), std::move(segments));
    }
  }
  return MakeScanStream(*scan_environment_, std::move(request));
}

Result<std::vector<hidb::KeyRange>> Node::SplitRange(hidb::SpaceId space,
                                                     const hidb::KeyRange& range,
                                                     size_t part_count) {
  const std::shared_ptr<const SegmentList> segments = segments_->Find(space);
  if (part_count == hidb::kSplitIntoUnits) {
    const SegmentList none;
    return ListUnits(*store_, space, EstimateRows(space), segments == nullptr ? none : *segments,
                     range);
  }
  if (segments != nullptr) {
    std::vector<hidb::KeyRange> parts = SplitBySegments(*segments, range);
    // The rows of a part would lie all over a sorted segment, and each thread would read all of it.
    if (parts.size() >= kSegmentPartsMin || HasSorted(*segments, range)) return parts;
  }
  return SplitBySize(*store_, space, range, part_count);
}

Status Node::Get(const hidb::GetRequest& request, Chunk* out, std::vector<bool>* found) {
  HELIOS_CHECK(request.row_keys.size() <= kVectorRowsMax);
  point_reads_.fetch_add(request.row_keys.size(), std::memory_order_relaxed);
  hidb::ReadView view = request.view;
  std::unique_ptr<hidb::SnapshotLease> lease;
  if (options_.groups != nullptr) {
    const ReadArea area{.space = request.table->space, .keys = request.row_keys};
    // The transaction may have seen such a row under a lock. Others wait until it is durable.
    HELIOS_TRY(lease, across_groups_->BeginRead({&area, 1}, &view, hidb::SnapshotHorizon::kStored));
  }
  return ReadRows(*scan_environment_, highest_keys_.get(), request, view, out, found);
}

Result<bool> Node::Exists(hidb::SpaceId space, const hidb::KeyRange& range,
                          const hidb::ReadView& asked, std::string* key) {
  hidb::ReadView view = asked;
  std::unique_ptr<hidb::SnapshotLease> lease;
  if (options_.groups != nullptr) {
    const ReadArea area{.space = space, .ranges = {&range, 1}};
    HELIOS_TRY(lease, across_groups_->BeginRead({&area, 1}, &view));
  }
  return ExistsAt(space, range, view, key);
}

Result<std::vector<std::optional<std::string>>> Node::FindFirst(
    std::span<const hidb::KeySearch> searches, const hidb::ReadView& asked) {
  hidb::ReadView view = asked;
  std::unique_ptr<hidb::SnapshotLease> lease;
  if (options_.groups != nullptr) {
    std::vector<ReadArea> areas;
    for (const hidb::KeySearch& search : searches) {
      areas.push_back({.space = search.space, .ranges = {&search.range, 1}});
    }
    HELIOS_TRY(lease, across_groups_->BeginRead(areas, &view));
  }
  std::vector<std::optional<std::string>> keys(searches.size());
  for (size_t i = 0; i < searches.size(); ++i) {
    std::string key;
    HELIOS_TRY(const bool exists, ExistsAt(searches[i].space, searches[i].range, view, &key));
    if (exists) keys[i] = std::move(key);
  }
  return keys;
}

// Requires: all that the view has to show there is there.
Result<bool> Node::ExistsAt(hidb::SpaceId space, const hidb::KeyRange& range,
                            const hidb::ReadView& view, std::string* key) {
  point_reads_.fetch_add(1, std::memory_order_relaxed);
  if (view.reads != nullptr) view.reads->AddRange(space, range);
  if (!HasBuffered(view, space, range)) {
    HELIOS_TRY(const bool is_above, highest_keys_->IsAbove(space, range.begin));
    if (is_above) return false;
  }
  const ReadPoint read_point(view, *snapshots_, *staged_);
  MergeCursor cursor(*store_, space, read_point, view, {range}, /*reverse=*/false,
                     scan_environment_->gaps.get());
  if (!cursor.Next()) {
    HELIOS_TRY(cursor.status());
    return false;
  }
  if (key != nullptr) key->assign(cursor.key());
  return true;
}

uint64_t Node::EstimateRows(hidb::SpaceId space) {
  if (!hidb::IsOutsideSpace(space)) return row_counts_->Get(space);
  // Values outside their rows are not counted. It matters whether there are any.
  const auto values =
      store_->NewIterator(FamilyOf(space), {.lower = SpacePrefix(space), .upper = SpaceEnd(space)});
  values->SeekToFirst();
  return values->Valid() ? row_counts_->Get(space & ~hidb::kOutsideBit) : 0;
}

hidb::SpaceStatistics Node::Statistics(hidb::SpaceId space) {
  hidb::SpaceStatistics statistics;
  statistics.row_count = EstimateRows(space);
  for (const hidb::SpaceId part : {space, hidb::OutsideSpace(space)}) {
    const std::string begin = SpacePrefix(part);
    const std::string end = SpaceEnd(part);
    const kv::KeyRangeView range{begin, end};
    statistics.total_bytes += store_->ApproximateSizes(FamilyOf(part), {&range, 1})[0];
  }
  return statistics;
}

Result<std::vector<hidb::CatalogRecord>> Node::LoadCatalog() {
  // Of a follower: not between the catalog and the rows that it tells of.
  sys::MutexLock lock(shown_catalog_mutex_);
  std::vector<hidb::CatalogRecord> records;
  const auto iterator = store_->NewIterator(
      kv::Family::kLocal,
      {.lower = std::string(kCatalogPrefix), .upper = PrefixEnd(kCatalogPrefix)});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    records.push_back({std::string(iterator->key().substr(kCatalogPrefix.size())),
                       std::string(iterator->value())});
  }
  HELIOS_TRY(iterator->status());
  if (options_.is_follower) HELIOS_TRY(AwaitStoredCatalog(lock));
  return records;
}

}  // namespace helios::storage
