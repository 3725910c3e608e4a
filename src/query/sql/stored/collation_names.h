#pragma once

#include "common/catalog/type_lookup.h"
#include "query/sql/ast/base.h"

namespace helios::sql {

// Gives a COLLATE its schema only where the search path does not find the collation.
void NameCollationBySearchPath(const catalog::CatalogTypeLookup& lookup, ast::Expr& expr);

}  // namespace helios::sql
