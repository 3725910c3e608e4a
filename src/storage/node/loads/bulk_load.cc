// A load is staged under one timestamp (docs/adr/0014-staged-writes.md). Its versions go into table
// files as they come, and other threads encode the same rows into column segments. The files
// become a part of the store at the end of the load, the segments are read from the commit on. A
// table without key and index gets the segments alone (docs/adr/0107-versions-in-segments.md).
//
// Rows and entries come faster than a thread can write them. So several take turns, with files of
// their own.
//
// In a group the versions go into the shared log instead, and each member makes its segments later.
// A single server with an archive logs the versions too, and makes the segments at once.
#include "storage/node/loads/bulk_load.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/sys/thread.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/loads/lane.h"
#include "storage/node/loads/segment_lanes.h"
#include "storage/node/loads/version_files.h"
#include "storage/node/segments/segment_store.h"

namespace helios::storage {
namespace {

// Of the batches that wait for a thread.
constexpr size_t kWaitingBytesMax = size_t{8} << 20;
constexpr size_t kEntryBatchBytes = size_t{256} << 10;
// Each thread that writes versions gets so much at a time, which make a file.
constexpr size_t kTurnBytes = size_t{16} << 20;
constexpr size_t kRowTurnBytes = size_t{32} << 20;
constexpr size_t kWriterCountMax = 4;

// Entries of an index: keys and values in turn, and where each ends.
struct EntryBatch {
  Status WriteTo(VersionFiles& versions) const {
    const std::string_view all = bytes;
    size_t begin = 0;
    for (size_t i = 0; i + 1 < ends.size(); i += 2) {
      HELIOS_TRY(versions.AddEntry(all.substr(begin, ends[i] - begin),
                                   all.substr(ends[i], ends[i + 1] - ends[i])));
      begin = ends[i + 1];
    }
    return Status::Ok();
  }

  std::string bytes;
  std::vector<size_t> ends;
};

// A thread that writes versions into files.
struct Writer {
  Writer(Staging& staging, const hidb::BulkLoadRequest& request, Timestamp timestamp,
         size_t waiting_bytes_max)
      : versions(staging.BeginVersions(request, timestamp), request.space, request.table.get(),
                 hidb::XidOf(request.txn), timestamp),
        lane("load versions", waiting_bytes_max) {}

  VersionFiles versions;
  Lane lane;
};

class StoredLoad final : public hidb::BulkLoad {
 public:
  StoredLoad(Staging& staging, const hidb::BulkLoadRequest& request, Timestamp timestamp,
             ScanCommitted scan)
      : staging_(staging),
        request_(request),
        timestamp_(timestamp),
        extent_{request.space, request.first_key, {}} {
    const bool has_files = staging.loader() != nullptr;
    size_t writer_count = has_files ? 2 : 1;
    if (request.table != nullptr) {
      // What waits must not take the memory that the statement's query needs.
      const bool has_memory = request.memory == nullptr ||
                              !request.memory->WouldExceed(4 * kWriterCountMax * kRowTurnBytes);
      writer_count =
          has_files && has_memory ? std::min<size_t>(sys::ProcessorCount(), kWriterCountMax) : 1;
      turn_bytes_max_ = writer_count > 1 ? kRowTurnBytes : kWaitingBytesMax;
      segments_.emplace(
          SegmentLanes::Environment{
              .store = staging.segments(),
              .loader = staging.segment_loader(),
              .may_store_versions = has_files,
              .lane_count = writer_count,
              .lane_bytes_max = turn_bytes_max_,
              .scan = std::move(scan),
              .has_own_writes = [this](const hidb::KeyRange& range) { return HasOwnWrites(range); },
              .write_rows = [this](const LoadRows& rows) { return WriteRows(rows); }},
          request);
    }
    while (writers_.size() < writer_count) {
      writers_.push_back(std::make_unique<Writer>(staging, request, timestamp, turn_bytes_max_));
    }
  }

  Status AddRows(Chunk rows, std::span<const std::string> keys) override {
    HELIOS_CHECK(rows.row_count() == keys.size());
    if (keys.empty()) return Status::Ok();
    extent_.last = keys.back();
    LoadRows batch{std::move(rows), Vector({type_oid::kBytea}, PhysicalType::kVarlen, keys.size())};
    for (size_t row = 0; row < keys.size(); ++row) batch.keys.SetString(row, keys[row]);
    batch.byte_count = batch.values.ApproximateBytes() + keys.size() * sizeof(StringRef);
    HELIOS_TRY(batch.memory, Reserve(batch.byte_count));
    return segments_->Add(batch);
  }

  Status AddEntry(std::string_view key, std::string_view value) override {
    extent_.last = key;
    entries_.ends.push_back(entries_.bytes.append(key).size());
    entries_.ends.push_back(entries_.bytes.append(value).size());
    return entries_.bytes.size() < kEntryBatchBytes ? Status::Ok() : WriteEntries();
  }

  Status Finish() override {
    if (!entries_.ends.empty()) HELIOS_TRY(WriteEntries());
    std::vector<LoadedSegment> segments;
    if (segments_.has_value()) {
      HELIOS_TRY(segments, segments_->Finish(extent_.last));
    }
    std::vector<VersionFiles*> versions;
    for (const std::unique_ptr<Writer>& writer : writers_) {
      HELIOS_TRY(writer->lane.Await());
      if (writer->versions.version_count() > 0) versions.push_back(&writer->versions);
    }
    if (versions.empty() && segments.empty()) return Status::Ok();
    for (LoadedSegment& segment : segments) {
      segment.versions.version = timestamp_;
      segment.versions.writer = hidb::XidOf(request_.txn);
    }
    HELIOS_TRY(staging_.AddLoad(timestamp_, extent_, versions, segments));
    if (request_.kind == hidb::LoadKind::kInsert) {
      staging_.segments().NoteLoaded(extent_.space, {extent_.first, KeyPrefixEnd(extent_.last)});
    } else {
      staging_.NoteSuperseding(extent_.space, timestamp_);
      // MERGE may have inserted rows meanwhile.
      std::erase_if(segments,
                    [this](const LoadedSegment& one) { return HasOwnWrites(one.record.range); });
    }
    const bool has_new_keys = request_.kind == hidb::LoadKind::kInsert && !segments.empty() &&
                              request_.table->key_columns.empty() &&
                              request_.table->shards == nullptr;
    staging_.segments().loaded().Add(timestamp_,
                                     {extent_.space, std::move(segments), has_new_keys});
    return Status::Ok();
  }

 private:
  bool HasOwnWrites(const hidb::KeyRange& range) const {
    return staging_.HasOthersOfTxn(timestamp_, extent_.space, range);
  }

  Status WriteRows(const LoadRows& rows) {
    return HandToWriter(rows.byte_count, [rows, kind = request_.kind](VersionFiles& versions) {
      return kind == hidb::LoadKind::kDelete ? versions.AddDeletions(rows) : versions.AddRows(rows);
    });
  }

  Status WriteEntries() {
    const size_t byte_count = entries_.bytes.size() + entries_.ends.size() * sizeof(size_t);
    HELIOS_TRY(auto memory, Reserve(byte_count));
    return HandToWriter(byte_count,
                        [entries = std::exchange(entries_, {}), memory = std::move(memory)](
                            VersionFiles& versions) { return entries.WriteTo(versions); });
  }

  Status HandToWriter(size_t byte_count, std::function<Status(VersionFiles&)> write) {
    if (turn_bytes_ >= turn_bytes_max_ && writers_.size() > 1) {
      turn_ = (turn_ + 1) % writers_.size();
      turn_bytes_ = 0;
    }
    const bool begins_turn = turn_bytes_ == 0;
    turn_bytes_ += byte_count;
    Writer& writer = *writers_[turn_];
    return writer.lane.Add(byte_count, [&writer, begins_turn, write = std::move(write)] {
      if (begins_turn) writer.versions.EndFile();
      return write(writer.versions);
    });
  }

  Result<std::shared_ptr<MemoryReservation>> Reserve(size_t byte_count) {
    auto memory = std::make_shared<MemoryReservation>(request_.memory);
    if (memory->Resize(byte_count).ok()) return memory;
    // What waits gives its memory back.
    if (segments_.has_value()) HELIOS_TRY(segments_->Drain());
    for (const std::unique_ptr<Writer>& writer : writers_) HELIOS_TRY(writer->lane.Await());
    HELIOS_TRY(memory->Resize(byte_count));
    return memory;
  }

  Staging& staging_;
  const hidb::BulkLoadRequest request_;
  const Timestamp timestamp_;
  StagedExtent extent_;
  std::vector<std::unique_ptr<Writer>> writers_;
  size_t turn_bytes_max_ = kTurnBytes;
  size_t turn_ = 0;                       // The writer that gets batches now,
  size_t turn_bytes_ = 0;                 // and what it got since the other's turn.
  EntryBatch entries_;                    // Not handed on yet.
  std::optional<SegmentLanes> segments_;  // None: the space is an index's.
};

}  // namespace

Result<std::unique_ptr<hidb::BulkLoad>> BeginStoredLoad(Staging& staging,
                                                        const hidb::BulkLoadRequest& request,
                                                        ScanCommitted scan) {
  HELIOS_TRY(const Timestamp timestamp, staging.BeginLoad(request));
  return std::unique_ptr<hidb::BulkLoad>(
      std::make_unique<StoredLoad>(staging, request, timestamp, std::move(scan)));
}

}  // namespace helios::storage
