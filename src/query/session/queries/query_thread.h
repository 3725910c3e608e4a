#pragma once

#include "common/base/status.h"
#include "common/types/vector.h"
#include "query/exec/executor.h"
#include "query/session/engine_core.h"
#include "query/session/transactions/transaction.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

// Decides on which thread each step of a query runs. Long steps take one that gives way to short
// statements. The session's own thread could do that too, but never go back. Whoever holds locks
// that others may wait for does not give way.
//
// Nothing is known of a query before its first step, which may do all the work. So the plan says
// whether it reads much. Each later step is expected to take as long as the one before.
//
// Thread safety: none; the session's thread. Lifetime: shorter than the engine's.
class QueryThread {
 public:
  // `rows_min`: a query that reads fewer rows is short. Requires: if the plan writes or locks rows,
  // the transaction knows that (Transaction::BeginLocking).
  QueryThread(EngineCore& core, const Transaction& txn, const sql::plan::Plan& plan,
              double rows_min);

  // As execution.Next(out).
  Status Next(exec::Execution& execution, Chunk* out);

 private:
  EngineCore* core_;  // Null: all steps run on the session's thread.
  bool is_aside_ = true;
};

}  // namespace helios::compute
