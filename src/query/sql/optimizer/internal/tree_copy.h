// Copies of parts of a plan, on which a pass tries another way.

#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// Whether CopyTree knows all nodes of the tree and of its sub-selects, and they are not too many.
bool CanCopy(const plan::Node& tree, const PassContext& context);
// The copy has the same column ids, and names the same sub-selects. Requires: CanCopy.
plan::NodePtr CopyTree(const plan::Node& tree);
// The same without the children.
plan::NodePtr CopyNode(const plan::Node& node);
std::vector<plan::SortKey> CopyKeys(const std::vector<plan::SortKey>& keys);
// Gives a copy sub-selects of its own, so that both trees can stay in the plan.
// Requires: no reference into Plan::subplans is held.
void CopySubplans(plan::Node& tree, plan::Plan& plan);

// Calls `visit` for each sub-select in the node's own expressions.
void ForEachSubplan(const plan::Node& node,
                    const std::function<void(const expr::SubplanExpr&)>& visit);
// Whether `test` holds for a node of the tree, or of a sub-select in it.
bool HasNode(const plan::Node& tree, const plan::Plan& plan,
             const std::function<bool(const plan::Node&)>& test);
// The columns that the node will give. Its `ids` may still list some that were pruned below it.
std::vector<uint32_t> OutputIds(const plan::Node& node);
// A projection that gives exactly these columns of the node.
plan::NodePtr WithShape(plan::NodePtr node, std::vector<uint32_t> ids);

}  // namespace helios::sql::optimizer
