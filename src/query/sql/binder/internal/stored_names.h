// Names that dialects may write otherwise than they are stored: Rules::has_variants.
#pragma once

#include <vector>

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/routines.h"

namespace helios::sql::binder {

// The name as the catalog has it: that of the relation in the schema that is written, or in the
// first one of the search path that has such a relation. A name that fits nothing stays as it is.
// 42P09 when it is a variant of several and the exact name of none.
Result<ast::RelationName> StoredName(const BindContext& context, const ast::RelationName& written);

// The routines of users that a call of this name may mean, in the order of the search path.
std::vector<RoutinePtr> RoutinesWritten(BindContext& context, const ast::NameList& name);

}  // namespace helios::sql::binder
