#pragma once

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/transition_tables.h"

namespace helios::sql::binder {

// FROM with the name of a transition table.
Result<NodePtr> BindTransitionTable(BindContext& context, const Variable& table,
                                    const ast::FromTable& item, QueryScope& scope);

}  // namespace helios::sql::binder
