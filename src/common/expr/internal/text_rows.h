#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/expr/function.h"

namespace helios::expr {

// A set-returning function's rows, made at once: text-like columns only.
class TextRows : public TableFunctionState {
 public:
  using Row = std::vector<std::optional<std::string>>;
  void Add(std::initializer_list<std::optional<std::string_view>> row) { AddCells(row); }
  void Add(const Row& row) { AddCells(row); }
  Status Next(Chunk* out) override {
    size_t count = 0;
    for (; count < kVectorRowsMax && next_ < cells_.size(); ++count) {
      for (size_t i = 0; i < width_; ++i) {
        const Cell& cell = cells_[next_++];
        if (cell.has_value) {
          out->column(i).SetString(count, std::string_view(bytes_).substr(cell.begin, cell.size));
        } else {
          out->column(i).SetNull(count);
        }
      }
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  struct Cell {
    size_t begin;  // In `bytes_`.
    size_t size;
    bool has_value;
  };

  template <typename Cells>
  void AddCells(const Cells& row) {
    constexpr size_t kFirstCellCount = 16;
    cells_.reserve(kFirstCellCount);
    width_ = row.size();
    for (const auto& value : row) {
      cells_.push_back({bytes_.size(), value.has_value() ? value->size() : 0, value.has_value()});
      if (value.has_value()) bytes_.append(*value);
    }
  }

  std::string bytes_;
  std::vector<Cell> cells_;  // Row by row.
  size_t width_ = 0;
  size_t next_ = 0;
};

}  // namespace helios::expr
