// Names match in any case of letters, and the exact one is taken first. Null: nothing has the name.
#pragma once

#include <string_view>

#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"
#include "query/sql/ast/select.h"

namespace helios::sql::dialect::tsql {

// Release 0.2.0 has cut the names that it stored to 63 bytes.
bool IsSameName(std::string_view written, std::string_view stored);

// `kind`: a schema or a database.
const catalog::Object* FindWrittenContainer(catalog::ObjectKind kind, std::string_view name,
                                            const catalog::Snapshot& snapshot);
// A table, view, sequence or routine.
const catalog::Object* FindWrittenObject(const ast::RelationName& name,
                                         const catalog::CatalogTypeLookup& lookup);

}  // namespace helios::sql::dialect::tsql
