#include "query/session/program_support.h"

#include <memory>
#include <utility>

#include "common/catalog/object_kinds.h"
#include "common/catalog/objects.h"
#include "common/catalog/routine.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_usage.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/session_parts.h"

namespace helios::compute {

Result<PreparedPtr> PrepareInProgram(Session& session, sql::ast::StatementPtr statement,
                                     std::string text, std::span<const Oid> parameter_types,
                                     ProgramNames names) {
  auto& parts = dynamic_cast<SessionParts&>(session);
  // An empty query sees to the transaction and its catalog, and counts the statement's memory.
  HELIOS_TRY(PreparedPtr handle,
             session.Prepare(std::make_unique<sql::ast::SelectStatement>(), std::move(text), {}));
  auto& prepared = static_cast<PreparedStatement&>(*handle);
  prepared.plan = nullptr;
  prepared.statement = std::move(statement);
  prepared.variables = std::make_shared<const sql::VariableNames>(std::move(names.variables));
  prepared.result_types = std::move(names.result_types);
  prepared.declared_types.assign(parameter_types.begin(), parameter_types.end());
  prepared.description.parameter_types = prepared.declared_types;
  Status status = parts.runner().EnsurePlan(prepared, /*may_change_result=*/true);
  if (status.ok()) status = CheckSchemas(parts.catalog(), prepared.plan->privileges);
  if (status.ok()) return handle;
  AuditError(parts.state(), status, prepared.text);
  session.LogError(status, prepared.text);
  session.AbortStatement();
  return status;
}

Result<std::optional<RoutineSource>> FindRoutineSource(Session& session, std::string_view schema,
                                                       std::string_view name) {
  SessionCatalog& seen = dynamic_cast<SessionParts&>(session).catalog();
  HELIOS_TRY(seen.CatchUp());
  const catalog::CatalogTypeLookup& lookup = seen.Lookup();
  const catalog::Snapshot& snapshot = lookup.snapshot();
  std::vector<Oid> path = lookup.search_path();
  std::erase(path, seen.temporary_schema());
  const Oid current = path.empty() ? kInvalidOid : path.front();
  if (!schema.empty()) {
    const catalog::Schema* const named = lookup.SchemaNamed(schema);
    path = {named == nullptr ? kInvalidOid : named->oid};
  }
  const auto may = [&](const catalog::Object& object, catalog::Privilege privilege) {
    return HasPrivilege(snapshot, seen.role(), object, catalog::MaskOf(privilege));
  };
  for (const Oid oid : path) {
    const catalog::Schema* const home = snapshot.FindSchema(oid);
    if (home == nullptr || !may(*home, catalog::Privilege::kUsage)) continue;
    for (const catalog::Routine* const routine : snapshot.FindRoutines(oid, name)) {
      if (!may(*routine, catalog::Privilege::kExecute)) {
        AuditError(seen.state(), PermissionDenied(*routine));
        continue;
      }
      return std::optional(RoutineSource{home->name, routine->body, oid == current});
    }
  }
  return std::optional<RoutineSource>();
}

OwnershipChain::OwnershipChain(Session& session, Oid owner)
    : owner_(dynamic_cast<SessionParts&>(session).catalog().chain_owner()),
      outer_(std::exchange(owner_, owner)) {}

bool HasWritten(Session& session) {
  SessionState& state = dynamic_cast<SessionParts&>(session).state();
  return state.has_txn() && state.txn().MayHoldUpOthers();
}

}  // namespace helios::compute
