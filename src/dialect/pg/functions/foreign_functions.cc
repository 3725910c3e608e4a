// The functions of the extensions postgres_fdw, file_fdw and s3.

#include <string>

#include "dialect/pg/functions/server_functions.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/foreign_links.h"

namespace helios::compute {

namespace {

Status DisconnectServer(SessionCall& call) {
  const std::string name = call.Text(0);
  const catalog::Object* const server =
      call.catalog.Current()->FindNamed(catalog::ObjectKind::kServer, kInvalidOid, name);
  if (server == nullptr) return NoSuchObject(catalog::ObjectKind::kServer, name);
  return call.ReturnBool(call.state.foreign_links()->Disconnect(server->oid));
}

Status DisconnectAllServers(SessionCall& call) {
  return call.ReturnBool(call.state.foreign_links()->Disconnect(kInvalidOid));
}

// They are there to be named by CREATE FOREIGN DATA WRAPPER.
Status RefuseWrapperCall(SessionCall&) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the handler and the validator of a foreign-data wrapper cannot be called");
}

}  // namespace

void AddForeignFunctions(SessionFunctionTable* table) {
  table->insert({{"postgres_fdw.postgres_fdw_disconnect", DisconnectServer},
                 {"postgres_fdw.postgres_fdw_disconnect_all", DisconnectAllServers},
                 {"postgres_fdw.postgres_fdw_handler", RefuseWrapperCall},
                 {"postgres_fdw.postgres_fdw_validator", RefuseWrapperCall},
                 {"postgresql_fdw_validator", RefuseWrapperCall},
                 {"s3.s3_validator", RefuseWrapperCall},
                 {"file_fdw.file_fdw_handler", RefuseWrapperCall},
                 {"file_fdw.file_fdw_validator", RefuseWrapperCall}});
}

}  // namespace helios::compute
