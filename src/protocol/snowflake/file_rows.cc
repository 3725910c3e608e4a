#include "protocol/snowflake/internal/file_rows.h"

#include "expr/json_text.h"
#include "types/io.h"
#include "types/json/json.h"

namespace helios::protocol::snowflake {
namespace {

class ParquetFileRows final : public FileRows {
 public:
  ParquetFileRows(std::shared_ptr<const files::Table> table, const TextFormat& format)
      : table_(std::move(table)), format_(format) {
    columns_ = table_->columns();
    for (files::Column& column : columns_) {
      const bool is_json =
          gateway::ColumnOf({.type = column.type}).type == gateway::WireType::kJson;
      if (is_json) column.type = {type_oid::kJsonb};
    }
  }

  Status Open() {
    files::ScanOptions options{.format = format_};
    for (uint32_t index = 0; index < columns_.size(); ++index) options.columns.push_back(index);
    HELIOS_TRY(scan_, table_->Open(options));
    return Status::Ok();
  }

  Result<bool> Next(gateway::QueryRun::TextRow* row) override {
    while (next_row_ == chunk_.row_count()) {
      if (part_ == nullptr) {
        HELIOS_TRY(part_, scan_->NextPart());
        if (part_ == nullptr) return false;
      }
      HELIOS_TRY(part_->Next(&chunk_));
      next_row_ = 0;
      if (chunk_.row_count() == 0) part_.reset();
    }
    row->assign(columns_.size(), std::nullopt);
    for (size_t index = 0; index < columns_.size(); ++index) {
      const Vector& values = chunk_.column(index);
      if (values.IsNull(next_row_)) continue;
      const Oid type = columns_[index].type.oid;
      std::string* text = &(*row)[index].emplace();
      HELIOS_TRY(type == type_oid::kJsonb || type == type_oid::kBool
                     ? expr::AppendJson(values, next_row_, format_, text)
                     : FormatText(values, next_row_, format_, text));
      // Parquet gives each object all keys that any of them has.
      if (type == type_oid::kJsonb) *text = JsonStripNulls(*text);
    }
    ++next_row_;
    ++line_;
    return true;
  }

 private:
  const std::shared_ptr<const files::Table> table_;
  const TextFormat format_;
  std::unique_ptr<files::Scan> scan_;
  std::unique_ptr<files::Rows> part_;
  Chunk chunk_;
  size_t next_row_ = 0;
};

}  // namespace

Result<std::unique_ptr<FileRows>> OpenRows(const StagedFile& file, const FileFormat& format,
                                           const TextFormat& text_format) {
  if (format.type != FileFormat::Type::kParquet) {
    HELIOS_TRY(auto text, files::TextSource::Open(file.disk_path, format.encoding));
    return ReadTextRows(std::move(text), format);
  }
  files::Request request{.format = files::Format::kParquet, .paths = {file.disk_path}};
  request.options.push_back({.name = "hive_partitioning", .value = Value::Bool(false)});
  HELIOS_TRY(auto table, files::OpenTable(request));
  auto rows = std::make_unique<ParquetFileRows>(std::move(table), text_format);
  HELIOS_TRY(rows->Open());
  return rows;
}

Status InFile(const StagedFile& file, Status error) {
  ErrorInfo& info = error.mutable_info();
  for (std::string* text : {&info.message, &info.detail, &info.hint, &info.context}) {
    for (size_t at = text->rfind(file.disk_path); at != std::string::npos;
         at = at == 0 ? std::string::npos : text->rfind(file.disk_path, at - 1)) {
      text->replace(at, file.disk_path.size(), file.name);
    }
  }
  info.context =
      fmt::format("File '{}'{}{}", file.name, info.context.empty() ? "" : ": ", info.context);
  return error;
}

}  // namespace helios::protocol::snowflake
