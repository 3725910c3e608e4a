#pragma once

#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// Of an aggregate in a finished plan, whose rows lie in several places: takes its input, and gives
// the aggregate that runs in each place. The one that is left merges what these give, which has to
// become its input. Null if rows have to come together: nothing has changed then.
plan::NodePtr TakePartialAggregate(plan::AggregateNode& aggregate);
// Whether that gives one.
bool CanSplit(const plan::AggregateNode& aggregate);

}  // namespace helios::sql::optimizer
