#include "storage/node/loads/segment_lanes.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "common/types/codec/key_codec.h"
#include "storage/node/segments/segment_merge.h"

namespace helios::storage {
namespace {

// Of the changes that wait for the decision about their segment.
constexpr size_t kUndecidedBytesMax = size_t{16} << 20;

// Nothing looks up single rows of such a table, for which the row store is made.
bool IsOnlyScanned(const hidb::BulkLoadRequest& request) {
  return !request.has_indexes && request.table->key_columns.empty() &&
         request.table->sort_key.empty() && request.table->shards == nullptr;
}

// The first row from `begin` on whose key is not below.
size_t FirstRowFrom(const LoadRows& rows, size_t begin, std::string_view key) {
  if (rows.key(rows.count() - 1) < key) return rows.count();
  while (begin < rows.count() && rows.key(begin) < key) ++begin;
  return begin;
}

}  // namespace

// What one thread does for one range of keys.
struct SegmentLanes::Turn {
  std::optional<SegmentLoad> load;    // None: it has failed.
  std::optional<SegmentMerge> merge;  // None: the rows are inserted.
  std::vector<uint32_t> columns;      // Those that are encoded, of updated rows. Empty: all.
};

SegmentLanes::SegmentLanes(Environment environment, hidb::BulkLoadRequest request)
    : environment_(std::move(environment)),
      request_(std::move(request)),
      files_(environment_.loader == nullptr
                 ? nullptr
                 : environment_.store.BeginLoad(*request_.table, *environment_.loader)),
      stores_versions_(files_ != nullptr && environment_.may_store_versions &&
                       request_.kind != hidb::LoadKind::kDelete && IsOnlyScanned(request_)),
      old_segments_(files_ == nullptr ? nullptr : environment_.store.Find(request_.space)) {
  if (files_ == nullptr && request_.kind == hidb::LoadKind::kInsert) return;
  while (lanes_.size() < (files_ == nullptr ? 1 : environment_.lane_count)) {
    lanes_.push_back(std::make_unique<Lane>("load segments", environment_.lane_bytes_max));
  }
}

Status SegmentLanes::Add(const LoadRows& rows) {
  if (!stores_versions_) HELIOS_TRY(environment_.write_rows(rows));
  if (request_.kind != hidb::LoadKind::kInsert) return AddChanged(rows);
  return files_ == nullptr ? Status::Ok() : AddInserted(rows);
}

Status SegmentLanes::AddInserted(const LoadRows& rows) {
  // Sorted segments end by their bytes, and take much memory: one thread makes all of them.
  const size_t turn_rows =
      request_.table->sort_key.empty()
          ? size_t{column::kUnitCountMax} * column::UnitRowsOf(request_.table->compression)
          : SIZE_MAX;
  for (size_t row = 0; row < rows.count();) {
    if (row_count_ == turn_rows) HELIOS_TRY(EndTurn(std::string(rows.key(row))));
    if (turn_ == nullptr) BeginTurn(std::string(rows.key(row)), request_.table);
    const size_t count = std::min(rows.count() - row, turn_rows - row_count_);
    HELIOS_TRY(AddToTurn(rows.Slice(row, row + count)));
    row += count;
    row_count_ += count;
  }
  return Status::Ok();
}

Status SegmentLanes::AddChanged(const LoadRows& rows) {
  size_t row = 0;
  while (row < rows.count() && old_segments_ != nullptr && segment_index_ < old_segments_->size()) {
    const hidb::KeyRange& range = (*old_segments_)[segment_index_]->range;
    const size_t begin = FirstRowFrom(rows, row, range.begin);
    if (row < begin) HELIOS_TRY(NoteChanges(rows.Slice(row, begin)));
    row = range.end.empty() ? rows.count() : FirstRowFrom(rows, begin, range.end);
    if (begin < row) HELIOS_TRY(TakeChanges(rows.Slice(begin, row)));
    if (row < rows.count()) HELIOS_TRY(LeaveSegment());
  }
  // A segment may be in the making there.
  return row < rows.count() ? NoteChanges(rows.Slice(row, rows.count())) : Status::Ok();
}

Status SegmentLanes::TakeChanges(LoadRows rows) {
  row_count_ += rows.count();
  waiting_bytes_ += rows.byte_count;
  waiting_.push_back(std::move(rows));
  if (!is_decided_) {
    const size_t old_count = (*old_segments_)[segment_index_]->columns.row_count();
    if (row_count_ <= old_count / TableSegment::kWornShare && waiting_bytes_ < kUndecidedBytesMax) {
      return Status::Ok();
    }
    HELIOS_TRY(BeginMerge());
  }
  return HandWaiting();
}

// Positions in the table. Never none, unless it has no columns.
std::vector<uint32_t> SegmentLanes::ListEncodedColumns(const TableSegment& old) const {
  const hidb::TableLayout& table = *request_.table;
  const bool has_same_rows = !request_.changed_columns.empty() && old.is_readable() &&
                             old.changed.count() == 0 && !old.is_sorted && table.sort_key.empty() &&
                             old.columns.mode() == table.compression;
  std::vector<uint32_t> columns;
  for (uint32_t position = 0; position < table.columns.size(); ++position) {
    if (!has_same_rows || std::ranges::count(request_.changed_columns, position) > 0 ||
        !old.columns.FindColumn(table.columns[position].id).has_value()) {
      columns.push_back(position);
    }
  }
  return columns;
}

// Begins no turn if the segment cannot be merged.
Status SegmentLanes::BeginMerge() {
  is_decided_ = true;
  const TableSegment& segment = *(*old_segments_)[segment_index_];
  if (!segment.left_out.empty() || segment.row_layout != nullptr ||
      environment_.has_own_writes(segment.range)) {
    return Status::Ok();
  }
  std::vector<uint32_t> columns = ListEncodedColumns(segment);
  HELIOS_TRY(std::unique_ptr<hidb::ScanStream> old_rows, environment_.scan(segment.range, columns));
  if (columns.size() == request_.table->columns.size()) {
    BeginTurn(segment.range.begin, request_.table);
  } else {
    auto encoded = std::make_shared<hidb::TableLayout>(
        hidb::TableLayout{.space = request_.space, .compression = request_.table->compression});
    std::vector<ColumnId> unchanged;
    for (uint32_t position = 0; position < request_.table->columns.size(); ++position) {
      const hidb::ColumnLayout& column = request_.table->columns[position];
      std::ranges::binary_search(columns, position) ? encoded->columns.push_back(column)
                                                    : unchanged.push_back(column.id);
    }
    BeginTurn(segment.range.begin, std::move(encoded));
    turn_->load->Adopt(
        {environment_.store.store(), (*old_segments_)[segment_index_], std::move(unchanged)});
    turn_->columns = std::move(columns);
  }
  turn_->merge.emplace(std::move(old_rows), request_.kind, &*turn_->load);
  merged_.push_back(segment.range);
  return Status::Ok();
}

Status SegmentLanes::HandWaiting() {
  waiting_bytes_ = 0;
  for (const LoadRows& rows : std::exchange(waiting_, {})) {
    HELIOS_TRY(turn_ == nullptr ? NoteChanges(rows) : AddToTurn(rows));
  }
  return Status::Ok();
}

Status SegmentLanes::LeaveSegment() {
  HELIOS_TRY(HandWaiting());
  if (turn_ != nullptr) HELIOS_TRY(EndTurn(merged_.back().end));
  is_decided_ = false;
  row_count_ = 0;
  ++segment_index_;
  return Status::Ok();
}

Status SegmentLanes::NoteChanges(const LoadRows& rows) {
  if (stores_versions_) HELIOS_TRY(environment_.write_rows(rows));
  return lanes_.front()->Add(rows.byte_count, [this, rows] {
    for (size_t row = 0; row < rows.count(); ++row) {
      environment_.store.NoteChange(request_.space, rows.key(row));
    }
    return Status::Ok();
  });
}

void SegmentLanes::BeginTurn(std::string range_begin,
                             std::shared_ptr<const hidb::TableLayout> columns) {
  using Versions = SegmentLoad::Versions;
  const Versions stored =
      request_.kind == hidb::LoadKind::kInsert ? Versions::kAll : Versions::kMarked;
  turn_ = std::make_shared<Turn>();
  turn_->load.emplace(*files_, std::move(columns), request_.memory,
                      stores_versions_ ? stored : Versions::kNone, std::move(range_begin));
  ++turn_count_;
}

Status SegmentLanes::AddToTurn(LoadRows rows) {
  if (!turn_->columns.empty()) {
    std::vector<Vector> all = std::exchange(rows.values.columns(), {});
    for (const uint32_t position : turn_->columns) rows.values.AddColumn(std::move(all[position]));
  }
  return Post(rows.byte_count, [rows](Turn& turn) {
    return turn.merge.has_value() ? turn.merge->Add(rows) : turn.load->Add(rows);
  });
}

Status SegmentLanes::EndTurn(std::string range_end) {
  Status posted = Post(0, [end = std::move(range_end)](Turn& turn) -> Status {
    if (turn.merge.has_value()) HELIOS_TRY(turn.merge->Finish());
    return turn.load->End(end);
  });
  turn_.reset();
  row_count_ = 0;
  return posted;
}

Status SegmentLanes::Post(size_t byte_count, std::function<Status(Turn&)> work) {
  Lane& lane = *lanes_[turn_count_ % lanes_.size()];
  return lane.Add(byte_count, [this, turn = turn_, work = std::move(work)] {
    Status status = turn->load.has_value() ? work(*turn) : Status::Ok();
    if (status.ok() || stores_versions_) return status;
    turn->merge.reset();
    turn->load.reset();
    return Status::Ok();
  });
}

Status SegmentLanes::Drain() {
  if (!waiting_.empty()) HELIOS_TRY(BeginMerge());
  HELIOS_TRY(HandWaiting());
  for (const std::unique_ptr<Lane>& lane : lanes_) HELIOS_TRY(lane->Await());
  return Status::Ok();
}

Result<std::vector<LoadedSegment>> SegmentLanes::Finish(const std::string& last_key) {
  if (request_.kind != hidb::LoadKind::kInsert) HELIOS_TRY(LeaveSegment());
  if (turn_ != nullptr) HELIOS_TRY(EndTurn(KeyPrefixEnd(last_key)));
  HELIOS_TRY(Drain());
  for (const hidb::KeyRange& range : merged_) environment_.store.NoteLoaded(request_.space, range);
  if (files_ == nullptr) return std::vector<LoadedSegment>();
  Result<std::vector<LoadedSegment>> segments = files_->Finish();
  if (!segments.ok() && !stores_versions_) return std::vector<LoadedSegment>();
  return segments;
}

}  // namespace helios::storage
