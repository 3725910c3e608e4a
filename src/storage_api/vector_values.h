#pragma once

#include <string_view>

#include "storage_api/vector_index.h"

namespace helios::hidb {

// Whether the metric has distances between this value of the index's type and those that it holds.
bool HasDistances(const VectorIndexOptions& options, std::string_view value);

}  // namespace helios::hidb
