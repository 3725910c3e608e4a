#include "storage/node/segments/matched_rows.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "storage/node/internal/key_format.h"
#include "storage_api/partial_work.h"

namespace helios::storage {
namespace {

// The first chunk is small: who takes a job from a queue wants few rows.
constexpr size_t kFirstBatchRows = 64;
// A chunk has fewer rows when their values are large.
constexpr size_t kChunkBytesMax = 4 << 20;

Vector InOrder(const Vector& keys, size_t row_count) {
  auto order = std::make_shared<Selection>(row_count);
  std::iota(order->begin(), order->end(), SelectionIndex{0});
  const auto key_of = [&keys](SelectionIndex row) { return keys.View(row); };
  if (std::ranges::is_sorted(*order, {}, key_of)) return keys;
  std::ranges::sort(*order, {}, key_of);
  return Vector::Dictionary(keys, std::move(order));
}

}  // namespace

bool MatchedRows::CanSearch(const hidb::ScanRequest& request) {
  if (request.filter == nullptr) return false;
  bool has_others = false;
  expr::Walk(*request.filter, [&](const expr::Expr& part) {
    // Behind the columns comes the row key.
    has_others |= part.kind == expr::ExprKind::kColumn &&
                  expr::As<expr::ColumnExpr>(part).index >= request.columns.size();
    return !has_others;
  });
  return !has_others;
}

MatchedRows::MatchedRows(const ScanEnvironment& environment, hidb::ScanRequest request)
    : environment_(environment),
      request_(std::move(request)),
      read_point_(request_.view, environment.snapshots, environment.staged),
      rows_({environment.store, environment.row_cache, nullptr, environment.segments,
             MemoryOf(request_)},
            request_.table->space, read_point_, request_.view),
      decoder_(WantedColumns(*request_.table, request_.columns, request_.unread_columns)),
      outside_(environment.store, environment.outside_reads, *request_.table, request_.columns,
               read_point_, request_.view, OutsideReader::Order::kByKey),
      batch_rows_(kFirstBatchRows) {}

hidb::ScanRequest MatchedRows::Search() const {
  hidb::ScanRequest search = request_;
  search.columns.clear();
  search.unread_columns.clear();
  // Its filters look at columns that are not read yet.
  search.work = nullptr;
  search.with_order_key = false;
  std::vector<std::optional<uint32_t>> places(request_.columns.size());
  search.filter = expr::Rewrite(request_.filter->Clone(), [&](expr::ExprPtr part) {
    if (part->kind != expr::ExprKind::kColumn) return part;
    uint32_t& index = expr::As<expr::ColumnExpr>(*part).index;
    std::optional<uint32_t>& place = places[index];
    if (!place.has_value()) {
      place = static_cast<uint32_t>(search.columns.size());
      search.columns.push_back(request_.columns[index]);
    }
    index = *place;
    return part;
  });
  return search;
}

void MatchedRows::Take(Chunk* found) {
  HELIOS_CHECK(AtEnd());
  found_ = Chunk();
  found_.SetRowCount(found->row_count());
  // Behind the columns that were searched.
  if (found->row_count() > 0) {
    found_.AddColumn(InOrder(found->columns().back(), found->row_count()));
    // Sorted segments do not give keys in their order, and the walk only goes forwards.
    if (found_.column(0).View(0) < last_key_) walk_.reset();
    last_key_ = found_.column(0).View(found->row_count() - 1);
  }
  *found = Chunk();
  next_ = 0;
}

Status MatchedRows::Next(Chunk* out) {
  HELIOS_CHECK(!AtEnd());
  const size_t row_count_max = std::min(found_.row_count() - next_, batch_rows_);
  batch_rows_ = std::min(batch_rows_ * 4, kVectorRowsMax);
  *out = MakeOutput(*request_.table, request_.columns, /*with_row_key=*/true, row_count_max);
  std::vector<Vector*> columns;
  for (size_t index = 0; index < request_.columns.size(); ++index) {
    columns.push_back(&out->column(index));
  }
  size_t row = 0;
  size_t row_bytes = 0;
  for (; row < row_count_max && row_bytes + outside_.noted_bytes() < kChunkBytesMax;
       ++row, ++next_) {
    const std::string_view key = found_.column(0).View(next_);
    HELIOS_TRY(const std::string_view value, Read(key));
    row_bytes += value.size();
    out->column(columns.size()).SetString(row, key);
    if (columns.empty()) continue;
    HELIOS_TRY(decoder_.Decode(value, columns, row));
    if (!decoder_.outside().empty()) outside_.Note(key, row, decoder_.outside());
  }
  out->SetRowCount(row);
  HELIOS_TRY(outside_.Read({}, nullptr, out));
  if (request_.work != nullptr) hidb::DropRows(*request_.work, out);
  RepeatRowKeys(request_, out);
  return Status::Ok();
}

// The stored row. Valid until the next call.
Result<std::string_view> MatchedRows::Read(std::string_view key) {
  if (!walk_.has_value()) {
    walk_.emplace(environment_.store, request_.table->space, read_point_, request_.view,
                  hidb::KeyRange{std::string(key), ""}, environment_.gaps.get());
  }
  bool is_there = false;
  std::string_view value;
  if (walk_->walks()) {
    is_there = walk_->SkipTo(key) && walk_->key() == key;
    HELIOS_TRY(walk_->status());
    if (is_there) value = walk_->value();
  }
  if (!walk_->walks() || (is_there && IsStub(value))) {
    HELIOS_TRY(is_there, rows_.Find(key, &value));
  }
  if (is_there) return value;
  return Error(ErrorCode::kDataCorrupted)
      .Message("a column segment of table {} has a row that is not there", request_.table->space)
      .Hint("ALTER TABLE … SET (storage_format = 'ROW') removes the segments of a table.");
}

}  // namespace helios::storage
