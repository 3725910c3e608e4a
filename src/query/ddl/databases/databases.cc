// ALTER and DROP DATABASE, settings of roles and databases.

#include "query/ddl/databases/databases.h"

#include <algorithm>
#include <memory>

#include "common/base/error_reasons.h"
#include "common/catalog/databases.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/ddl/replication/subscriptions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/access/role_limits.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/notices.h"
#include "query/session/session_parts.h"
#include "query/session/settings/session_settings.h"
#include "query/session/settings/setting_value.h"
#include "query/session/settings/stored_settings.h"
#include "query/session/transactions/prepared_transactions.h"

namespace helios::compute {

namespace {

// Changes the settings as SET or RESET says.
Status ChangeSettings(QueryRunner& runner, const ast::SetStatement& set, SettingMap* settings) {
  switch (set.set) {
    case ast::SetKind::kResetAll:
      // Those that the role may not change stay.
      std::erase_if(*settings, [&runner](const auto& setting) {
        return CheckForgottenSetting(runner.catalog(), setting.first).ok();
      });
      return Status::Ok();
    case ast::SetKind::kReset:
    case ast::SetKind::kDefault:
      if (settings->empty()) return Status::Ok();
      HELIOS_TRY(CheckForgottenSetting(runner.catalog(), set.name));
      settings->erase(set.name);
      return Status::Ok();
    case ast::SetKind::kValue:
    case ast::SetKind::kFromCurrent: {
      std::string value;
      if (set.set == ast::SetKind::kValue) {
        HELIOS_TRY(value, SettingValue(runner, set));
      } else {
        HELIOS_TRY(value, ShowSetting(runner.catalog(), set.name));
      }
      HELIOS_TRY(CheckKeptSetting(runner.catalog(), set.name, value));
      (*settings)[set.name] = std::move(value);
      return Status::Ok();
    }
    case ast::SetKind::kTransaction:
    case ast::SetKind::kSessionCharacteristics:
      break;
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("SET TRANSACTION is not supported as a default of a role or database");
}

Status RequireRoleSettings(SessionCatalog& catalog, const catalog::Role& role) {
  HELIOS_TRY(RefuseReserved(role, "Cannot alter reserved roles."));
  if (catalog.state().IsSuperuser()) return Status::Ok();
  if (role.superuser) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to alter superusers");
  }
  if (role.oid == catalog.role() || MayManageRole(catalog, role.oid)) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInsufficientPrivilege).Message("permission denied");
}

// For all other statements, the limits of a role are settings that cannot be changed.
Status ChangeRoleLimit(QueryRunner& runner, const ast::SetStatement& set, SettingMap* settings) {
  const std::string name = LowerSettingName(set.name);
  if (!runner.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to set parameter \"{}\"", name)
        .Detail("Only superusers change the limits of a role.");
  }
  if (set.set == ast::SetKind::kReset || set.set == ast::SetKind::kDefault) {
    settings->erase(name);
    return Status::Ok();
  }
  HELIOS_TRY(std::string value, set.set == ast::SetKind::kValue
                                    ? SettingValue(runner, set)
                                    : ShowSetting(runner.catalog(), name));
  HELIOS_TRY(runner.state().settings().Canonical(name, value));
  (*settings)[name] = std::move(value);
  return Status::Ok();
}

Status AlterRoleSettings(QueryRunner& runner, Oid role, const ast::SetStatement& set) {
  DdlEditor editor(runner.catalog());
  auto copy = editor.Copy<catalog::Role>(role);
  HELIOS_TRY(IsRoleLimit(set.name) ? ChangeRoleLimit(runner, set, &copy->settings)
                                   : ChangeSettings(runner, set, &copy->settings));
  if (set.set == ast::SetKind::kResetAll && runner.state().IsSuperuser()) {
    std::erase_if(copy->settings, [](const auto& setting) { return IsRoleLimit(setting.first); });
  }
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

// Those that a database's record holds, for whom `mark` says.
Status AlterDatabaseSettings(QueryRunner& runner, Oid database, std::string_view mark,
                             const ast::SetStatement& set) {
  DdlEditor editor(runner.catalog());
  auto copy = editor.Copy<catalog::Database>(database);
  SettingMap settings = SettingsFor(*copy, mark);
  HELIOS_TRY(ChangeSettings(runner, set, &settings));
  SetSettingsFor(copy.get(), mark, settings);
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

std::string DescribeUses(size_t session_count, size_t prepared_count) {
  if (session_count > 0 && prepared_count > 0) {
    return fmt::format(
        "There are {} other session(s) and {} prepared transaction(s) using the database.",
        session_count, prepared_count);
  }
  const size_t count = session_count + prepared_count;
  return fmt::format("There {} {} {}{} using the database.", count == 1 ? "is" : "are", count,
                     session_count > 0 ? "other session" : "prepared transaction",
                     count == 1 ? "" : "s");
}

// Those of the database's sessions that FORCE ends, beside the current one.
Status TerminateOthers(SessionCatalog& catalog, Oid database) {
  EngineCore& core = catalog.state().core();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  HELIOS_TRY(const size_t prepared_count, CountPreparedIn(core.storage, database));
  if (prepared_count > 0) {
    return Error(ErrorCode::kObjectInUse)
        .Message("database \"{}\" is being used by prepared transactions",
                 snapshot->FindDatabase(database)->name)
        .Detail("{}", DescribeUses(0, prepared_count));
  }
  HELIOS_TRY(const std::vector<Activity> sessions, ListActivities(core));
  for (const Activity& session : sessions) {
    if (session.database_oid != database || catalog.state().IsSuperuser()) continue;
    if (session.user.empty()) continue;  // The server's own: it analyses a table.
    if (RoleOrNobody(*snapshot, session.role).superuser) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("must be a superuser to terminate superuser process");
    }
    if (!EffectiveRoles(*snapshot, catalog.role()).contains(session.role) &&
        !HasPredefinedRole(*snapshot, catalog.role(), kPgSignalBackend)) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message(
              "must be a member of the role whose process is being terminated or member of "
              "pg_signal_backend");
    }
  }
  return TerminateSessionsIn(core, database, catalog.state().process_id());
}

Result<std::unique_ptr<DatabaseClaim>> ClaimForChange(SessionState& state, Oid database) {
  return state.core().coordinator->ClaimDatabase(database, DatabaseUses::Purpose::kChange,
                                                 state.canceled());
}

}  // namespace

Result<const catalog::Database*> FindDatabase(SessionCatalog& catalog, const std::string& name) {
  const catalog::Database* database = catalog.Current()->FindDatabase(name);
  if (database != nullptr) return database;
  return Error(ErrorCode::kInvalidCatalogName, ErrorReason::kUnknownDatabase)
      .Message("database \"{}\" does not exist", name);
}

Status RequireCreateDatabase(SessionCatalog& catalog, std::string_view message) {
  const catalog::Role& role = RoleOrNobody(*catalog.Current(), catalog.role());
  if (role.superuser || role.create_db) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege).Message("{}", message);
}

Status RequireNoOthers(SessionCatalog& catalog, DatabaseClaim& claim, Oid database,
                       const std::string& what) {
  const size_t own_count = database == catalog.state().database_oid() ? 1 : 0;
  HELIOS_TRY(const size_t count, claim.CountOthers(own_count, catalog.state().canceled()));
  HELIOS_TRY(const size_t prepared_count, CountPreparedIn(catalog.state().storage(), database));
  if (count == 0 && prepared_count == 0) return Status::Ok();
  return Error(ErrorCode::kObjectInUse)
      .Message("{} is being accessed by other users", what)
      .Detail("{}", DescribeUses(count, prepared_count));
}

Status RunAlterSetting(QueryRunner& runner, const ast::AlterSettingStatement& statement) {
  const auto& set = ast::As<ast::SetStatement>(*statement.set);
  Oid role = kInvalidOid;  // ALTER ROLE ALL, or ALTER DATABASE.
  if (statement.role != nullptr) {
    HELIOS_TRY(const catalog::Role* found, FindRoleByName(runner.catalog(), *statement.role));
    HELIOS_TRY(RequireRoleSettings(runner.catalog(), *found));
    role = found->oid;
  }
  if (!statement.database.empty()) {
    HELIOS_TRY(const catalog::Database* database,
               FindDatabase(runner.catalog(), statement.database));
    if (role != kInvalidOid)
      return AlterDatabaseSettings(runner, database->oid, ForRole(role), set);
    HELIOS_TRY(RequireOwner(runner.catalog(), *database));
    return AlterDatabaseSettings(runner, database->oid, "", set);
  }
  if (role != kInvalidOid) return AlterRoleSettings(runner, role, set);
  if (!runner.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to alter settings globally");
  }
  return AlterDatabaseSettings(runner, catalog::CommonRecord(*runner.catalog().Current())->oid,
                               kForAllRoles, set);
}

Status RunAlterSystem(QueryRunner& runner, const ast::AlterSystemStatement& statement) {
  const auto& set = ast::As<ast::SetStatement>(*statement.set);
  if (!runner.state().IsSuperuser())
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to set parameter \"{}\"", set.name);
  if (set.set == ast::SetKind::kValue) {
    HELIOS_TRY(const std::string value, SettingValue(runner, set));
    HELIOS_TRY(ServerSettings::Check(set.name, value));
  }
  return AlterDatabaseSettings(runner, catalog::CommonRecord(*runner.catalog().Current())->oid,
                               kForSystem, set);
}

Status RunAlterDatabase(SessionCatalog& catalog, const ast::AlterDatabaseStatement& statement) {
  const OptionList& options = statement.options;
  HELIOS_TRY(CheckDatabaseOptions(
      options, {"is_template", "allow_connections", "connection_limit", "tablespace"}));
  HELIOS_TRY(const int32_t limit, ReadConnectionLimit(options, -1));
  HELIOS_TRY(const catalog::Database* database, FindDatabase(catalog, statement.name));
  HELIOS_TRY(RequireOwner(catalog, *database));
  if (statement.refresh_collation) {
    catalog.state().SendNotice(Notice::Severity::kNotice, "00000", "version has not changed");
  }
  const ast::Option* tablespace = FindDatabaseOption(options, "tablespace");
  if (tablespace != nullptr) {
    if (database->oid == catalog.state().database_oid()) {
      return Error(ErrorCode::kObjectInUse)
          .Message("cannot change the tablespace of the currently open database");
    }
    HELIOS_TRY(CheckDatabaseTablespace(catalog, tablespace->text));
  }
  if (options.empty() || tablespace != nullptr) return Status::Ok();
  DdlEditor editor(catalog);
  auto copy = editor.Copy<catalog::Database>(database->oid);
  HELIOS_TRY(copy->is_template, ReadBooleanOption(options, "is_template", copy->is_template));
  HELIOS_TRY(copy->allows_connections,
             ReadBooleanOption(options, "allow_connections", copy->allows_connections));
  if (!copy->allows_connections && copy->oid == catalog.state().database_oid()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("cannot disallow connections for current database");
  }
  if (!copy->is_template && copy->oid == catalog::kTemplate0Database) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("database \"{}\" always is a template", copy->name);
  }
  if (FindDatabaseOption(options, "connection_limit") != nullptr) {
    SetConnectionLimit(copy.get(), limit);
  }
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

Status RenameDatabase(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  const std::string& name = statement.object.names.back();
  HELIOS_TRY(const catalog::Database* database, FindDatabase(catalog, name));
  const Oid oid = database->oid;
  HELIOS_TRY(RequireOwner(catalog, *database));
  HELIOS_TRY(RequireCreateDatabase(catalog, "permission denied to rename database"));
  if (catalog.Current()->FindDatabase(statement.new_name) != nullptr) {
    return Error(ErrorCode::kDuplicateDatabase, ErrorReason::kDuplicateDatabase)
        .Message("database \"{}\" already exists", statement.new_name);
  }
  if (oid == catalog.state().database_oid()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("current database cannot be renamed");
  }
  HELIOS_TRY(const std::unique_ptr<DatabaseClaim> claim, ClaimForChange(catalog.state(), oid));
  HELIOS_TRY(RequireNoOthers(catalog, *claim, oid, fmt::format("database \"{}\"", name)));
  DdlEditor editor(catalog);
  auto copy = editor.Copy<catalog::Database>(oid);
  copy->name = statement.new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

// The commit frees what is in the database together with its record (CatalogStore::Commit).
Status RunDropDatabase(SessionParts& session, const ast::DropDatabaseStatement& statement) {
  SessionCatalog& catalog = session.catalog();
  const catalog::Database* database = catalog.Current()->FindDatabase(statement.name);
  if (database == nullptr && statement.if_exists) {
    catalog.state().SendNotice(
        SkipNotice("00000", Error(ErrorCode::kInvalidCatalogName, ErrorReason::kNothingToDrop)
                                .Message("database \"{}\" does not exist", statement.name)));
    return Status::Ok();
  }
  HELIOS_TRY(database, FindDatabase(catalog, statement.name));
  const Oid oid = database->oid;
  HELIOS_TRY(RequireOwner(catalog, *database));
  if (database->is_template) {
    return Error(ErrorCode::kWrongObjectType).Message("cannot drop a template database");
  }
  if (oid == catalog.state().database_oid()) {
    return Error(ErrorCode::kObjectInUse).Message("cannot drop the currently open database");
  }
  HELIOS_TRY(RequireNoSubscriptions(catalog, oid));
  HELIOS_TRY(const std::unique_ptr<DatabaseClaim> claim, ClaimForChange(catalog.state(), oid));
  if (!statement.options.empty()) HELIOS_TRY(TerminateOthers(catalog, oid));  // FORCE
  HELIOS_TRY(RequireNoOthers(catalog, *claim, oid, fmt::format("database \"{}\"", statement.name)));
  // Another session may have dropped it while this one waited.
  HELIOS_TRY(FindDatabase(catalog, statement.name));
  DdlEditor editor(catalog);
  editor.Remove(oid);
  editor.Save();
  // Here, not at the end of the message: the claim ends with this statement.
  HELIOS_TRY(session.block().Commit());
  session.block().EnsureTransaction();
  ForgetCounts(catalog.state().core(), oid);
  return Status::Ok();
}

constinit const KindActions kDatabaseActions = {
    .kind = catalog::ObjectKind::kDatabase,
    .find = FindByName<catalog::ObjectKind::kDatabase>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kDatabase>,
    .rename = RenameDatabase,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
