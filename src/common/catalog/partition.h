// Partitioned tables: how rows are divided, and what each partition holds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/definition.h"
#include "common/types/type.h"

namespace helios::catalog {

// PARTITION BY of a partitioned table.
struct PartitionKey {
  // PostgreSQL's letters in pg_partitioned_table.partstrat.
  enum class Strategy : char { kRange = 'r', kList = 'l', kHash = 'h' };
  struct Part {
    int16_t column = 0;         // attnum; 0: an expression
    Definition expression_sql;  // When column is 0.
    SqlType type;
    Oid collation = kInvalidOid;
  };

  Strategy strategy = Strategy::kRange;
  std::vector<Part> parts;
};

// FOR VALUES of a partition.
struct PartitionBound {
  struct Value {
    enum class Kind : uint8_t { kValue, kNull, kMinimum, kMaximum };
    Kind kind = Kind::kValue;
    std::string text;  // kValue: as a text literal of the key part's type.
  };

  bool is_default = false;
  std::vector<Value> lower, upper;     // Range: FROM, TO, one for each part of the key.
  std::vector<Value> list;             // List: IN.
  int32_t modulus = 0, remainder = 0;  // Hash.
};

}  // namespace helios::catalog
