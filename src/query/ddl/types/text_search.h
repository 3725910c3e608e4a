#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/text_search.h"

namespace helios::compute {

// CREATE and ALTER of text search configurations and dictionaries.
Status RunTextSearch(SessionCatalog& catalog, const sql::ast::TextSearchStatement& statement);

}  // namespace helios::compute
