// Exclusion constraints: a new row against those that are there.
//
// The stored rows exclude none of each other. So the ranges that share the values compared with =
// are disjoint and lie in the index from left to right. Of those that begin before the new range
// ends, the last one reaches furthest. If any of them overlaps the new range, that one does. One
// step back from the new range's end finds it.
//
// Rows that wait for a deferred check may overlap. The argument holds all the same, as every one of
// them is checked: where two rows overlap, two neighbours do, and one of those waits.

#include "query/exec/internal/write/exclusion.h"

#include <algorithm>

#include "common/types/compare.h"
#include "common/types/range.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/write/extent_locks.h"
#include "query/exec/internal/write/violations.h"
#include "query/sql/plan/exclusion.h"
#include "query/sql/plan/read_columns.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

using plan::ExclusionLayout;

// Whether a row with these parts excludes any other: NULL and empty ranges meet nothing.
bool CanExclude(const ExclusionLayout& layout, const Chunk& values, size_t row) {
  for (const Vector& part : values.columns()) {
    if (part.IsNull(row)) return false;
  }
  if (layout.last != ExclusionLayout::Last::kOverlaps) return true;
  RangeBound lower;
  RangeBound upper;
  return FindExtent(values.columns().back().View(row), &lower, &upper);
}

bool CanExclude(const ExclusionLayout& layout, const IndexEncoder::Entries& entries, size_t row) {
  return entries.Has(row) && CanExclude(layout, entries.values, row);
}

// The encoded parts that are compared with =.
Status AppendEqualParts(const ExclusionLayout& layout, const Chunk& values, size_t row,
                        std::string* key) {
  const std::vector<KeyColumn> columns = KeyColumnsOf(layout);
  for (size_t i = 0; i < layout.equal_count(); ++i) {
    HELIOS_TRY(AppendKey(columns[i], values.column(i), row, key));
  }
  return Status::Ok();
}

// Requires: both have the same parts compared with =.
bool Excludes(const ExclusionLayout& layout, const Chunk& left, size_t left_row, const Chunk& right,
              size_t right_row) {
  const Vector& a = left.columns().back();
  const Vector& b = right.columns().back();
  switch (layout.last) {
    case ExclusionLayout::Last::kEqual:
      return true;
    case ExclusionLayout::Last::kOverlaps:
      return RangesOverlap(a.View(left_row), b.View(right_row));
    case ExclusionLayout::Last::kDiffers:
      return CompareRows(a, left_row, b, right_row) != 0;
  }
  return false;
}

// The entries among which a row that excludes this one comes last.
Result<hidb::KeyRange> EntriesInFront(const ExclusionLayout& layout, const Chunk& values,
                                      size_t row) {
  hidb::KeyRange range;
  HELIOS_TRY(AppendEqualParts(layout, values, row, &range.begin));
  range.end = KeyPrefixEnd(range.begin);
  if (layout.last != ExclusionLayout::Last::kOverlaps) return range;
  const std::string behind = RangeBehind(values.columns().back().View(row));
  const KeyColumn column = KeyColumnsOf(layout).back();
  range.end = range.begin;
  if (behind.empty()) {  // The new range has no end. Rows without a range come behind all others.
    HELIOS_TRY(AppendKey(column, Value::Null(column.type), &range.end));
    return range;
  }
  HELIOS_TRY(AppendKey(column, Value::Bytes(column.type, behind), &range.end));
  // The last byte says that this range has no end. All that begin with it are behind, too.
  range.end.pop_back();
  return range;
}

// Rows of the index, with the parts as the constraint compares them. It has an encoder of its own:
// what another one has made of rows to be written is still needed.
class EntryReader {
 public:
  EntryReader(QueryState& query, const plan::WriteTarget& target, const plan::IndexTarget& index)
      : query_(query), target_(target), index_(index) {}

  Status Open(const hidb::KeyRange& range, bool reverse, uint64_t limit) {
    hidb::ScanRequest request;
    request.table = target_.layout;
    request.index = index_.layout;
    request.ranges = {range};
    request.reverse = reverse;
    request.limit = limit;
    for (uint32_t i = 0; i < target_.layout->columns.size(); ++i) request.columns.push_back(i);
    std::vector<bool> read(request.columns.size(), false);
    plan::AddColumnsOf(index_, &read);
    request.unread_columns = plan::UnreadColumns(target_, read);
    request.view = query_.NewestView();
    request.context = &query_.eval;
    HELIOS_TRY(stream_, query_.context.storage->Scan(std::move(request)));
    return Status::Ok();
  }
  // No rows: the end.
  Status Next() {
    Chunk rows;
    HELIOS_TRY(stream_->Next(&rows));
    entries_ = IndexEncoder::Entries();
    if (rows.row_count() == 0) return Status::Ok();
    if (!encoder_.has_value()) encoder_.emplace(index_, query_.eval);
    return encoder_->Encode(rows, &entries_);
  }
  const IndexEncoder::Entries& entries() const { return entries_; }
  size_t row_count() const { return entries_.parts.size(); }

 private:
  QueryState& query_;
  const plan::WriteTarget& target_;
  const plan::IndexTarget& index_;
  std::optional<IndexEncoder> encoder_;
  std::unique_ptr<hidb::ScanStream> stream_;
  IndexEncoder::Entries entries_;
};

// `own_parts`: of the row itself, if it has its entry; else empty.
Status CheckAgainstStored(QueryState& query, const plan::WriteTarget& target,
                          const plan::IndexTarget& index, const Chunk& values, size_t row,
                          std::string own_parts) {
  const ExclusionLayout& layout = *plan::ExclusionOf(index);
  HELIOS_TRY(const hidb::KeyRange range, EntriesInFront(layout, values, row));
  EntryReader reader(query, target, index);
  // Where all last parts should be the same, one that differs is the first or the last.
  const bool both_ends = layout.last == ExclusionLayout::Last::kDiffers;
  for (const bool reverse : {true, false}) {
    if (!reverse && !both_ends) break;
    HELIOS_TRY(reader.Open(range, reverse, own_parts.empty() ? 1 : 2));
    while (true) {
      HELIOS_TRY(reader.Next());
      if (reader.row_count() == 0) break;
      const IndexEncoder::Entries& stored = reader.entries();
      for (size_t other = 0; other < reader.row_count(); ++other) {
        if (!own_parts.empty() && stored.parts[other] == own_parts) {
          own_parts.clear();  // Itself; a second one like it is another row.
          continue;
        }
        if (!Excludes(layout, values, row, stored.values, other)) continue;
        return ExclusionViolation(query, target, index, values, row, stored.values, other);
      }
    }
  }
  return Status::Ok();
}

}  // namespace

bool HasExclusion(const plan::WriteTarget& target) {
  return std::ranges::any_of(target.indexes, [](const plan::IndexTarget& index) {
    return plan::ExclusionOf(index) != nullptr;
  });
}

Status LockExclusion(RowLocker* locker, const IndexEncoder& index,
                     const IndexEncoder::Entries& entries,
                     const std::function<bool(size_t)>& is_wanted) {
  const ExclusionLayout* const layout = plan::ExclusionOf(index.target());
  if (layout == nullptr) return Status::Ok();
  // Many rows lock all ranges, since each range takes about a hundred locks.
  constexpr size_t kRangedRowsMax = 32;
  const bool is_ranged =
      layout->last == ExclusionLayout::Last::kOverlaps && entries.parts.size() <= kRangedRowsMax;
  const Oid type = layout->parts.back().type.oid;
  const int64_t unit = type == type_oid::kTsRange || type == type_oid::kTstzRange ? 1'000'000 : 1;
  ExtentLocks locks;
  for (size_t row = 0; row < entries.parts.size(); ++row) {
    if (!is_wanted(row) || !CanExclude(*layout, entries, row)) continue;
    // Never empty, also where nothing is compared with =.
    std::string line(1, '\0');
    HELIOS_TRY(AppendEqualParts(*layout, entries.values, row, &line));
    const auto extent =
        is_ranged ? ExtentOfRanges(entries.values.columns().back().View(row), unit) : std::nullopt;
    locks.Add(line, extent.value_or(Extent()));
  }
  return locks.Take(locker, layout->space);
}

Status CheckExclusion(QueryState& query, const plan::WriteTarget& target,
                      const plan::IndexTarget& index, const IndexEncoder::Entries& entries,
                      size_t row) {
  const ExclusionLayout* const layout = plan::ExclusionOf(index);
  if (layout != nullptr && layout->refuses_empty) {
    const Vector& period = entries.values.columns().back();
    if (!period.IsNull(row) && !ExtentOfRanges(period.View(row)).has_value())
      return Error(ErrorCode::kCheckViolation)
          .Message("empty WITHOUT OVERLAPS value found for constraint \"{}\"", index.name);
  }
  if (layout == nullptr || !CanExclude(*layout, entries, row)) return Status::Ok();
  if (index.deferrable) return query.NoteUnique(target, index, entries.values, row);
  return CheckAgainstStored(query, target, index, entries.values, row, "");
}

Status CheckExclusionNow(QueryState& query, const plan::WriteTarget& target,
                         const plan::IndexTarget& index, const std::vector<Value>& parts) {
  const std::vector<KeyColumn> columns = KeyColumnsOf(*index.layout);
  std::string key;
  Chunk values;
  for (size_t i = 0; i < columns.size(); ++i) {
    HELIOS_TRY(AppendKey(columns[i], parts[i], &key));
    values.AddColumn(parts[i].ToConstant());
  }
  values.SetRowCount(1);
  HELIOS_TRY(const bool is_there,
             query.context.storage->Exists(index.layout->space, {key, KeyPrefixEnd(key)},
                                           query.NewestView(), nullptr));
  if (!is_there) return Status::Ok();
  return CheckAgainstStored(query, target, index, values, 0, key);
}

Status CheckAllExclusions(QueryState& query, const plan::WriteTarget& target,
                          const plan::IndexTarget& index) {
  const ExclusionLayout* const layout = plan::ExclusionOf(index);
  if (layout == nullptr) return Status::Ok();
  EntryReader reader(query, target, index);
  HELIOS_TRY(reader.Open({}, false, 0));
  Chunk last;  // The parts of the row before, and what of them is compared with =.
  std::string last_equal;
  while (true) {
    HELIOS_TRY(query.CheckCanceled());
    HELIOS_TRY(reader.Next());
    if (reader.row_count() == 0) return Status::Ok();
    const IndexEncoder::Entries& entries = reader.entries();
    for (size_t row = 0; row < reader.row_count(); ++row) {
      if (!CanExclude(*layout, entries, row)) continue;
      std::string equal;
      HELIOS_TRY(AppendEqualParts(*layout, entries.values, row, &equal));
      if (last.row_count() == 1 && equal == last_equal &&
          Excludes(*layout, last, 0, entries.values, row)) {
        Status status = ExclusionViolation(query, target, index, last, 0, entries.values, row);
        ErrorInfo& info = status.mutable_info();
        info.message = fmt::format("could not create exclusion constraint \"{}\"", index.name);
        const size_t existing = info.detail.find("existing ");
        if (existing != std::string::npos) info.detail.erase(existing, 9);
        return status;
      }
      last = CopyChunk(SliceRows(entries.values, row, 1));
      last_equal = std::move(equal);
    }
  }
}

Status TableWriter::FindExcluded(std::optional<int32_t> arbiter, const Chunk& rows,
                                 std::vector<bool>* drop) {
  for (size_t i = 0; i < indexes_.size(); ++i) {
    const plan::IndexTarget& index = target_.indexes[i];
    if (plan::ExclusionOf(index) == nullptr) continue;
    if (arbiter.has_value() && *arbiter != static_cast<int32_t>(i)) continue;
    HELIOS_CHECK(rows.row_count() == 1);
    IndexEncoder::Entries entries;
    HELIOS_TRY(indexes_[i]->Encode(rows, &entries));
    HELIOS_TRY(LockExclusion(&locker_, *indexes_[i], entries, [](size_t) { return true; }));
    const Status status = CheckExclusion(query_, target_, index, entries, 0);
    if (!status.ok() && !status.Is(ErrorCode::kExclusionViolation)) return status;
    if (!status.ok()) (*drop)[0] = true;
  }
  return Status::Ok();
}

}  // namespace helios::exec
