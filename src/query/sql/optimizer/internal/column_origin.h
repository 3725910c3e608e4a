#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "query/sql/plan/source_nodes.h"

namespace helios::sql::optimizer {

// A column of a table as one scan reads it: the scan, and the position in its layout.
using ColumnOrigin = std::pair<const plan::ScanNode*, uint32_t>;

// Where the node, of a finished plan, has an output column from. None: it is computed, or comes
// from something else than a table.
std::optional<ColumnOrigin> OriginOf(const plan::Node& node, uint32_t position);

}  // namespace helios::sql::optimizer
