// From version 16 on, PostgreSQL shows the columns of a query over one relation without its name.
#pragma once

#include "query/sql/ast/select.h"

namespace helios::compute {

// Changes the outermost query alone, and never what a name means.
// Requires: each column has the name of its relation, as after sql::AnnotateQuery.
void UnqualifyColumns(sql::ast::SelectStatement* query);

}  // namespace helios::compute
