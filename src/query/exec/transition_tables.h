// The rows that a statement has changed, as a trigger may read them: REFERENCING OLD TABLE AS and
// NEW TABLE AS.
#pragma once

#include <memory>

#include "common/catalog/trigger.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/trigger_runner.h"

namespace helios::exec {

inline bool HasTransitionTables(const catalog::Trigger& trigger) {
  return !trigger.old_table.empty() || !trigger.new_table.empty();
}

// Every call of a trigger that has transition tables is one of these.
struct TransitionCall : TriggerCall {
  // The columns are those of the trigger's table, in layout order. Null: not asked for. Shared with
  // the statement, at whose end they go.
  std::shared_ptr<ChunkBuffer> old_rows, new_rows;
};

// Null: the trigger has no transition tables.
inline const TransitionCall* TransitionsOf(const TriggerCall& call) {
  return HasTransitionTables(call.trigger) ? static_cast<const TransitionCall*>(&call) : nullptr;
}

}  // namespace helios::exec
