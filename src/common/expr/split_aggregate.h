#pragma once

#include <vector>

#include "common/expr/function.h"

namespace helios::expr {

// An aggregate over rows that lie in several places: calls there, and one above that makes the
// result of theirs. It is the result that one call over all rows has.
struct SplitAggregate {
  struct Part {
    const AggregateFunction* function = nullptr;
    // The type to which the argument is converted first; kInvalidOid: it stays.
    Oid argument = kInvalidOid;
  };
  // Each over the arguments of the aggregate.
  std::vector<Part> parts;
  // Over the results of the parts, in their order. SQL text may not be able to name it.
  const AggregateFunction* merge = nullptr;
};

// Null: one call has to get all rows. Lives forever.
const SplitAggregate* FindSplit(const AggregateFunction& function);

}  // namespace helios::expr
