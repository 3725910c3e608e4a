// What the SQL page asks of a session. Thread safety: any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "tools/console/internal/transcript.h"

namespace helios::protocol::console {

struct Order {
  // "run": any statements.
  // "plan": the plan of one statement, which does not run.
  // "measure": runs one query for its plan, in a read-only transaction that is rolled back.
  // "estimate": the answers of helios_estimate for one query.
  std::string mode;
  std::string text;
  gateway::Parameters parameters;  // For $1, $2, ... of "plan" and "measure".
};

// The positions of the work's errors count from the beginning of the order's text. `queries`
// outlives the work. 22023 for an unknown mode, or for parameters that the mode cannot take.
Result<gateway::Work> MakeWork(Order order, gateway::QueryTable& queries,
                               std::shared_ptr<Transcript> transcript);

}  // namespace helios::protocol::console
