#include "protocol/gateway/internal/result_writer.h"

#include <algorithm>

namespace helios::protocol::gateway {
namespace {

constexpr size_t kFirstPageBytes = 512 << 10;
constexpr size_t kPageBytes = 8 << 20;
// A larger result goes to a file. The file counts as this much memory, which bounds descriptors.
constexpr size_t kInMemoryBytesMax = 1 << 20;

}  // namespace

Status ResultWriter::RefuseCopy() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("COPY from or to the client is not supported over HTTP");
}

Status ResultWriter::OnFields(std::span<const compute::FieldDescription> fields) {
  std::vector<Column> columns;
  for (const compute::FieldDescription& field : fields) {
    const std::optional<compute::FieldOrigin> origin = session_.FindOrigin(field);
    columns.push_back(ColumnOf(field));
    columns.back().declared_type = field.declared_type;
    if (!origin.has_value()) continue;
    columns.back().is_not_null = origin->is_not_null;
  }
  result_ = std::make_shared<StoredResult>();
  builder_.emplace(std::move(columns));
  return queries_.Charge(query_, {.memory_bytes = fields.size() * sizeof(Column)});
}

Status ResultWriter::OnRows(const Chunk& rows) {
  HELIOS_CHECK(builder_.has_value());
  // Long values come a few rows at a time, so that pages stay near their size.
  const size_t step = std::max<size_t>(
      1, rows.row_count() * kFirstPageBytes / std::max(rows.ApproximateBytes(), kFirstPageBytes));
  for (size_t first = 0; first < rows.row_count(); first += step) {
    HELIOS_TRY(builder_->Add(rows, first, std::min(step, rows.row_count() - first),
                             session_.text_format()));
    if (builder_->byte_count() >= (result_->pages_.empty() ? kFirstPageBytes : kPageBytes)) {
      HELIOS_TRY(StorePage());
    }
  }
  return Status::Ok();
}

Status ResultWriter::StorePage() {
  HELIOS_CHECK(builder_.has_value());
  StoredResult& result = *result_;
  const size_t row_count = builder_->row_count();
  builder_->TakePage(&page_bytes_);
  if (result.file_ == nullptr && result.bytes_.size() + page_bytes_.size() > kInMemoryBytesMax) {
    HELIOS_TRY(queries_.Charge(query_, {.memory_bytes = kInMemoryBytesMax - result.bytes_.size(),
                                        .disk_bytes = result.bytes_.size()}));
    HELIOS_TRY(result.file_, queries_.spill().Create());
    HELIOS_TRY(result.file_->Append(std::exchange(result.bytes_, {})));
  }
  const uint64_t offset = result.file_ == nullptr ? result.bytes_.size() : result.file_->size();
  if (result.file_ == nullptr) {
    HELIOS_TRY(queries_.Charge(query_, {.memory_bytes = page_bytes_.size()}));
    result.bytes_ += page_bytes_;
  } else {
    HELIOS_TRY(queries_.Charge(query_, {.disk_bytes = page_bytes_.size()}));
    HELIOS_TRY(result.file_->Append(page_bytes_));
  }
  result.pages_.push_back({result.row_count_, row_count, page_bytes_.size(), offset});
  result.row_count_ += row_count;
  return Status::Ok();
}

Status ResultWriter::OnComplete(const compute::StatementFacts& facts) {
  const uint64_t affected_before = result_->facts_.affected_rows.value_or(0);
  result_->facts_ = facts;
  if (facts.affected_rows) result_->facts_.affected_rows = affected_before + *facts.affected_rows;
  return Status::Ok();
}

Result<ResultPtr> ResultWriter::Finish() {
  if (builder_.has_value()) {
    if (builder_->row_count() > 0) HELIOS_TRY(StorePage());
    result_->columns_ = builder_->FinishColumns();
  }
  result_->facts_.warning_count += skipped_count_;
  return ResultPtr(std::move(result_));
}

}  // namespace helios::protocol::gateway
