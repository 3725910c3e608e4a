#include "storage/node/segments/table_segments.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"

namespace helios::storage {
namespace {

bool IsIn(const hidb::KeyRange& range, std::string_view key) {
  return key >= range.begin && (range.end.empty() || key < range.end);
}

bool Overlap(const hidb::KeyRange& a, const hidb::KeyRange& b) {
  return (a.end.empty() || b.begin < a.end) && (b.end.empty() || a.begin < b.end);
}

// The segment whose range has the key; null: none.
TableSegment* FindSegment(const SegmentList& segments, std::string_view key) {
  const auto above = std::ranges::upper_bound(
      segments, key, {},
      [](const auto& segment) -> std::string_view { return segment->range.begin; });
  if (above == segments.begin()) return nullptr;
  TableSegment* const segment = (above - 1)->get();
  return IsIn(segment->range, key) ? segment : nullptr;
}

// Whether rows that are sorted by `has` are sorted by `wants` too.
bool HasOrder(const std::vector<hidb::SortKeyPart>& has,
              const std::vector<hidb::SortKeyPart>& wants) {
  if (wants.empty()) return has.empty();
  return wants.size() <= has.size() && std::equal(wants.begin(), wants.end(), has.begin());
}

}  // namespace

bool IsOutdated(const TableSegment& segment, const hidb::TableLayout& table, SegmentUse use) {
  if (segment.changed.is_worn() || segment.columns.mode() != table.compression) return true;
  if (!HasOrder(segment.sort_key, table.sort_key)) return true;
  if (use == SegmentUse::kRows && !segment.holds_rows()) return true;
  // Values of a fixed width are never too large: it was made without knowing the column.
  return std::ranges::any_of(table.columns, [&](const hidb::ColumnLayout& column) {
    return column.physical != PhysicalType::kVarlen &&
           std::ranges::find(segment.left_out, column.id) != segment.left_out.end();
  });
}

// A segment has the row of a version if it was made after the version and before the next one of
// the key. So the oldest segment that is not older than the version has it, if any has.
std::shared_ptr<const TableSegment> RowHolders::Find(std::string_view key,
                                                     Timestamp version) const {
  for (const std::shared_ptr<TableSegment>& segment : *replaced) {
    if (segment->MayHold(key, version)) return segment;
  }
  const auto above = std::ranges::upper_bound(
      *current, key, {},
      [](const auto& segment) -> std::string_view { return segment->range.begin; });
  if (above == current->begin() || !(*(above - 1))->MayHold(key, version)) return nullptr;
  return *(above - 1);
}

std::shared_ptr<const SegmentList> TableSegments::Capture() const {
  const sys::MutexLock lock(mutex_);
  return segments_;
}

RowHolders TableSegments::CaptureHolders() const {
  const sys::MutexLock lock(mutex_);
  return {segments_, replaced_};
}

bool TableSegments::HasWork(const hidb::TableLayout& table, SegmentUse use,
                            uint64_t row_count) const {
  const RowHolders all = CaptureHolders();
  if (std::ranges::any_of(*all.replaced, &TableSegment::holds_rows,
                          [](const auto& segment) -> const TableSegment& { return *segment; })) {
    return true;
  }
  uint64_t covered = 0;
  for (const std::shared_ptr<TableSegment>& segment : *all.current) {
    if (IsOutdated(*segment, table, use)) return true;
    if (segment->holds_rows() != (use == SegmentUse::kRows)) return true;
    if (use == SegmentUse::kRows && !segment->is_emptied.load()) return true;
    covered += segment->columns.row_count();
  }
  return covered + 2 * kSegmentRowsMin < row_count;
}

void TableSegments::NoteChange(std::string_view key) {
  const sys::MutexLock lock(mutex_);
  if (build_.has_value() && IsIn(build_->range, key)) build_->changed.emplace(key);
  if (TableSegment* const segment = FindSegment(*segments_, key)) segment->changed.Add(key);
}

void TableSegments::StartBuild(const hidb::KeyRange& range) {
  const sys::MutexLock lock(mutex_);
  build_.emplace(Build{.range = range});
}

void TableSegments::StopBuild() {
  const sys::MutexLock lock(mutex_);
  build_.reset();
}

void TableSegments::Add(std::shared_ptr<TableSegment> segment) {
  const sys::MutexLock lock(mutex_);
  Place(std::move(segment));
}

SegmentList TableSegments::Install(std::shared_ptr<TableSegment> segment) {
  const sys::MutexLock lock(mutex_);
  HELIOS_CHECK(build_.has_value());
  for (const std::string& key : build_->changed) {
    if (IsIn(segment->range, key)) segment->changed.Add(key);
  }
  for (const hidb::KeyRange& range : build_->loaded) {
    if (Overlap(segment->range, range)) segment->changed.Wear();
  }
  build_.reset();
  return Place(std::move(segment));
}

void TableSegments::NoteLoaded(const hidb::KeyRange& range) {
  const sys::MutexLock lock(mutex_);
  if (build_.has_value() && Overlap(build_->range, range)) build_->loaded.push_back(range);
  for (const std::shared_ptr<TableSegment>& segment : *segments_) {
    if (Overlap(segment->range, range)) segment->changed.Wear();
  }
}

SegmentList TableSegments::Replace(std::shared_ptr<TableSegment> segment) {
  const sys::MutexLock lock(mutex_);
  return Place(std::move(segment));
}

SegmentList TableSegments::Place(std::shared_ptr<TableSegment> segment) {
  SegmentList replaced;
  auto segments = std::make_shared<SegmentList>();
  for (const std::shared_ptr<TableSegment>& other : *segments_) {
    (Overlap(other->range, segment->range) ? replaced : *segments).push_back(other);
  }
  const auto begin_of = [](const auto& other) -> std::string_view { return other->range.begin; };
  const std::string_view begin = segment->range.begin;
  segments->insert(std::ranges::upper_bound(*segments, begin, {}, begin_of), std::move(segment));
  segments_ = std::move(segments);
  KeepNeeded(replaced);
  return replaced;
}

SegmentList TableSegments::RemoveAll() {
  const sys::MutexLock lock(mutex_);
  const std::shared_ptr<const SegmentList> all =
      std::exchange(segments_, std::make_shared<const SegmentList>());
  KeepNeeded(*all);
  return *all;
}

void TableSegments::KeepNeeded(const SegmentList& segments) {
  auto replaced = std::make_shared<SegmentList>(*replaced_);
  for (const std::shared_ptr<TableSegment>& segment : segments) {
    if (segment->needed_below.load() != 0) replaced->push_back(segment);
  }
  std::ranges::sort(*replaced, {}, [](const auto& segment) { return segment->made_at; });
  replaced_ = std::move(replaced);
}

void TableSegments::ReleaseReplaced(Timestamp watermark) {
  const sys::MutexLock lock(mutex_);
  if (replaced_->empty()) return;
  auto left = std::make_shared<SegmentList>(*replaced_);
  std::erase_if(*left,
                [=](const auto& segment) { return segment->needed_below.load() <= watermark; });
  replaced_ = std::move(left);
}

}  // namespace helios::storage
