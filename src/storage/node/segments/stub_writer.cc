// A version is stored again under its own key and timestamp, with another value. Garbage collection
// may remove it between the reading and the writing, and then the deletion above it, so both are
// done while the collector waits, a few thousand versions at a time.
#include "storage/node/segments/stub_writer.h"

#include <memory>
#include <string>
#include <utility>

#include "common/base/canceled.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/segments/segment_rows.h"

namespace helios::storage {
namespace {

constexpr size_t kVersionsAtATime = 2048;

struct Bounds {
  std::string begin;
  std::string end;
};
Bounds BoundsOf(hidb::SpaceId table, const hidb::KeyRange& range) {
  const std::string prefix = SpacePrefix(table);
  return {prefix + range.begin, range.end.empty() ? SpaceEnd(table) : prefix + range.end};
}

}  // namespace

Status StubWriter::Rewrite(const hidb::KeyRange& range, const Change& change) {
  auto [begin, end] = BoundsOf(environment_.table, range);
  bool is_done = false;
  const auto rewrite_some = [&]() -> Status {
    HELIOS_TRY(is_done, RewriteSome(&begin, end, change));
    return Status::Ok();
  };
  while (!is_done) {
    if (environment_.is_stopping.load()) return Canceled();
    HELIOS_TRY(environment_.write_again(rewrite_some));
  }
  return Status::Ok();
}

// Goes from `*begin` over some versions, to the end of a key, and moves `*begin` there. True: it
// was the last one.
Result<bool> StubWriter::RewriteSome(std::string* begin, const std::string& end,
                                     const Change& change) {
  const std::unique_ptr<kv::WriteBatch> batch = environment_.store.NewBatch();
  const auto iterator = environment_.store.NewIterator(
      kv::Family::kRows, {.lower = *begin, .upper = end, .fill_cache = false});
  std::string key;
  std::string stored;
  Timestamp newer = kTimestampMax;
  size_t version_count = 0;
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next(), ++version_count) {
    if (!IsVersionKey(iterator->key())) continue;
    if (WithoutVersion(iterator->key()) != key) {
      if (version_count >= kVersionsAtATime) {
        begin->assign(iterator->key());
        HELIOS_TRY(environment_.write(batch.get()));
        return false;
      }
      key.assign(WithoutVersion(iterator->key()));
      newer = kTimestampMax;
    }
    const Timestamp timestamp = VersionOf(iterator->key());
    bool is_present = false;
    std::string_view value;
    if (!DecodeVersionValue(iterator->value(), &is_present, &value)) {
      return Error(ErrorCode::kDataCorrupted)
          .Message("malformed version in space {}", environment_.table);
    }
    if (is_present) {
      const std::string_view row_key = std::string_view(key).substr(kSpacePrefixBytes);
      HELIOS_TRY(const std::optional<std::string_view> changed,
                 change({row_key, timestamp, newer, value}));
      if (changed.has_value()) {
        EncodeVersionValue(*changed, Origin::kCommit, &stored);
        batch->Put(kv::Family::kRows, iterator->key(), stored);
      }
    }
    newer = timestamp;
  }
  HELIOS_TRY(iterator->status());
  HELIOS_TRY(environment_.write(batch.get()));
  return true;
}

Result<uint64_t> StubWriter::ReplaceRows(const hidb::TableLayout& table,
                                         const std::shared_ptr<const TableSegment>& segment) {
  SegmentRows rows(environment_.store, environment_.table, segment);
  uint64_t count = 0;
  const auto replace = [&](const Version& version) -> Result<std::optional<std::string_view>> {
    const std::optional<std::string_view> stays;
    const bool has_changed = version.newer != kTimestampMax || version.timestamp > segment->made_at;
    if (has_changed || IsStub(version.value)) return stays;
    // The segment will be the only place that has the row: so it is read back.
    HELIOS_TRY(const std::optional<std::string_view> moved, rows.Find(version.key));
    if (!moved.has_value()) return stays;
    if (*moved != version.value) {
      HELIOS_TRY(const std::string same, rows.Recode(table, version.value));
      if (same != *moved) return stays;
    }
    ++count;
    return std::optional<std::string_view>("");
  };
  HELIOS_TRY(Rewrite(segment->range, replace));
  return count;
}

Status StubWriter::RestoreRows(const hidb::KeyRange& range, const RowHolders& holders) {
  std::unique_ptr<SegmentRows> rows;
  const auto restore = [&](const Version& version) -> Result<std::optional<std::string_view>> {
    const std::optional<std::string_view> stays;
    if (!IsStub(version.value)) return stays;
    const std::shared_ptr<const TableSegment> segment =
        holders.Find(version.key, version.timestamp);
    const bool is_found = segment != nullptr && segment->made_at < version.newer;
    if (is_found) {
      if (rows == nullptr || &rows->segment() != segment.get()) {
        rows = std::make_unique<SegmentRows>(environment_.store, environment_.table, segment);
      }
      HELIOS_TRY(const std::optional<std::string_view> row, rows->Find(version.key));
      if (row.has_value()) return row;
    }
    // Nobody sees it any more, or its segment would be there.
    if (version.newer != kTimestampMax) return stays;
    return Error(ErrorCode::kDataCorrupted)
        .Message("the column segment of a row of table {} is missing or damaged",
                 environment_.table)
        .Hint("Restore the data directory from a backup.");
  };
  return Rewrite(range, restore);
}

Result<uint64_t> StubWriter::CountStubs(const hidb::KeyRange& range, uint64_t count_max) const {
  const auto [begin, end] = BoundsOf(environment_.table, range);
  const auto iterator = environment_.store.NewIterator(
      kv::Family::kRows, {.lower = begin, .upper = end, .fill_cache = false});
  std::string key;
  uint64_t count = 0;
  for (iterator->SeekToFirst(); iterator->Valid() && count < count_max; iterator->Next()) {
    if (!IsVersionKey(iterator->key()) || WithoutVersion(iterator->key()) == key) continue;
    key.assign(WithoutVersion(iterator->key()));
    bool is_present = false;
    std::string_view value;
    if (!DecodeVersionValue(iterator->value(), &is_present, &value)) continue;
    if (is_present && IsStub(value)) ++count;
  }
  HELIOS_TRY(iterator->status());
  return count;
}

}  // namespace helios::storage
