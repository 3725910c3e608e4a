#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/expr/routine_call.h"
#include "common/telemetry/span.h"
#include "query/engine/known_statements.h"
#include "query/session/deferred_definitions.h"
#include "query/session/queries/fields.h"
#include "query/session/session.h"
#include "query/session/session_parts.h"

namespace helios::compute {

class RoutineRunner;
class ReplicationCommands;

// The session behind every protocol: takes the statements of a client, and owns the parts that do
// the work.
class SessionImpl : public Session,
                    public expr::RoutineServices,
                    public exec::TriggerRunner,
                    public SessionParts {
 public:
  SessionImpl(EngineCore& core, SessionObserver& observer, const SessionOptions& options);
  ~SessionImpl() override;
  // Applies the start-up settings, checks user and database.
  Status Open();

  // --- Session
  Status ExecuteSimple(std::string_view sql, ResultSink& sink) override;
  Status ExecuteReplication(std::string_view text, ResultSink& sink,
                            ReplicationClient& client) override;
  Result<PreparedPtr> Prepare(std::string_view sql, std::span<const Oid> parameter_types) override;
  Result<PreparedPtr> Prepare(sql::ast::StatementPtr statement, std::string text,
                              std::span<const Oid> parameter_types) override;
  Status Bind(const PreparedPtr& prepared, std::vector<Value> parameters,
              PortalPtr* portal) override;
  const std::vector<FieldDescription>* DescribePortal(const PortalHandle& portal) override;
  std::optional<FieldOrigin> FindOrigin(const FieldDescription& field) override {
    return OriginOf(*catalog_.Current(), field);
  }
  Result<ExecuteOutcome> Execute(PortalHandle& portal, int64_t max_rows, ResultSink& sink) override;
  Status EndMessage(ResultSink& sink) override;
  Status NameStatement(std::string_view name, PreparedPtr prepared) override;
  PreparedPtr FindStatement(std::string_view name) override;
  void ForgetStatement(std::string_view name) override;
  Status NamePortal(std::string_view name, PortalPtr portal) override;
  PortalHandle* FindPortal(std::string_view name) override { return portals_.FindOpen(name); }
  void ClosePortal(std::string_view name) override { portals_.Close(name); }
  void AbortStatement() override { block_.FailStatement(); }
  void SetPolicy(const SessionPolicy& policy) override { state_.SetPolicy(policy); }
  std::string GetSetting(std::string_view name) const override {
    return state_.settings().Raw(name);
  }
  TransactionStatus transaction_status() const override { return block_.status(); }
  const TextFormat& text_format() const override { return state_.settings().text_format(); }
  const TextFormat& ParameterFormat() override;
  std::vector<std::pair<std::string, std::string>> TakeParameterChanges() override;
  std::vector<Notification> TakeNotifications() override;
  std::optional<IdleLimit> idle_limit() const override;
  const sys::KeepaliveOptions& keepalive() const override { return state_.settings().keepalive(); }
  void LogError(const Status& error, std::string_view statement) override;
  void Cancel() override { state_.cancellation().Cancel(); }
  int32_t process_id() const override { return state_.process_id(); }

  Oid login_role() const override { return login_role_; }
  bool IsLoginCurrent(const std::string& client_host) override;

  // --- expr::SessionServices
  Status Call(std::string_view function, std::span<const Vector* const> arguments, size_t row,
              Vector* out, size_t out_row) override;

  // --- expr::RoutineServices
  Status CallRoutine(expr::FunctionCall& call, std::span<const Vector* const> arguments, size_t row,
                     Vector* out, size_t out_row) override;
  Result<std::unique_ptr<expr::TableFunctionState>> StartRoutine(
      const expr::TableFunction& function, expr::EvalContext& context,
      std::span<const Vector* const> arguments, size_t row,
      std::span<const SqlType> types) override;

  // --- exec::TriggerRunner
  bool Fires(const catalog::Trigger& trigger) const override;
  bool SkipsForeignKeys(Oid table) override { return catalog_.SkipsForeignKeys(table); }
  Result<Value> Fire(const exec::TriggerCall& call) override;
  Oid QueueingRole() const override;
  Result<std::unique_ptr<exec::LentRights>> ActAsOwner(Oid table, uint8_t event) override;

  // --- what the statement handlers work with, beside the parts
  RoutineRunner& routines() { return *routines_; }
  DeferredDefinitions& deferred_definitions() { return deferred_definitions_; }

  // A statement with what clients are told of it. `types`: of its parameters, as declared.
  Result<std::shared_ptr<PreparedStatement>> MakePrepared(std::string text,
                                                          sql::ast::StatementPtr statement,
                                                          std::span<const Oid> types,
                                                          bool is_cursor = false);
  // Gives it a name for EXECUTE. 42P05. `from_sql`: PREPARE does so.
  Status AddName(std::string_view name, std::shared_ptr<PreparedStatement> prepared, bool from_sql);

  // --- SessionParts
  Status StartPortal(Portal& portal, ResultSink& sink) override;
  Status CheckRoutine(Oid routine) override;

 private:
  // One small portal is not worth counting.
  static constexpr size_t kUncountedPortalBytes = 4 << 10;

  Result<UtilityResult> RunUtility(const sql::ast::Statement& statement, Portal& portal,
                                   ResultSink& sink);
  // Runs a client's statement; where the dialect says so, an error undoes what that has done, and
  // no more.
  template <typename Run>
  Status RunUndoable(const sql::ast::Statement& statement, const Run& run);
  // As PumpRows, to the client.
  Result<uint64_t> SendRows(Portal& portal, uint64_t max_rows, ResultSink& sink);
  // Where a statement of a simple query stands.
  struct SimplePlace {
    std::string_view text;          // Its own.
    std::string_view trace_parent;  // Of the whole query; may be empty.
    bool is_last = true;
  };
  Status RunSimpleStatement(Portal portal, const SimplePlace& place, ResultSink& sink);
  // Runs a portal, or goes on with it. `row_count`: returned or changed in this call.
  Result<ExecuteOutcome> RunPortal(OpenPortal& open, uint64_t max_rows, ResultSink& sink,
                                   uint64_t* row_count);
  Status StartStatement(Portal& portal, ResultSink& sink);
  std::optional<Portal> BindKnown(std::string_view sql);
  std::optional<Portal> BindTransactionStatement(std::string_view sql);
  std::shared_ptr<PreparedStatement> PrepareKnown(const std::string& text,
                                                  std::span<const Oid> types);
  KnownStatements::Entry* FindParsed(std::string_view sql, std::span<const Oid> types);
  Result<std::shared_ptr<PreparedStatement>> PrepareAgain(KnownStatements::Entry* entry);
  Result<std::shared_ptr<PreparedStatement>> PrepareText(std::string_view sql,
                                                         std::span<const Oid> types);
  Status CheckRunnable(const sql::ast::Statement& statement) const;
  Status DescribePrepared(PreparedStatement& prepared);
  // Before a statement is planned or run: sees to a transaction whose catalog is up to date.
  // `statement` null: an empty query.
  Status EnsureCurrent(const sql::ast::Statement* statement);
  // The same. If it has a plan, news of other compute nodes may wait until that is locked.
  Status EnsureCurrentFor(const PreparedStatement& prepared);
  // While the result lives, parsing and planning have the session's limits.
  DefaultLimitsScope BeginActivity(std::string_view text, ResultSink* sink);
  // The catalog of the database that the client named, in which the session works from here on.
  // 3D000.
  Result<std::shared_ptr<const catalog::Snapshot>> EnterDatabase();

  Oid login_role_ = kInvalidOid;
  // The settings of role and database at the login, each with the name of whom they are for.
  std::vector<std::pair<std::string, std::map<std::string, std::string>>> login_defaults_;
  KnownStatements known_;   // Of simple queries.
  KnownStatements parsed_;  // Of texts that are prepared, with the types that clients declare.
  std::unique_ptr<RoutineRunner> routines_;
  std::unique_ptr<ForeignLinks> foreign_links_;
  DeferredDefinitions deferred_definitions_{&state_.memory()};
  // Null unless this is a replication connection. Shared with nobody; its type is not known here.
  std::shared_ptr<ReplicationCommands> replication_;
  // The last statement of this message, if it is traced: the commit at the end belongs to it.
  std::optional<telemetry::SpanContext> traced_;
};

}  // namespace helios::compute
