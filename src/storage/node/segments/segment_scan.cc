#include "storage/node/segments/segment_scan.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "common/base/canceled.h"
#include "common/expr/evaluator.h"
#include "common/types/numeric/scaled.h"
#include "common/types/selection.h"
#include "storage/node/segments/filter_steps.h"
#include "storage/node/segments/matched_rows.h"
#include "storage/node/segments/segment_part.h"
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
    expr::EvalContext& context = request_.context != nullptr ? *request_.context : no_context_;
    for (size_t i = 0; request_.work != nullptr && i < request_.work->fields.size(); ++i) {
      fields_.emplace_back(request_.work->fields[i], context);
    }
    if (request_.filter != nullptr) {
      steps_ = FilterStep::Split(*request_.filter, width(), context);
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
  // With room for the row key, at which a filter may look.
  uint32_t width() const { return static_cast<uint32_t>(request_.columns.size() + 1); }
  bool IsUnused(size_t column) const {
    return request_.work != nullptr &&
           std::ranges::count(request_.work->unused_columns, column) > 0;
  }

  // Whether nothing is read of a column but fields that the segment has.
  bool HasAllFields(const TableSegment& segment, uint32_t column) {
    const ColumnId id = request_.table->columns[request_.columns[column]].id;
    const auto is_there = [&](const FieldReader& field) {
      return field.read().column != column || segment.FindField(id, field.read().path).has_value();
    };
    return IsUnused(column) && std::ranges::all_of(fields_, is_there) &&
           std::ranges::all_of(steps_, [&](FilterStep& step) {
             return std::ranges::count(step.columns(), column) == 0 &&
                    std::ranges::all_of(step.fields(), is_there);
           });
  }

  bool IsUsable(const TableSegment& segment) {
    if (segment.made_at > read_point_.timestamp() || !segment.is_readable()) return false;
    if (segment.is_sorted && !request_.any_order) return false;
    for (uint32_t column = 0; column < request_.columns.size(); ++column) {
      const ColumnId id = request_.table->columns[request_.columns[column]].id;
      if (std::ranges::count(segment.left_out, id) > 0 && !HasAllFields(segment, column))
        return false;
    }
    return true;
  }

  void CutIntoPieces() {
    if (request_.view.reads != nullptr) {
      for (const hidb::KeyRange& range : request_.ranges) {
        request_.view.reads->AddRange(request_.table->space, range);
      }
    }
    const hidb::WriteSet::Buffer* const buffer = read_point_.buffered(request_.table->space);
    bool has_many_own = segments_->front()->is_committed && read_point_.has_own_staged() &&
                        read_point_.has_staged(request_.table->space);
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
    // The rows of a table without key may lie nowhere else.
    const bool reads_all = (searched_count_ > 0 && finds_most) ||
                           (has_whole_rows && request_.table->key_columns.empty());
    if (piece.segment != nullptr && (matched_ == nullptr || !reads_all)) {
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
    return ReadPassed(rows, selection, out);
  }

  // Completes the plain rows that are left.
  Status ReadPassed(const SegmentPart::Rows& rows, const std::shared_ptr<Selection>& selection,
                    Chunk* out) {
    const size_t passed_count = selection != nullptr ? selection->size() : rows.row_count;
    for (FieldReader& field : fields_) {
      HELIOS_TRY(Vector values, ShowField(rows, field, selection, out));
      out->AddColumn(std::move(values));
    }
    for (size_t i = 0; i < request_.columns.size(); ++i) {
      Vector& column = out->column(i);
      if (IsUnused(i)) {
        const hidb::ColumnLayout& layout = request_.table->columns[request_.columns[i]];
        column = Vector::ConstantNull(layout.type, layout.physical);
      } else if (reach_[i] == Reach::kNone) {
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

  // The same for a field of a jsonb column.
  Result<Vector> ShowField(const SegmentPart::Rows& rows, FieldReader& field,
                           const std::shared_ptr<Selection>& selection, Chunk* out) {
    Vector values;
    if (rows.is_plain) {
      HELIOS_TRY(const bool is_stored, part_->ReadField(field, rows, selection.get(), &values));
      if (is_stored) return values;
    }
    HELIOS_TRY(values, ShowColumn(rows, field.read().column, selection, out));
    return field.FromDocuments(std::move(values),
                               selection == nullptr ? rows.row_count : selection->size());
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
    if (!step->fields().empty()) values.columns().resize(width());
    for (FieldReader& field : step->fields()) {
      HELIOS_TRY(values.columns().emplace_back(), ShowField(rows, field, *selection, out));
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
  std::vector<FieldReader> fields_;  // That the caller wants.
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
