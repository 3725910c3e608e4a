// A segment has the rows of a range as a snapshot shows them. Every later change of them has to be
// noted, which happens while its version is stored. Staged writes that were stored before the build
// began, and are committed after its snapshot, would be missed: nobody notes a commit. Nor would a
// restart find them, because their timestamps are from before the snapshot. Such writes are
// *undecided*, and a segment ends before the first key that they may have.
//
// The registry tells which writes are undecided at a snapshot of timestamp T:
//
// - Whoever stages under a timestamp up to T has registered it, with the range of its keys, before
//   T was visible. So nothing is missing. Others stage above T, and their versions are noted.
// - A follower registers a timestamp before it stores the versions. Versions that come later are
//   noted.
// - Committed up to T: the snapshot shows them, as it shows all commits.
// - Committed above T, or not yet: undecided.
// - Rolled back: nobody will ever see them, and a copy of the rows can leave them out. But if rows
//   lie in segments alone, the version below such a write would pass for superseded (ADR 38). There
//   they count as undecided until they are swept, which is soon.
#include "storage/node/segments/segment_builder.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/sys/deadline.h"
#include "common/sys/mutex.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/segments/sorting_writer.h"
#include "storage/node/segments/table_segments.h"
#include "storage_api/outside_values.h"

namespace helios::storage {
namespace {

constexpr size_t kBatchBytes = size_t{1} << 20;
// How long to wait for the sweep of rolled-back writes, and between two looks.
constexpr int kSweepLooksMax = 500;
constexpr std::chrono::milliseconds kSweepLookInterval(10);

// Adds the columns of a segment to the request. `large_documents`: those read only for their
// fields.
std::vector<column::ColumnSpec> ChooseColumns(const std::vector<ColumnId>& left_out,
                                              bool can_hold_rows, hidb::ScanRequest* request,
                                              std::vector<ColumnId>* large_documents) {
  const hidb::TableLayout& table = *request->table;
  std::vector<column::ColumnSpec> specs;
  for (uint32_t position = 0; position < table.columns.size(); ++position) {
    const hidb::ColumnLayout& column = table.columns[position];
    const bool is_left_out = std::ranges::find(left_out, column.id) != left_out.end();
    if (is_left_out && !can_hold_rows) {
      if (column.type.oid != type_oid::kJsonb || !ShredsFields(table)) continue;
      large_documents->push_back(column.id);
    }
    request->columns.push_back(position);
    specs.push_back({.id = column.id, .type = column.type, .physical = column.physical});
    if (!is_left_out || !can_hold_rows) continue;
    // As the row has it: what lies outside stays there.
    request->unread_columns.push_back(position);
    specs.back().type = {type_oid::kBytea};
  }
  if (can_hold_rows) {
    request->columns.push_back(hidb::kWriterColumn);
    specs.push_back({kWriterColumnId, {type_oid::kInt4}, PhysicalType::kInt32});
  }
  return specs;
}

}  // namespace

struct SegmentBuilder::Undecided {
  std::optional<std::string> first_key = std::nullopt;  // Of the range; none: there are none.
  bool has_undone = false;
};

SegmentBuilder::Undecided SegmentBuilder::FindUndecided(hidb::SpaceId space,
                                                        const hidb::KeyRange& range,
                                                        Timestamp made_at, bool holds_rows) const {
  Undecided undecided;
  const std::shared_ptr<const StagedStates> states = environment_.staged.Capture();
  if (states == nullptr) return undecided;
  for (const auto& [timestamp, state] : *states) {
    if (timestamp > made_at) break;
    if (state.committed != 0 && state.committed <= made_at) continue;
    const bool is_undone =
        !environment_.is_follower && state.committed == 0 && state.txn == TxnId();
    if (is_undone && !holds_rows) continue;
    std::string first_key = range.begin;
    if (state.ranges != nullptr) {
      const auto written = state.ranges->find(space);
      if (written == state.ranges->end()) continue;
      const auto& [begin, end] = written->second;
      const bool is_below = !end.empty() && end <= range.begin;
      const bool is_above = !range.end.empty() && range.end <= begin;
      if (is_below || is_above) continue;
      first_key = std::max(first_key, begin);
    }
    undecided.has_undone |= is_undone;
    if (!undecided.first_key.has_value() || first_key < *undecided.first_key) {
      undecided.first_key = std::move(first_key);
    }
  }
  return undecided;
}

// Ends the range before its first key that may have undecided writes. False: it begins with that.
bool SegmentBuilder::EndBeforeUndecided(hidb::SpaceId space, Timestamp made_at,
                                        const BuildOptions& options, hidb::KeyRange* range) const {
  sys::Mutex mutex;
  sys::CondVar never;
  sys::MutexLock lock(mutex);
  for (int looks = 1;; ++looks) {
    Undecided undecided = FindUndecided(space, *range, made_at, options.can_hold_rows);
    const bool is_worth_waiting = undecided.has_undone && options.awaits_sweep;
    if (!is_worth_waiting || looks == kSweepLooksMax || is_stopping_.load()) {
      if (!undecided.first_key.has_value()) return true;
      if (*undecided.first_key == range->begin) return false;
      range->end = std::move(*undecided.first_key);
      return true;
    }
    never.WaitUntil(lock, sys::DeadlineAfter(kSweepLookInterval));
  }
}

// Values outside their rows are read with them seldom: their columns stay among the rows.
Result<std::vector<ColumnId>> SegmentBuilder::FindLargeColumns(
    const hidb::TableLayout& table) const {
  std::vector<ColumnId> large;
  const std::string space = SpacePrefix(hidb::OutsideSpace(table.space));
  for (const hidb::ColumnLayout& column : table.columns) {
    if (column.physical != PhysicalType::kVarlen) continue;
    const std::string begin = space + hidb::OutsidePrefix(column.id);
    const auto iterator = environment_.store.NewIterator(
        kv::Family::kToast, {.lower = begin, .upper = KeyPrefixEnd(begin)});
    iterator->SeekToFirst();
    HELIOS_TRY(iterator->status());
    if (iterator->Valid()) large.push_back(column.id);
  }
  return large;
}

// The layout is that of whoever read or named the table. Since then columns may have been added or
// dropped, or it was of a transaction that did so and rolled back, and another column may get the
// id. So the rows decide. Readers know best what they show for columns that no row has: these are
// returned, and stay out of the segment. What the rows have besides is added to `left_out`.
std::vector<ColumnId> SegmentBuilder::CheckColumns(const RowShapes& shapes,
                                                   std::span<const column::ColumnSpec> specs,
                                                   std::vector<ColumnId>* left_out) {
  std::vector<ColumnId> missing;
  for (const column::ColumnSpec& spec : specs) {
    const bool is_of_rows = spec.id != kRowIdColumnId && spec.id != kWriterColumnId;
    if (is_of_rows && !shapes.columns().contains(spec.id)) missing.push_back(spec.id);
  }
  for (const ColumnId id : shapes.columns()) {
    const bool is_known = std::ranges::find(specs, id, &column::ColumnSpec::id) != specs.end() ||
                          std::ranges::find(*left_out, id) != left_out->end();
    if (!is_known) left_out->push_back(id);
  }
  return missing;
}

Result<std::optional<SegmentRecord>> SegmentBuilder::Build(
    const std::shared_ptr<const hidb::TableLayout>& table, hidb::KeyRange range, uint64_t segment,
    const BuildOptions& options) const {
  SegmentRecord record{.sort_key = table->sort_key};
  HELIOS_TRY(record.left_out, FindLargeColumns(*table));
  // What is stored now and not noted, the snapshot shows.
  const Timestamp made_at_min = environment_.await_stored();
  const std::unique_ptr<hidb::SnapshotLease> lease = environment_.acquire_newest();
  record.made_at = lease->timestamp();
  if (record.made_at < made_at_min) return std::optional<SegmentRecord>();
  if (!EndBeforeUndecided(table->space, record.made_at, options, &range)) {
    return std::optional<SegmentRecord>();
  }
  if (options.is_current != nullptr && !options.is_current()) return std::optional<SegmentRecord>();

  hidb::ScanRequest request;
  request.table = table;
  request.ranges = {range};
  request.with_row_key = true;
  request.view.timestamp = record.made_at;
  std::vector<ColumnId> large_documents;
  std::vector<column::ColumnSpec> specs =
      ChooseColumns(record.left_out, options.can_hold_rows, &request, &large_documents);
  const bool has_row_ids = table->key_columns.empty();
  if (has_row_ids) specs.push_back({kRowIdColumnId, {type_oid::kInt8}, PhysicalType::kInt64});

  RowShapes shapes;
  const std::unique_ptr<hidb::ScanStream> rows =
      environment_.scan_rows(std::move(request), &shapes);
  SortingWriter writer(*table, specs, std::move(large_documents));
  std::string last_key;
  std::string next_key;
  Chunk chunk;
  while (next_key.empty()) {
    if (is_stopping_.load()) return Canceled();
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) break;
    const Vector keys = std::move(chunk.columns().back());
    chunk.columns().pop_back();
    if (has_row_ids) chunk.AddColumn(RowIdsOf(keys, chunk.row_count()));
    const uint32_t first_row = writer.row_count();
    const size_t taken = writer.Append(chunk);
    for (size_t row = 0; row < taken; ++row) {
      if ((first_row + row) % kVectorRowsMax == 0) record.first_keys.emplace_back(keys.View(row));
    }
    if (taken > 0) last_key = keys.View(taken - 1);
    if (taken < chunk.row_count()) next_key = keys.View(taken);
  }
  if (writer.row_count() < (options.can_hold_rows ? kSegmentRowsMin : kCopiedRowsMin)) {
    return std::optional<SegmentRecord>();
  }

  // Behind the table's last row come new ones, which stay without a segment until they are enough.
  if (next_key.empty()) next_key = range.end.empty() ? KeyPrefixEnd(last_key) : range.end;
  record.range = {range.begin, std::move(next_key)};
  const std::vector<ColumnId> missing = CheckColumns(shapes, specs, &record.left_out);
  column::EncodedSegment encoded = writer.Finish(missing);
  record.fields = writer.fields();
  record.descriptor = std::move(encoded.descriptor);
  HELIOS_TRY(WriteBlocks(table->space, segment, encoded.blocks));
  if (!environment_.snapshots.AwaitDurable(record.made_at)) return Canceled();
  return std::optional<SegmentRecord>(std::move(record));
}

Status SegmentBuilder::WriteBlocks(hidb::SpaceId space, uint64_t segment,
                                   const std::vector<std::string>& blocks) const {
  const std::unique_ptr<kv::WriteBatch> batch = environment_.store.NewBatch();
  for (uint32_t number = 0; number < blocks.size(); ++number) {
    batch->Put(kv::Family::kSegment, SegmentBlockKey(space, segment, number), blocks[number]);
    if (batch->byte_count() < kBatchBytes && number + 1 < blocks.size()) continue;
    HELIOS_TRY(environment_.store.Write(batch.get(), false));
    batch->Clear();
  }
  return Status::Ok();
}

}  // namespace helios::storage
