#pragma once

#include <string>
#include <utility>

#include "common/catalog/snapshot.h"
#include "query/sql/plan/node.h"

namespace helios::sql::plan {

// Reads a transition table of the trigger whose function runs the statement. To the planner it is
// one more table whose rows compute makes, but this one belongs to the plan and has no OID.
struct TransitionScanNode : SystemScanNode {
  explicit TransitionScanNode(catalog::SystemTable definition_in)
      : definition(std::move(definition_in)) {
    table = &definition;
  }

  const catalog::SystemTable definition;
};

inline bool IsTransitionTable(const catalog::SystemTable& table) {
  return table.oid == kInvalidOid;
}

}  // namespace helios::sql::plan
