// SHOW and DESCRIBE, as queries over the catalog. Each is called at its first word.
#pragma once

#include <string_view>

#include "dialect/common/parser/parser.h"

namespace helios::sql::dialect::databricks {

ast::StatementPtr ReadShow(Parser& parser);
ast::StatementPtr ReadDescribe(Parser& parser);

// A query for WITH: `typed` is warehouse's `columns` with Databricks' names of types.
extern const std::string_view kTypedColumns;

}  // namespace helios::sql::dialect::databricks
