// The steps of a plan as EXPLAIN lists them, for those who show something else of each.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "query/sql/plan/plan.h"

namespace helios::sql::plan {

// A node with the projections and filters above it.
struct ShownStep {
  std::optional<size_t> parent;  // Position in the list. None: this is the root.
  std::string name;              // "Index Scan"
  std::string detail;            // The table and the index that it reads; may be empty.
  const Node* top = nullptr;     // Gives the step's rows.
  const Node* bottom = nullptr;  // Gives it its name.
  bool is_repeated = false;      // It may run again and again, for rows of a step above.
  bool is_elsewhere = false;     // It runs in a data group.
};

// Parents come before their children. The nodes are those of `plan`.
std::vector<ShownStep> ListShownSteps(const Plan& plan);

}  // namespace helios::sql::plan
