#pragma once

#include <mutex>
#include <span>
#include <vector>

#include "query/exec/internal/row_store.h"

namespace helios::exec {

class JoinTable;

// Columns of a join's right side in the forms that scans give too: strings with few different
// values as a dictionary, and numerics scaled. They are made when first asked for.
//
// Thread safety: all calls, from any thread. Lifetime: the table outlives it.
class JoinEntries {
 public:
  // Null: the table has too many rows, or no strings.
  static std::unique_ptr<const JoinEntries> Make(const JoinTable& table);

  // A column of the layout for these rows. False: it has no such form.
  bool Show(size_t column, std::span<const char* const> rows, bool takes_scaled, Vector* out) const;

 private:
  // Either list is by the number of a row, which lies in its tail.
  struct Column {
    std::once_flag once;
    Vector entries;
    uint32_t entry_count = 0;
    Selection codes;
    int32_t scale = 0;
    std::vector<int64_t> coefficients;
  };

  explicit JoinEntries(const JoinTable& table);
  void ListCodes(size_t column) const;
  void ListCoefficients(size_t column) const;

  const JoinTable& table_;
  mutable std::once_flag numbered_;
  mutable std::vector<Column> columns_;
};

}  // namespace helios::exec
