#pragma once

#include <memory>

#include "common/catalog/routine.h"
#include "common/catalog/snapshot.h"

namespace helios::compute {

// Whether a run of the routine may look at tables, write to them, or tell the client something. A
// statement that calls such a routine for each row must have written the rows in front. When in
// doubt, it may. Requires: the routine is one of the snapshot.
//
// Conditions of domains do not count.
bool MayUseTables(const catalog::Routine& routine,
                  const std::shared_ptr<const catalog::Snapshot>& snapshot);

}  // namespace helios::compute
