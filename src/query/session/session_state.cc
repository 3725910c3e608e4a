#include "query/session/session_state.h"

#include "common/catalog/objects.h"
#include "common/sys/randomness.h"
#include "common/types/datetime/epoch.h"
#include "query/session/access/role_share.h"
#include "query/session/statement_log.h"

namespace helios::compute {

namespace {

// More of a statement is not shown to others.
constexpr size_t kShownBytesMax = 1024;

// Whether client_min_messages, which is `level`, lets notices of this severity through.
bool IsWanted(Notice::Severity severity, std::string_view level) {
  switch (severity) {
    case Notice::Severity::kDebug:
      return level.starts_with("debug");
    case Notice::Severity::kLog:
      return level.starts_with("debug") || level == "log";
    case Notice::Severity::kInfo:
      return true;
    case Notice::Severity::kNotice:
      return level != "warning" && level != "error";
    case Notice::Severity::kWarning:
      return level != "error";
  }
  return true;
}

}  // namespace

SessionState::SessionState(EngineCore& core, SessionObserver& observer,
                           const SessionOptions& options)
    : core_(core),
      observer_(observer),
      options_(options),
      role_share_(core.role_shares.Join(core, options.user)),
      policy_(options.policy),
      dialect_(options.dialect == nullptr ? sql::PostgreSql() : *options.dialect),
      modes_{policy_.dialect_modes},
      memory_("session", 0, role_share_ == nullptr ? &core.memory : &role_share_->memory()),
      random_state_(sys::SecureRandom64()) {
  settings_.CountIn(role_share_ == nullptr ? &core.memory : &role_share_->memory());
  settings_.UseDataGroups(core.options.data_groups);
}

void SessionState::set_database(Oid database) {
  database_oid_ = database;
  counts_ = core_.databases.CountsOf(database);
}

const sql::binder::Rules& SessionState::rules() const {
  const RoutineFrame* const routine = frames_.routine();
  if (routine == nullptr) return dialect().rules(modes_);
  return routine->dialect == nullptr ? sql::binder::PostgreSqlRules()
                                     : routine->dialect->rules(routine->modes);
}

void SessionState::FinishFacts(StatementFacts* facts) {
  facts->unchanged_rows = effects_.unchanged_rows;
  facts->generated_id = effects_.generated_id;
  facts->given_id = effects_.given_id;
  facts->warning_count = effects_.warning_count;
  last_facts_ = *facts;
  ++facts_count_;
  if (facts->generated_id.has_value()) last_generated_id_ = *facts->generated_id;
}

void SessionState::set_identity(int32_t process_id, uint32_t secret_key) {
  process_id_ = process_id;
  secret_key_ = secret_key;
}

bool SessionState::IsSuperuser() const {
  const std::shared_ptr<const catalog::Snapshot> snapshot = core_.catalog.Shared();
  const catalog::Role* role = snapshot->FindRole(role_);
  return role != nullptr && role->superuser;
}

void SessionState::SetSessionRole(Oid role, bool local) {
  const Transaction::Roles before = roles();
  if (txn_ != nullptr && !txn_->role_change.has_value()) txn_->role_change = {before, before};
  session_role_ = role;
  const std::shared_ptr<const catalog::Snapshot> snapshot = core_.catalog.Shared();
  const catalog::Role* found = snapshot->FindRole(role);
  if (found != nullptr) settings_.SetInternal("session_authorization", found->name, local);
  settings_.SetInternal("role", "none", local);
  SetRole(role, local);
}

void SessionState::SetRole(Oid role, bool local) {
  const Transaction::Roles before = roles();
  if (txn_ != nullptr && !txn_->role_change.has_value()) txn_->role_change = {before, before};
  role_ = role;
  if (txn_ != nullptr && !local) txn_->role_change->lasting = roles();
  settings_.SetInternal("is_superuser", IsSuperuser() ? "on" : "off", local);
}

void SessionState::BeginStatement(std::string_view text, ResultSink* sink) {
  core_.statements.fetch_add(1, std::memory_order_relaxed);
  if (txn_ == nullptr) settings_.FollowServer(*core_.options.settings);
  statement_start_us_ = NowMicros();
  cancellation_.Begin();
  sink_ = sink;
  const RunSettings& run = settings_.run();
  const sys::MutexLock lock(mutex_);
  activity_.state = "active";
  activity_.query = run.track_activities ? text.substr(0, kShownBytesMax) : "";
  activity_.query_us = activity_.state_us = statement_start_us_ + kSqlEpochUnixMicros;
  activity_.application_name = run.application_name;
  if (activity_.transaction_us == 0) activity_.transaction_us = activity_.query_us;
}

void SessionState::EndStatement(TransactionStatus status) {
  cancellation_.End();
  sink_ = nullptr;
  const sys::MutexLock lock(mutex_);
  activity_.state_us = core_.clock.UnixMicros();
  activity_.progress.reset();
  if (cancellation_.is_in_program()) return;
  switch (status) {
    case TransactionStatus::kInTransaction:
      activity_.state = "idle in transaction";
      break;
    case TransactionStatus::kFailed:
      activity_.state = "idle in transaction (aborted)";
      break;
    case TransactionStatus::kIdle:
      activity_.state = "idle";
      activity_.transaction_us = 0;
  }
}

void SessionState::SendNotice(Notice::Severity severity, std::string sqlstate, std::string message,
                              std::string hint) {
  Notice notice;
  notice.severity = severity;
  notice.sqlstate = std::move(sqlstate);
  notice.info.message = std::move(message);
  notice.info.hint = std::move(hint);
  SendNotice(std::move(notice));
}

SessionState::NoticeScope::~NoticeScope() {
  state_.held_notices_ = outer_;
  for (Notice& notice : held_) state_.SendNotice(std::move(notice));
}

void SessionState::SendNotice(Notice notice) {
  if (held_notices_ != nullptr) {
    held_notices_->push_back(std::move(notice));
    return;
  }
  if (notice.severity == Notice::Severity::kWarning) ++effects_.warning_count;
  LogNotice(*this, notice);
  if (sink_ == nullptr || !IsWanted(notice.severity, settings_.Raw("client_min_messages"))) return;
  // A client that is gone shows at the next row or at the end.
  static_cast<void>(sink_->OnNotice(notice).ok());
}

int64_t SessionState::NowMicros() const { return core_.clock.UnixMicros() - kSqlEpochUnixMicros; }

void SessionState::Terminate(Status reason) {
  // In this order, the statement that is canceled finds the reason there.
  observer_.OnTerminate(std::move(reason));
  cancellation_.Terminate();
}

void SessionState::Notify(const std::vector<Notification>& notifications) {
  const Result<bool> has_added = inbox_.Add(notifications);
  if (!has_added.ok()) {
    Terminate(has_added.status());
  } else if (*has_added) {
    observer_.OnNotification();
  }
}

void SessionState::ShowActivity(Oid role) {
  const std::string& application_name = settings_.run().application_name;
  const sys::MutexLock lock(mutex_);
  activity_.process_id = process_id_;
  activity_.role = role;
  // No client logs in without a name: this tells the server's own sessions from those of users.
  activity_.user = is_background_ ? "" : options_.user;
  activity_.database_oid = database_oid_;
  activity_.database = options_.database;
  activity_.application_name = application_name;
  activity_.client_host = options_.client_host;
  activity_.client_port = options_.client_port;
  activity_.encryption = options_.encryption;
  activity_.start_us = activity_.state_us = core_.clock.UnixMicros();
  activity_.state = "idle";
}

void SessionState::ShowProgress(std::shared_ptr<const exec::Progress> progress) {
  const sys::MutexLock lock(mutex_);
  activity_.progress.swap(progress);
}

void SessionState::ShowSender(std::shared_ptr<const SenderProgress> sender) {
  const sys::MutexLock lock(mutex_);
  activity_.sender.swap(sender);
}

Activity SessionState::GetActivity() const {
  const sys::MutexLock lock(mutex_);
  return activity_;
}

}  // namespace helios::compute
