#pragma once

#include <cstdint>
#include <string>

#include "common/base/ids.h"
#include "common/catalog/definition.h"
#include "common/types/type.h"

namespace helios::catalog {

// A column or an expression that an index is ordered by.
struct IndexKey {
  int16_t column = 0;         // attnum; 0: an expression
  Definition expression_sql;  // When column is 0.
  SqlType type;
  bool descending = false;
  bool nulls_first = false;
  Oid collation = kInvalidOid;
  std::string opclass;  // When named other than the default.
  // KEY (a(10)); 0: none. Only a unique key cuts its values, by its expression.
  int32_t prefix_length = 0;
};

}  // namespace helios::catalog
