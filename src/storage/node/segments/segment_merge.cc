#include "storage/node/segments/segment_merge.h"

#include <cstdint>

#include "common/types/numeric/scaled.h"

namespace helios::storage {
namespace {

// Row i is the next one of `changed` if it is marked, and else row i of `old`.
Vector Interleave(Vector old, Vector changed, const uint8_t* marks, size_t row_count,
                  size_t changed_count) {
  if (!IsScaled(old) || !ScaleNumbers(changed_count, &changed) ||
      ScaleOf(changed) != ScaleOf(old)) {
    EncodeNumbers(row_count, &old);
    EncodeNumbers(changed_count, &changed);
  }
  Vector mixed(old.type(), old.physical());
  for (size_t row = 0, next = 0; row < row_count; next += marks[row++]) {
    mixed.CopyFrom(row, marks[row] != 0 ? changed : old, marks[row] != 0 ? next : row);
  }
  return mixed;
}

}  // namespace

Result<bool> SegmentMerge::ReadOld() {
  if (next_old_ < old_.count()) return true;
  next_old_ = 0;
  HELIOS_TRY(scan_->Next(&old_.values));
  if (old_.count() == 0) return false;
  old_.keys = std::move(old_.values.columns().back());
  old_.values.columns().pop_back();
  old_.byte_count = old_.values.ApproximateBytes();
  return true;
}

Status SegmentMerge::Add(const LoadRows& changes) {
  for (size_t next = 0; next < changes.count();) {
    HELIOS_TRY(const bool has_more, ReadOld());
    if (!has_more) return Error(ErrorCode::kInternal).Message("a changed row is not stored");
    HELIOS_TRY(MergeSome(changes, &next));
  }
  return Status::Ok();
}

Status SegmentMerge::Finish() {
  for (size_t next = 0;;) {
    HELIOS_TRY(const bool has_more, ReadOld());
    if (!has_more) return Status::Ok();
    HELIOS_TRY(MergeSome({}, &next));
  }
}

// Up to the end of the old rows at hand, or to the last change if there are any.
Status SegmentMerge::MergeSome(const LoadRows& changes, size_t* next_change) {
  const size_t first_old = next_old_;
  const size_t first_change = *next_change;
  Vector marks({type_oid::kBool});
  auto* const is_changed = marks.Data<uint8_t>();
  size_t row_count = 0;
  size_t change = first_change;
  const bool has_changes = changes.count() > 0;
  while (first_old + row_count < old_.count() && (!has_changes || change < changes.count())) {
    const bool is_match = has_changes && changes.keys.At<StringRef>(change) ==
                                             old_.keys.At<StringRef>(first_old + row_count);
    is_changed[row_count++] = is_match ? 1 : 0;
    change += is_match ? 1 : 0;
  }
  next_old_ += row_count;
  *next_change = change;
  const size_t changed_count = change - first_change;

  if (kind_ == hidb::LoadKind::kDelete) {
    Selection kept(row_count);
    for (size_t row = 0, next = 0; row < row_count; next += 1 - is_changed[row++]) {
      kept[next] = static_cast<SelectionIndex>(first_old + row);
    }
    kept.resize(row_count - changed_count);
    return kept.empty() ? Status::Ok() : out_.Add(old_.Select(std::move(kept)));
  }
  const LoadRows changed = changes.Slice(first_change, change);
  LoadRows merged = changed_count == row_count ? changed : old_.Slice(first_old, next_old_);
  if (changed_count > 0 && changed_count < row_count) {
    for (size_t index = 0; index < merged.values.column_count(); ++index) {
      Vector& column = merged.values.column(index);
      column =
          Interleave(column, changed.values.column(index), is_changed, row_count, changed_count);
    }
  }
  if (out_.versions() == SegmentLoad::Versions::kMarked) merged.values.AddColumn(std::move(marks));
  return out_.Add(std::move(merged));
}

}  // namespace helios::storage
