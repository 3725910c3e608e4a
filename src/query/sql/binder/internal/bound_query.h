#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

struct ResultColumn {
  std::string name;
  uint32_t id = kNoColumn;
};

// A bound query: the node's output holds at least these columns.
struct BoundQuery {
  NodePtr node;
  std::vector<ResultColumn> columns;
  std::vector<ScopeRelation*> lockable;  // Plain tables in FROM, for FOR UPDATE from outside.
  LockObstacle obstacle;
};

// The node with exactly these columns in this order.
NodePtr Shape(NodePtr node, const std::vector<uint32_t>& ids);
// Coerces the query's undecided literals and casts its columns to `types`; the result has exactly
// one column of its own for each type. `construct` is named in errors: "UNION".
Result<NodePtr> CoerceColumns(BindContext& context, BoundQuery query,
                              const std::vector<SqlType>& types, std::string_view construct);
// The literal or parameter of unknown type that column `id` of the tree is; null: it is none.
ExprPtr FindUnknown(const plan::Node& node, uint32_t id);

}  // namespace helios::sql::binder
