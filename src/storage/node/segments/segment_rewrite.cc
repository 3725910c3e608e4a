#include "storage/node/segments/segment_rewrite.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/canceled.h"

namespace helios::storage {

namespace {

// Of the changes that wait for the decision about their segment.
constexpr size_t kUndecidedBytesMax = size_t{16} << 20;

// Row i is row `rows[i]` of the chunk `sources[i]`.
Chunk Interleave(size_t column_count, const std::vector<const Chunk*>& sources, Selection rows) {
  Chunk out = *sources[0];
  out.columns().resize(column_count);
  if (std::ranges::count(sources, sources[0]) == std::ssize(sources)) {
    if (rows.size() < out.row_count()) out.Slice(std::make_shared<Selection>(std::move(rows)));
    return out;
  }
  for (size_t index = 0; index < column_count; ++index) {
    Vector mixed(out.column(index).type(), out.column(index).physical());
    for (size_t i = 0; i < rows.size(); ++i) mixed.CopyFrom(i, sources[i]->column(index), rows[i]);
    out.column(index) = std::move(mixed);
  }
  out.SetRowCount(rows.size());
  return out;
}

}  // namespace

SegmentRewrite::SegmentRewrite(SegmentStore& store, kv::TableLoader* loader,
                               hidb::BulkLoadRequest request, Source source)
    : store_(store),
      loader_(loader),
      request_(std::move(request)),
      source_(std::move(source)),
      old_segments_(loader == nullptr ? nullptr : store.Find(request_.space)) {}

void SegmentRewrite::Add(const Chunk& rows, std::span<const std::string> keys) {
  auto next = keys.begin();
  while (next != keys.end() && old_segments_ != nullptr && segment_index_ < old_segments_->size()) {
    const hidb::KeyRange& range = (*old_segments_)[segment_index_]->range;
    for (; next != keys.end() && *next < range.begin; ++next)
      store_.NoteChange(request_.space, *next);
    const auto end = range.end.empty() ? keys.end() : std::lower_bound(next, keys.end(), range.end);
    if (next != end) Take({rows, static_cast<size_t>(next - keys.begin()), {next, end}});
    next = end;
    if (next != keys.end()) LeaveSegment();
  }
  // A segment may be in the making there.
  for (; next != keys.end(); ++next) store_.NoteChange(request_.space, *next);
}

void SegmentRewrite::Take(Changes changes) {
  waiting_count_ += changes.keys.size();
  if (stage_ == Stage::kCounting) waiting_bytes_ += changes.rows.ApproximateBytes();
  waiting_.push_back(std::move(changes));
  if (stage_ == Stage::kCounting) {
    const size_t row_count = (*old_segments_)[segment_index_]->columns.row_count();
    if (waiting_count_ <= row_count / TableSegment::kWornShare &&
        waiting_bytes_ < kUndecidedBytesMax)
      return;
    BeginMerge();
  }
  if (stage_ == Stage::kNoting) return NoteWaiting();
  for (const Changes& some : std::exchange(waiting_, {})) {
    if (load_ != nullptr && !Merge(some).ok()) load_.reset();
  }
}

void SegmentRewrite::BeginMerge() {
  stage_ = Stage::kNoting;
  const TableSegment& segment = *(*old_segments_)[segment_index_];
  if (!segment.left_out.empty() || segment.row_layout != nullptr ||
      source_.has_own_writes(segment.range))
    return;
  if (!merged_.empty() && merged_.back().end != segment.range.begin) EndLoad();
  if (load_ == nullptr) load_ = store_.BeginLoad(request_.table, *loader_, request_.memory);
  if (load_ == nullptr) return;
  Result<std::unique_ptr<hidb::ScanStream>> scan = source_.scan(segment.range);
  if (!scan.ok()) return;
  scan_ = std::move(*scan);
  old_rows_ = Chunk();
  next_old_ = 0;
  merged_.push_back(segment.range);
  stage_ = Stage::kMerging;
}

void SegmentRewrite::NoteWaiting() {
  for (const Changes& some : std::exchange(waiting_, {})) {
    for (const std::string& key : some.keys) store_.NoteChange(request_.space, key);
  }
}

void SegmentRewrite::LeaveSegment() {
  if (stage_ == Stage::kMerging && load_ != nullptr && !Merge({}).ok()) load_.reset();
  NoteWaiting();
  scan_.reset();
  stage_ = Stage::kCounting;
  waiting_count_ = waiting_bytes_ = 0;
  ++segment_index_;
}

Status SegmentRewrite::Merge(const Changes& changes) {
  for (size_t next = 0; changes.keys.empty() || next < changes.keys.size();) {
    if (next_old_ == old_rows_.row_count()) {
      HELIOS_TRY(scan_->Next(&old_rows_));
      next_old_ = 0;
      // A key without a committed row is the transaction's own.
      if (old_rows_.row_count() == 0) return changes.keys.empty() ? Status::Ok() : Canceled();
    }
    MergeChunk(changes, &next);
  }
  return Status::Ok();
}

// Up to the end of the old rows at hand, or to the last change.
void SegmentRewrite::MergeChunk(const Changes& changes, size_t* next_change) {
  const Vector& old_keys = old_rows_.columns().back();
  std::vector<const Chunk*> sources;
  Selection rows;
  std::vector<std::string> keys;
  keys.reserve(old_rows_.row_count() - next_old_);
  for (; next_old_ < old_rows_.row_count() &&
         (changes.keys.empty() || *next_change < changes.keys.size());
       ++next_old_) {
    const std::string_view key = old_keys.View(next_old_);
    const bool is_changed = !changes.keys.empty() && changes.keys[*next_change] == key;
    const size_t row = is_changed ? changes.first_row + (*next_change)++ : next_old_;
    if (is_changed && request_.kind == hidb::LoadKind::kDelete) continue;
    sources.push_back(is_changed ? &changes.rows : &old_rows_);
    rows.push_back(static_cast<SelectionIndex>(row));
    keys.emplace_back(key);
  }
  if (!keys.empty())
    load_->Add(Interleave(request_.table->columns.size(), sources, std::move(rows)), keys);
}

void SegmentRewrite::EndLoad() {
  if (load_ != nullptr) std::ranges::move(load_->Finish(), std::back_inserter(made_));
  load_.reset();
}

std::vector<LoadedSegment> SegmentRewrite::Finish() {
  LeaveSegment();
  EndLoad();
  for (const hidb::KeyRange& range : merged_) store_.NoteLoaded(request_.space, range);
  // MERGE may have inserted rows meanwhile.
  std::erase_if(
      made_, [this](const LoadedSegment& one) { return source_.has_own_writes(one.record.range); });
  return std::move(made_);
}

}  // namespace helios::storage
