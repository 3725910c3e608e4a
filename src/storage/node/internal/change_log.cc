#include "storage/node/internal/change_log.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/version_writer.h"
#include "storage_api/change_log.h"

namespace helios::storage {

namespace {

// The parts of a wider transaction lie apart from its commit.
constexpr uint64_t kInlineChangeWidthMax = 1 << 20;
// Behind its changes, a transaction takes positions for its beginning, its commit and its end.
constexpr uint64_t kChangeFrameWidth = 32;
constexpr uint64_t kCompactedChangeBytesMin = 4 << 20;
constexpr hidb::CommandId kAllCommands = UINT32_MAX;

uint64_t WidthOfSeal(const hidb::WriteSet::Write& seal) {
  const Result<uint64_t> offset = hidb::PositionOfKey(seal.key);
  return (offset.ok() ? *offset : 0) + kChangeFrameWidth;
}

std::string_view KeyInSpace(std::string_view stored) {
  return WithoutVersion(stored).substr(kSpacePrefixBytes);
}

Result<std::string> BytesOfChangeVersion(std::string_view stored) {
  bool is_present = false;
  std::string_view record;
  if (!DecodeVersionValue(stored, &is_present, &record) || !is_present) {
    return Error(ErrorCode::kDataCorrupted).Message("malformed record in the change log");
  }
  return hidb::DecodeChangeRecord(record);
}

}  // namespace

Status ChangeLog::Load() {
  HELIOS_TRY(const uint64_t floor, ReadFloor(kTimestampMax));
  HELIOS_TRY(const uint64_t last, ReadLast());
  const sys::MutexLock lock(mutex_);
  end_ = std::max({hidb::kFirstChangePosition, floor, last});
  return Status::Ok();
}

Result<uint64_t> ChangeLog::ReadLast() const {
  const auto commits =
      store_.NewIterator(kv::Family::kRows, {.lower = SpacePrefix(hidb::kChangeCommitSpace),
                                             .upper = SpaceEnd(hidb::kChangeCommitSpace)});
  commits->SeekToLast();
  HELIOS_TRY(commits->status());
  if (!commits->Valid()) return uint64_t{0};
  return hidb::PositionOfKey(KeyInSpace(commits->key()));
}

Result<uint64_t> ChangeLog::ReadFloor(Timestamp visible) const {
  std::string first = SpacePrefix(hidb::kChangeStateSpace).append(hidb::kChangeFloorKey);
  AppendVersion(&first, visible);
  const auto versions = store_.NewIterator(
      kv::Family::kRows, {.lower = first, .upper = SpaceEnd(hidb::kChangeStateSpace)});
  versions->SeekToFirst();
  HELIOS_TRY(versions->status());
  if (!versions->Valid() || KeyInSpace(versions->key()) != hidb::kChangeFloorKey) {
    return uint64_t{0};
  }
  HELIOS_TRY(const std::string bytes, BytesOfChangeVersion(versions->value()));
  return hidb::PositionOfKey(bytes);
}

std::optional<hidb::WriteSet::Write> ChangeLog::FindSeal(const hidb::WriteSet* writes) {
  if (writes == nullptr) return std::nullopt;
  std::vector<hidb::WriteSet::Write> last = writes->Capture().buffer->Range(
      hidb::kChangePartSpace, "", "", /*reverse=*/true, /*count_max=*/1, kAllCommands);
  if (last.empty() || !last[0].value.has_value()) return std::nullopt;
  return std::move(last[0]);
}

uint64_t ChangeLog::WidthOf(const hidb::WriteSet* writes) {
  const std::optional<hidb::WriteSet::Write> seal = FindSeal(writes);
  return seal.has_value() ? WidthOfSeal(*seal) : 0;
}

Result<Timestamp> ChangeLog::Begin(txn::TimestampOracle& oracle, uint64_t width,
                                   uint64_t* position) {
  if (width == 0) return oracle.Begin();
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(const Timestamp timestamp, oracle.Begin());
  *position = std::exchange(end_, end_ + width);
  return timestamp;
}

bool ChangeLog::AddCommit(const hidb::CommitRequest& request, const Place& place,
                          kv::WriteBatch* batch) const {
  if (*place.position == 0) return false;
  const std::optional<hidb::WriteSet::Write> seal = FindSeal(request.writes);
  if (!seal.has_value() || !seal->value.has_value()) return false;
  hidb::LoggedCommit commit{.txn = request.txn,
                            .width = WidthOfSeal(*seal),
                            .unix_us = clock_.UnixMicros(),
                            .is_durable = request.durable,
                            .seal = *seal->value,
                            .parts = {}};
  commit.has_parts_apart = place.has_staged || commit.width > kInlineChangeWidthMax;
  *place.position += commit.width;
  const std::string key = hidb::PositionKey(*place.position);
  VersionWriter writer(batch);
  std::string parts;
  if (commit.has_parts_apart) {
    writer.Add(hidb::kChangeApartSpace, key, place.timestamp,
               hidb::EncodeChangeRecord(hidb::PositionKey(request.txn.value())));
  } else {
    for (const hidb::WriteSet::Write& part : request.writes->Capture().buffer->Range(
             hidb::kChangePartSpace, "", seal->key, /*reverse=*/false, SIZE_MAX, kAllCommands)) {
      if (part.value.has_value()) AppendLengthPrefixed(&parts, *part.value);
    }
    commit.parts = parts;
  }
  writer.Add(hidb::kChangeCommitSpace, key, place.timestamp,
             hidb::EncodeChangeRecord(hidb::EncodeLoggedCommit(commit)));
  return !commit.has_parts_apart;
}

Status ChangeLog::Erase(Timestamp visible) {
  HELIOS_TRY(const uint64_t floor, ReadFloor(visible));
  if (floor <= erased_) return CompactIfIdle();
  const auto erased_in = [&](hidb::SpaceId space) {
    return std::pair(SpacePrefix(space), SpacePrefix(space) + hidb::PositionKey(floor + 1));
  };
  // From the beginning, so that files go whole which an earlier range has only cut.
  std::vector<std::pair<std::string, std::string>> ranges = {erased_in(hidb::kChangeCommitSpace)};
  const auto apart = store_.NewIterator(
      kv::Family::kRows,
      {.lower = SpacePrefix(hidb::kChangeApartSpace) + hidb::PositionKey(erased_ + 1),
       .upper = erased_in(hidb::kChangeApartSpace).second});
  for (apart->SeekToFirst(); apart->Valid(); apart->Next()) {
    HELIOS_TRY(const std::string bytes, BytesOfChangeVersion(apart->value()));
    HELIOS_TRY(const uint64_t txn, hidb::PositionOfKey(bytes));
    const std::string prefix = SpacePrefix(hidb::kChangePartSpace);
    ranges.emplace_back(prefix + hidb::PositionKey(txn), prefix + hidb::PositionKey(txn + 1));
  }
  HELIOS_TRY(apart->status());
  if (ranges.size() > 1) ranges.push_back(erased_in(hidb::kChangeApartSpace));

  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  batch->SetFreesSpace();
  for (const auto& [begin, end] : ranges) batch->DeleteRange(kv::Family::kRows, begin, end);
  // Files go at once, so the floor must be durable by then.
  HELIOS_TRY(store_.Write(batch.get(), /*sync=*/true));
  for (const auto& [begin, end] : ranges) store_.ReclaimRange(kv::Family::kRows, begin, end);
  erased_ = floor;
  has_erased_files_ = true;
  return Status::Ok();
}

// Files that have other keys too shrink with the compactions that commits bring. Without commits,
// they would stay for ever. Timestamps are no sign of commits: idle data groups draw them too.
Status ChangeLog::CompactIfIdle() {
  if (!has_erased_files_) return Status::Ok();
  HELIOS_TRY(const uint64_t last, ReadLast());
  if (std::exchange(last_before_, last) != last) return Status::Ok();
  has_erased_files_ = false;
  const std::string begin = SpacePrefix(hidb::kChangePartSpace);
  const std::string end = SpacePrefix(hidb::kChangeCommitSpace) + hidb::PositionKey(erased_ + 1);
  const kv::KeyRangeView range{begin, end};
  if (store_.ApproximateSizes(kv::Family::kRows, {&range, 1})[0] < kCompactedChangeBytesMin) {
    return Status::Ok();
  }
  return store_.CompactRange(kv::Family::kRows, begin, end);
}

}  // namespace helios::storage
