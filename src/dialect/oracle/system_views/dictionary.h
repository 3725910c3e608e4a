// Oracle's data dictionary: ALL_TABLES, USER_TABLES, V$VERSION and the like.
#pragma once

#include "dialect/common/parser/parser.h"

namespace helios::sql::dialect::oracle {

// Such a view with its alias, as a query over the catalog. Null: none is here, and nothing is read.
ast::FromPtr ReadDictionaryView(Parser& parser);

}  // namespace helios::sql::dialect::oracle
