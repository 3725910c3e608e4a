#include "query/engine/session_impl.h"

#include <algorithm>

#include "common/base/bounded_work.h"
#include "common/base/error_reasons.h"
#include "common/catalog/databases.h"
#include "common/sys/log.h"
#include "common/sys/net.h"
#include "query/engine/foreign/session_links.h"
#include "query/engine/replication_commands.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/system_library.h"
#include "query/session/access/account_hosts.h"
#include "query/session/access/privileges.h"
#include "query/session/acting_as.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/settings/connection_timeouts.h"
#include "query/session/settings/session_settings.h"
#include "query/session/settings/stored_settings.h"
#include "query/session/statement_log.h"

namespace helios::compute {

namespace {

// 28000 when there is no role of this name that may log in.
Result<const catalog::Role*> FindUser(const catalog::Snapshot& snapshot,
                                      const SessionOptions& options) {
  const std::string& name = options.user;
  const catalog::Role* user = snapshot.FindRole(name);
  if (user == nullptr || (options.role != kInvalidOid && user->oid != options.role)) {
    return Error(ErrorCode::kInvalidAuthorization).Message("role \"{}\" does not exist", name);
  }
  if (user->can_login) return user;
  return Error(ErrorCode::kInvalidAuthorization)
      .Message("role \"{}\" is not permitted to log in", name);
}

Status NoDatabase(const std::string& name) {
  return Error(ErrorCode::kInvalidCatalogName, ErrorReason::kUnknownDatabase)
      .Message("database \"{}\" does not exist", name);
}

// MySQL's 'app'@'localhost' is kept out of every port from other machines.
Status CheckHost(const catalog::Role& user, const std::string& host) {
  const std::string allowed = HostOfAccount(user);
  if (MatchesAccountHost(allowed, host)) return Status::Ok();
  return Error(ErrorCode::kInvalidAuthorization)
      .Message("role \"{}\" may only log in from {}", user.name,
               allowed == "localhost" ? "the server's own machine" : allowed);
}

// Whether the role may connect to the database now. Superusers always may, where anybody may.
Status CheckAccess(const catalog::Snapshot& snapshot, const catalog::Role& user,
                   const catalog::Database& database) {
  if (!database.allows_connections) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("database \"{}\" is not currently accepting connections", database.name);
  }
  if (user.superuser) return Status::Ok();
  if (!HasPrivilege(snapshot, user.oid, database,
                    static_cast<catalog::PrivilegeMask>(catalog::Privilege::kConnect))) {
    return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kPlaceDenied)
        .Message("permission denied for database \"{}\"", database.name)
        .Detail("User does not have CONNECT privilege.");
  }
  return Status::Ok();
}

Status CheckConnectionLimits(EngineCore& core, const catalog::Role& user,
                             const catalog::Database& database, int32_t replaced_process_id) {
  if (user.superuser) return Status::Ok();
  const int32_t database_limit = ConnectionLimitOf(database);
  if (user.connection_limit < 0 && database_limit < 0) return Status::Ok();
  HELIOS_TRY(std::vector<Activity> sessions, ListActivities(core));
  std::erase_if(sessions,
                [&](const Activity& session) { return session.process_id == replaced_process_id; });
  const auto there = std::ranges::count_if(sessions, [&database](const Activity& session) {
    return session.database_oid == database.oid && !session.user.empty();
  });
  if (database_limit >= 0 && there >= database_limit) {
    return Error(ErrorCode::kTooManyConnections)
        .Message("too many connections for database \"{}\"", database.name);
  }
  const auto count = std::ranges::count(sessions, user.oid, &Activity::role);
  if (user.connection_limit < 0 || count < user.connection_limit) return Status::Ok();
  return Error(ErrorCode::kTooManyConnections)
      .Message("too many connections for role \"{}\"", user.name);
}

// The later ones count more.
std::vector<std::pair<std::string, SettingMap>> DefaultsOfLogin(const catalog::Snapshot& snapshot,
                                                                const catalog::Role& user,
                                                                const catalog::Database& database) {
  return {{"all roles", SettingsFor(*catalog::CommonRecord(snapshot), kForAllRoles)},
          {database.name, SettingsFor(database)},
          {user.name, user.settings},
          {user.name, SettingsFor(database, ForRole(user.oid))}};
}

// What a role or database says for its sessions. A value that is not valid (any more) must not keep
// its users out.
void TakeDefaults(std::string_view owner, const SettingMap& values, Settings* settings) {
  for (const auto& [name, value] : values) {
    if (name == "session_authorization") continue;  // Whoever logs in is that user.
    const Status status = settings->SetDefault(name, value);
    if (status.ok()) continue;
    sys::Log(sys::LogLevel::kWarning, "a setting is left out",
             {{"of", owner}, {"setting", name}, {"reason", status.info().message}});
  }
}

}  // namespace

SessionImpl::SessionImpl(EngineCore& core, SessionObserver& observer, const SessionOptions& options)
    : SessionParts(core, observer, options, *this, *this, core.options.library->OpenTables(*this)),
      routines_(std::make_unique<RoutineRunner>(*this)),
      foreign_links_(std::make_unique<SessionLinks>(catalog_)) {
  state_.foreign_links() = foreign_links_.get();
}

SessionImpl::~SessionImpl() {
  LogDisconnection(state_);
  portals_.CloseAll();
  if (state_.has_txn()) block_.Rollback();
  state_.kept_table_locks().reset();
  state_.core().coordinator->UnlockSession(state_.process_id());
  catalog_.FreeTemporaryTables();
  state_.core().sessions.Remove(&state_);
  if (state_.database_oid() != kInvalidOid && !state_.is_background()) {
    state_.core().coordinator->LeaveDatabase(state_.database_oid());
  }
}

Result<std::shared_ptr<const catalog::Snapshot>> SessionImpl::EnterDatabase() {
  EngineCore& core = state_.core();
  const std::string& name = state_.options().database;
  const std::shared_ptr<const catalog::Snapshot> shared = core.catalog.Shared();
  const catalog::Database* database = shared->FindDatabase(name);
  if (database == nullptr) return NoDatabase(name);
  if (!state_.is_background()) HELIOS_TRY(core.coordinator->EnterDatabase(database->oid));
  state_.set_database(database->oid);
  // Whoever has kept sessions out may have dropped or renamed it.
  std::shared_ptr<const catalog::Snapshot> own = core.catalog.Current(database->oid);
  if (own == nullptr || own->FindDatabase(database->oid)->name != name) return NoDatabase(name);
  return own;
}

Status SessionImpl::Open() {
  EngineCore& core = state_.core();
  const SessionOptions& options = state_.options();
  HELIOS_TRY(FindUser(*core.catalog.Shared(), options));
  HELIOS_TRY(const std::shared_ptr<const catalog::Snapshot> snapshot, EnterDatabase());
  HELIOS_TRY(const catalog::Role* user, FindUser(*snapshot, options));
  const catalog::Database* database = snapshot->FindDatabase(state_.database_oid());
  HELIOS_TRY(CheckHost(*user, options.client_host));
  HELIOS_TRY(CheckAccess(*snapshot, *user, *database));
  HELIOS_TRY(CheckConnectionLimits(core, *user, *database, options.replaced_process_id));
  Settings& settings = state_.settings();
  if (options.dialect != nullptr) settings.set_is_of_other_dialect();
  core.options.settings->Override(SettingsFor(*catalog::CommonRecord(*snapshot), kForSystem));
  settings.FollowServer(*core.options.settings);
  if (!database->locale.empty()) {
    TakeDefaults(
        database->name,
        {{"lc_collate", LocaleOf(*database).collate}, {"lc_ctype", LocaleOf(*database).ctype}},
        &settings);
  }
  login_role_ = user->oid;
  login_defaults_ = DefaultsOfLogin(*snapshot, *user, *database);
  for (const auto& [owner, values] : login_defaults_) TakeDefaults(owner, values, &settings);
  state_.SetSessionRole(user->oid, false);
  HELIOS_TRY(TakeStartSettings(catalog_, *user, options.settings));
  const size_t reserved_count = user->superuser ? core.options.reserved_session_count : 0;
  HELIOS_TRY(core.sessions.Add(&state_, core.options.session_count_max + reserved_count,
                               options.process_id));
  // The sessions may have been told to end before this one was among them.
  HELIOS_TRY(core.coordinator->CheckLease());
  if (options.is_replication) {
    HELIOS_TRY(replication_, ReplicationCommands::Open(*this));
    // Subscribers choose the version of the replication protocol by it.
    settings.SetInternal("server_version", "15.8", false);
    settings.SetInternal("server_version_num", "150008", false);
  }
  HELIOS_TRY(AuditLogin(state_));
  if (!state_.is_background()) ++state_.counts().sessions;
  if (state_.storage().is_follower()) settings.SetInternal("in_hot_standby", "on", false);
  settings.TakeReportedChanges();
  state_.ShowActivity(user->oid);
  LogConnection(state_);
  return Status::Ok();
}

bool SessionImpl::IsLoginCurrent(const std::string& client_host) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = state_.core().catalog.Shared();
  const catalog::Role* const user = snapshot->FindRole(login_role_);
  const catalog::Database* const database = snapshot->FindDatabase(state_.database_oid());
  return user != nullptr && database != nullptr && user->can_login &&
         CheckHost(*user, client_host).ok() && CheckAccess(*snapshot, *user, *database).ok() &&
         DefaultsOfLogin(*snapshot, *user, *database) == login_defaults_;
}

Status SessionImpl::EnsureCurrent(const sql::ast::Statement* statement) {
  block_.EnsureTransaction();
  // Statements about transactions must run whatever others did.
  if (statement == nullptr || statement->kind == sql::ast::StatementKind::kTransaction) {
    return Status::Ok();
  }
  HELIOS_TRY(catalog_.CatchUp());
  return catalog_.Rebase();
}

Status SessionImpl::EnsureCurrentFor(const PreparedStatement& prepared) {
  // Where the result may change, it must do so before the client is told of its columns.
  if (prepared.plan == nullptr || state_.policy().results_may_change) {
    return EnsureCurrent(prepared.statement.get());
  }
  block_.EnsureTransaction();
  catalog_.DeferCatchUp();
  return catalog_.Rebase();
}

Status SessionImpl::Call(std::string_view function, std::span<const Vector* const> arguments,
                         size_t row, Vector* out, size_t out_row) {
  HELIOS_TRY(AuditCall(state_, function));
  return state_.core().options.library->Call(*this, function, arguments, row, out, out_row);
}

Status SessionImpl::CheckRoutine(Oid routine) { return routines_->Check(routine); }

Status SessionImpl::CallRoutine(expr::FunctionCall& call, std::span<const Vector* const> arguments,
                                size_t row, Vector* out, size_t out_row) {
  const UnboundedScope scope;  // It may run statements.
  return routines_->CallFunction(call, arguments, row, out, out_row);
}

Result<std::unique_ptr<expr::TableFunctionState>> SessionImpl::StartRoutine(
    const expr::TableFunction& function, expr::EvalContext& context,
    std::span<const Vector* const> arguments, size_t row, std::span<const SqlType> types) {
  const UnboundedScope scope;
  return routines_->StartSet(function, context, arguments, row, types);
}

bool SessionImpl::Fires(const catalog::Trigger& trigger) const { return routines_->Fires(trigger); }

Oid SessionImpl::QueueingRole() const {
  return text_format().is_version_18 ? state_.role() : kInvalidOid;
}

Result<Value> SessionImpl::Fire(const exec::TriggerCall& call) {
  std::optional<ActingAs> queuer;
  if (call.role != kInvalidOid && call.role != state_.role()) {
    if (catalog_.Current()->FindRole(call.role) == nullptr) {
      return Error(ErrorCode::kUndefinedObject).Message("invalid role OID: {}", call.role);
    }
    queuer.emplace(state_, call.role, ActingAs::Kind::kDefiner);
  }
  return routines_->FireTrigger(call);
}

Result<std::unique_ptr<exec::LentRights>> SessionImpl::ActAsOwner(Oid table_oid, uint8_t event) {
  struct OwnersRights : exec::LentRights {
    OwnersRights(SessionState& state, Oid owner) : acting(state, owner, ActingAs::Kind::kDefiner) {}
    const ActingAs acting;
  };
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
  const catalog::Table& table = *snapshot->FindTable(table_oid);
  const catalog::Privilege changes = event == catalog::Trigger::kDelete
                                         ? catalog::Privilege::kDelete
                                         : catalog::Privilege::kUpdate;
  const auto needed = static_cast<catalog::PrivilegeMask>(
      static_cast<catalog::PrivilegeMask>(changes) |
      static_cast<catalog::PrivilegeMask>(catalog::Privilege::kSelect));
  if (table.acl.has_value() && !HasPrivilege(*snapshot, table.owner, table, needed)) {
    return PermissionDenied(table);
  }
  return std::unique_ptr<exec::LentRights>(new OwnersRights(state_, table.owner));
}

void SessionImpl::LogError(const Status& error, std::string_view statement) {
  AuditError(state_, error, statement);
  compute::LogError(state_, error, statement);
}

std::vector<std::pair<std::string, std::string>> SessionImpl::TakeParameterChanges() {
  std::vector<std::pair<std::string, std::string>> changes;
  for (const std::string& name : state_.settings().TakeReportedChanges()) {
    changes.emplace_back(name, state_.settings().Raw(name));
  }
  return changes;
}

std::vector<Notification> SessionImpl::TakeNotifications() {
  if (block_.is_explicit()) return {};
  return state_.inbox().Take();
}

std::optional<Session::IdleLimit> SessionImpl::idle_limit() const {
  return IdleLimitOf(state_.settings(), block_.is_explicit());
}

}  // namespace helios::compute
