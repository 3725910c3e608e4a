#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/exec/internal/operator.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

// Who has the unique keys that an UPDATE gives to its rows. Storage is asked once for all of them.
// The rows are changed one after the other, and each may take the key that one before it gave up.
// So what was written since then is looked for in the write set.
//
// Protocol: Add for each space, Find, then IsTaken. Requires: the keys are locked before Find, and
// nothing is staged until the last IsTaken.
//
// Thread safety: none.
class Rivals {
 public:
  explicit Rivals(QueryState& query) : query_(query) {}

  // Row keys, or the parts of entries in a unique index, by row; empty: nobody asks for this row.
  // Returns what IsTaken names them by.
  size_t Add(hidb::SpaceId space, std::vector<std::string> keys);
  Status Find();
  // Whether the row's key belongs to another row now. `own`: the row's own entry, if it has one.
  bool IsTaken(size_t keys, size_t row, std::string_view own = {}) const;

 private:
  struct Keys {
    hidb::SpaceId space = 0;
    std::vector<std::string> by_row;
    std::vector<std::optional<std::string>> stored = {};  // By row: what storage had.
  };

  QueryState& query_;
  std::vector<Keys> keys_;
};

}  // namespace helios::exec
