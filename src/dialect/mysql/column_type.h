#pragma once

#include <string>

#include "catalog/type_lookup.h"
#include "types/type.h"

namespace helios::compute {

// A column's type as MySQL writes it: "int unsigned", "enum('a','b')".
std::string ColumnTypeOf(SqlType type, const catalog::CatalogTypeLookup& lookup);

}  // namespace helios::compute
