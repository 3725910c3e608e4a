#pragma once

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/scope.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

// The columns of `rows` that have one value in each group: by keys that are unique and NOT NULL,
// and by the equalities of WHERE and ON.
plan::IdSet FindDependentColumns(const BindContext& context, const QueryScope& scope,
                                 const plan::Node& rows, const std::vector<ExprPtr>& groups);

}  // namespace helios::sql::binder
