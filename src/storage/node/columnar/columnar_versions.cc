#include "storage/node/columnar/columnar_versions.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/columnar/merging_iterator.h"
#include "storage/node/columnar/run_iterator.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/segments/segment_record.h"
#include "storage/node/segments/table_segment.h"

namespace helios::storage {
namespace {

uint64_t BitOfTable(hidb::SpaceId table) { return uint64_t{1} << (table % 64); }

// Null: the segment stores no versions.
Result<std::shared_ptr<const VersionSegment>> ReadVersionSegment(kv::KvStore& store,
                                                                 hidb::SpaceId table, uint64_t id) {
  kv::PinnedValue record;
  HELIOS_TRY(
      const bool is_stored,
      store.Get(kv::Family::kSegment, SegmentBlockKey(table, id, kVersionsRecordNumber), &record));
  if (!is_stored) return std::shared_ptr<const VersionSegment>();
  return VersionSegment::Open(table, id, record.view());
}

}  // namespace

Result<std::unique_ptr<ColumnarVersions>> ColumnarVersions::Open(kv::KvStore& store) {
  std::unique_ptr<ColumnarVersions> opened(new ColumnarVersions(store));
  std::map<hidb::SpaceId, VersionSegmentList> tables;
  const auto blocks = store.NewIterator(kv::Family::kSegment, {});
  for (blocks->SeekToFirst(); blocks->Valid();) {
    ByteReader key(blocks->key());
    HELIOS_TRY(const hidb::SpaceId table, key.BigEndian<uint32_t>());
    HELIOS_TRY(const uint64_t id, key.BigEndian<uint64_t>());
    const auto segment = ReadVersionSegment(store, table, id);
    if (!segment.ok()) {
      const sys::MutexLock lock(opened->mutex_);
      opened->Replace(table, {}, NameSegment(table, id, segment.status()));
    } else if (*segment != nullptr) {
      tables[table].push_back(*segment);
    }
    blocks->Seek(KeyPrefixEnd(SegmentPrefix(table, id)));
  }
  HELIOS_TRY(blocks->status());
  for (const auto& [table, segments] : tables) opened->Add(table, segments);
  return opened;
}

std::vector<hidb::SpaceId> ColumnarVersions::ListTables() const {
  const sys::MutexLock lock(mutex_);
  std::vector<hidb::SpaceId> tables;
  tables.reserve(tables_.size());
  for (const auto& [table, versions] : tables_) tables.push_back(table);
  return tables;
}

std::shared_ptr<const TableVersions> ColumnarVersions::Find(hidb::SpaceId table) const {
  if ((table_bits_.load(std::memory_order_acquire) & BitOfTable(table)) == 0) return nullptr;
  const sys::MutexLock lock(mutex_);
  const auto found = tables_.find(table);
  return found == tables_.end() ? nullptr : found->second;
}

bool ColumnarVersions::NeedsBlocks(hidb::SpaceId table, uint64_t segment) {
  const std::shared_ptr<const TableVersions> versions = Find(table);
  if (versions != nullptr && !versions->damage().ok()) return true;
  const sys::MutexLock lock(mutex_);
  const auto found = readable_.find(segment);
  if (found == readable_.end()) return false;
  if (!found->second.expired()) return true;
  readable_.erase(found);
  return false;
}

std::unique_ptr<kv::Iterator> ColumnarVersions::NewIterator(kv::ReadOptions options) const {
  HELIOS_CHECK(options.lower.size() >= sizeof(hidb::SpaceId));
  const hidb::SpaceId table = SpaceOf(options.lower);
  while (true) {
    const std::shared_ptr<const TableVersions> versions = Find(table);
    if (versions == nullptr) return store_.NewIterator(kv::Family::kRows, std::move(options));
    std::vector<std::unique_ptr<kv::Iterator>> inputs;
    inputs.push_back(store_.NewIterator(kv::Family::kRows, options));
    // Both must be of one moment. The tombstones above a segment may go as soon as it has gone.
    if (Find(table) != versions) continue;
    for (const VersionSegmentList& run : versions->runs()) {
      if (auto input = MakeRunIterator(store_, run, options)) inputs.push_back(std::move(input));
    }
    if (inputs.size() == 1 && versions->damage().ok()) return std::move(inputs.front());
    return MakeMergingIterator(std::move(inputs), versions->damage());
  }
}

void ColumnarVersions::Replace(hidb::SpaceId table, VersionSegmentList segments, Status damage) {
  if (segments.empty() && damage.ok()) {
    tables_.erase(table);
  } else {
    tables_[table] = std::make_shared<TableVersions>(std::move(segments), std::move(damage));
  }
  uint64_t bits = 0;
  for (const auto& [space, versions] : tables_) bits |= BitOfTable(space);
  table_bits_.store(bits, std::memory_order_release);
}

void ColumnarVersions::Add(hidb::SpaceId table, const VersionSegmentList& segments) {
  const sys::MutexLock lock(mutex_);
  for (const auto& segment : segments) readable_[segment->id] = segment;
  const auto known = tables_.find(table);
  if (known == tables_.end()) return Replace(table, segments, Status::Ok());
  VersionSegmentList all = known->second->segments();
  all.insert(all.end(), segments.begin(), segments.end());
  Replace(table, std::move(all), known->second->damage());
}

void ColumnarVersions::Remove(hidb::SpaceId table,
                              const std::function<bool(const VersionSegment&)>& is_removed) {
  const sys::MutexLock lock(mutex_);
  const std::shared_ptr<const TableVersions> known = tables_.at(table);
  VersionSegmentList left = known->segments();
  std::erase_if(left, [&](const auto& segment) { return is_removed(*segment); });
  Replace(table, std::move(left), known->damage());
}

void ColumnarVersions::Drop(hidb::SpaceId table) {
  if (Find(table) == nullptr) return;
  const sys::MutexLock removal_lock(removal_mutex_);
  const sys::MutexLock lock(mutex_);
  Replace(table, {}, Status::Ok());
}

Status ColumnarVersions::Sweep(std::span<const Timestamp> undone, CommitLog* log) {
  const auto is_undone = [undone](const VersionSegment& segment) {
    return std::ranges::find(undone, segment.record.version) != undone.end();
  };
  const sys::MutexLock removal_lock(removal_mutex_);
  for (const hidb::SpaceId table : ListTables()) {
    const std::shared_ptr<const TableVersions> versions = Find(table);
    std::vector<std::string> records;
    for (const auto& segment : versions->segments()) {
      if (is_undone(*segment)) records.push_back(segment->RecordKey());
    }
    if (records.empty()) continue;
    if (log != nullptr) {
      const std::unique_ptr<kv::WriteBatch> batch = log->NewBatch();
      batch->SetFreesSpace();
      for (const std::string& record : records) batch->Delete(kv::Family::kSegment, record);
      HELIOS_TRY(log->Append(batch.get(), {}));
    }
    Remove(table, is_undone);
  }
  return Status::Ok();
}

}  // namespace helios::storage
