#pragma once

#include "common/expr/function.h"

namespace helios::expr {

// (any): the value in one row of the group, for dialects whose queries may name columns that are
// not grouped. All such calls over a group take the same row. SQL text cannot name it. Lives
// forever.
const AggregateFunction* AnyRowAggregate();
// The same for the first and the last row, in the order of the input.
AggregateFunction FirstRowAggregate();
AggregateFunction LastRowAggregate();

}  // namespace helios::expr
