// What the pass in gather.cc shares with run_planner.h.
#pragma once

#include "query/sql/plan/node_base.h"

namespace helios::sql::optimizer {

// Whether data groups can carry out a node of a kind that they know, whatever its children are.
bool CanTravelAlone(const plan::Node& node);

// Takes the node's input, and gives the part of its work that each group can do on its own rows.
// That part has to become the node's input. Null if there is none: nothing has changed then.
plan::NodePtr TakePart(plan::Node& node);

// The columns and the estimates.
void TakeColumns(const plan::Node& from, plan::Node* to);

}  // namespace helios::sql::optimizer
