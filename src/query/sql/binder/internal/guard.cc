#include "query/sql/binder/internal/guard.h"

#include <algorithm>

#include "common/catalog/built_in_grants.h"
#include "common/catalog/routine.h"
#include "common/expr/guarded_calls.h"
#include "common/expr/routine_call.h"

namespace helios::sql::binder {
namespace {

constexpr auto kExecute = static_cast<catalog::PrivilegeMask>(catalog::Privilege::kExecute);

bool IsGivenToAll(const catalog::Acl& acl) {
  return std::ranges::any_of(acl, [](const catalog::AclEntry& entry) {
    return entry.grantee == kInvalidOid && (entry.privileges & kExecute) != 0;
  });
}

// Whether everybody may call the function, as the snapshot has it.
bool IsOpen(const catalog::Snapshot& snapshot, Oid function) {
  if (const catalog::Routine* routine = snapshot.FindRoutine(function)) {
    return !routine->acl.has_value() || IsGivenToAll(*routine->acl);
  }
  const catalog::Acl* granted =
      catalog::FindGrants(snapshot, catalog::BuiltIn::kFunction, function);
  return granted == nullptr ? !catalog::IsClosedFunction(function) : IsGivenToAll(*granted);
}

}  // namespace

void NeedExecute(BindContext& binding, Oid role, Oid function) {
  const catalog::Snapshot& snapshot = binding.snapshot();
  if (function >= kFirstUserOid || catalog::IsClosedFunction(function) ||
      catalog::FindGrants(snapshot, catalog::BuiltIn::kFunction, function) != nullptr) {
    binding.needs().AddPrivilegeAs(role, function, catalog::Privilege::kExecute);
  }
}

void NoteCalls(BindContext& binding, const expr::Expr& root) {
  expr::Walk(root, [&binding](const expr::Expr& node) {
    if (node.kind == expr::ExprKind::kFunction) {
      NeedExecute(binding, kInvalidOid, expr::As<expr::FunctionExpr>(node).function->oid);
    } else if (node.kind == expr::ExprKind::kCast) {
      const auto& cast = expr::As<expr::CastExpr>(node);
      if (cast.element != nullptr) NoteCalls(binding, *cast.element);
    }
    return true;
  });
}

ExprPtr Guard(BindContext& binding, ExprPtr expr) {
  NoteCalls(binding, *expr);
  std::vector<expr::CallRight> rights;
  for (const plan::PrivilegeNeed& need : binding.plan().privileges) {
    const bool is_call = need.privilege == catalog::Privilege::kExecute;
    if (is_call && IsOpen(binding.snapshot(), need.object)) continue;
    rights.push_back({need.object, static_cast<int32_t>(need.privilege)});
  }
  return expr::GuardCalls(std::move(expr), rights);
}

}  // namespace helios::sql::binder
