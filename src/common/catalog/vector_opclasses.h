#pragma once

#include <span>
#include <string_view>

#include "common/base/ids.h"
#include "common/catalog/index_methods.h"
#include "common/distance/metric.h"

namespace helios::catalog {

// An operator class of a method for vectors: which distance an index on a column of this type gives
// the order of.
struct VectorOpclass {
  Oid oid;
  IndexKind kind;
  std::string_view name;
  Oid type;
  ann::Metric metric;
  std::string_view distance_operator;
  bool is_default = false;  // For indexes that name none.
};

std::span<const VectorOpclass> VectorOpclasses();
// With an empty name the default one. Null: there is none for the type.
const VectorOpclass* FindVectorOpclass(const IndexMethod& method, std::string_view name, Oid type);

}  // namespace helios::catalog
