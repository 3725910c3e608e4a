#pragma once

#include <memory>

#include "query/sql/routines.h"

namespace helios::sql {

// A function of the catalog as calls see it, without a place in the snapshot: FunctionOf keeps it
// there. Requires: it returns no set.
RoutinePtr DescribeRoutine(std::shared_ptr<const catalog::Object> record);

}  // namespace helios::sql
