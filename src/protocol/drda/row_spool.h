#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"
#include "protocol/drda/columns.h"

namespace helios::protocol::drda {

// Rows of a result that the client has not fetched yet. DRDA wants to know each decimal's scale
// before the first row, where SQL's types may not say it. So rows wait here in a form of their own.
//
// Thread safety: none.
class RowSpool {
 public:
  RowSpool(std::vector<Column> columns, ClientForm form);

  // 22008: a date is beyond DRDA's years. The rows before it stay.
  Status Add(const Chunk& rows, const TextFormat& format);
  // Decides what is open in the columns by the rows that are here. Once, before TakeRow.
  void Settle();
  // Appends the next row as QRYDTA has it, and what goes into EXTDTA. 22001, 22003: a value does
  // not fit its column, and nothing is appended. Requires: it is not empty.
  Status TakeRow(std::string* row, std::vector<std::string>* large_objects);
  void Clear();

  const std::vector<Column>& columns() const { return columns_; }
  bool empty() const { return at_ == cells_.size(); }
  size_t byte_count() const { return cells_.size() - at_; }

 private:
  // The most that the values of a column have had.
  struct Extent {
    size_t bytes = 0;
    size_t whole_digits = 0;
    size_t scale = 0;
  };

  Status AddCell(const Vector& values, size_t row, size_t index, const TextFormat& format);
  Status EncodeCell(std::string_view cell, size_t index, std::string* row,
                    std::vector<std::string>* large_objects) const;

  std::vector<Column> columns_;
  const ClientForm form_;
  std::vector<Extent> extents_;  // They stay as they are once it is settled.
  bool is_settled_ = false;
  std::string cells_;  // Each is a length of four bytes and a value.
  size_t at_ = 0;
  std::string text_;  // Of the value that is being added.
};

}  // namespace helios::protocol::drda
