#include "query/session/monitoring/audit_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "common/catalog/partition_tree.h"
#include "query/session/access/privileges.h"
#include "query/session/monitoring/audit_log.h"
#include "query/session/monitoring/statement_run.h"
#include "query/session/session_state.h"
#include "query/session/statement_log.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/ast.h"
#include "query/sql/shape.h"

namespace helios::compute {
namespace {

using AuditFields = std::vector<sys::LogField>;

constexpr size_t kAuditedTextBytesMax = 8 << 10;
// Of names that a client sends before it has logged in.
constexpr size_t kAuditedNameBytesMax = 128;

constexpr catalog::PrivilegeMask MaskOf(catalog::Privilege privilege) {
  return static_cast<catalog::PrivilegeMask>(privilege);
}
constexpr catalog::PrivilegeMask kReadMask = MaskOf(catalog::Privilege::kSelect);
constexpr catalog::PrivilegeMask kWriteMask = MaskOf(catalog::Privilege::kInsert) |
                                              MaskOf(catalog::Privilege::kUpdate) |
                                              MaskOf(catalog::Privilege::kDelete);

// Null: there is none, or the session is the server's own.
AuditLog* AuditLogOf(SessionState& state) {
  return state.is_background() ? nullptr : state.core().options.audit;
}

AuditFields ClientFields(const SessionOptions& client) {
  constexpr size_t kFieldCountMax = 12;
  AuditFields fields;
  fields.reserve(kFieldCountMax);
  fields.emplace_back("user", std::string_view(client.user).substr(0, kAuditedNameBytesMax));
  fields.emplace_back("database",
                      std::string_view(client.database).substr(0, kAuditedNameBytesMax));
  fields.emplace_back("client", client.client_host.empty() ? std::string_view("local")
                                                           : std::string_view(client.client_host));
  return fields;
}

// A text that may hold a secret loses all its constants, and not its end: that may say SUPERUSER.
// A long one loses them too, so that filling does not push out what it does.
std::string AuditedText(std::string_view event, std::string_view text,
                        const sql::Quoting& quoting) {
  if (event != "role" && text.size() <= kAuditedTextBytesMax && !MayHoldSecret(text, quoting)) {
    return std::string(text);
  }
  return sql::ShapeOf(text, quoting, {.text_bytes_max = kAuditedTextBytesMax}).text;
}

// Writes an event of a session, unless the client's statement has had the same already: a function
// may read a table a million times.
Status WriteEvent(SessionState& state, std::string_view event, const AuditFields& own,
                  std::string_view text = {}) {
  StatementRun* const run = state.run();
  std::string key = fmt::format("{} {}", event, state.role());
  for (const sys::LogField& field : own) key.append(" ").append(field.value());
  if (run != nullptr && run->HasAudited(key)) return Status::Ok();
  AuditFields fields = ClientFields(state.options());
  fields.emplace_back("pid", state.process_id());
  const std::shared_ptr<const catalog::Snapshot> roles = state.core().catalog.Shared();
  const std::string& role = RoleOrNobody(*roles, state.role()).name;
  if (role != state.options().user) fields.emplace_back("role", role);
  fields.insert(fields.end(), own.begin(), own.end());
  if (run != nullptr) text = run->text();
  const sql::Quoting quoting = state.dialect().QuotingOf({state.policy().dialect_modes});
  if (!text.empty()) fields.emplace_back("statement", AuditedText(event, text, quoting));
  HELIOS_TRY(AuditLogOf(state)->Write(event, fields));
  if (run != nullptr) run->NoteAudited(std::move(key));
  return Status::Ok();
}

// Empty: the statement is none.
std::string_view EventOfUtility(const sql::ast::Statement& statement) {
  using Kind = sql::ast::StatementKind;
  switch (statement.kind) {
    case Kind::kCreateRole:
    case Kind::kAlterRole:
    case Kind::kDropRole:
    case Kind::kGrant:
    case Kind::kGrantRole:
    case Kind::kAlterDefaultPrivileges:
      return "role";
    case Kind::kAlterSetting:
      return sql::ast::As<sql::ast::AlterSettingStatement>(statement).role != nullptr ? "role"
                                                                                      : "ddl";
    case Kind::kRename:
      return sql::ast::As<sql::ast::RenameStatement>(statement).object_type ==
                     sql::ast::ObjectType::kRole
                 ? "role"
                 : "ddl";
    case Kind::kTruncate:
      return "ddl";
    // What these run is audited for itself.
    case Kind::kSeries:
    case Kind::kDerived:
    case Kind::kPrepare:
    case Kind::kExecute:
    case Kind::kExplain:
      return "";
    default:
      return ChangesSchema(statement) ? "ddl" : "";
  }
}

// Whom a statement about roles or rights changes, and what it gives or takes. The masked text of
// another dialect may name neither.
void AddSubjects(const sql::ast::Statement& statement, AuditFields* fields) {
  namespace ast = sql::ast;
  ast::NameList roles, objects;
  const auto add = [&roles](std::span<const ast::RoleName> names) {
    for (const ast::RoleName& name : names) {
      roles.push_back(name.role == ast::RoleKind::kNamed         ? name.name
                      : name.role == ast::RoleKind::kPublic      ? "PUBLIC"
                      : name.role == ast::RoleKind::kSessionUser ? "SESSION_USER"
                                                                 : "CURRENT_USER");
    }
  };
  if (const auto* create = ast::TryAs<ast::CreateRoleStatement>(&statement)) {
    roles = {create->name};
  } else if (const auto* alter = ast::TryAs<ast::AlterRoleStatement>(&statement)) {
    add({&alter->role, 1});
  } else if (const auto* drop = ast::TryAs<ast::DropRoleStatement>(&statement)) {
    add(drop->roles);
  } else if (const auto* member = ast::TryAs<ast::GrantRoleStatement>(&statement)) {
    add(member->grantees);
    objects = member->roles;
  } else if (const auto* grant = ast::TryAs<ast::GrantStatement>(&statement)) {
    add(grant->grantees);
    for (const ast::ObjectName& object : grant->objects)
      objects.push_back(fmt::to_string(fmt::join(object.names, ".")));
  } else if (const auto* later = ast::TryAs<ast::AlterDefaultPrivilegesStatement>(&statement)) {
    add(later->action->grantees);
    objects = later->schemas;
  }
  if (!roles.empty()) fields->emplace_back("grantee", fmt::to_string(fmt::join(roles, ", ")));
  if (!objects.empty()) fields->emplace_back("object", fmt::to_string(fmt::join(objects, ", ")));
}

// Finds what is granted to the audit role, or to a role that it is a member of. Rights of PUBLIC
// and of owners mark nothing.
class AuditMarks {
 public:
  AuditMarks(SessionState& state, const catalog::Snapshot& snapshot)
      : state_(state), snapshot_(snapshot), auditor_(FindAuditRole(state, snapshot)) {}
  bool has_any() const { return auditor_ != nullptr; }

  bool IsMarked(const std::optional<catalog::Acl>& acl, Oid owner,
                catalog::PrivilegeMask mask) const {
    return acl.has_value() && std::ranges::any_of(*acl, [&](const catalog::AclEntry& entry) {
             return (entry.privileges & mask) != 0 && entry.grantee != kInvalidOid &&
                    entry.grantee != owner &&
                    (entry.grantee == auditor_->oid ||
                     IsMemberOf(snapshot_, auditor_->oid, entry.grantee));
           });
  }

  // A mark on a partitioned table holds for its partitions, and the line names that table.
  // `columns`: as in sql::plan::PrivilegeNeed.
  Status NoteAccess(Oid oid, catalog::PrivilegeMask mask,
                    const std::vector<int16_t>& columns) const {
    const catalog::Table* const table = snapshot_.FindTable(oid);
    if (table == nullptr) return Status::Ok();
    const catalog::Table* marked = IsMarked(*table, mask, columns) ? table : nullptr;
    for (const catalog::Table* above : catalog::PartitionAncestors(snapshot_, *table)) {
      if (IsMarked(*above, mask, {})) marked = above;
    }
    if (marked == nullptr) return Status::Ok();
    const catalog::Object* const schema = snapshot_.Find(marked->schema);
    return WriteEvent(state_, mask == kReadMask ? "read" : "write",
                      {{"schema", schema == nullptr ? "" : schema->name}, {"table", marked->name}});
  }

 private:
  bool IsMarked(const catalog::Table& table, catalog::PrivilegeMask mask,
                const std::vector<int16_t>& columns) const {
    if (IsMarked(table.acl, table.owner, mask)) return true;
    const bool takes_any = columns.empty() || columns[0] <= 0;
    return std::ranges::any_of(table.columns, [&](const catalog::Column& column) {
      return IsMarked(column.acl, table.owner, mask) &&
             (takes_any || std::ranges::find(columns, column.number) != columns.end());
    });
  }

  SessionState& state_;
  const catalog::Snapshot& snapshot_;
  const catalog::Role* const auditor_;
};

bool HasLock(const sql::plan::Plan& plan, Oid table, hidb::TableLockMode mode) {
  return std::ranges::any_of(plan.locks, [table, mode](const sql::plan::TableLockNeed& lock) {
    return lock.object == table && lock.mode == mode;
  });
}

}  // namespace

const catalog::Role* FindAuditRole(SessionState& state, const catalog::Snapshot& snapshot) {
  const AuditLog* const log = AuditLogOf(state);
  return log == nullptr ? nullptr : snapshot.FindRole(log->options().role);
}

Status RequireAuditStays(SessionState& state, const catalog::Snapshot& snapshot, Oid role,
                         bool loses_name) {
  const catalog::Role* const auditor = FindAuditRole(state, snapshot);
  if (auditor == nullptr || !IsMemberOf(snapshot, auditor->oid, role)) return Status::Ok();
  if (state.IsSuperuser() && !(loses_name && role == auditor->oid)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied: the audit log depends on role \"{}\"",
               RoleOrNobody(snapshot, role).name)
      .Hint("The option --audit-role names the role whose grants mark tables.");
}

Status AuditLogin(SessionState& state) {
  if (AuditLogOf(state) == nullptr) return Status::Ok();
  const SessionOptions& client = state.options();
  return WriteEvent(state, "login",
                    {{"method", client.authentication},
                     {"tls", !client.encryption.version.empty()},
                     {"application", state.settings().run().application_name}});
}

void AuditRefusedLogin(AuditLog* log, const SessionOptions& client, const Status& reason) {
  if (log == nullptr) return;
  AuditFields fields = ClientFields(client);
  fields.emplace_back("sqlstate", SqlState(reason.code()));
  fields.emplace_back("reason",
                      std::string_view(reason.info().message).substr(0, 2 * kAuditedNameBytesMax));
  // The client is refused either way.
  static_cast<void>(log->Write("login_refused", fields).ok());
}

Status AuditUtility(SessionState& state, const PreparedStatement& prepared) {
  if (AuditLogOf(state) == nullptr) return Status::Ok();
  const std::string_view event = EventOfUtility(*prepared.statement);
  if (event.empty()) return Status::Ok();
  AuditFields fields = {{"command", StatementName(*prepared.statement)}};
  AddSubjects(*prepared.statement, &fields);
  // The client's text only calls the routine.
  if (const RoutineFrame* const routine = state.frames().routine()) {
    const sql::Quoting quoting =
        routine->dialect == nullptr ? sql::Quoting() : routine->dialect->QuotingOf(routine->modes);
    fields.emplace_back("inner_statement", AuditedText(event, prepared.text, quoting));
  }
  return WriteEvent(state, event, fields);
}

Status AuditCall(SessionState& state, std::string_view function) {
  if (AuditLogOf(state) == nullptr) return Status::Ok();
  static constexpr std::string_view kAudited[] = {"helios_archive_base",
                                                  "helios_backup",
                                                  "helios_create_token",
                                                  "helios_revoke_token",
                                                  "helios_rotate_key",
                                                  "lo_export",
                                                  "lo_import",
                                                  "pg_cancel_backend",
                                                  "pg_read_binary_file",
                                                  "pg_read_file",
                                                  "pg_reload_conf",
                                                  "pg_stat_statements_reset",
                                                  "pg_terminate_backend",
                                                  "pg_logical_slot_get_changes",
                                                  "pg_logical_slot_peek_changes",
                                                  "START_REPLICATION"};
  if (std::ranges::find(kAudited, function) == std::end(kAudited)) return Status::Ok();
  return WriteEvent(state, "call", {{"function", function}});
}

Status AuditFile(SessionState& state, std::string_view function, std::string_view path) {
  if (AuditLogOf(state) == nullptr) return Status::Ok();
  return WriteEvent(state, "call", {{"function", function}, {"file", path}});
}

// Privileges say which columns are used, and how. Locks tell a write from a row lock, and name the
// tables that are reached without a privilege: partitions, and those that foreign keys change.
Status AuditPlan(SessionState& state, const catalog::Snapshot& snapshot,
                 const sql::plan::Plan& plan) {
  using Mode = hidb::TableLockMode;
  const AuditMarks marks(state, snapshot);
  if (!marks.has_any()) return Status::Ok();
  for (const sql::plan::PrivilegeNeed& need : plan.privileges) {
    const catalog::PrivilegeMask mask = MaskOf(need.privilege);
    const bool checks_key = need.role != kInvalidOid && need.columns == std::vector<int16_t>{0} &&
                            !HasLock(plan, need.object, Mode::kAccessShare);
    const bool reads = mask == kReadMask && !checks_key;
    const bool writes = (mask & kWriteMask) != 0 && HasLock(plan, need.object, Mode::kRowExclusive);
    if (reads || writes) HELIOS_TRY(marks.NoteAccess(need.object, mask, need.columns));
  }
  for (const sql::plan::TableLockNeed& lock : plan.locks) {
    const auto table = static_cast<Oid>(lock.object);
    const bool writes = lock.mode == Mode::kRowExclusive;
    if (!writes && lock.mode != Mode::kAccessShare) continue;
    const catalog::PrivilegeMask mask = writes ? kWriteMask : kReadMask;
    const auto tells_of_it = [table, mask](const sql::plan::PrivilegeNeed& need) {
      return need.object == table && (MaskOf(need.privilege) & mask) != 0;
    };
    if (std::ranges::none_of(plan.privileges, tells_of_it))
      HELIOS_TRY(marks.NoteAccess(table, mask, {}));
  }
  return Status::Ok();
}

Status AuditLoad(SessionState& state, const catalog::Snapshot& snapshot,
                 const catalog::Table& table) {
  const AuditMarks marks(state, snapshot);
  if (!marks.has_any()) return Status::Ok();
  for (const catalog::Table* part : catalog::PartitionTree(snapshot, table)) {
    HELIOS_TRY(marks.NoteAccess(part->oid, MaskOf(catalog::Privilege::kInsert), {}));
  }
  return Status::Ok();
}

Status AuditLargeObject(SessionState& state, const catalog::Snapshot& snapshot,
                        const catalog::Object& object, bool writes) {
  const AuditMarks marks(state, snapshot);
  if (!marks.has_any()) return Status::Ok();
  // What is open for writing can be read, too.
  const bool is_write = writes && marks.IsMarked(object.acl, object.owner, kWriteMask);
  if (!is_write && !marks.IsMarked(object.acl, object.owner, kReadMask)) return Status::Ok();
  return WriteEvent(state, is_write ? "write" : "read", {{"large_object", object.oid}});
}

void AuditError(SessionState& state, const Status& error, std::string_view text) {
  if (!error.Is(ErrorCode::kInsufficientPrivilege) || AuditLogOf(state) == nullptr) return;
  // The statement has failed either way.
  static_cast<void>(WriteEvent(state, "denied", {{"reason", error.info().message}}, text).ok());
}

}  // namespace helios::compute
