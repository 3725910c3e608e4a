#include "storage/node/segments/segment_part.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/types/numeric/scaled.h"
#include "storage/node/segments/field_shredder.h"
#include "storage_api/partial_work.h"

namespace helios::storage {

SegmentPart::SegmentPart(const ScanEnvironment& environment, const hidb::ScanRequest& request,
                         const ReadPoint& read_point, const ZoneFilter* zones,
                         std::shared_ptr<TableSegment> segment)
    : environment_(environment),
      request_(request),
      read_point_(read_point),
      zones_(zones),
      segment_(std::move(segment)),
      blocks_(environment.store, request.table->space, segment_->id),
      keys_(*segment_, *request.table, blocks_) {
  for (const uint32_t position : request.columns) {
    const std::optional<size_t> column =
        segment_->columns.FindColumn(request.table->columns[position].id);
    columns_.push_back(column);
    lacks_columns_ |=
        std::ranges::count(segment_->left_out, request.table->columns[position].id) > 0;
    readers_.emplace_back();
    if (column.has_value()) readers_.back().emplace(segment_->columns, *column, blocks_);
  }
}

Result<bool> SegmentPart::Open(const hidb::KeyRange& range,
                               const std::vector<std::string>& own_keys) {
  HELIOS_TRY(row_, keys_.PositionOf(range.begin, /*is_end=*/false));
  HELIOS_TRY(row_end_, keys_.PositionOf(range.end, /*is_end=*/true));
  HELIOS_TRY(changed_,
             segment_->changed.Capture([this](ChangedKey* key) { return keys_.Find(key); }));
  if (changed_ == nullptr) return false;
  if (!own_keys.empty()) HELIOS_TRY(AddOwn(own_keys));
  const auto below = [](const ChangedKey& changed, const std::string& key) {
    return changed.key < key;
  };
  next_change_ = std::lower_bound(changed_->begin(), changed_->end(), range.begin, below);
  change_end_ = range.end.empty()
                    ? changed_->end()
                    : std::lower_bound(next_change_, changed_->end(), range.end, below);
  if (!segment_->is_sorted) return true;
  // The range has rows anywhere in the segment. Those that have changed come last.
  HELIOS_TRY(chosen_, keys_.RowsAt(row_, row_end_, {next_change_, change_end_}));
  row_ = 0;
  row_end_ = segment_->columns.row_count();
  return true;
}

Result<SegmentPart::Rows> SegmentPart::Next(Chunk* out) {
  *out = Chunk();
  const auto vector_end = static_cast<uint32_t>((row_ / kVectorRowsMax + 1) * kVectorRowsMax);
  uint32_t end = std::min(row_end_, vector_end);
  if (lacks_columns_ && !segment_->is_sorted && next_change_ != change_end_ &&
      next_change_->position > row_) {
    end = std::min(end, next_change_->position);
    const uint32_t first_row = std::exchange(row_, end);
    return Rows{.is_plain = true, .first_row = first_row, .row_count = end - first_row};
  }
  const bool has_changes =
      next_change_ != change_end_ &&
      (segment_->is_sorted ? row_ == row_end_ : next_change_->position < end || end == row_end_);
  if (has_changes) {
    HELIOS_TRY(Merge(end, out));
    return Rows{.row_count = static_cast<uint32_t>(out->row_count())};
  }
  Rows rows{.is_plain = true, .first_row = row_, .row_count = end - row_};
  row_ = end;
  if (segment_->is_sorted) Choose(&rows);
  return rows;
}

bool SegmentPart::MayPass(uint32_t first_row) const {
  const uint32_t unit = first_row / segment_->columns.unit_rows();
  return MayPassFilter(unit) && MayPassRowFilters(unit);
}

Status SegmentPart::ReadColumn(size_t index, const Rows& rows, const Selection* selection,
                               Vector* out) {
  if (!readers_[index].has_value()) {
    // Added to the table later: these rows show what it began with.
    const hidb::ColumnLayout& layout = request_.table->columns[request_.columns[index]];
    *out = layout.missing.has_value() ? layout.missing->ToConstant()
                                      : Vector::ConstantNull(layout.type, layout.physical);
    return Status::Ok();
  }
  return Decode(*readers_[index], rows, selection, out);
}

Result<bool> SegmentPart::ReadField(FieldReader& field, const Rows& rows,
                                    const Selection* selection, Vector* out) {
  const auto [readers, is_new] = field_readers_.try_emplace(&field);
  if (is_new) {
    const ColumnId column = request_.table->columns[request_.columns[field.read().column]].id;
    if (const std::optional<size_t> stored = segment_->FindField(column, field.read().path)) {
      for (const ColumnId id : {TypedColumnOf(*stored), UntypedColumnOf(*stored)}) {
        readers->second.emplace_back(segment_->columns, *segment_->columns.FindColumn(id), blocks_);
      }
    }
  }
  if (readers->second.empty()) return false;
  Vector typed;
  Vector untyped;
  HELIOS_TRY(Decode(readers->second[0], rows, selection, &typed));
  HELIOS_TRY(Decode(readers->second[1], rows, selection, &untyped));
  const size_t row_count = selection == nullptr ? rows.row_count : selection->size();
  HELIOS_TRY(*out, field.FromColumns(std::move(typed), untyped, row_count));
  return true;
}

Status SegmentPart::ReadKeys(const Rows& rows, const Selection* selection, Vector* out) {
  return keys_.Read(rows.first_row, rows.row_count, selection, out);
}

Status SegmentPart::Decode(column::ColumnReader& reader, const Rows& rows,
                           const Selection* selection, Vector* out) {
  Status status = selection == nullptr ? reader.Read(rows.first_row, rows.row_count, out)
                                       : reader.Read(rows.first_row, *selection, out);
  if (status.ok()) [[likely]]
    return status;
  return NameSegment(request_.table->space, segment_->id, std::move(status));
}

void SegmentPart::Choose(Rows* rows) const {
  const uint8_t* const is_chosen = chosen_.data() + rows->first_row;
  if (std::memchr(is_chosen, 0, rows->row_count) == nullptr) return;  // Mostly all are.
  rows->chosen = std::make_shared<Selection>();
  for (uint32_t row = 0; row < rows->row_count; ++row) {
    if (is_chosen[row] != 0) rows->chosen->push_back(static_cast<SelectionIndex>(row));
  }
  if (rows->chosen->empty()) rows->row_count = 0;
}

bool SegmentPart::MayPassFilter(uint32_t unit) const {
  return zones_ == nullptr || std::ranges::all_of(zones_->columns(), [&](uint32_t column) {
           return !columns_[column].has_value() ||
                  zones_->MayPass(column, segment_->columns.zone(*columns_[column], unit));
         });
}

bool SegmentPart::MayPassRowFilters(uint32_t unit) const {
  if (request_.work == nullptr) return true;
  return std::ranges::all_of(request_.work->row_filters, [&](hidb::RowFilter* filter) {
    if (filter->columns().size() != 1) return true;
    const std::optional<size_t> column = columns_[filter->columns()[0]];
    if (!column.has_value()) return true;
    const column::ZoneMap& zone = segment_->columns.zone(*column, unit);
    return filter->MaySelect(zone.min, zone.max, zone.null_count > 0);
  });
}

Status SegmentPart::AddOwn(const std::vector<std::string>& own_keys) {
  auto all = std::make_shared<ChangedKeyList>(*changed_);
  for (const std::string& own : own_keys) {
    const auto at = std::ranges::lower_bound(*all, own, {}, &ChangedKey::key);
    if (at != all->end() && at->key == own) continue;
    ChangedKey key{.key = own};
    HELIOS_TRY(keys_.Find(&key));
    all->insert(at, std::move(key));
  }
  changed_ = std::move(all);
  return Status::Ok();
}

Status SegmentPart::Merge(uint32_t end, Chunk* out) {
  const hidb::TableLayout& table = *request_.table;
  *out = MakeOutput(table, request_.columns, WantsRowKeys(request_), kVectorRowsMax);
  if (rows_ == nullptr) {
    rows_ = std::make_unique<RowReader>(
        RowReader::Sources{environment_.store, environment_.row_cache, nullptr,
                           environment_.segments, MemoryOf(request_)},
        table.space, read_point_, request_.view);
    decoder_.emplace(WantedColumns(table, request_.columns, {}));
    outside_.emplace(environment_.store, environment_.outside_reads, table, request_.columns,
                     read_point_, request_.view, OutsideReader::Order::kByKey);
  }
  std::vector<Vector*> targets;
  targets.reserve(request_.columns.size());
  for (size_t i = 0; i < request_.columns.size(); ++i) targets.push_back(&out->column(i));
  Vector* const keys = WantsRowKeys(request_) ? &out->columns().back() : nullptr;
  const Rows rows{
      .is_plain = true, .first_row = row_, .row_count = lacks_columns_ ? 0 : end - row_};
  std::vector<Vector> unchanged(request_.columns.size());
  for (size_t i = 0; rows.row_count > 0 && i < unchanged.size(); ++i) {
    HELIOS_TRY(ReadColumn(i, rows, nullptr, &unchanged[i]));
    EncodeNumbers(rows.row_count, &unchanged[i]);
  }
  Vector unchanged_keys;
  if (keys != nullptr && rows.row_count > 0) {
    HELIOS_TRY(ReadKeys(rows, nullptr, &unchanged_keys));
  }
  size_t count = 0;
  while (count < kVectorRowsMax) {
    const bool is_change = next_change_ != change_end_ && next_change_->position <= row_ &&
                           (next_change_->position < end || end == row_end_);
    if (!is_change) {
      if (row_ == end || lacks_columns_) break;
      for (size_t i = 0; i < unchanged.size(); ++i) {
        targets[i]->CopyFrom(count, unchanged[i], row_ - rows.first_row);
      }
      if (keys != nullptr) keys->CopyFrom(count, unchanged_keys, row_ - rows.first_row);
      ++count;
      ++row_;
      continue;
    }
    std::string_view value;
    HELIOS_TRY(const bool is_visible, rows_->Find(next_change_->key, &value));
    if (is_visible) {
      if (!targets.empty()) {
        HELIOS_TRY(decoder_->Decode(value, targets, count));
        if (!decoder_->outside().empty()) {
          outside_->Note(next_change_->key, count, decoder_->outside());
        }
      }
      if (keys != nullptr) keys->SetString(count, next_change_->key);
      ++count;
    }
    if (next_change_->is_row && row_ < row_end_) ++row_;
    ++next_change_;
  }
  out->SetRowCount(count);
  HELIOS_TRY(outside_->Read({}, nullptr, out));
  return read_point_.AwaitDurable();
}

}  // namespace helios::storage
