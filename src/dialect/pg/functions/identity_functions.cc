// Who and where the session is, and its settings.

#include "common/base/version.h"
#include "common/catalog/objects.h"
#include "common/types/array.h"
#include "common/types/charset.h"
#include "dialect/pg/functions/session_call.h"
#include "query/engine/session_impl.h"
#include "query/session/access/name_resolution.h"
#include "query/session/settings/session_settings.h"

namespace helios::compute {

namespace {

Status ReturnRole(SessionCall& call, sql::ast::RoleKind kind) {
  sql::ast::RoleName name;
  name.role = kind;
  HELIOS_TRY(const catalog::Role* role, FindRoleByName(call.catalog, name));
  return call.ReturnText(role->name);
}
Status CurrentUser(SessionCall& call) { return ReturnRole(call, sql::ast::RoleKind::kCurrentUser); }
Status SessionUser(SessionCall& call) { return ReturnRole(call, sql::ast::RoleKind::kSessionUser); }
Status GetUserById(SessionCall& call) {
  const catalog::Role* role = call.catalog.Current()->FindRole(call.AsOid(0));
  return call.ReturnText(role != nullptr ? role->name
                                         : fmt::format("unknown (OID={})", call.AsOid(0)));
}

Status CurrentDatabase(SessionCall& call) { return call.ReturnText(call.catalog.DatabaseName()); }

Status CurrentSchema(SessionCall& call) {
  for (const Oid oid : call.catalog.SearchPath()) {
    if (oid == call.catalog.temporary_schema()) continue;
    const catalog::Schema* schema = call.catalog.Current()->FindSchema(oid);
    if (schema != nullptr) return call.ReturnText(schema->name);
  }
  return call.ReturnNull();
}

Status CurrentSchemas(SessionCall& call) {
  const std::vector<Oid> path = call.catalog.SearchPath();
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  std::vector<std::string> names;
  const bool implicit = call.AsBool(0);
  bool lists_catalog = false;
  for (const Oid oid : path) lists_catalog |= oid == catalog::kPgCatalogSchema;
  for (const Oid oid : path) {
    if (oid == call.catalog.temporary_schema()) {
      if (implicit) names.push_back(snapshot->FindSchema(oid)->name);
      continue;
    }
    if (implicit && !lists_catalog) {
      names.push_back("pg_catalog");
      lists_catalog = true;
    }
    names.push_back(snapshot->FindSchema(oid)->name);
  }
  if (implicit && !lists_catalog) names.push_back("pg_catalog");
  ArrayBuilder builder(type_oid::kName);
  for (const std::string& name : names) builder.AddBytes(name);
  return call.ReturnText(builder.Finish());
}

Status SystemUser(SessionCall& call) {
  const SessionOptions& options = call.state.options();
  if (options.authentication.empty() || options.authentication == "trust") return call.ReturnNull();
  return call.ReturnText(options.authentication + ":" + options.user);
}

Status Version(SessionCall& call) {
  return call.ReturnText(
      fmt::format("PostgreSQL {} (HeliosDB {}) on x86_64-pc-linux-gnu, compiled by gcc, 64-bit",
                  call.state.settings().Raw("server_version"), ReleaseNumber()));
}

Status CurrentSetting(SessionCall& call) {
  if (call.IsNull(0)) return call.ReturnNull();
  Result<std::string> value = ShowSetting(call.catalog, call.Text(0));
  if (value.ok()) return call.ReturnText(*value);
  const bool missing_ok = call.argument_count() > 1 && !call.IsNull(1) && call.AsBool(1);
  if (missing_ok && value.status().Is(ErrorCode::kUndefinedObject)) return call.ReturnNull();
  return value.status();
}

Status SetConfig(SessionCall& call) {
  if (call.IsNull(0)) {
    return Error(ErrorCode::kNullNotAllowed).Message("SET requires parameter name");
  }
  const std::string name = call.Text(0);
  const bool local = !call.IsNull(2) && call.AsBool(2);
  if (call.IsNull(1)) {
    HELIOS_TRY(ResetSetting(call.catalog, name, local));
  } else {
    HELIOS_TRY(TransactionBlock::IsMode(name)
                   ? call.session.block().SetMode(name, call.Text(1))
                   : SetSetting(call.catalog, name, call.Text(1), local));
  }
  HELIOS_TRY(const std::string shown, ShowSetting(call.catalog, name));
  return call.ReturnText(shown);
}

Status CharToEncoding(SessionCall& call) {
  const Charset* charset = Charset::Find(call.Text(0));
  return call.ReturnInt4(charset == nullptr ? -1 : charset->number());
}

// Channels as a text[], for the set-returning pg_listening_channels().
Status ListeningChannels(SessionCall& call) {
  ArrayBuilder channels(type_oid::kText);
  for (const std::string& channel : call.state.inbox().channels()) channels.AddBytes(channel);
  return call.ReturnText(channels.Finish());
}

Status DatabaseEncoding(SessionCall& call) { return call.ReturnText("UTF8"); }

Status ClientEncoding(SessionCall& call) {
  return call.ReturnText(call.state.settings().Raw("client_encoding"));
}

Status EncodingToChar(SessionCall& call) {
  const Charset* charset = Charset::Find(call.As<int32_t>(0));
  return call.ReturnText(charset == nullptr ? "" : charset->name());
}

Status CurrentQuery(SessionCall& call) { return call.ReturnText(call.state.GetActivity().query); }

}  // namespace

void AddIdentityFunctions(SessionFunctionTable* table) {
  table->insert({{"current_user", CurrentUser},
                 {"getpgusername", CurrentUser},
                 {"session_user", SessionUser},
                 {"system_user", SystemUser},
                 {"pg_get_userbyid", GetUserById},
                 {"current_database", CurrentDatabase},
                 {"current_schema", CurrentSchema},
                 {"current_schemas", CurrentSchemas},
                 {"version", Version},
                 {"current_setting", CurrentSetting},
                 {"set_config", SetConfig},
                 {"pg_char_to_encoding", CharToEncoding},
                 {"pg_client_encoding", ClientEncoding},
                 {"getdatabaseencoding", DatabaseEncoding},
                 {"pg_listening_channels", ListeningChannels},
                 {"pg_encoding_to_char", EncodingToChar},
                 {"current_query", CurrentQuery}});
}

}  // namespace helios::compute
