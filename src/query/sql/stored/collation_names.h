// Collations that users made, in stored text: with their schema, as all names there.
#pragma once

#include <string_view>

#include "common/catalog/type_lookup.h"
#include "query/sql/ast/base.h"

namespace helios::sql {

// Gives the collation the schema in which the search path finds it.
void NameCollationBySchema(const catalog::CatalogTypeLookup& lookup, ast::Expr& expr);
// The reverse for users.
void NameCollationBySearchPath(const catalog::CatalogTypeLookup& lookup, ast::Expr& expr);
// Whether the stored expression names this collation.
bool NamesCollation(std::string_view stored_sql, std::string_view schema, std::string_view name);

}  // namespace helios::sql
