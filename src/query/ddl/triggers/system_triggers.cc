#include "query/ddl/triggers/system_triggers.h"

#include "common/catalog/constraint.h"
#include "common/catalog/objects.h"

namespace helios::compute {

// These triggers exist in name alone: PostgreSQL calls them so.
Status RequireSystemTriggers(SessionCatalog& catalog, const catalog::Table& table) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  const auto refuse = [](std::string_view kind, Oid constraint) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied: \"{}_{}\" is a system trigger", kind, constraint);
  };
  for (const catalog::Constraint& constraint : table.constraints) {
    if (constraint.kind == catalog::ConstraintKind::kForeignKey) {
      return refuse("RI_ConstraintTrigger_c", constraint.oid);
    }
    if (constraint.index != kInvalidOid && constraint.deferrable) {
      return refuse("Unique_ConstraintTrigger", constraint.oid);
    }
  }
  if (table.referenced_by.empty()) return Status::Ok();
  return refuse("RI_ConstraintTrigger_a", table.referenced_by.front());
}

}  // namespace helios::compute
