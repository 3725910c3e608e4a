#pragma once

#include <cstdint>
#include <vector>

#include "common/catalog/objects.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql {

// Adds to the columns of UPDATE OF those that generated ones among them are made of. Empties the
// list, which then means any column, where triggers may change rows before they are written.
void AddGeneratedFrom(const catalog::Table& table, const plan::WriteTarget& target,
                      std::vector<uint32_t>* columns);

}  // namespace helios::sql
