#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/vector.h"
#include "query/files/internal/parquet_type.h"
#include "query/files/internal/parquet_values.h"
#include "query/files/internal/value_dictionary.h"
#include "query/files/parquet_writer.h"

namespace helios::files {

// One column of one row group: what the file's footer says of it.
struct ColumnChunk {
  uint64_t data_offset = 0;
  std::optional<uint64_t> dictionary_offset;
  uint64_t plain_bytes = 0;
  uint64_t packed_bytes = 0;
  uint64_t value_count = 0;  // NULLs and empty lists included.
  uint64_t null_count = 0;
  std::optional<std::string> least;
  std::optional<std::string> greatest;
};

// Collects the values of one column for a row group, and writes them as pages.
//
// Thread safety: none.
class ColumnWriter {
 public:
  // The column and `lookup` outlive the writer.
  ColumnWriter(const Column& column, const ParquetType& type, const TypeLookup* lookup);
  ColumnWriter(const ColumnWriter&) = delete;

  Status Add(const Vector& values, size_t row_count);
  // Roughly what has been collected.
  size_t byte_count() const;
  // Writes the pages, which begin at `offset` in the file, and starts anew.
  Result<ColumnChunk> Finish(ParquetCodec codec, uint64_t offset, const ParquetWriter::Emit& emit);

  // The scale of decimals is known from the first row group on.
  const ParquetType& type() const { return type_; }

 private:
  // Where a page ends, in levels, in values and in their plain bytes.
  struct PageEnd {
    size_t level = 0;
    size_t value = 0;
    size_t byte = 0;
  };

  Status AddList(const Vector& values, size_t row);
  Status AddValue(const Vector& values, size_t row);
  Status Store(const Vector& values, size_t row);
  Status ChooseScale();
  void AddLevel(uint8_t definition, uint8_t repetition = 0);
  void EndPage();
  bool UsesDictionary() const;
  void AppendPage(const PageEnd& begin, const PageEnd& end, bool uses_dictionary,
                  std::string* out) const;
  void Clear();

  ParquetType type_;
  ValueConverter converter_;
  ValueBounds bounds_;
  // How much of the path to a value is there; for lists, whether it continues one.
  std::vector<uint8_t> definitions_;
  std::vector<uint8_t> repetitions_;
  uint64_t null_count_ = 0;
  std::string plain_;  // All values as the file has them without a dictionary.
  size_t value_count_ = 0;
  ValueDictionary dictionary_;
  std::vector<uint32_t> codes_;  // By value, as long as the dictionary holds them.
  std::vector<PageEnd> pages_;
  std::vector<std::string> unscaled_;  // Numerics that wait for their scale.
  size_t unscaled_bytes_ = 0;
};

}  // namespace helios::files
