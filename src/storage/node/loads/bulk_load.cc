// A load is staged under one timestamp (docs/adr/0014-staged-writes.md). Its versions go into table
// files as they come, and another thread encodes the same rows into column segments. The files
// become a part of the store at the end of the load, the segments are read from the commit on.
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
#include "storage/node/loads/version_files.h"
#include "storage/node/segments/segment_rewrite.h"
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

// Rows with their keys, or entries: keys and values in turn, and where each ends.
struct Batch {
  explicit Batch(MemoryTracker* tracker) : memory(tracker) {}

  Chunk rows;
  std::vector<std::string> keys;
  std::string entries;
  std::vector<size_t> ends;
  bool begins_turn = false;
  MemoryReservation memory;
};
using BatchPtr = std::shared_ptr<const Batch>;

// A thread that writes versions into files.
class Writer {
 public:
  Writer(Staging& staging, const hidb::BulkLoadRequest& request, Timestamp timestamp,
         size_t waiting_bytes_max)
      : deletes_(request.kind == hidb::LoadKind::kDelete),
        versions_(staging.BeginVersions(request, timestamp), request.space, request.table.get(),
                  hidb::XidOf(request.txn), timestamp),
        lane_("load versions", waiting_bytes_max,
              [this](const BatchPtr& batch) { return Write(*batch); }) {}

  Lane<BatchPtr>& lane() { return lane_; }
  // Requires: the lane has nothing to do.
  VersionFiles& versions() { return versions_; }

 private:
  Status Write(const Batch& batch) {
    if (batch.begins_turn) versions_.EndFile();
    if (deletes_) return versions_.AddDeletions(batch.keys);
    if (!batch.keys.empty()) return versions_.AddRows(batch.rows, batch.keys);

    const std::string_view bytes = batch.entries;
    size_t begin = 0;
    for (size_t i = 0; i + 1 < batch.ends.size(); i += 2) {
      const size_t key_end = batch.ends[i];
      const size_t value_end = batch.ends[i + 1];
      HELIOS_TRY(versions_.AddEntry(bytes.substr(begin, key_end - begin),
                                    bytes.substr(key_end, value_end - key_end)));
      begin = value_end;
    }
    return Status::Ok();
  }

  const bool deletes_;
  VersionFiles versions_;
  Lane<BatchPtr> lane_;
};

class StoredLoad final : public hidb::BulkLoad {
 public:
  StoredLoad(Staging& staging, const hidb::BulkLoadRequest& request, Timestamp timestamp,
             ScanCommitted scan)
      : staging_(staging),
        timestamp_(timestamp),
        memory_(request.memory),
        extent_{request.space, request.first_key, {}},
        entries_(std::make_shared<Batch>(memory_)) {
    const bool has_files = staging.loader() != nullptr;
    size_t writer_count = has_files ? 2 : 1;
    if (request.table != nullptr) {
      // What waits must not take the memory that the statement's query needs.
      const bool has_memory =
          memory_ == nullptr || !memory_->WouldExceed(4 * kWriterCountMax * kRowTurnBytes);
      writer_count =
          has_files && has_memory ? std::min<size_t>(sys::ProcessorCount(), kWriterCountMax) : 1;
      turn_bytes_max_ = writer_count > 1 ? kRowTurnBytes : kWaitingBytesMax;
    }
    while (writers_.size() < writer_count) {
      writers_.push_back(std::make_unique<Writer>(staging, request, timestamp, turn_bytes_max_));
    }
    if (request.kind != hidb::LoadKind::kInsert) {
      const auto has_own_writes = [this](const hidb::KeyRange& range) {
        return staging_.HasOthersOfTxn(timestamp_, extent_.space, range);
      };
      rewrite_.emplace(staging.segments(), staging.segment_loader(), request,
                       SegmentRewrite::Source{std::move(scan), has_own_writes});
    } else if (request.table != nullptr && staging.segment_loader() != nullptr) {
      segments_ = staging.segments().BeginLoad(request.table, *staging.segment_loader(), memory_);
    }
    if (segments_ == nullptr && !rewrite_.has_value()) return;
    segment_lane_.emplace("load segments", kWaitingBytesMax, [this](const BatchPtr& batch) {
      if (rewrite_.has_value()) rewrite_->Add(batch->rows, batch->keys);
      if (segments_ != nullptr) segments_->Add(batch->rows, batch->keys);
      return Status::Ok();
    });
  }

  Status AddRows(Chunk rows, std::vector<std::string> keys) override {
    HELIOS_CHECK(rows.row_count() == keys.size());
    if (keys.empty()) return Status::Ok();
    extent_.last = keys.back();
    const auto batch = std::make_shared<Batch>(memory_);
    const size_t byte_count = rows.ApproximateBytes() + keys.size() * sizeof(std::string);
    batch->rows = std::move(rows);
    batch->keys = std::move(keys);
    HELIOS_TRY(Reserve(batch.get(), byte_count));
    HELIOS_TRY(HandToWriter(batch, byte_count));
    return segment_lane_.has_value() ? segment_lane_->Add(batch, byte_count) : Status::Ok();
  }

  Status AddEntry(std::string_view key, std::string_view value) override {
    extent_.last = key;
    std::string& bytes = entries_->entries;
    bytes.append(key);
    entries_->ends.push_back(bytes.size());
    bytes.append(value);
    entries_->ends.push_back(bytes.size());
    return bytes.size() < kEntryBatchBytes ? Status::Ok() : HandEntries();
  }

  Status Finish() override {
    if (!entries_->ends.empty()) HELIOS_TRY(HandEntries());
    std::vector<VersionFiles*> versions;
    for (const std::unique_ptr<Writer>& writer : writers_) {
      HELIOS_TRY(writer->lane().Await());
      if (writer->versions().version_count() > 0) versions.push_back(&writer->versions());
    }
    std::vector<LoadedSegment> segments;
    if (segment_lane_.has_value()) {
      HELIOS_TRY(segment_lane_->Await());
      segments = rewrite_.has_value() ? rewrite_->Finish() : segments_->Finish();
    }
    if (versions.empty()) return Status::Ok();
    HELIOS_TRY(staging_.AddLoad(timestamp_, extent_, versions));
    if (!rewrite_.has_value())
      staging_.segments().NoteLoaded(extent_.space, {extent_.first, KeyPrefixEnd(extent_.last)});
    staging_.segments().loaded().Add(timestamp_, {extent_.space, std::move(segments)});
    return Status::Ok();
  }

 private:
  Status HandEntries() {
    const std::shared_ptr<Batch> batch = std::exchange(entries_, std::make_shared<Batch>(memory_));
    const size_t byte_count = batch->entries.size() + batch->ends.size() * sizeof(size_t);
    HELIOS_TRY(Reserve(batch.get(), byte_count));
    return HandToWriter(batch, byte_count);
  }

  Status HandToWriter(const std::shared_ptr<Batch>& batch, size_t byte_count) {
    if (turn_bytes_ >= turn_bytes_max_ && writers_.size() > 1) {
      turn_ = (turn_ + 1) % writers_.size();
      turn_bytes_ = 0;
    }
    batch->begins_turn = turn_bytes_ == 0;
    turn_bytes_ += byte_count;
    return writers_[turn_]->lane().Add(batch, byte_count);
  }

  Status Reserve(Batch* batch, size_t byte_count) {
    if (batch->memory.Resize(byte_count).ok()) return Status::Ok();
    // What waits gives its memory back.
    for (const std::unique_ptr<Writer>& writer : writers_) HELIOS_TRY(writer->lane().Await());
    if (segment_lane_.has_value()) HELIOS_TRY(segment_lane_->Await());
    return batch->memory.Resize(byte_count);
  }

  Staging& staging_;
  const Timestamp timestamp_;
  MemoryTracker* const memory_;
  StagedExtent extent_;
  std::vector<std::unique_ptr<Writer>> writers_;
  size_t turn_bytes_max_ = kTurnBytes;
  size_t turn_ = 0;                             // The writer that gets batches now,
  size_t turn_bytes_ = 0;                       // and what it got since the other's turn.
  std::shared_ptr<Batch> entries_;              // Not handed on yet.
  std::unique_ptr<SegmentLoad> segments_;       // Of inserted rows. Null: none are made.
  std::optional<SegmentRewrite> rewrite_;       // Of updated or deleted rows.
  std::optional<Lane<BatchPtr>> segment_lane_;  // Their thread.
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
