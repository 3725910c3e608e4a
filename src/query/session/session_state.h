#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/bounded_work.h"
#include "common/base/memory.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "query/session/cancellation.h"
#include "query/session/engine_core.h"
#include "query/session/frames.h"
#include "query/session/inbox.h"
#include "query/session/locks/kept_table_locks.h"
#include "query/session/session.h"
#include "query/session/settings/settings.h"
#include "query/session/transactions/transaction.h"
#include "query/session/user_variables.h"
#include "query/sql/dialect.h"

namespace helios::compute {

class ForeignLinks;
class SchemaEvents;
class StatementRun;

// What a dialect keeps in a session.
class DialectData {
 public:
  virtual ~DialectData() = default;
};

// What all parts of a session share: who it is, its settings, its transaction, and the statement
// that runs.
//
// Thread safety: cancellation(), inbox(), Terminate, Notify and GetActivity from any thread, all
// others from the session's own. Lifetime: outlives the session's parts; `core` and `observer`
// outlive it.
class SessionState {
 public:
  SessionState(EngineCore& core, SessionObserver& observer, const SessionOptions& options);

  EngineCore& core() { return core_; }
  hidb::StorageService& storage() { return core_.storage; }
  const SessionOptions& options() const { return options_; }
  const SessionPolicy& policy() const { return policy_; }
  void SetPolicy(const SessionPolicy& policy) {
    policy_ = policy;
    modes_ = {policy.dialect_modes};
  }
  // The database that the session works in, once it is open.
  Oid database_oid() const { return database_oid_; }
  void set_database(Oid database);
  // What is counted of its transactions.
  DatabaseCounts& counts() { return *counts_; }
  // The server's own sessions keep nobody from dropping or copying their database.
  bool is_background() const { return is_background_; }
  void set_is_background() { is_background_ = true; }
  Settings& settings() { return settings_; }
  const Settings& settings() const { return settings_; }
  // Who reads the client's text, and how. Whoever keeps something by its text has the modes in the
  // key.
  const sql::Dialect& dialect() const { return dialect_; }
  sql::Modes modes() const {
    const RoutineFrame* const routine = frames_.routine();
    return routine == nullptr || routine->dialect == nullptr ? modes_ : routine->modes;
  }
  void set_modes(sql::Modes modes) { modes_ = modes; }
  // What the text means that is being run: the client's own, or that of a routine.
  const sql::binder::Rules& rules() const;
  UserVariables& user_variables() { return user_variables_; }
  // Off: the foreign keys of tables that the current role owns are not looked after.
  bool& checks_foreign_keys() { return checks_foreign_keys_; }
  // Null until the dialect needs it.
  std::unique_ptr<DialectData>& dialect_data() { return dialect_data_; }
  std::optional<KeptTableLocks>& kept_table_locks() { return kept_table_locks_; }
  // Counts what the session holds.
  MemoryTracker& memory() { return memory_; }
  // Of the role that has logged in, whatever the session becomes later. Null: it has no limits.
  RoleShare* role_share() { return role_share_.get(); }
  Inbox& inbox() { return inbox_; }
  // Its connections to foreign servers; null: it can have none. Not owned.
  ForeignLinks*& foreign_links() { return foreign_links_; }
  // What random() counts on from.
  std::atomic<uint64_t>& random_state() { return random_state_; }

  // --- who the session is
  int32_t process_id() const { return process_id_; }
  uint32_t secret_key() const { return secret_key_; }
  // For storage: names the session, and keeps its locks on tables apart from those of sessions in
  // other databases, where the same OID may name another table.
  uint64_t lock_owner() const { return LockOwner(process_id_, database_oid_); }
  static uint64_t LockOwner(int32_t process_id, Oid database) {
    return uint64_t{database} << 32 | static_cast<uint32_t>(process_id);
  }
  void set_identity(int32_t process_id, uint32_t secret_key);
  // As whom statements run, and who may become whom (SET ROLE, SET SESSION AUTHORIZATION).
  Oid role() const { return role_; }
  Oid session_role() const { return session_role_; }
  bool IsSuperuser() const;
  // `local`: until the transaction ends. A rollback brings the former roles back in any case.
  void SetRole(Oid role, bool local);
  void SetSessionRole(Oid role, bool local);
  Transaction::Roles roles() const { return {session_role_, role_}; }
  void RestoreRoles(Transaction::Roles roles) { std::tie(session_role_, role_) = roles; }
  // What is closed to the statements that run now, since somebody else may have written them. Only
  // ActingAs changes it.
  struct Bounds {
    // Nobody becomes another role (PostgreSQL: "security-definer function").
    bool keeps_role = false;
    // Nothing stays behind in the session (PostgreSQL: "security-restricted operation").
    bool keeps_session = false;
    // Checks of statements outside of routines may wait all the same: they run before this ends.
    bool settles_checks = false;
  };
  Bounds bounds() const { return bounds_; }
  void set_bounds(Bounds bounds) { bounds_ = bounds; }

  // --- the transaction; TransactionBlock begins and ends it
  bool has_txn() const { return txn_ != nullptr; }
  // Requires: has_txn().
  Transaction& txn() { return *txn_; }
  void set_txn(std::unique_ptr<Transaction> txn) { txn_ = std::move(txn); }

  // --- the running statement
  // Until EndStatement, notices go to `sink`; null: nowhere.
  void BeginStatement(std::string_view text, ResultSink* sink);
  void set_sink(ResultSink* sink) { sink_ = sink; }
  void EndStatement(TransactionStatus status);
  // What happens while it runs and its client may be told of (StatementFacts).
  struct Effects {
    uint64_t unchanged_rows = 0;
    std::optional<int64_t> generated_id, given_id;
    uint32_t warning_count = 0;
  };
  Effects& effects() { return effects_; }
  // Whether what runs now has effects of its own. What PostgreSQL's routines do on the way is not
  // what the client's statement does.
  bool notes_effects() const {
    return frames_.routine() == nullptr || frames_.routine()->dialect != nullptr;
  }
  // Adds the effects to the facts of a statement that has come through, and keeps these.
  void FinishFacts(StatementFacts* facts);
  // Of the client's last statement that came through.
  const StatementFacts& last_facts() const { return last_facts_; }
  uint64_t facts_count() const { return facts_count_; }  // Of all such statements.
  // The first number that a statement took from an identity column, of the last one that did.
  int64_t& last_generated_id() { return last_generated_id_; }
  // The statements and routines that are under way inside it.
  Frames& frames() { return frames_; }
  // It is not planned, and has ast::Statement::is_of_server.
  bool& runs_server_sql() { return runs_server_sql_; }
  // What event triggers may ask about the innermost statement that has some; null: none has.
  SchemaEvents* events() const { return events_; }
  // Returns what was there.
  SchemaEvents* SetEvents(SchemaEvents* events) { return std::exchange(events_, events); }
  // The client's statement that runs; null: none does. Only StatementRun changes it.
  StatementRun* run() const { return run_; }
  void set_run(StatementRun* run) { run_ = run; }
  int64_t statement_start_us() const { return statement_start_us_; }  // As NowMicros.
  Cancellation& cancellation() { return cancellation_; }
  const Cancellation& cancellation() const { return cancellation_; }
  const std::atomic<bool>& canceled() const { return cancellation_.flag(); }
  WorkLimits work_limits() { return {&canceled(), &memory_}; }
  // To the client, if it wants notices of this severity, and to the server's log.
  void SendNotice(Notice::Severity severity, std::string sqlstate, std::string message,
                  std::string hint = "");
  void SendNotice(Notice notice);
  // While one lives, notices wait: for a statement that may be taken back and run again.
  class NoticeScope {
   public:
    explicit NoticeScope(SessionState& state)
        : state_(state), outer_(std::exchange(state.held_notices_, &held_)) {}
    // Sends what there is.
    ~NoticeScope();
    NoticeScope(const NoticeScope&) = delete;
    void Forget() { held_.clear(); }

   private:
    SessionState& state_;
    std::vector<Notice> held_;
    std::vector<Notice>* outer_;
  };

  int64_t NowMicros() const;  // Since 2000-01-01 UTC.
  // Ends the running statement, and then the connection, with this error.
  void Terminate(Status reason);
  // Notifications of other sessions, or of this one.
  void Notify(const std::vector<Notification>& notifications);
  // The session has begun: shows it to others as `role`.
  void ShowActivity(Oid role);
  // Others see how far this plan has come, until the next call or EndStatement. Null: none runs.
  void ShowProgress(std::shared_ptr<const exec::Progress> progress);
  // Others see the session as a replication connection.
  void ShowSender(std::shared_ptr<const SenderProgress> sender);
  Activity GetActivity() const;

 private:
  EngineCore& core_;
  SessionObserver& observer_;
  const SessionOptions options_;
  const std::shared_ptr<RoleShare> role_share_;  // Shared with the role's other sessions.
  SessionPolicy policy_;
  Settings settings_;
  const sql::Dialect& dialect_;
  sql::Modes modes_;
  MemoryTracker memory_;
  Inbox inbox_{&memory_};
  UserVariables user_variables_{&memory_};
  bool checks_foreign_keys_ = true;
  std::atomic<uint64_t> random_state_;
  Oid database_oid_ = kInvalidOid;
  std::shared_ptr<DatabaseCounts> counts_;  // Shared with the other sessions of the database.
  bool is_background_ = false;
  int32_t process_id_ = 0;
  uint32_t secret_key_ = 0;
  Oid session_role_ = kInvalidOid;
  Oid role_ = kInvalidOid;
  Bounds bounds_;

  std::unique_ptr<Transaction> txn_;  // Null between transactions.
  std::unique_ptr<DialectData> dialect_data_;
  std::optional<KeptTableLocks> kept_table_locks_;
  ForeignLinks* foreign_links_ = nullptr;

  Cancellation cancellation_;
  int64_t statement_start_us_ = 0;
  ResultSink* sink_ = nullptr;
  std::vector<Notice>* held_notices_ = nullptr;  // Null: they go out at once.
  Effects effects_;
  StatementFacts last_facts_;
  uint64_t facts_count_ = 0;
  int64_t last_generated_id_ = 0;
  Frames frames_;
  bool runs_server_sql_ = false;
  SchemaEvents* events_ = nullptr;
  StatementRun* run_ = nullptr;

  mutable sys::Mutex mutex_;
  Activity activity_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::compute
