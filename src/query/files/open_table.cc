#include "query/files/internal/csv_table.h"
#include "query/files/internal/json_table.h"
#include "query/files/internal/options.h"
#include "query/files/internal/parquet_table.h"
#include "query/files/internal/partitioned_table.h"
#include "query/files/internal/paths.h"
#include "query/files/table.h"

namespace helios::files {

Result<std::shared_ptr<const Table>> OpenTable(const Request& request) {
  if (request.paths.empty()) {
    return Error(ErrorCode::kInvalidParameterValue).Message("the list of files is empty");
  }
  HELIOS_TRY(FileList files, FileList::Find(request.paths));
  const std::vector<std::string> paths = files.paths();
  std::shared_ptr<const Table> table;
  bool hive_partitioning = true;
  if (request.format == Format::kParquet) {
    HELIOS_TRY(const ParquetReadOptions options, ReadParquetOptions(request.options));
    HELIOS_TRY(table, OpenParquet(std::move(files)));
    hive_partitioning = options.hive_partitioning;
  } else if (request.format == Format::kJson) {
    HELIOS_TRY(const CsvOptions options, ReadJsonOptions(request.options));
    HELIOS_TRY(table, OpenJson(std::move(files), options, request.canceled));
    hive_partitioning = options.hive_partitioning;
  } else {
    HELIOS_TRY(const CsvOptions options, ReadCsvOptions(request.options));
    HELIOS_TRY(table, OpenCsv(std::move(files), options, request.canceled));
    hive_partitioning = options.hive_partitioning;
  }
  return hive_partitioning ? AddPathColumns(std::move(table), paths) : table;
}

}  // namespace helios::files
