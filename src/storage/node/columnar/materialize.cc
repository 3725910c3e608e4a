// How versions move from a column segment into the row store. They are added there before the
// segment's record goes. In between, also after a crash, both have them, and readers see them once.
#include <algorithm>
#include <string>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "storage/kv/table_load.h"
#include "storage/node/columnar/columnar_versions.h"
#include "storage/node/columnar/run_iterator.h"
#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

// A segment stays while one of so many rows is a live version: rows take several times its space.
// This also bounds the segments that overlap, which a reader has to merge.
constexpr size_t kLiveShareMin = 4;

uint64_t RowIdOfVersion(std::string_view stored_key) {
  return LoadBigEndian<uint64_t>(stored_key.data() + kSpacePrefixBytes);
}

// `superseded`: ascending row ids. False: others write among the same keys, and nothing is added.
Result<bool> CopyToRowStore(kv::Iterator& versions, std::span<const uint64_t> superseded,
                            kv::KvStore& store) {
  std::unique_ptr<kv::TableLoad> file;
  auto next = superseded.begin();
  for (versions.SeekToFirst(); versions.Valid(); versions.Next()) {
    const uint64_t row_id = RowIdOfVersion(versions.key());
    while (next != superseded.end() && *next < row_id) ++next;
    if (next != superseded.end() && *next == row_id) continue;
    if (file == nullptr) {
      file = dynamic_cast<kv::TableLoader&>(store).BeginLoad();
      HELIOS_TRY(file->BeginFile(kv::Family::kRows));
    }
    HELIOS_TRY(file->Put(versions.key(), versions.value()));
  }
  HELIOS_TRY(versions.status());
  if (file == nullptr) return true;
  // The file is durable at once. So the record of a load that is not committed has to be.
  HELIOS_TRY(store.Sync());
  return file->Finish();
}

}  // namespace

// The ids in the segment's range that have a newer version below the watermark, ascending.
Result<std::vector<uint64_t>> ColumnarVersions::FindSuperseded(const VersionSegment& segment,
                                                               Timestamp watermark) const {
  std::vector<uint64_t> row_ids;
  const auto newer = NewIterator({.lower = std::string(WithoutVersion(segment.first_key)),
                                  .upper = KeyPrefixEnd(WithoutVersion(segment.last_key)),
                                  .fill_cache = false,
                                  .newer_than = segment.record.version});
  for (newer->SeekToFirst(); newer->Valid(); newer->Next()) {
    const std::string_view key = newer->key();
    if (key.size() != segment.first_key.size()) continue;
    if (VersionOf(key) <= segment.record.version || VersionOf(key) > watermark) continue;
    const uint64_t row_id = RowIdOfVersion(key);
    if (row_ids.empty() || row_ids.back() != row_id) row_ids.push_back(row_id);
  }
  HELIOS_TRY(newer->status());
  return row_ids;
}

Status ColumnarVersions::MaterializeOne(const std::shared_ptr<const VersionSegment>& segment,
                                        std::span<const uint64_t> superseded) {
  const sys::MutexLock removal_lock(removal_mutex_);
  const std::shared_ptr<const TableVersions> present = Find(segment->space);
  if (present == nullptr || std::ranges::count(present->segments(), segment) == 0) {
    return Status::Ok();
  }
  const auto versions = MakeRunIterator(store_, {&segment, 1}, {});
  HELIOS_TRY(const bool is_copied, CopyToRowStore(*versions, superseded, store_));
  if (!is_copied) return Status::Ok();
  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  batch->SetFreesSpace();
  batch->Delete(kv::Family::kSegment, segment->RecordKey());
  HELIOS_TRY(store_.Write(batch.get(), /*sync=*/false));
  Remove(segment->space, [&](const VersionSegment& other) { return &other == segment.get(); });
  return Status::Ok();
}

Status ColumnarVersions::Materialize(hidb::SpaceId table, Timestamp up_to, Timestamp watermark,
                                     const Stop& stop) {
  const std::shared_ptr<const TableVersions> versions = Find(table);
  if (versions == nullptr) return Status::Ok();
  for (const auto& segment : versions->segments()) {
    if (stop()) return Canceled();
    if (segment->record.version > up_to) continue;
    HELIOS_TRY(const std::vector<uint64_t> superseded, FindSuperseded(*segment, watermark));
    HELIOS_TRY(MaterializeOne(segment, superseded));
  }
  return Status::Ok();
}

Status ColumnarVersions::Collect(hidb::SpaceId table, Timestamp watermark, const Stop& stop) {
  const std::shared_ptr<const TableVersions> versions = Find(table);
  if (versions == nullptr) return Status::Ok();
  for (const auto& segment : versions->segments()) {
    if (stop() || Find(table) == nullptr) return Status::Ok();
    if (segment->record.version > watermark) continue;
    HELIOS_TRY(const std::vector<uint64_t> superseded, FindSuperseded(*segment, watermark));
    const size_t live_count_min = segment->columns.row_count() / kLiveShareMin;
    if (segment->record.version_count > superseded.size() + live_count_min) continue;
    HELIOS_TRY(MaterializeOne(segment, superseded));
  }
  return Status::Ok();
}

}  // namespace helios::storage
