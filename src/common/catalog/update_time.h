// Columns that say when their row has last changed: MySQL's ON UPDATE CURRENT_TIMESTAMP. Each is
// an argument of a trigger with the built-in function update_time_trigger, which is also how
// pg_dump writes it.
#pragma once

#include <string>

#include "common/catalog/objects.h"

namespace helios::catalog {

inline constexpr Oid kUpdateTimeFunction = 12960;

bool HasUpdateTime(const Table& table, const std::string& column);
// Does nothing if the column has it. `oid`: for the trigger.
void SetUpdateTime(const std::string& column, Oid oid, Table* table);
// A trigger that is left without columns goes.
void DropUpdateTime(const std::string& column, Table* table);
void RenameUpdateTime(const std::string& column, const std::string& new_name, Table* table);

}  // namespace helios::catalog
