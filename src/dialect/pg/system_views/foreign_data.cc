#include "dialect/pg/system_views/foreign_data.h"

#include <memory>

#include "common/catalog/foreign_objects.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

namespace {

Oid WrapperFunctionOid(catalog::WrapperCode code, bool is_handler) {
  const catalog::WrapperFunction* const function = catalog::FindWrapperFunction(code, is_handler);
  return function == nullptr ? kInvalidOid : function->oid;
}

// Not even the server's owner sees the passwords of others.
bool SeesMappingOptions(const catalog::Snapshot& snapshot, Oid role,
                        const catalog::UserMapping& mapping, const catalog::ForeignServer& server) {
  if (RoleOrNobody(snapshot, role).superuser) return true;
  if (mapping.owner == kInvalidOid) return IsOwner(snapshot, role, server);
  const auto usage = static_cast<catalog::PrivilegeMask>(catalog::Privilege::kUsage);
  return mapping.owner == role &&
         (IsOwner(snapshot, role, server) || HasPrivilege(snapshot, role, server, usage));
}

}  // namespace

Status FillPgForeignDataWrapper(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Wrapper* wrapper : catalog::AllOf<catalog::Wrapper>(*snapshot)) {
    rows.Set("oid", wrapper->oid);
    rows.Set("fdwname", wrapper->name);
    rows.Set("fdwowner", wrapper->owner);
    rows.Set("fdwhandler", WrapperFunctionOid(wrapper->handler, /*is_handler=*/true));
    rows.Set("fdwvalidator", WrapperFunctionOid(wrapper->validator, /*is_handler=*/false));
    if (wrapper->acl.has_value()) rows.Set("fdwacl", AclItems(*snapshot, *wrapper->acl));
    rows.SetOrNull("fdwoptions", wrapper->options);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgForeignServer(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::ForeignServer* server : catalog::AllOf<catalog::ForeignServer>(*snapshot)) {
    rows.Set("oid", server->oid);
    rows.Set("srvname", server->name);
    rows.Set("srvowner", server->owner);
    rows.Set("srvfdw", server->wrapper);
    rows.SetOrNull("srvtype", server->type);
    rows.SetOrNull("srvversion", server->version);
    if (server->acl.has_value()) rows.Set("srvacl", AclItems(*snapshot, *server->acl));
    rows.SetOrNull("srvoptions", server->options);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgForeignTable(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::ForeignServer* server : catalog::AllOf<catalog::ForeignServer>(*snapshot)) {
    for (const catalog::Object* user : snapshot->UsersOf(server->oid)) {
      if (user->kind() != catalog::ObjectKind::kTable) continue;
      rows.Set("ftrelid", user->oid);
      rows.Set("ftserver", server->oid);
      rows.SetOrNull("ftoptions", static_cast<const catalog::Table&>(*user).foreign_options);
      rows.End();
    }
  }
  return Status::Ok();
}

Status FillPgUserMapping(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::UserMapping* mapping : catalog::AllOf<catalog::UserMapping>(*snapshot)) {
    rows.Set("oid", mapping->oid);
    rows.Set("umuser", mapping->owner);
    rows.Set("umserver", mapping->server);
    rows.SetOrNull("umoptions", mapping->options);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgUserMappings(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::UserMapping* mapping : catalog::AllOf<catalog::UserMapping>(*snapshot)) {
    const catalog::ForeignServer* const server = catalog::FindServer(*snapshot, mapping->server);
    if (server == nullptr) continue;
    rows.Set("umid", mapping->oid);
    rows.Set("srvid", server->oid);
    rows.Set("srvname", server->name);
    rows.Set("umuser", mapping->owner);
    rows.Set("usename", mapping->owner == kInvalidOid
                            ? "public"
                            : RoleOrNobody(*snapshot, mapping->owner).name);
    if (SeesMappingOptions(*snapshot, catalog.role(), *mapping, *server)) {
      rows.SetOrNull("umoptions", mapping->options);
    }
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
