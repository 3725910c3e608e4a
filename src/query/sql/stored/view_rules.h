// A view of another dialect is stored as PostgreSQL's text, like all others. But it
// keeps its dialect's meaning for every reader, and its first text for SHOW CREATE VIEW.
#pragma once

#include <string>

#include "common/catalog/objects.h"
#include "query/sql/resolve/rules.h"

namespace helios::sql {

// 22023 if the option holds a view's query as it was written, and the value is more than one.
Status CheckWrittenQuery(std::string_view option, std::string_view value);

// Under which the view's stored text is bound. They live for ever. 0A000: the dialect is left out.
Result<const binder::Rules*> RulesOfView(const catalog::Table& view);

}  // namespace helios::sql
