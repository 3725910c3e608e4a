// What extended statistics (common/catalog/statistics_object.h) say of several columns of a table
// together.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/catalog/snapshot.h"

namespace helios::sql::optimizer {

// How many different combinations the columns have, as far as it is known. Removes the columns that
// the result counts; 1: none. `table_rows`: how many there are now.
double TakeDistinct(const catalog::Snapshot& snapshot, Oid table, double table_rows,
                    std::vector<int16_t>* columns);

// column = value
struct EqualColumn {
  int16_t column = 0;
  double share = 1;  // Of the rows for which it holds, without a look at others.
  std::optional<std::string>
      key;  // Of the value (common/types/codec/key_codec.h); none: nobody knows it.
};

// The fraction of rows for which all conditions hold. Where nothing is known of the columns
// together, it is the product of the shares. Requires: no column has two conditions.
double ShareOfAll(const catalog::Snapshot& snapshot, Oid table,
                  std::vector<EqualColumn> conditions);

}  // namespace helios::sql::optimizer
