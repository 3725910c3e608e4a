#include "query/files/internal/parquet_file.h"

#include <string_view>

#include "query/files/internal/page_codecs.h"
#include "query/files/internal/sql_types_note.h"

namespace helios::files {
namespace {

ArrowBatch Own(ArrowArray array) {
  return {new ArrowArray(array), [](ArrowArray* owned) {
            if (owned->release != nullptr) owned->release(owned);
            delete owned;
          }};
}

}  // namespace

Result<std::shared_ptr<const ParquetFile>> ParquetFile::Open(const FilePath& path) {
  HELIOS_TRY(InputFile file, InputFile::Open(path));
  std::shared_ptr<ParquetFile> opened(new ParquetFile(std::move(file)));
  const HeliosParquetInput input = {opened.get(), opened->file_.size(), ReadBytes, UnpackPage,
                                    ChecksumOfPage};
  HeliosParquetFailure failure = {};
  opened->core_.reset(helios_parquet_open(&input, &failure));
  if (opened->core_ == nullptr) return opened->Explain(failure);
  HELIOS_TRY(opened->ReadSchema());
  return std::shared_ptr<const ParquetFile>(std::move(opened));
}

bool ParquetFile::ReadBytes(const void* file, uint64_t offset, size_t size, uint8_t* to) {
  const auto& self = *static_cast<const ParquetFile*>(file);
  Status status = self.file_.ReadAt(offset, size, reinterpret_cast<char*>(to));
  if (status.ok()) return true;
  const sys::MutexLock lock(self.mutex_);
  self.read_error_ = std::move(status);
  return false;
}

Status ParquetFile::ReadSchema() {
  HeliosParquetFailure failure = {};
  ArrowSchema schema = {};
  if (!helios_parquet_schema(core_.get(), &schema, &failure)) return Explain(failure);
  columns_ = ReadArrowType(schema).children;
  schema.release(&schema);
  for (uint32_t i = 0; i < columns_.size(); ++i) {
    ArrowType& column = columns_[i];
    const int32_t meaning = helios_parquet_meaning(core_.get(), i);
    if (meaning == kHeliosParquetUuid && column.kind == ArrowType::Kind::kFixedBinary) {
      column.kind = ArrowType::Kind::kUuid;
      column.sql_type = {type_oid::kUuid};
    } else if (meaning == kHeliosParquetJson && column.kind == ArrowType::Kind::kText) {
      column.sql_type = {type_oid::kJson};
    } else if (meaning == kHeliosParquetInterval) {
      column.kind = ArrowType::Kind::kUnsupported;
      column.reason = "intervals";
    }
  }
  std::string note(helios_parquet_note(core_.get(), kSqlTypesKey.data(), nullptr, 0), '\0');
  helios_parquet_note(core_.get(), kSqlTypesKey.data(), reinterpret_cast<uint8_t*>(note.data()),
                      note.size());
  RestoreSqlTypes(note, &columns_);
  row_counts_.resize(helios_parquet_row_counts(core_.get(), nullptr, 0));
  helios_parquet_row_counts(core_.get(), row_counts_.data(), row_counts_.size());
  return Status::Ok();
}

Status ParquetFile::Explain(const HeliosParquetFailure& failure) const {
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(read_error_);
  const std::string_view text = failure.text;
  if (failure.is_unsupported) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("Parquet file \"{}\" cannot be read: {}", path(), text);
  }
  return Error(ErrorCode::kDataCorrupted)
      .Message("\"{}\" is no Parquet file, or is damaged: {}", path(), text);
}

ArrowBatch ParquetFile::BoundsOf(uint32_t column) const {
  HeliosParquetFailure failure = {};
  ArrowArray bounds = {};
  if (!helios_parquet_bounds(core_.get(), column, &bounds, &failure)) return nullptr;
  return Own(bounds);
}

Result<std::unique_ptr<ParquetFile::Reader>> ParquetFile::Read(uint32_t group,
                                                               const std::vector<uint32_t>& columns,
                                                               size_t batch_rows) const {
  HeliosParquetFailure failure = {};
  HeliosParquetRows* const rows =
      helios_parquet_read(core_.get(), group, columns.data(), columns.size(), batch_rows, &failure);
  if (rows == nullptr) return Explain(failure);
  return std::unique_ptr<Reader>(new Reader(*this, rows));
}

Result<ArrowBatch> ParquetFile::Reader::Next() {
  HeliosParquetFailure failure = {};
  ArrowArray batch = {};
  const int32_t found = helios_parquet_next(rows_.get(), &batch, &failure);
  if (found < 0) return file_.Explain(failure);
  return found == 0 ? ArrowBatch() : Own(batch);
}

}  // namespace helios::files
