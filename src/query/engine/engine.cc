#include "query/engine/engine.h"

#include "common/catalog/objects.h"
#include "common/types/datetime/epoch.h"
#include "query/ddl/schema_services.h"
#include "query/engine/analyze/statistics_refresher.h"
#include "query/engine/auto_sharder.h"
#include "query/engine/events/statement_events.h"
#include "query/engine/session_impl.h"
#include "query/engine/system_library.h"
#include "query/session/access/access_tokens.h"
#include "query/session/access/oracle_verifiers.h"
#include "query/session/access/password.h"
#include "query/session/access/privileges.h"
#include "query/session/changes/log_keeper.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/space_eraser.h"

namespace helios::compute {

namespace {

class EngineImpl : public Engine, public OracleVerifiers {
 public:
  explicit EngineImpl(const EngineOptions& options) : core_(options, OwnSchemaServices()) {}

  EngineCore& core() { return core_; }

  Status Load() {
    HELIOS_TRY(core_.catalog.Load(core_.options.first_password));
    HELIOS_TRY(core_.coordinator->Start());
    if (core_.options.has_remote_catalog) return Status::Ok();
    refresher_ = std::make_unique<StatisticsRefresher>(core_);
    if (core_.options.keeps_tables_in_data_groups) sharder_ = std::make_unique<AutoSharder>(core_);
    if (core_.options.library != nullptr) dialect_job_ = core_.options.library->StartJob(core_);
    log_keeper_ = std::make_unique<ChangeLogKeeper>(core_);
    if (core_.options.data_groups != nullptr) eraser_ = std::make_unique<SpaceEraser>(core_);
    return Status::Ok();
  }

  // As it is stored. Empty: there is none, or it has expired.
  std::string PasswordOf(std::string_view user) {
    const std::shared_ptr<const catalog::Snapshot> snapshot = Roles();
    const catalog::Role* role = snapshot->FindRole(user);
    // Infinity is the largest number.
    if (role == nullptr || role->valid_until_us.value_or(INT64_MAX) < NowUs()) return {};
    return role->password;
  }

  std::optional<sys::O5logonVerifier> FindOracleVerifier(std::string_view user) override {
    return ParseOracleVerifier(PasswordOf(user));
  }

  std::optional<ScramVerifier> FindScramVerifier(std::string_view user) override {
    return ParseScramVerifier(PasswordOf(user));
  }

  std::optional<std::string> FindTokenOwner(std::string_view token) override {
    const std::shared_ptr<const catalog::Snapshot> snapshot = Roles();
    const catalog::Role* role = FindRoleOfToken(*snapshot, token, NowUs());
    return role == nullptr ? std::nullopt : std::optional(role->name);
  }

  std::optional<Oid> FindLoginRole(std::string_view user) override {
    const std::shared_ptr<const catalog::Snapshot> snapshot = Roles();
    const catalog::Role* role = snapshot->FindRole(user);
    return role == nullptr || !role->can_login ? std::nullopt : std::optional(role->oid);
  }

  std::string FindRoleSetting(std::string_view user, std::string_view name) override {
    const std::shared_ptr<const catalog::Snapshot> snapshot = Roles();
    const catalog::Role* role = snapshot->FindRole(user);
    if (role == nullptr || !MayLogIn(*role, NowUs())) return {};
    const auto found = role->settings.find(std::string(name));
    return found == role->settings.end() ? std::string() : found->second;
  }

  bool IsMemberOf(std::string_view user, std::string_view group) override {
    const std::shared_ptr<const catalog::Snapshot> snapshot = Roles();
    const catalog::Role* member = snapshot->FindRole(user);
    const catalog::Role* role = snapshot->FindRole(group);
    return member != nullptr && role != nullptr &&
           compute::IsMemberOf(*snapshot, member->oid, role->oid);
  }

  Result<std::unique_ptr<Session>> OpenSession(const SessionOptions& options,
                                               SessionObserver& observer) override {
    if (const Status caught_up = core_.catalog.CatchUp(); !caught_up.ok()) {
      // Only after this code do clients try the next server.
      return Error(ErrorCode::kCannotConnectNow)
          .Message("the server is waiting for the metadata group")
          .Detail("{}", caught_up.info().message);
    }
    auto session = std::make_unique<SessionImpl>(core_, observer, options);
    Status opened = session->Open();
    if (opened.ok() && !options.authentication.empty()) opened = FireLoginTriggers(*session);
    if (!opened.ok()) {
      NoteRefusedLogin(options, opened);
      return opened;
    }
    return std::unique_ptr<Session>(std::move(session));
  }

  void NoteRefusedLogin(const SessionOptions& client, const Status& reason) override {
    AuditRefusedLogin(core_.options.audit, client, reason);
  }

  int32_t NewProcessId() override { return core_.sessions.Reserve(); }

  std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const Session& session) override {
    const Settings& settings = static_cast<const SessionImpl&>(session).state().settings();
    std::vector<std::pair<std::string, std::string>> reported;
    for (const SettingDefinition& definition : AllSettings()) {
      if (definition.report) {
        reported.emplace_back(definition.name, settings.Raw(definition.name));
      }
    }
    return reported;
  }

  void CancelSession(int32_t process_id, uint32_t secret_key) override {
    // The protocol has no answer to such a request.
    (void)CancelWithKey(core_, process_id, secret_key).ok();
  }

  uint32_t SecretKey(const Session& session) const override {
    return static_cast<const SessionImpl&>(session).state().secret_key();
  }

 private:
  // With what other compute nodes have changed. If nobody can tell, no session opens afterwards.
  std::shared_ptr<const catalog::Snapshot> Roles() const {
    static_cast<void>(core_.catalog.CatchUp().ok());
    return core_.catalog.Shared();
  }

  // As a timestamptz.
  int64_t NowUs() const { return core_.clock.UnixMicros() - kSqlEpochUnixMicros; }

  EngineCore core_;
  // These are null where the catalog is remote: the leader of group 0 has them.
  std::unique_ptr<ChangeLogKeeper> log_keeper_;
  std::unique_ptr<StatisticsRefresher> refresher_;
  std::unique_ptr<SpaceEraser> eraser_;  // Also null if all tables lie in one group.
  std::unique_ptr<AutoSharder> sharder_;
  std::unique_ptr<SystemLibrary::Job> dialect_job_;
};

}  // namespace

EngineCore& CoreOf(Engine& engine) { return static_cast<EngineImpl&>(engine).core(); }

Result<std::unique_ptr<Engine>> CreateEngine(EngineOptions options) {
  auto engine = std::make_unique<EngineImpl>(options);
  HELIOS_TRY(engine->Load());
  return std::unique_ptr<Engine>(std::move(engine));
}

}  // namespace helios::compute
