// pg_stat_reset and its kind: what the server has counted begins anew.

#include <algorithm>
#include <array>

#include "catalog/objects.h"
#include "dialect/pg/functions/server_functions.h"
#include "session/engine_core.h"
#include "session/session_state.h"
#include "session/watching/statement_statistics.h"

namespace helios::compute {
namespace {

// Plans that are kept count on into the same numbers.
void Reset(SessionCall& call, Oid relation) {
  const auto known = std::const_pointer_cast<RelationCounts>(
      call.state.core().usage.Find(call.state.database_oid(), relation));
  if (known == nullptr) return;
  for (std::atomic<uint64_t>* count : {&known->whole_scans, &known->key_scans, &known->inserted,
                                       &known->updated, &known->deleted}) {
    count->store(0, std::memory_order_relaxed);
  }
}

Status ResetDatabase(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  for (const auto& [oid, object] : snapshot->objects()) Reset(call, oid);
  return call.ReturnVoid();
}

Status ResetStatements(SessionCall& call) {
  if (!call.state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied for function pg_stat_statements_reset");
  }
  EngineCore& core = call.state.core();
  core.statement_statistics->Reset(
      {call.AsOid(0), call.AsOid(1), static_cast<uint64_t>(call.As<int64_t>(2))},
      core.clock.UnixMicros());
  return call.ReturnVoid();
}

Status ResetRelation(SessionCall& call) {
  Reset(call, call.AsOid(0));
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
                 {"pg_stat_statements_reset", ResetStatements},
                 {"pg_stat_reset_single_function_counters", ResetNothing},
                 {"pg_stat_reset_slru", ResetNothing}});
}

}  // namespace helios::compute
