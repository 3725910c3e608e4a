#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/type.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios {

// A row at rest (docs/formats/rows.md): values by column id, with offsets, so that columns come and
// go without rewriting rows and one column decodes without the others.
using ColumnId = uint32_t;  // From 1; never reused in a table.
// For decoders: not a column but the transaction that wrote the row (xid); kFrozenWriter where the
// row does not say.
inline constexpr ColumnId kWriterColumnId = ~ColumnId{0};
inline constexpr uint32_t kFrozenWriter = 2;

// A value in stored form, as those get it who hand it on without looking at it: a byte, then the
// value, if it lies in its row, or its size in bytes (4, little-endian), if it lies outside.
inline constexpr char kInRow = 0;
inline constexpr char kOutside = 1;

// Encodes rows of one shape.
//
// Thread safety: none; each thread has its own.
class RowEncoder {
 public:
  // Requires: ids ascending, without duplicates.
  explicit RowEncoder(std::vector<ColumnId> column_ids);
  // Notes this transaction in the rows from now on; 0: none.
  void set_writer(uint32_t writer) { writer_ = writer; }
  // The value of the column at this position lies outside the next row, which only notes its size.
  // Positions ascend.
  void PlaceOutside(size_t index, uint32_t byte_count) { outside_.push_back({index, byte_count}); }
  // The columns that come in stored form from now on, by position. Of their values outside the row
  // the encoder is told by PlaceOutside, as of any other.
  void SetStored(std::span<const uint32_t> indexes);

  // Appends the encoding of row `row` of `columns`, in the order of the ids.
  void Encode(std::span<const Vector* const> columns, size_t row, std::string* out);
  void Encode(const Chunk& chunk, size_t row, std::string* out);
  void Encode(std::span<const Value> values, std::string* out);

 private:
  void Begin();
  void AddNull(size_t index);
  void AddBytes(std::string_view bytes);
  void AddVarlen(size_t index, std::string_view value);
  void Finish(std::string* out);

  std::vector<ColumnId> column_ids_;
  bool dense_;  // The ids are 1 … n and are not written.
  uint32_t writer_ = 0;
  struct Outside {
    size_t index;
    uint32_t byte_count;
  };
  std::vector<Outside> outside_;  // Of the next row.
  size_t outside_done_ = 0;
  std::vector<bool> as_stored_;  // By position; empty: none is.
  std::string nulls_;
  std::vector<uint32_t> ends_;
  std::string values_;
};

// A column that a scan wants.
struct RowColumn {
  ColumnId id = 0;
  SqlType type;
  PhysicalType physical = PhysicalType::kInt32;
  // Shown for rows that were written before the column was added. NULL if not set.
  Value missing_value;
  bool as_stored = false;  // A kVarlen column whose values are to come in stored form.
};

// Decodes chosen columns of many rows into vectors.
//
// Thread safety: none (it remembers the last row's shape); each thread has its own.
class RowDecoder {
 public:
  explicit RowDecoder(std::vector<RowColumn> columns);

  const std::vector<RowColumn>& columns() const { return columns_; }
  // Writes column i of the row into row `row` of `out[i]`, flat vectors of the columns' types. Long
  // strings are copied into the vectors' heaps. kDataCorrupted on malformed bytes or a newer
  // version.
  Status Decode(std::string_view encoded, std::span<Vector* const> out, size_t row);
  Status Decode(std::string_view encoded, Chunk* out, size_t row);

  // A value that the row decoded last has outside. The caller has to read it: its place in the
  // vector holds an empty string.
  struct Outside {
    uint32_t index;  // In columns().
    uint32_t byte_count;
  };
  const std::vector<Outside>& outside() const { return outside_; }

 private:
  struct Frame;
  static Status Open(std::string_view encoded, Frame* frame);
  void Locate(const Frame& frame);
  // False: malformed.
  template <bool kWide>
  bool DecodeColumn(const Frame& frame, size_t index, Vector* out, size_t row) const;
  template <typename Columns>
  Status DecodeColumns(std::string_view encoded, size_t row, const Columns& column);
  template <typename Columns>
  bool TakeOutside(const Frame& frame, size_t row, const Columns& column);

  std::vector<RowColumn> columns_;
  std::string shape_;  // Ids of the last row, to reuse the slots' positions.
  uint32_t shape_column_count_ = 0;
  bool shape_dense_ = false;
  bool has_shape_ = false;
  // What decoding needs of each wanted column, close together.
  struct Slot {
    int32_t position = -1;  // In the row; -1: the row has none.
    PhysicalType physical = PhysicalType::kVarlen;
    bool as_stored = false;
  };
  std::vector<Slot> slots_;
  std::vector<Outside> outside_;
};

}  // namespace helios
