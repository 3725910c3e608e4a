#include "dialect/snowflake/statements/file_rows.h"

#include "common/expr/json_text.h"
#include "common/sys/memory_file.h"
#include "common/types/io.h"
#include "common/types/json/json.h"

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

Result<std::unique_ptr<FileRows>> OpenRowsAt(const std::string& path, const FileFormat& format,
                                             const TextFormat& text_format) {
  if (format.type != FileFormat::Type::kParquet) {
    HELIOS_TRY(auto text, files::TextSource::Open({path}, format.encoding));
    return ReadTextRows(std::move(text), format);
  }
  files::Request request{.format = files::Format::kParquet, .paths = {{path}}};
  request.options.push_back({.name = "hive_partitioning", .value = Value::Bool(false)});
  HELIOS_TRY(auto table, files::OpenTable(request));
  auto rows = std::make_unique<ParquetFileRows>(std::move(table), text_format);
  HELIOS_TRY(rows->Open());
  return rows;
}

Status WithPathReplaced(Status error, const std::string& path, const std::string& name) {
  if (error.ok()) return error;
  ErrorInfo& info = error.mutable_info();
  for (std::string* text : {&info.message, &info.detail, &info.hint, &info.context}) {
    for (size_t at = text->rfind(path); at != std::string::npos;
         at = at == 0 ? std::string::npos : text->rfind(path, at - 1)) {
      text->replace(at, path.size(), name);
    }
  }
  return error;
}

// Reads an encrypted file from a plain copy in memory.
class DecryptedFileRows final : public FileRows {
 public:
  Status Open(const StagedFile& file, const FileFormat& format, const TextFormat& text_format) {
    disk_path_ = file.disk_path;
    HELIOS_TRY(const std::string bytes, file.Read());
    HELIOS_TRY(copy_, sys::MemoryFile::Create(bytes));
    auto opened = OpenRowsAt(copy_->path(), format, text_format);
    if (!opened.ok()) return WithPathReplaced(opened.status(), copy_->path(), disk_path_);
    rows_ = std::move(opened).value();
    columns_ = rows_->columns();
    return Status::Ok();
  }

  Result<bool> Next(gateway::QueryRun::TextRow* row) override {
    Result<bool> has_row = rows_->Next(row);
    line_ = rows_->line();
    if (!has_row.ok()) return WithPathReplaced(has_row.status(), copy_->path(), disk_path_);
    return has_row;
  }

 private:
  std::string disk_path_;
  std::unique_ptr<sys::MemoryFile> copy_;
  std::unique_ptr<FileRows> rows_;
};

}  // namespace

Result<std::unique_ptr<FileRows>> OpenRows(const StagedFile& file, const FileFormat& format,
                                           const TextFormat& text_format) {
  if (!file.key.has_value()) return OpenRowsAt(file.disk_path, format, text_format);
  auto rows = std::make_unique<DecryptedFileRows>();
  HELIOS_TRY(rows->Open(file, format, text_format));
  return rows;
}

Status InFile(const StagedFile& file, Status error) {
  error = WithPathReplaced(std::move(error), file.disk_path, file.name);
  ErrorInfo& info = error.mutable_info();
  info.context =
      fmt::format("File '{}'{}{}", file.name, info.context.empty() ? "" : ": ", info.context);
  return error;
}

}  // namespace helios::protocol::snowflake
