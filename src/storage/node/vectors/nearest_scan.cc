#include "storage/node/vectors/nearest_scan.h"

#include <algorithm>
#include <bit>
#include <optional>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/expr/evaluator.h"
#include "storage/node/internal/key_row_decoder.h"
#include "storage/node/internal/scan_stream.h"

namespace helios::storage {
namespace {

// A distance as bytes that sort from near to far (docs/formats/fragments.md).
std::string OrderKey(float distance) {
  constexpr uint32_t kSign = 1u << 31;
  const auto bits = std::bit_cast<uint32_t>(distance);
  std::string key;
  AppendBigEndian<uint32_t>(&key, (bits & kSign) != 0 ? ~bits : bits | kSign);
  return key;
}

class NearestScan final : public hidb::ScanStream {
 public:
  NearestScan(hidb::ScanRequest request, const MakeCandidates& make_candidates,
              FetchRows fetch_rows, ScanRows scan_rows)
      : request_(std::move(request)),
        candidates_(make_candidates(request_)),
        fetch_rows_(std::move(fetch_rows)),
        scan_rows_(std::move(scan_rows)),
        wanted_(FirstRows()) {
    if (request_.filter == nullptr) return;
    filter_.emplace(*request_.filter,
                    request_.context != nullptr ? *request_.context : no_context_);
  }

  Status Open() {
    // Any change of the table may alter the answer.
    if (request_.view.reads != nullptr) {
      request_.view.reads->AddRange(request_.table->space, {});
    }
    HELIOS_TRY(candidates_->Open());
    // Half as many again as should do, so that one batch mostly does.
    if (candidates_->passing_share() < 1) {
      const double rows = 1.5 * static_cast<double>(wanted_) / candidates_->passing_share();
      wanted_ = static_cast<size_t>(std::min<double>(rows + 1, kVectorRowsMax));
    }
    return Status::Ok();
  }

  std::optional<hidb::NearestReport> nearest_report() const override {
    return candidates_->report();
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    while (!ended_) {
      if (request_.context != nullptr && request_.context->IsCanceled()) {
        return Canceled();
      }
      HELIOS_TRY(Fetch(out));
      if (out->row_count() > 0 && filter_.has_value()) HELIOS_TRY(Filter(out));
      if (out->row_count() > 0) return Status::Ok();
    }
    return Status::Ok();
  }

 private:
  size_t FirstRows() const {
    return std::clamp<size_t>(request_.nearest->options.first_rows, 1, kVectorRowsMax);
  }

  Status Fetch(Chunk* out) {
    if (next_ == found_.size()) {
      // Where most rows pass, the caller just wants many.
      if (refused_count_ > passed_count_ && candidates_->IsWorthNarrowing()) {
        HELIOS_TRY(candidates_->Narrow(scan_rows_));
        wanted_ = FirstRows();
      }
      next_ = 0;
      HELIOS_TRY(candidates_->Next(wanted_, &found_));
      ended_ = found_.empty();
      if (ended_) return candidates_->AwaitDurable();
    }
    hidb::GetRequest request;
    request.table = request_.table;
    request.columns = request_.columns;
    request.unread_columns = request_.unread_columns;
    request.view = request_.view;
    const size_t end = std::min(found_.size(), next_ + wanted_);
    wanted_ = std::min(wanted_ * 2, kVectorRowsMax);
    const size_t first = next_;
    for (; next_ < end; ++next_) request.row_keys.push_back(std::move(found_[next_].key));
    std::vector<bool> has_row;
    HELIOS_TRY(ReadRows(std::span(found_).subspan(first, end - first), request, out, &has_row));
    if (request_.with_row_key) {
      AddKeys(
          has_row, [&](size_t index) { return std::string_view(request.row_keys[index]); }, out);
    }
    if (request_.with_order_key) {
      AddKeys(
          has_row, [&](size_t index) { return OrderKey(found_[first + index].distance); }, out);
    }
    return Status::Ok();
  }

  // A long vector lies outside its row. Where the index has given it, that read is saved. If the
  // other columns are in the key, the row is not read at all.
  Status ReadRows(std::span<const Candidate> found, hidb::GetRequest& request, Chunk* out,
                  std::vector<bool>* has_row) {
    const std::vector<hidb::IndexPart>& parts = request_.index->parts;
    const auto lacks_vector = [](const Candidate& one) { return one.vector.empty(); };
    if (parts.empty() || parts[0].column < 0 || std::ranges::any_of(found, lacks_vector))
      return fetch_rows_(request, out, has_row);
    const auto column = static_cast<uint32_t>(parts[0].column);
    if (std::ranges::count(request.columns, column) != 1 || !request.unread_columns.empty())
      return fetch_rows_(request, out, has_row);
    const auto place = std::ranges::find(request.columns, column) - request.columns.begin();
    std::erase(request.columns, column);
    HELIOS_TRY(ReadOtherColumns(request, out, has_row));
    Vector vectors(request.table->columns[column].type, PhysicalType::kVarlen, found.size());
    for (size_t index = 0, row = 0; index < found.size(); ++index) {
      if ((*has_row)[index]) vectors.SetString(row++, found[index].vector);
    }
    out->columns().insert(out->columns().begin() + place, std::move(vectors));
    return Status::Ok();
  }

  Status ReadOtherColumns(const hidb::GetRequest& request, Chunk* out, std::vector<bool>* has_row) {
    if (std::ranges::count(request.columns, hidb::kWriterColumn) > 0)
      return fetch_rows_(request, out, has_row);
    KeyRowDecoder decoder(*request.table, request.columns);
    if (!decoder.has_all()) return fetch_rows_(request, out, has_row);
    const size_t row_count = request.row_keys.size();
    *out = MakeOutput(*request.table, request.columns, /*with_row_key=*/false, row_count);
    std::vector<Vector*> columns;
    for (Vector& column : out->columns()) columns.push_back(&column);
    for (size_t row = 0; row < row_count; ++row)
      HELIOS_TRY(decoder.Decode(request.row_keys[row], columns, row));
    out->SetRowCount(row_count);
    has_row->assign(row_count, true);
    return candidates_->AwaitDurable();
  }

  // Adds a column with the keys of the rows that were found.
  template <typename KeyOf>
  static void AddKeys(const std::vector<bool>& has_row, KeyOf key_of, Chunk* out) {
    Vector keys(SqlType{type_oid::kBytea});
    for (size_t index = 0, row = 0; index < has_row.size(); ++index) {
      if (has_row[index]) keys.SetString(row++, key_of(index));
    }
    out->AddColumn(std::move(keys));
  }

  Status Filter(Chunk* out) {
    auto selection = std::make_shared<Selection>();
    HELIOS_TRY(filter_->Select(*out, selection.get()));
    passed_count_ += selection->size();
    refused_count_ += out->row_count() - selection->size();
    if (selection->size() == out->row_count()) return Status::Ok();
    if (selection->empty()) {
      *out = Chunk();
    } else {
      out->Slice(std::move(selection));
    }
    return Status::Ok();
  }

  const hidb::ScanRequest request_;
  const std::unique_ptr<Candidates> candidates_;
  const FetchRows fetch_rows_;
  const ScanRows scan_rows_;
  expr::EvalContext no_context_;
  std::optional<expr::Evaluator> filter_;
  size_t wanted_;  // Of the next batch.
  std::vector<Candidate> found_;
  uint64_t passed_count_ = 0;  // Rows, by what the filter said.
  uint64_t refused_count_ = 0;
  size_t next_ = 0;
  bool ended_ = false;
};

}  // namespace

Result<std::unique_ptr<hidb::ScanStream>> MakeNearestScan(hidb::ScanRequest request,
                                                          const MakeCandidates& make_candidates,
                                                          FetchRows fetch_rows,
                                                          ScanRows scan_rows) {
  auto scan = std::make_unique<NearestScan>(std::move(request), make_candidates,
                                            std::move(fetch_rows), std::move(scan_rows));
  HELIOS_TRY(scan->Open());
  return scan;
}

}  // namespace helios::storage
