// The names that Databricks has for types.
#pragma once

#include "sql/dialect/core/parser.h"

namespace helios::sql::dialect::databricks {

// A type as it is written, as the type of PostgreSQL that holds its values.
ast::TypeName ReadType(Parser& parser);

}  // namespace helios::sql::dialect::databricks
