// Rows as a Parquet file.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/type_lookup.h"
#include "common/types/vector.h"
#include "query/files/table.h"

namespace helios::files {

enum class ParquetCodec : uint8_t { kNone, kSnappy, kZstd };

struct ParquetOptions {
  ParquetCodec codec = ParquetCodec::kSnappy;
  // Row groups have so many rows, the last one fewer. Those of large values end earlier.
  uint64_t group_rows = 122'880;
  std::vector<std::string> partition_by = {};  // For PartitionedWriter.
};

// Writes rows as a Parquet file, a row group at a time. read_parquet gives the same types back.
//
// Thread safety: none. Memory: one row group, counted against the tracker.
class ParquetWriter {
 public:
  // Takes the file's bytes in order.
  using Emit = std::function<Status(std::string_view)>;

  // `lookup` knows the user's types; both pointers may be null, and outlive the writer.
  static Result<std::unique_ptr<ParquetWriter>> Begin(std::vector<Column> columns,
                                                      const ParquetOptions& options,
                                                      const TypeLookup* lookup,
                                                      MemoryTracker* memory, Emit emit);
  ~ParquetWriter();

  // One vector for each column. 0A000 for a value that Parquet has no form for, 22003 for a number
  // with more digits than its column has in the file.
  Status Write(const Chunk& rows);
  // Ends the file. Without it, nobody can read the bytes.
  Status Finish();
  uint64_t row_count() const;

 private:
  struct State;
  explicit ParquetWriter(std::unique_ptr<State> state);
  const std::unique_ptr<State> state_;
};

}  // namespace helios::files
