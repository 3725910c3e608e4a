// The primary key as a constraint. Table::primary_key is the key by which rows are stored, which is
// another matter for a key that is deferrable or has a nondeterministic collation.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "common/catalog/objects.h"

namespace helios::catalog {

// By attnum, in key order. Empty: the table has none.
inline std::vector<int16_t> PrimaryKeyColumns(const Table& table) {
  const Constraint* const key = table.PrimaryKey();
  return key == nullptr ? std::vector<int16_t>() : key->columns;
}

inline bool IsInPrimaryKey(const Table& table, int16_t column) {
  const Constraint* const key = table.PrimaryKey();
  return key != nullptr && std::ranges::count(key->columns, column) != 0;
}

}  // namespace helios::catalog
