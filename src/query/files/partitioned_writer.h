#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "query/files/output_file.h"
#include "query/files/parquet_writer.h"

namespace helios::files {

// Writes rows as Parquet files in Hive's directories: year=2024/month=5/data_0.parquet.
//
// Thread safety: none. Memory: a row group for each partition.
class PartitionedWriter {
 public:
  struct Options {
    FilePath directory;
    std::vector<Column> columns;
    ParquetOptions parquet;
    const TypeLookup* lookup = nullptr;
    MemoryTracker* memory = nullptr;
  };
  // Fails unless the directory is empty or new: old files would be read with the new ones.
  static Result<PartitionedWriter> Begin(Options options);

  Status Write(const Chunk& rows);
  // Returns the number of rows.
  Result<uint64_t> Finish();

 private:
  struct Partition {
    std::unique_ptr<OutputFile> file;
    std::unique_ptr<ParquetWriter> writer;
  };

  explicit PartitionedWriter(Options options) : options_(std::move(options)) {}
  Result<ParquetWriter*> FindWriter(const std::string& directories);

  Options options_;
  std::vector<size_t> keys_;    // The columns in the names of directories,
  std::vector<size_t> stored_;  // and those in the files.
  std::map<std::string, Partition> partitions_;
};

}  // namespace helios::files
