// The order in which MySQL's clients see the columns of a table: ADD COLUMN … AFTER. Rows, and
// PostgreSQL's clients, keep the order of the columns' numbers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/catalog/objects.h"

namespace helios::sql {

// Among the options of a table: numbers of columns, with a blank between them. Columns that it does
// not name stand behind the others.
inline constexpr char kColumnOrderOption[] = "column_order";

// Positions among the columns that are not dropped, in the order in which they are shown.
std::vector<uint32_t> ColumnOrderOf(const catalog::Table& table);
// Puts a column behind another one. `after` 0: in front of all.
void MoveColumn(int16_t number, int16_t after, catalog::Table* table);

}  // namespace helios::sql
