#pragma once

#include <memory>

#include "query/exec/executor.h"

namespace helios::sql::plan {
struct WriteTarget;
}

namespace helios::exec {

// The triggers of a statement that changes whole tables, not their rows: TRUNCATE.
//
// Thread safety: none.
class StatementTriggers {
 public:
  // `plan` owns the targets, and may do nothing else.
  StatementTriggers(std::shared_ptr<const plan::Plan> plan, ExecutionContext context);
  ~StatementTriggers();

  // Calls the triggers that come before `event` (catalog::Trigger::kTruncate), and notes those that
  // come after it.
  Status Begin(const plan::WriteTarget& target, uint8_t event);
  // Calls what Begin has noted, in that order.
  Status Finish();

 private:
  const std::unique_ptr<QueryState> state_;
};

}  // namespace helios::exec
