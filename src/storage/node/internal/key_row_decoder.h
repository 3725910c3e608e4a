#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Takes columns of the primary key from the keys of rows, so that the rows need not be read.
//
// Thread safety: none.
class KeyRowDecoder {
 public:
  // `columns` are positions in table.columns, none of them twice.
  KeyRowDecoder(const hidb::TableLayout& table, const std::vector<uint32_t>& columns);
  // Whether keys have the very values of all the columns.
  bool has_all() const { return has_all_; }
  // Writes to row `row` of the vectors, one for each column. Requires: has_all().
  Status Decode(std::string_view row_key, std::span<Vector* const> out, size_t row);

 private:
  struct Part {
    KeyColumn column;
    size_t target;  // Among the columns, or kNowhere.
    Vector skipped;
  };
  static constexpr size_t kNowhere = SIZE_MAX;

  std::vector<Part> parts_;  // Up to the last one that is wanted.
  bool has_all_ = false;
};

}  // namespace helios::storage
