#include "storage/node/internal/staging.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/check.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/version_writer.h"
#include "storage/node/loads/version_files.h"

namespace helios::storage {
namespace {

constexpr size_t kPieceBytes = 4 << 20;
// In a shared log, small commits of others wait until a piece is stored on two machines.
constexpr size_t kSharedPieceBytes = 1 << 20;
// Less is not worth files of its own.
constexpr size_t kLoadBytesMin = 8 << 20;

}  // namespace

// What goes to the store in one batch.
struct Staging::Piece {
  std::unique_ptr<kv::WriteBatch> batch;
  std::map<hidb::SpaceId, StagedExtent> extents = {};  // Of all pieces so far.
};

Status Staging::StageCommands(TxnId txn, hidb::WriteSet* writes) {
  const std::vector<hidb::WriteSet::CommandWrites> commands = writes->ByCommand();
  HELIOS_TRY(const std::vector<Timestamp> timestamps,
             Begin(txn, commands.size(), RangesOf(*writes)));
  HELIOS_CHECK(timestamps.size() == commands.size());
  Piece piece{environment_.log.NewBatch()};
  hidb::WriteSet::StagedList staged;
  for (size_t i = 0; i < commands.size(); ++i) {
    if (commands.size() == 1) {
      const auto visit_all = [&](const hidb::WriteSet::Visit& visit) { writes->ForEach(visit); };
      HELIOS_TRY(WriteSorted(timestamps[i], visit_all, writes->bytes(), &piece));
    } else {
      const auto visit_all = [&](const hidb::WriteSet::Visit& visit) {
        commands[i].ForEach(visit);
      };
      AddRecord(timestamps[i], visit_all, &piece);
      HELIOS_TRY(AddVersions(timestamps[i], visit_all, &piece));
    }
    staged.push_back({timestamps[i], commands[i].command()});
  }
  HELIOS_TRY(Flush(&piece));
  for (size_t i = 0; i < commands.size(); ++i) {
    NoteStored(timestamps[i],
               [&](const hidb::WriteSet::Visit& visit) { commands[i].ForEach(visit); });
  }
  writes->ReplaceByStaged(staged);
  return Status::Ok();
}

Result<Timestamp> Staging::StageFinal(TxnId txn, const hidb::WriteSet& writes) {
  HELIOS_TRY(const std::vector<Timestamp> timestamps, Begin(txn, 1, RangesOf(writes)));
  Piece piece{environment_.log.NewBatch()};
  const auto visit_all = [&](const hidb::WriteSet::Visit& visit) { writes.ForEach(visit); };
  HELIOS_TRY(WriteSorted(timestamps[0], visit_all, writes.bytes(), &piece));
  HELIOS_TRY(Flush(&piece));
  NoteStored(timestamps[0], visit_all);
  return timestamps[0];
}

// After the versions are stored, and before they can be committed: a vector index or a column
// segment that is made meanwhile has either read them or is told of them.
void Staging::NoteStored(Timestamp timestamp, const VisitAll& visit_all) {
  if (!environment_.segments.empty()) {
    visit_all([&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>&) {
      environment_.segments.NoteChange(space, key);
    });
  }
  if (environment_.vector_indexes.empty()) return;
  VectorIndexes::Changes changes(environment_.vector_indexes, timestamp);
  visit_all([&](hidb::SpaceId space, std::string_view key,
                const std::optional<std::string>& value) { changes.Add(space, key, value); });
  changes.Finish();
  environment_.vector_indexes.on_disk().Help();
}

// Timestamps to stage under. Nothing may be written outside of the ranges.
Result<std::vector<Timestamp>> Staging::Begin(TxnId txn, size_t count, StagedRanges ranges) {
  std::vector<Timestamp> timestamps(count);
  if (count == 0) return timestamps;
  // At once: they may come from another machine.
  HELIOS_TRY(const Timestamp first, environment_.oracle.Begin(count));
  std::ranges::generate(timestamps, [next = first]() mutable { return next++; });
  // Known as staged before they become visible.
  environment_.registry.Add(timestamps, txn, std::move(ranges));
  environment_.oracle.PublishAll(timestamps);
  return timestamps;
}

// Writes versions that come in the order of their keys: the store takes them many times as fast.
Status Staging::WriteSorted(Timestamp timestamp, const VisitAll& visit_all, size_t byte_count,
                            Piece* piece) {
  AddRecord(timestamp, visit_all, piece);
  if (environment_.loader != nullptr && byte_count >= kLoadBytesMin) {
    // Files are durable at once. Without their record, a crash would leave them as committed.
    HELIOS_TRY(environment_.log.Append(piece->batch.get(), {.sync = true}));
    piece->batch->Clear();
    HELIOS_TRY(const bool is_loaded, Load(timestamp, visit_all));
    if (is_loaded) return Status::Ok();
  }
  return AddVersions(timestamp, visit_all, piece);
}

// Adds the record of a staged timestamp to the batch. It goes before the versions, so that after a
// crash nothing staged is without it.
void Staging::AddRecord(Timestamp timestamp, const VisitAll& visit_all, Piece* piece) {
  HELIOS_CHECK(timestamp != 0);
  std::map<hidb::SpaceId, StagedExtent> spaces;
  StagedExtent* extent = nullptr;
  visit_all([&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>&) {
    if (extent == nullptr || extent->space != space) {
      extent = &spaces.try_emplace(space, StagedExtent{space, std::string(key), {}}).first->second;
    }
    if (key < extent->first) extent->first.assign(key);
    if (key > extent->last) extent->last.assign(key);
  });
  std::vector<StagedExtent> extents;
  for (auto& [space, covered] : spaces) {
    environment_.segments.loaded().NoteStaged(space, covered.first, covered.last);
    StagedExtent& all = piece->extents.try_emplace(space, covered).first->second;
    all.first = std::min(all.first, covered.first);
    all.last = std::max(all.last, covered.last);
    extents.push_back(std::move(covered));
  }
  piece->batch->Put(kv::Family::kLocal, StagedKey(timestamp), EncodeExtents(extents));
}

// Adds the versions to the batch, and writes that when it is full.
Status Staging::AddVersions(Timestamp timestamp, const VisitAll& visit_all, Piece* piece) {
  size_t piece_bytes = kPieceBytes;
  // The log of an archived server makes files of pieces that are so large.
  if (environment_.log.archive_queue() != nullptr) piece_bytes = kLoadBytesMin;
  if (environment_.log.is_shared()) piece_bytes = kSharedPieceBytes;
  VersionWriter writer(piece->batch.get(), Origin::kStage);
  Status status;
  visit_all(
      [&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>& value) {
        if (!status.ok()) return;
        writer.Add(space, key, timestamp, value);
        if (piece->batch->byte_count() >= piece_bytes) status = Flush(piece);
      });
  return status;
}

// Each space gets files of its own: elsewhere in the family, others write. False: nothing is
// stored.
Result<bool> Staging::Load(Timestamp timestamp, const VisitAll& visit_all) {
  const std::unique_ptr<kv::TableLoad> load = environment_.loader->BeginLoad();
  VersionEncoder encoder(Origin::kStage);
  std::optional<hidb::SpaceId> last_space;
  uint64_t byte_count = 0;
  uint64_t version_count = 0;
  Status status;
  visit_all(
      [&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>& value) {
        if (!status.ok()) return;
        if (last_space != space) status = load->BeginFile(FamilyOf(space));
        last_space = space;
        encoder.Encode(space, key, timestamp, value);
        if (status.ok()) status = load->Put(encoder.key(), encoder.value());
        byte_count += encoder.key().size() + encoder.value().size();
        ++version_count;
      });
  HELIOS_TRY(std::move(status));
  HELIOS_TRY(const bool is_added, load->Finish());
  if (is_added) {
    byte_count_.fetch_add(byte_count, std::memory_order_relaxed);
    version_count_.fetch_add(version_count, std::memory_order_relaxed);
  }
  return is_added;
}

Result<Timestamp> Staging::BeginLoad(const hidb::BulkLoadRequest& request) {
  // Buffered writes would count as newer, by the timestamp of the commit.
  if (request.writes->bytes() > 0) HELIOS_TRY(StageCommands(request.txn, request.writes));
  HELIOS_TRY(const std::vector<Timestamp> timestamps,
             Begin(request.txn, 1, StagedRanges{{request.space, {request.first_key, {}}}}));
  request.writes->ReplaceByStaged({{timestamps[0], request.command}});
  return timestamps[0];
}

std::unique_ptr<kv::TableLoad> Staging::BeginVersions(const hidb::BulkLoadRequest& request,
                                                      Timestamp timestamp) {
  if (environment_.loader != nullptr) return environment_.loader->BeginLoad();
  auto load =
      std::make_unique<LoggedLoad>(environment_.log, timestamp, request.space, request.first_key);
  const sys::MutexLock lock(mutex_);
  std::erase_if(gates_, [](const auto& gate) { return gate.second.expired(); });
  gates_[timestamp] = load->gate();
  return load;
}

bool Staging::HasOthersOfTxn(Timestamp load, hidb::SpaceId space,
                             const hidb::KeyRange& range) const {
  const std::shared_ptr<const StagedStates> states = environment_.registry.Capture();
  if (states == nullptr || !states->contains(load)) return true;  // It is rolled back.
  return std::ranges::any_of(*states, [&, txn = states->at(load).txn](const auto& entry) {
    const StagedState& state = entry.second;
    if (entry.first == load || state.txn != txn) return false;
    if (state.ranges == nullptr) return true;
    const auto written = state.ranges->find(space);
    return written != state.ranges->end() &&
           (range.end.empty() || written->second.begin < range.end) &&
           (written->second.end.empty() || range.begin < written->second.end);
  });
}

void Staging::EndLoads(std::span<const Timestamp> undone) {
  for (const Timestamp timestamp : undone) {
    std::shared_ptr<LoggedLoad::Gate> gate;
    {
      const sys::MutexLock lock(mutex_);
      if (const auto found = gates_.find(timestamp); found != gates_.end()) {
        gate = found->second.lock();
      }
    }
    if (gate != nullptr) gate->Close();
  }
}

Status Staging::AddLoad(Timestamp timestamp, const StagedExtent& extent,
                        std::span<VersionFiles* const> versions,
                        std::span<const LoadedSegment> segments) {
  HELIOS_CHECK(timestamp != 0);
  if (environment_.loader != nullptr) {
    const std::unique_ptr<kv::WriteBatch> record = environment_.log.NewBatch();
    record->Put(kv::Family::kLocal, StagedKey(timestamp), EncodeExtents({&extent, 1}));
    VersionSegmentList columnar;
    for (const LoadedSegment& segment : segments) {
      if (segment.versions.version_count == 0) continue;
      const std::string bytes = EncodeVersionsRecord(segment.versions, segment.record.descriptor);
      HELIOS_TRY(columnar.emplace_back(), VersionSegment::Open(extent.space, segment.id, bytes));
      record->Put(kv::Family::kSegment, columnar.back()->RecordKey(), bytes);
      byte_count_.fetch_add(columnar.back()->BytesBetween({}, SpaceEnd(extent.space)),
                            std::memory_order_relaxed);
      version_count_.fetch_add(segment.versions.version_count, std::memory_order_relaxed);
    }
    // Files are durable at once. Without their record, a crash would leave them as committed.
    HELIOS_TRY(environment_.log.Append(record.get(), {.sync = !versions.empty()}));
    if (!columnar.empty()) environment_.columnar.Add(extent.space, columnar);
  }
  for (VersionFiles* const some : versions) {
    HELIOS_TRY(const bool is_added, some->files().Finish());
    if (!is_added) {
      return Error(ErrorCode::kSerializationFailure)
          .Message("could not load rows between those that others write")
          .Hint("The transaction might succeed if retried.");
    }
    byte_count_.fetch_add(some->byte_count(), std::memory_order_relaxed);
    version_count_.fetch_add(some->version_count(), std::memory_order_relaxed);
  }
  environment_.highest_keys.NoteStored(extent.space, extent.first, extent.last);
  environment_.gaps.NotePut(SpacePrefix(extent.space) + extent.first,
                            SpacePrefix(extent.space) + extent.last);
  environment_.segments.loaded().NoteStaged(extent.space, extent.first, extent.last);
  return Status::Ok();
}

// Compactions tell the collector of garbage among rows, but they never meet columnar versions.
void Staging::NoteSuperseding(hidb::SpaceId space, Timestamp load) {
  if (environment_.columnar.Find(space) != nullptr)
    environment_.collector.CollectAfter(space, load);
}

// Writes what is in the batch, and tells those who keep track of keys of all that is stored.
Status Staging::Flush(Piece* piece) {
  kv::WriteBatch* const batch = piece->batch.get();
  HELIOS_CHECK(batch != nullptr);
  Status status;
  if (batch->operation_count() > 0) {
    byte_count_.fetch_add(batch->byte_count(), std::memory_order_relaxed);
    version_count_.fetch_add(batch->operation_count(), std::memory_order_relaxed);
    status = environment_.log.Append(batch, {});
    batch->Clear();
  }
  for (const auto& [space, extent] : piece->extents) {
    environment_.highest_keys.NoteStored(space, extent.first, extent.last);
    environment_.gaps.NotePut(SpacePrefix(space) + extent.first, SpacePrefix(space) + extent.last);
  }
  return status;
}

}  // namespace helios::storage
