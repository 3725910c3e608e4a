#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "query/files/internal/arrow_type.h"
#include "query/files/internal/input_file.h"
#include "query/files/internal/parquet_core.h"

namespace helios::files {

// Columns of Arrow with whom they belong to: they are released with the last of their owners.
using ArrowBatch = std::shared_ptr<const ArrowArray>;

// An open Parquet file.
//
// Thread safety: all calls, from any thread.
class ParquetFile {
 public:
  // XX001 when the file is damaged, 0A000 when it has what is not supported.
  static Result<std::shared_ptr<const ParquetFile>> Open(const FilePath& path);

  const std::string& path() const { return file_.path(); }
  const std::vector<ArrowType>& columns() const { return columns_; }
  // Of each row group.
  const std::vector<uint64_t>& row_counts() const { return row_counts_; }
  // The least and greatest values of the row groups, as two columns. Null: they are not known.
  ArrowBatch BoundsOf(uint32_t column) const;

  // Rows of one row group. The file outlives it. Thread safety: none.
  class Reader {
   public:
    // The next rows; null: there are none.
    Result<ArrowBatch> Next();

   private:
    friend class ParquetFile;
    Reader(const ParquetFile& file, HeliosParquetRows* rows)
        : file_(file), rows_(rows, helios_parquet_end) {}
    const ParquetFile& file_;
    std::unique_ptr<HeliosParquetRows, void (*)(HeliosParquetRows*)> rows_;
  };
  // `columns` ascend. Batches have at most `batch_rows` rows.
  Result<std::unique_ptr<Reader>> Read(uint32_t group, const std::vector<uint32_t>& columns,
                                       size_t batch_rows) const;

 private:
  explicit ParquetFile(InputFile file) : file_(std::move(file)) {}
  static bool ReadBytes(const void* file, uint64_t offset, size_t size, uint8_t* to);
  Status ReadSchema();
  Status Explain(const HeliosParquetFailure& failure) const;

  const InputFile file_;
  mutable sys::Mutex mutex_;
  mutable Status read_error_ HELIOS_GUARDED_BY(mutex_);  // The crate passes on no errors.
  std::unique_ptr<HeliosParquet, void (*)(HeliosParquet*)> core_{nullptr, helios_parquet_close};
  std::vector<ArrowType> columns_;
  std::vector<uint64_t> row_counts_;
};

}  // namespace helios::files
