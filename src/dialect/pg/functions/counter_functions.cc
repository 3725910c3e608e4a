// pg_stat_reset and its kind: what the server has counted begins anew.

#include <algorithm>
#include <array>
#include <optional>

#include "dialect/pg/functions/server_functions.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/engine_core.h"
#include "query/session/monitoring/statement_statistics.h"
#include "query/session/session_state.h"
#include "query/session/subscriptions/board.h"

namespace helios::compute {
namespace {

Status ResetDatabase(SessionCall& call) {
  HELIOS_TRY(ResetCounts(call.state.core(), call.state.database_oid(), std::nullopt));
  return call.ReturnVoid();
}

Status ResetStatementTotals(SessionCall& call) {
  if (!call.state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied for function pg_stat_statements_reset");
  }
  const StatementKey wanted{call.AsOid(0), call.AsOid(1),
                            static_cast<uint64_t>(call.As<int64_t>(2))};
  HELIOS_TRY(ResetStatements(call.state.core(), wanted));
  return call.ReturnVoid();
}

Status ResetRelation(SessionCall& call) {
  HELIOS_TRY(ResetCounts(call.state.core(), call.state.database_oid(), call.AsOid(0)));
  return call.ReturnVoid();
}

// NULL stands for all subscriptions.
Status ResetSubscription(SessionCall& call) {
  HELIOS_TRY(
      ResetSubscriptionCounts(call.state.core(), call.IsNull(0) ? kInvalidOid : call.AsOid(0)));
  return call.ReturnVoid();
}

// What PostgreSQL counts for all databases together; this server has no such processes.
Status ResetShared(SessionCall& call) {
  static constexpr std::array<std::string_view, 4> kTargets = {"archiver", "bgwriter",
                                                               "recovery_prefetch", "wal"};
  const std::string target = call.Text(0);
  if (std::ranges::find(kTargets, target) != kTargets.end()) return call.ReturnVoid();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("unrecognized reset target: \"{}\"", target)
      .Hint("Target must be \"archiver\", \"bgwriter\", \"recovery_prefetch\", or \"wal\".");
}

// Calls of functions and simple caches are not counted.
Status ResetNothing(SessionCall& call) { return call.ReturnVoid(); }

}  // namespace

void AddCounterFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_stat_reset", ResetDatabase},
                 {"pg_stat_reset_single_table_counters", ResetRelation},
                 {"pg_stat_reset_shared", ResetShared},
                 {"pg_stat_reset_subscription_stats", ResetSubscription},
                 {"pg_stat_statements_reset", ResetStatementTotals},
                 {"pg_stat_reset_single_function_counters", ResetNothing},
                 {"pg_stat_reset_slru", ResetNothing}});
}

}  // namespace helios::compute
