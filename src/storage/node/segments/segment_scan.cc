#include "storage/node/segments/segment_scan.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <span>
#include <utility>

#include "common/base/canceled.h"
#include "common/expr/evaluator.h"
#include "common/types/numeric/scaled.h"
#include "common/types/selection.h"
#include "storage/node/internal/outside_reader.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/segments/filter_steps.h"
#include "storage/node/segments/matched_rows.h"
#include "storage/node/segments/segment_ranges.h"
#include "storage/node/segments/zone_filter.h"
#include "storage_api/partial_work.h"

namespace helios::storage {
namespace {

// More buffered writes of the reader's own than this, and its scans read rows.
constexpr size_t kOwnKeysMax = 1000;
// Where more than one row in so many matches, whoever wants whole rows reads all of them.
constexpr uint64_t kMatchedShareMax = 4;
// The same if the segment can give them.
constexpr uint64_t kMatchedShareOfColumnsMax = 64;

// A part of the request's ranges, and the segment that covers it; null: its rows are read.
struct Piece {
  hidb::KeyRange range;
  std::shared_ptr<TableSegment> segment;
};

hidb::KeyRange Intersect(const hidb::KeyRange& a, const hidb::KeyRange& b) {
  hidb::KeyRange both{std::max(a.begin, b.begin), a.end};
  if (both.end.empty() || (!b.end.empty() && b.end < both.end)) both.end = b.end;
  return both;
}

// Reads the part of one segment that lies in a range, in vectors of up to kVectorRowsMax rows.
class SegmentPart {
 public:
  SegmentPart(const ScanEnvironment& environment, const hidb::ScanRequest& request,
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
      readers_.emplace_back();
      if (column.has_value()) readers_.back().emplace(segment_->columns, *column, blocks_);
    }
  }

  // False: the segment is worn by now.
  Result<bool> Open(const hidb::KeyRange& range, const std::vector<std::string>& own_keys) {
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

  bool AtEnd() const { return row_ >= row_end_ && next_change_ == change_end_; }

  // The next rows, before any filter but the zone maps. `is_plain` says that they are the rows from
  // `first_row` on as the segment has them, and that `out` has no columns yet.
  struct Rows {
    bool is_plain = false;
    uint32_t first_row = 0;
    uint32_t row_count = 0;
    std::shared_ptr<Selection> chosen = nullptr;  // Only these of them; null: all.
  };
  Result<Rows> Next(Chunk* out) {
    *out = Chunk();
    const auto vector_end = static_cast<uint32_t>((row_ / kVectorRowsMax + 1) * kVectorRowsMax);
    const uint32_t end = std::min(row_end_, vector_end);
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

  // Whether the zone maps leave any chance to the rows from `first_row` on, up to the next vector.
  bool MayPass(uint32_t first_row) const {
    const uint32_t unit = first_row / segment_->columns.unit_rows();
    return MayPassFilter(unit) && MayPassRowFilters(unit);
  }

  // Column `index` of the request, of plain rows; `selection` null: of all.
  Status ReadColumn(size_t index, const Rows& rows, const Selection* selection, Vector* out) {
    if (!readers_[index].has_value()) {
      // Added to the table later: these rows show what it began with.
      const hidb::ColumnLayout& layout = request_.table->columns[request_.columns[index]];
      *out = layout.missing.has_value() ? layout.missing->ToConstant()
                                        : Vector::ConstantNull(layout.type, layout.physical);
      return Status::Ok();
    }
    Status status = selection == nullptr
                        ? readers_[index]->Read(rows.first_row, rows.row_count, out)
                        : readers_[index]->Read(rows.first_row, *selection, out);
    if (status.ok()) [[likely]]
      return status;
    return NameSegment(request_.table->space, segment_->id, std::move(status));
  }

  // The same for the rows' keys.
  Status ReadKeys(const Rows& rows, const Selection* selection, Vector* out) {
    return keys_.Read(rows.first_row, rows.row_count, selection, out);
  }

 private:
  void Choose(Rows* rows) const {
    const uint8_t* const is_chosen = chosen_.data() + rows->first_row;
    if (std::memchr(is_chosen, 0, rows->row_count) == nullptr) return;  // Mostly all are.
    rows->chosen = std::make_shared<Selection>();
    for (uint32_t row = 0; row < rows->row_count; ++row) {
      if (is_chosen[row] != 0) rows->chosen->push_back(static_cast<SelectionIndex>(row));
    }
    if (rows->chosen->empty()) rows->row_count = 0;
  }
  bool MayPassFilter(uint32_t unit) const {
    return zones_ == nullptr || std::ranges::all_of(zones_->columns(), [&](uint32_t column) {
             return !columns_[column].has_value() ||
                    zones_->MayPass(column, segment_->columns.zone(*columns_[column], unit));
           });
  }
  bool MayPassRowFilters(uint32_t unit) const {
    if (request_.work == nullptr) return true;
    return std::ranges::all_of(request_.work->row_filters, [&](hidb::RowFilter* filter) {
      if (filter->columns().size() != 1) return true;
      const std::optional<size_t> column = columns_[filter->columns()[0]];
      if (!column.has_value()) return true;
      const column::ZoneMap& zone = segment_->columns.zone(*column, unit);
      return filter->MaySelect(zone.min, zone.max, zone.null_count > 0);
    });
  }

  // Keys that the reader's transaction has written and not stored yet.
  Status AddOwn(const std::vector<std::string>& own_keys) {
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

  // Rows of the segment up to `end` and changed ones between them, as many as fit a chunk.
  Status Merge(uint32_t end, Chunk* out) {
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
    for (size_t i = 0; i < request_.columns.size(); ++i) targets.push_back(&out->column(i));
    Vector* const keys = WantsRowKeys(request_) ? &out->columns().back() : nullptr;
    const Rows rows{.is_plain = true, .first_row = row_, .row_count = end - row_};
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
        if (row_ == end) break;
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

  const ScanEnvironment& environment_;
  const hidb::ScanRequest& request_;
  const ReadPoint& read_point_;
  const ZoneFilter* const zones_;
  const std::shared_ptr<TableSegment> segment_;
  StoredBlocks blocks_;
  SegmentKeys keys_;
  std::vector<std::optional<size_t>> columns_;  // In the segment, by the request's.
  std::vector<std::optional<column::ColumnReader>> readers_;
  uint32_t row_ = 0;
  uint32_t row_end_ = 0;
  std::vector<uint8_t>
      chosen_;  // Of a sorted segment: 1 for rows that are in the range, unchanged.
  std::shared_ptr<const ChangedKeyList> changed_;
  ChangedKeyList::const_iterator next_change_;
  ChangedKeyList::const_iterator change_end_;
  // For changed rows; made when first needed.
  std::unique_ptr<RowReader> rows_;
  std::optional<RowDecoder> decoder_;
  std::optional<OutsideReader> outside_;
};

class SegmentScan final : public hidb::ScanStream {
 public:
  // `matched`: reads the rows that the request finds; null: it wants columns alone.
  SegmentScan(const ScanEnvironment& environment, hidb::ScanRequest request,
              std::shared_ptr<const SegmentList> segments, std::unique_ptr<MatchedRows> matched)
      : environment_(environment),
        request_(std::move(request)),
        read_point_(request_.view, environment.snapshots, environment.staged,
                    /*shows_rows=*/!request_.with_row_key),
        segments_(std::move(segments)),
        matched_(std::move(matched)) {
    if (request_.filter != nullptr) {
      expr::EvalContext& context = request_.context != nullptr ? *request_.context : no_context_;
      steps_ = FilterStep::Split(*request_.filter, context);
      zones_.emplace(*request_.filter, request_.context);
    }
    CutIntoPieces();
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    while (request_.limit == 0 || returned_ < request_.limit) {
      if (request_.context != nullptr && request_.context->IsCanceled()) return Canceled();
      if (rows_ == nullptr && part_ == nullptr) {
        if (next_piece_ == pieces_.size()) return Status::Ok();
        HELIOS_TRY(OpenPiece(pieces_[next_piece_++]));
      }
      if (matched_ != nullptr && !matched_->AtEnd()) {
        HELIOS_TRY(matched_->Next(out));
      } else if (rows_ != nullptr) {
        const hidb::SegmentReport before = rows_->segment_report();
        HELIOS_TRY(rows_->Next(out));
        report_.Add(rows_->segment_report(), before);
        if (out->row_count() == 0) rows_.reset();
      } else if (part_->AtEnd()) {
        part_.reset();
      } else {
        HELIOS_TRY(ReadPart(out));
        if (matched_ != nullptr) matched_->Take(out);
      }
      if (out->row_count() == 0) continue;
      returned_ += out->row_count();
      return Status::Ok();
    }
    return Status::Ok();
  }

  hidb::SegmentReport segment_report() const override { return report_; }

 private:
  bool IsUsable(const TableSegment& segment) const {
    if (segment.made_at > read_point_.timestamp() || !segment.is_readable()) return false;
    if (segment.is_sorted && !request_.any_order) return false;
    return std::ranges::none_of(request_.columns, [&](uint32_t position) {
      const ColumnId id = request_.table->columns[position].id;
      return std::ranges::find(segment.left_out, id) != segment.left_out.end();
    });
  }

  void CutIntoPieces() {
    if (request_.view.reads != nullptr) {
      for (const hidb::KeyRange& range : request_.ranges) {
        request_.view.reads->AddRange(request_.table->space, range);
      }
    }
    const hidb::WriteSet::Buffer* const buffer = read_point_.buffered(request_.table->space);
    bool has_many_own =
        read_point_.has_own_staged() && read_point_.has_staged(request_.table->space);
    for (const hidb::KeyRange& range : request_.ranges) {
      if (buffer == nullptr || has_many_own) break;
      for (hidb::WriteSet::Write& own :
           buffer->Range(request_.table->space, range.begin, range.end, /*reverse=*/false,
                         kOwnKeysMax + 1, request_.view.before_command, request_.view.part)) {
        own_keys_.push_back(std::move(own.key));
      }
      has_many_own = own_keys_.size() > kOwnKeysMax;
    }
    for (const hidb::KeyRange& range : request_.ranges) {
      hidb::KeyRange rest = range;
      const auto first = std::ranges::partition_point(*segments_, [&range](const auto& segment) {
        return IsBefore(segment->range.end, range.begin);
      });
      for (const std::shared_ptr<TableSegment>& segment : std::span(first, segments_->end())) {
        if (IsBefore(rest.end, segment->range.begin)) break;
        if (has_many_own || !IsUsable(*segment)) continue;
        if (rest.begin < segment->range.begin) {
          AddRows({rest.begin, segment->range.begin});
        }
        const hidb::KeyRange common = Intersect(rest, segment->range);
        pieces_.push_back({common, segment});
        rest.begin = common.end;
        // An empty end is that of the space.
        if (common.end.empty()) break;
      }
      const bool is_done =
          !pieces_.empty() && pieces_.back().range.end.empty() && pieces_.back().segment != nullptr;
      if (!is_done && (rest.end.empty() || rest.begin < rest.end)) AddRows(std::move(rest));
    }
  }
  void AddRows(hidb::KeyRange range) { pieces_.push_back({std::move(range), nullptr}); }

  Status OpenPiece(const Piece& piece) {
    const bool has_whole_rows = matched_ != nullptr && piece.segment != nullptr &&
                                piece.segment->left_out.empty() &&
                                matched_->request().unread_columns.empty();
    const bool finds_most =
        returned_ * (has_whole_rows ? kMatchedShareOfColumnsMax : kMatchedShareMax) >
        searched_count_;
    if (piece.segment != nullptr && (matched_ == nullptr || searched_count_ == 0 || !finds_most)) {
      part_ = std::make_unique<SegmentPart>(environment_, request_, read_point_,
                                            zones_.has_value() ? &*zones_ : nullptr, piece.segment);
      HELIOS_TRY(const bool is_usable, part_->Open(piece.range, OwnIn(piece.range)));
      if (is_usable) return Status::Ok();
      part_.reset();
    }
    hidb::ScanRequest request = matched_ != nullptr ? matched_->request() : request_;
    request.ranges = {piece.range};
    if (request.limit != 0) request.limit -= returned_;
    rows_ = has_whole_rows ? std::make_unique<SegmentScan>(environment_, std::move(request),
                                                           segments_, nullptr)
                           : MakeScanStream(environment_, std::move(request));
    return Status::Ok();
  }

  std::vector<std::string> OwnIn(const hidb::KeyRange& range) const {
    std::vector<std::string> keys;
    for (const std::string& key : own_keys_) {
      if (key >= range.begin && (range.end.empty() || key < range.end)) keys.push_back(key);
    }
    return keys;
  }

  // Leaves `out` empty when no row passes.
  Status ReadPart(Chunk* out) {
    HELIOS_TRY(const SegmentPart::Rows rows, part_->Next(out));
    const size_t row_count = rows.row_count;
    if (row_count == 0) return Status::Ok();
    std::shared_ptr<Selection> selection = rows.chosen;
    const size_t chosen_count = selection != nullptr ? selection->size() : row_count;
    searched_count_ += chosen_count;
    reach_.assign(request_.columns.size(), rows.is_plain ? Reach::kNone : Reach::kAll);
    if (rows.is_plain) {
      if (!part_->MayPass(rows.first_row)) {
        report_.skipped_count += chosen_count;
        return Status::Ok();
      }
      report_.read_count += chosen_count;
      out->columns().resize(request_.columns.size());
    }
    for (FilterStep& step : steps_) HELIOS_TRY(TakeStep(rows, &step, &selection, out));
    if (!rows.is_plain) report_.fetched_count += chosen_count;
    if (selection != nullptr) report_.removed_count += chosen_count - selection->size();
    if (request_.work != nullptr && rows.is_plain) {
      for (hidb::RowFilter* filter : request_.work->row_filters) {
        HELIOS_TRY(AskRowFilter(rows, filter, &selection, out));
      }
    }
    CutToLimit(row_count, &selection);
    if (selection != nullptr && selection->empty()) {
      *out = Chunk();
      return Status::Ok();
    }
    if (selection != nullptr && selection->size() == row_count) selection.reset();
    if (!rows.is_plain) {
      if (selection != nullptr) out->Slice(std::move(selection));
      if (request_.work != nullptr) hidb::DropRows(*request_.work, out);
      RepeatRowKeys(request_, out);
      return Status::Ok();
    }
    const size_t passed_count = selection != nullptr ? selection->size() : row_count;
    for (size_t i = 0; i < request_.columns.size(); ++i) {
      Vector& column = out->column(i);
      if (reach_[i] == Reach::kNone) {
        HELIOS_TRY(part_->ReadColumn(i, rows, selection.get(), &column));
      } else if (reach_[i] == Reach::kAll && selection != nullptr) {
        column = Vector::Dictionary(column, selection);
      }
      Finish(i, passed_count, &column);
    }
    if (WantsRowKeys(request_)) {
      Vector keys;
      HELIOS_TRY(part_->ReadKeys(rows, selection.get(), &keys));
      out->AddColumn(std::move(keys));
    }
    out->SetRowCount(passed_count);
    RepeatRowKeys(request_, out);
    return Status::Ok();
  }

  // Column `index` of the rows that are left, read if nobody has yet. `selection` null: all rows.
  Result<Vector> ShowColumn(const SegmentPart::Rows& rows, uint32_t index,
                            const std::shared_ptr<Selection>& selection, Chunk* out) {
    Vector& column = out->column(index);
    if (reach_[index] == Reach::kNone) {
      HELIOS_TRY(part_->ReadColumn(index, rows, selection.get(), &column));
      reach_[index] = selection == nullptr ? Reach::kAll : Reach::kSelected;
    }
    const bool has_more = reach_[index] == Reach::kAll && selection != nullptr;
    return has_more ? Vector::Dictionary(column, selection) : column;
  }

  // Drops those of the rows that are left which do not pass the step.
  Status TakeStep(const SegmentPart::Rows& rows, FilterStep* step,
                  std::shared_ptr<Selection>* selection, Chunk* out) {
    const size_t row_count = *selection == nullptr ? rows.row_count : (*selection)->size();
    if (row_count == 0) return Status::Ok();
    Chunk values;
    values.columns().resize(step->columns().empty() ? 0 : step->columns().back() + 1);
    values.SetRowCount(row_count);
    for (const uint32_t i : step->columns()) {
      HELIOS_TRY(values.column(i), ShowColumn(rows, i, *selection, out));
    }
    auto kept = std::make_shared<Selection>();
    HELIOS_TRY(step->Select(values, kept.get()));
    if (kept->size() < row_count) KeepOnly(std::move(kept), selection, out);
    return Status::Ok();
  }

  // The same for what an operator above has no use for.
  Status AskRowFilter(const SegmentPart::Rows& rows, hidb::RowFilter* filter,
                      std::shared_ptr<Selection>* selection, Chunk* out) {
    const size_t row_count = *selection == nullptr ? rows.row_count : (*selection)->size();
    if (row_count == 0 || filter->columns().empty()) return Status::Ok();
    std::vector<Vector> values;
    for (const uint32_t i : filter->columns()) {
      HELIOS_TRY(values.emplace_back(), ShowColumn(rows, i, *selection, out));
    }
    auto kept = std::make_shared<Selection>();
    filter->Select(values, row_count, kept.get());
    filter->AddDropped(row_count - kept->size());
    if (kept->size() < row_count) KeepOnly(std::move(kept), selection, out);
    return Status::Ok();
  }

  // Drops rows of those that are left. `kept` counts among these.
  void KeepOnly(std::shared_ptr<Selection> kept, std::shared_ptr<Selection>* selection,
                Chunk* out) const {
    for (size_t i = 0; i < reach_.size(); ++i) {
      if (reach_[i] == Reach::kSelected) {
        out->column(i) = Vector::Dictionary(out->column(i), kept);
      }
    }
    if (*selection != nullptr) kept = std::make_shared<Selection>(Compose(**selection, *kept));
    *selection = std::move(kept);
  }

  void CutToLimit(size_t row_count, std::shared_ptr<Selection>* selection) const {
    if (request_.limit == 0) return;
    const uint64_t left = request_.limit - returned_;
    if (*selection != nullptr) {
      if ((*selection)->size() > left) (*selection)->resize(left);
    } else if (row_count > left) {
      *selection = std::make_shared<Selection>(left);
      for (size_t row = 0; row < left; ++row) {
        (**selection)[row] = static_cast<SelectionIndex>(row);
      }
    }
  }

  // Gives the column the type that the table has by now, and the form that the reader knows.
  void Finish(size_t index, size_t row_count, Vector* column) const {
    if (IsScaled(*column)) {
      if (request_.takes_scaled) return;
      EncodeNumbers(row_count, column);
    }
    column->SetType(request_.table->columns[request_.columns[index]].type);
  }

  const ScanEnvironment& environment_;
  const hidb::ScanRequest request_;
  const ReadPoint read_point_;
  const std::shared_ptr<const SegmentList> segments_;
  const std::unique_ptr<MatchedRows> matched_;
  expr::EvalContext no_context_;
  std::vector<FilterStep> steps_;
  std::optional<ZoneFilter> zones_;
  // Of which of the rows at hand each column was read so far.
  enum class Reach : uint8_t { kNone, kAll, kSelected };
  std::vector<Reach> reach_;
  std::vector<std::string> own_keys_;
  std::vector<Piece> pieces_;
  size_t next_piece_ = 0;
  std::unique_ptr<hidb::ScanStream> rows_;  // Of a piece without segment.
  std::unique_ptr<SegmentPart> part_;
  uint64_t returned_ = 0;
  uint64_t searched_count_ = 0;  // Rows of segments that came before the filter.
  hidb::SegmentReport report_;
};

}  // namespace

bool CanReadSegments(const hidb::ScanRequest& request) {
  return request.index == nullptr && !request.reverse && !request.nearest.has_value() &&
         !request.with_version && request.view.timestamp != kTimestampMax &&
         (request.unread_columns.empty() ||
          (request.with_row_key && MatchedRows::CanSearch(request))) &&
         std::ranges::find(request.columns, hidb::kWriterColumn) == request.columns.end();
}

std::unique_ptr<hidb::ScanStream> MakeSegmentScan(const ScanEnvironment& environment,
                                                  hidb::ScanRequest request,
                                                  std::shared_ptr<const SegmentList> segments) {
  std::unique_ptr<MatchedRows> matched;
  if (request.with_row_key && MatchedRows::CanSearch(request)) {
    matched = std::make_unique<MatchedRows>(environment, std::move(request));
    request = matched->Search();
  }
  return std::make_unique<SegmentScan>(environment, std::move(request), std::move(segments),
                                       std::move(matched));
}

}  // namespace helios::storage
