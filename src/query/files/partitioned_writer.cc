#include "query/files/partitioned_writer.h"

#include <algorithm>

#include "common/s3/signature.h"
#include "common/sys/export_file.h"
#include "common/types/io.h"

namespace helios::files {

Result<PartitionedWriter> PartitionedWriter::Begin(Options options) {
  while (options.directory.text.ends_with('/')) options.directory.text.pop_back();
  PartitionedWriter writer(std::move(options));
  const std::vector<Column>& columns = writer.options_.columns;
  for (const std::string& name : writer.options_.parquet.partition_by) {
    if (std::ranges::count(columns, name, &Column::name) != 1) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("PARTITION_BY column \"{}\" must be in the output exactly once", name);
    }
    writer.keys_.push_back(std::ranges::find(columns, name, &Column::name) - columns.begin());
  }
  for (size_t i = 0; i < columns.size(); ++i) {
    if (std::ranges::count(writer.keys_, i) == 0) writer.stored_.push_back(i);
  }
  if (writer.stored_.empty())
    return Error(ErrorCode::kInvalidColumnReference)
        .Message("PARTITION_BY leaves no column for the files");
  const FilePath& directory = writer.options_.directory;
  if (directory.text.find_first_of("*?[") != std::string::npos)
    return Error(ErrorCode::kInvalidName).Message("COPY TO takes no wildcards");
  const Result<std::vector<FilePath>> old = FindFiles({directory.text + "/**", directory.store});
  if (old.status().Is(ErrorCode::kUndefinedFile)) return writer;
  HELIOS_TRY(old.status());
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("directory \"{}\" is not empty", directory.text)
      .Hint("Its files would be read with the new ones. Remove them, or name another directory.");
}

Result<ParquetWriter*> PartitionedWriter::FindWriter(const std::string& directories) {
  constexpr size_t kPartitionsMax = 1000;
  Partition& partition = partitions_[directories];
  if (partition.writer != nullptr) return partition.writer.get();
  if (partitions_.size() > kPartitionsMax)
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("COPY writes at most {} partitions", kPartitionsMax);
  const FilePath path{options_.directory.text + directories + "/data_0.parquet",
                      options_.directory.store};
  for (size_t end = options_.directory.text.size();
       path.store == nullptr && end != std::string::npos; end = path.text.find('/', end + 1)) {
    HELIOS_TRY(sys::CreateExportDirectory(path.text.substr(0, end)));
  }
  HELIOS_TRY(partition.file, OutputFile::Open(path, options_.memory));
  std::vector<Column> columns(stored_.size());
  for (size_t i = 0; i < stored_.size(); ++i) columns[i] = options_.columns[stored_[i]];
  HELIOS_TRY(
      partition.writer,
      ParquetWriter::Begin(
          std::move(columns), options_.parquet, options_.lookup, options_.memory,
          [file = partition.file.get()](std::string_view bytes) { return file->Append(bytes); }));
  return partition.writer.get();
}

Status PartitionedWriter::Write(const Chunk& rows) {
  TextFormat format;  // Not the session's: others read the names.
  format.lookup = options_.lookup;
  std::map<std::string, Selection> rows_by_directories;
  for (size_t row = 0; row < rows.row_count(); ++row) {
    std::string directories;
    for (const size_t key : keys_) {
      std::string value = rows.column(key).IsNull(row) ? "__HIVE_DEFAULT_PARTITION__" : "";
      if (value.empty()) HELIOS_TRY(FormatText(rows.column(key), row, format, &value));
      directories += "/" + s3::EncodeUri(options_.columns[key].name, false) + "=" +
                     s3::EncodeUri(value, false);
    }
    rows_by_directories[directories].push_back(static_cast<SelectionIndex>(row));
  }
  for (auto& [directories, chosen] : rows_by_directories) {
    Chunk some;
    for (const size_t column : stored_) some.AddColumn(rows.column(column));
    some.Slice(std::make_shared<Selection>(std::move(chosen)));
    HELIOS_TRY(ParquetWriter* const writer, FindWriter(directories));
    HELIOS_TRY(writer->Write(some));
  }
  return Status::Ok();
}

Result<uint64_t> PartitionedWriter::Finish() {
  uint64_t row_count = 0;
  // No object appears while a value may still be refused.
  for (auto& [directories, partition] : partitions_) {
    HELIOS_TRY(partition.writer->Finish());
    row_count += partition.writer->row_count();
    partition.writer.reset();
  }
  for (auto& [directories, partition] : partitions_) HELIOS_TRY(partition.file->Finish());
  return row_count;
}

}  // namespace helios::files
