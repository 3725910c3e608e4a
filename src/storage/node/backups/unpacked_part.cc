#include "storage/node/backups/unpacked_part.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <optional>
#include <utility>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "storage/kv/open.h"
#include "storage/node/columnar/combined_store.h"
#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

// It is read once, from front to back, beside other parts.
constexpr size_t kUnpackedMemoryBytes = 32 << 20;

}  // namespace

Result<UnpackedPart> UnpackedPart::Open(const PartName& name, const std::string& directory,
                                        const std::shared_ptr<kv::Encryption>& encryption) {
  UnpackedPart part;
  HELIOS_TRY(part.cut, ReadCut(name, encryption.get()));
  const Status copied = kv::RestoreBackup(PartsPath(name.attempt.directory, name.group),
                                          name.number, directory, encryption.get())
                            .status();
  if (copied.Is(ErrorCode::kDataCorrupted)) return DamagedPart(name, copied);
  HELIOS_TRY(copied);
  kv::RocksDbOptions options;
  options.directory = directory;
  options.memory_bytes = kUnpackedMemoryBytes;
  options.encryption = encryption;
  HELIOS_TRY(part.store, kv::OpenRocksDb(std::move(options)));
  HELIOS_TRY(part.columnar, ColumnarVersions::Open(*part.store));
  part.combined = MakeCombinedStore(*part.columnar);
  return part;
}

CutCursor::CutCursor(const UnpackedPart& part, hidb::SpaceId space)
    : cut_(part.cut),
      space_(space),
      iterator_(part.combined->NewIterator(
          FamilyOf(space),
          {.lower = SpacePrefix(space), .upper = SpaceEnd(space), .fill_cache = false})) {}

Status CutCursor::Next() {
  const bool has_key = std::exchange(has_begun_, true);
  for (has_key ? iterator_->Next() : iterator_->SeekToFirst(); iterator_->Valid();
       iterator_->Next()) {
    const std::string_view stored = iterator_->key();
    if (!IsVersionKey(stored) || !DecodeVersionValue(iterator_->value(), &is_present_, &value_)) {
      return Error(ErrorCode::kDataCorrupted).Message("malformed version in space {}", space_);
    }
    const std::string_view key = WithoutVersion(stored).substr(kSpacePrefixBytes);
    version_ = VersionOf(stored);
    if (version_ > cut_.timestamp || (has_key && key == key_)) continue;
    if (std::ranges::binary_search(cut_.hidden, version_)) continue;
    key_.assign(key);
    return Status::Ok();
  }
  at_end_ = true;
  return iterator_->status();
}

Status HeldRows::LoadSegment(uint64_t id) {
  kv::PinnedValue stored;
  kv::PinnedValue stored_stubs;
  HELIOS_TRY(
      const bool has_record,
      store_.Get(kv::Family::kSegment, SegmentBlockKey(table_, id, kSegmentRecordNumber), &stored));
  HELIOS_TRY(const bool has_stubs,
             store_.Get(kv::Family::kSegment, SegmentBlockKey(table_, id, kStubsRecordNumber),
                        &stored_stubs));
  if (!has_record || !has_stubs) return Status::Ok();
  HELIOS_TRY(SegmentRecord record, DecodeSegmentRecord(stored.view()));
  HELIOS_TRY(const StubsRecord stubs, DecodeStubsRecord(stored_stubs.view()));
  HELIOS_TRY(column::Segment columns, column::Segment::Open(record.descriptor));
  const auto segment = std::make_shared<TableSegment>(id, std::move(record), std::move(columns),
                                                      std::make_shared<std::atomic<int64_t>>(0));
  segment->row_layout = RowLayoutOf(segment->columns, stubs.key_columns);
  ahead_.push_back(segment);
  return Status::Ok();
}

Status HeldRows::Load() {
  std::string prefix;
  AppendBigEndian<uint32_t>(&prefix, table_);
  const auto blocks = store_.NewIterator(
      kv::Family::kSegment, {.lower = prefix, .upper = SpaceEnd(table_), .fill_cache = false});
  for (blocks->SeekToFirst(); blocks->Valid();) {
    HELIOS_TRY(const uint64_t id,
               ByteReader(blocks->key().substr(prefix.size())).BigEndian<uint64_t>());
    HELIOS_TRY(LoadSegment(id));
    blocks->Seek(KeyPrefixEnd(SegmentPrefix(table_, id)));
  }
  std::ranges::sort(ahead_, std::greater(),
                    [](const auto& segment) { return segment->range.begin; });
  is_loaded_ = true;
  return blocks->status();
}

Result<std::string_view> HeldRows::Read(std::string_view key, Timestamp version) {
  if (!is_loaded_) HELIOS_TRY(Load());
  for (; !ahead_.empty() && ahead_.back()->range.begin <= key; ahead_.pop_back()) {
    holders_.push_back(ahead_.back());
    std::ranges::sort(holders_, {},
                      [](const auto& one) { return std::pair(one->made_at, one->id); });
  }
  std::erase_if(holders_, [key](const auto& segment) {
    return !segment->range.end.empty() && segment->range.end <= key;
  });
  const auto holder = std::ranges::find_if(
      holders_, [&](const auto& segment) { return segment->MayHold(key, version); });
  if (holder != holders_.end()) {
    if (rows_ == nullptr || &rows_->segment() != holder->get()) {
      rows_ = std::make_unique<SegmentRows>(store_, table_, *holder);
    }
    HELIOS_TRY(const std::optional<std::string_view> row, rows_->Find(key));
    if (row.has_value()) return *row;
  }
  return Error(ErrorCode::kDataCorrupted)
      .Message("the column segment of a row of table {} is missing or damaged", table_);
}

}  // namespace helios::storage
