// Constraint triggers that wait for COMMIT or SET CONSTRAINTS. They are among the deferred checks,
// so that all of them run in the order in which they came up.
#pragma once

#include "query/exec/deferred_checks.h"
#include "query/exec/internal/operator.h"
#include "query/exec/trigger_runner.h"

namespace helios::exec {

// A further kind of check: `index` is the trigger's place in target->triggers. `key` holds what the
// trigger is told: the event, the old row and the new row.
inline constexpr DeferredChecks::Check::Kind kTriggerCheck{3};
static_assert(kTriggerCheck > DeferredChecks::Check::Kind::kUnique);

// Whether the trigger waits now.
bool IsDeferred(const QueryState& query, const catalog::Trigger& trigger);
// Requires: IsDeferred().
Status Defer(QueryState& query, const TriggerCall& call);
// Calls the function of such a check.
Status FireDeferred(const DeferredChecks::Check& check, const ExecutionContext& context);

}  // namespace helios::exec
