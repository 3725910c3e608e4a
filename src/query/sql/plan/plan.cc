#include "query/sql/plan/plan.h"

#include "query/sql/plan/write_nodes.h"

namespace helios::sql::plan {

// Here, where the write targets are known that a plan owns.
Plan::Plan() = default;
Plan::~Plan() = default;

}  // namespace helios::sql::plan
