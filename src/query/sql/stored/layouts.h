// A table of the catalog as storage sees it. planner.h has the functions that other modules call.
#pragma once

#include <cstdint>

#include "common/catalog/objects.h"

namespace helios::sql {

// Among the columns that are not dropped.
uint32_t PositionOfColumn(const catalog::Table& table, int16_t number);

}  // namespace helios::sql
