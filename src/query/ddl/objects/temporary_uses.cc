#include "query/ddl/objects/temporary_uses.h"

#include <algorithm>
#include <set>

#include "query/ddl/ddl_editor.h"

namespace helios::compute {

bool ReadsTemporary(SessionCatalog& catalog, const std::vector<Oid>& depends_on) {
  const Oid schema = catalog.temporary_schema();
  if (schema == kInvalidOid) return false;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  return std::ranges::any_of(depends_on, [&](Oid oid) {
    const catalog::Table* const table = snapshot->FindTable(oid);
    return table != nullptr && table->schema == schema;
  });
}

Status CheckLasting(SessionCatalog& catalog, const catalog::Snapshot& next,
                    const std::vector<std::shared_ptr<const catalog::Object>>& stored) {
  const catalog::Schema* const schema = next.FindSchema(catalog.temporary_schema());
  if (schema == nullptr || stored.empty()) return Status::Ok();
  std::set<Oid> users;
  const auto add_users = [&](Oid oid) {
    for (const catalog::Object* user : next.UsersOf(oid)) users.insert(user->oid);
    for (const catalog::Object* user : next.DefinedWith(oid)) users.insert(user->oid);
  };
  for (const catalog::Object* object : next.ObjectsIn(schema->oid)) {
    add_users(object->oid);
    const bool is_type = object->kind() == catalog::ObjectKind::kType;
    const catalog::UserType* const type =
        next.FindUserType(is_type ? object->oid : catalog::RowTypeOf(object->oid));
    if (type == nullptr) continue;
    add_users(type->oid);
    add_users(type->array_oid);
  }
  for (const auto& object : stored) {
    if (object->kind() == catalog::ObjectKind::kRoutine) continue;
    if (!users.contains(object->oid)) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} cannot use temporary objects", DescribeObject(catalog, *object))
        .Detail("It would stay when they end with the session.");
  }
  return Status::Ok();
}

}  // namespace helios::compute
