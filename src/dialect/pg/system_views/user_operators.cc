#include "dialect/pg/system_views/user_operators.h"

#include "common/catalog/user_operator.h"

namespace helios::compute {

void AddUserOperators(const catalog::Snapshot& snapshot, SystemRowBuilder& rows) {
  // A partner may have been dropped.
  const auto partner = [&snapshot](Oid oid) {
    return oid < kFirstUserOid || snapshot.Find(oid) != nullptr ? oid : kInvalidOid;
  };
  for (const catalog::Object* object : snapshot.UsersOf(catalog::kPgOperator)) {
    // Views that read pg_operator use it too.
    if (object->kind() != catalog::ObjectKind::kOperator) continue;
    const auto& op = static_cast<const catalog::UserOperator&>(*object);
    rows.Set("oid", op.oid);
    rows.Set("oprname", op.name);
    rows.Set("oprnamespace", op.schema);
    rows.Set("oprowner", op.owner);
    rows.Set("oprkind", op.left == kInvalidOid ? 'l' : 'b');
    rows.Set("oprcanmerge", op.merges);
    rows.Set("oprcanhash", op.hashes);
    rows.Set("oprleft", op.left);
    rows.Set("oprright", op.right);
    rows.Set("oprresult", op.result);
    rows.Set("oprcom", partner(op.commutator));
    rows.Set("oprnegate", partner(op.negator));
    rows.Set("oprcode", op.function);
    rows.Set("oprrest", op.restriction_estimator);
    rows.Set("oprjoin", op.join_estimator);
    rows.End();
  }
}

}  // namespace helios::compute
