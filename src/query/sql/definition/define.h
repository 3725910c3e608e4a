// From a tree that the binder has seen to the definition that the catalog keeps.
#pragma once

#include <span>

#include "common/catalog/definition.h"
#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::definition {

struct DefineOptions {
  // The row that an expression is computed for; of a trigger `old` and `new`.
  std::span<binder::ScopeRelation* const> own_rows = {};
  bool is_query = false;    // The root is an ast::Subquery around it.
  bool binds_late = false;  // Relations and their columns go by their names.
};

// Requires: `binding` has bound this tree with RecordNames, and Expand leaves the tree as it is.
Result<catalog::Definition> Define(ast::ExprPtr root, binder::BindContext& binding,
                                   const DefineOptions& options);

}  // namespace helios::sql::definition
