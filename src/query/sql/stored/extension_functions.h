// Functions of extensions. They are built in and registered as "extension.function"; a call finds
// them through the schema that their extension lies in.
#pragma once

#include <string>
#include <string_view>

#include "common/catalog/type_lookup.h"
#include "query/sql/ast/expr.h"

namespace helios::sql {

// The extension whose function a call of this name means; null: there is none.
const catalog::Extension* ExtensionOfFunction(const ast::NameList& name,
                                              const catalog::CatalogTypeLookup& lookup);

// How the function registry lists a function written so; empty: it lists none in that schema.
std::string RegisteredName(const ast::NameList& name, const catalog::CatalogTypeLookup& lookup);

// Whether an extension that lies in the schema brings an operator, or an aggregate, of this name.
bool HasExtensionOperator(std::string_view schema, std::string_view name,
                          const catalog::CatalogTypeLookup& lookup);
bool HasExtensionAggregate(std::string_view schema, std::string_view name,
                           const catalog::CatalogTypeLookup& lookup);

// Stored text has the extension's name for the schema, so that it means the same wherever the
// extension and its schema go. Other calls stay as they are.
void NameByExtension(const catalog::CatalogTypeLookup& lookup, ast::FunctionCall* call);
// The reverse for users: with the schema, or without it where the search path finds the function.
void NameBySearchPath(const catalog::CatalogTypeLookup& lookup, ast::FunctionCall* call);

}  // namespace helios::sql
