#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"

namespace helios::protocol::tds {

// The numbers are those of sp_cursorfetch.
enum class FetchWay : int32_t {
  kFirst = 0x01,
  kNext = 0x02,
  kPrevious = 0x04,  // Near the beginning it gives the first rows, some of them again.
  kLast = 0x08,
  kAbsolute = 0x10,
  kRelative = 0x20,
  kRefresh = 0x80,
  kInfo = 0x100,
  kPreviousOnly = 0x200,  // Near the beginning it gives fewer rows.
};

// The rows of a query as they are sent, and a window that a client moves over them.
//
// Thread safety: none.
class Cursor {
 public:
  void set_columns(std::string tokens) { columns_ = std::move(tokens); }
  const std::string& columns() const { return columns_; }
  void AddRow(std::string_view token);
  int64_t row_count() const { return static_cast<int64_t>(row_ends_.size()); }
  size_t byte_count() const {
    return columns_.size() + rows_.size() + row_ends_.size() * sizeof(size_t);
  }

  // Moves the window, and gives its rows. `row`: counts from 1, or back from the end if it is
  // negative; for kRelative, from the window's first row. 22023 for a way that does not move.
  Result<std::string_view> Fetch(FetchWay way, int64_t row, int64_t wanted_count);
  // The window's first row, from 1. 0: before all rows; -1: behind them.
  int64_t position() const { return first_ > row_count() ? -1 : first_; }
  int64_t window_count() const { return window_count_; }

 private:
  std::string columns_;
  std::string rows_;
  std::vector<size_t> row_ends_;
  int64_t first_ = 0;
  int64_t window_count_ = 0;
};

}  // namespace helios::protocol::tds
