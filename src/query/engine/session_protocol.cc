// What clients ask for: whole texts, and statements that are prepared, bound and executed.

#include <algorithm>

#include "common/telemetry/tracer.h"
#include "common/types/text.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/engine/statements/handlers.h"
#include "query/engine/statements/parameters.h"
#include "query/engine/statements/statement_facts.h"
#include "query/engine/statements/utility_fields.h"
#include "query/session/access/role_share.h"
#include "query/session/access/schema_usage.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/monitoring/edge_comments.h"
#include "query/session/monitoring/statement_run.h"
#include "query/session/queries/fields.h"
#include "query/session/statement_log.h"
#include "query/session/statement_names.h"
#include "query/session/statement_timer.h"
#include "query/session/transactions/newest_catalog.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/ast/util.h"
#include "query/sql/long_names.h"

namespace helios::compute {

namespace {

struct OpenedText {
  std::unique_ptr<sql::StatementSource> statements;
  std::vector<std::string> cut_names;
  bool has_long_names = false;  // Then the catalog and a setting decide what it means.
};

Result<OpenedText> OpenClientText(SessionCatalog& catalog, std::string_view text,
                                  const sql::StatementSource::Visit& visit) {
  const SessionState& state = catalog.state();
  OpenedText opened;
  HELIOS_TRY(opened.statements, state.dialect().Open(text, state.modes(), visit));
  opened.cut_names = state.dialect().FindCutNames(text, state.modes());
  opened.has_long_names = !opened.cut_names.empty();
  if (opened.has_long_names &&
      (state.settings().Bool("long_names") || sql::UsesLongName(text, catalog.Glance()))) {
    HELIOS_TRY(opened.statements,
               state.dialect().Open(text, sql::kLongNames, [](const sql::ast::Statement&) {}));
    opened.cut_names.clear();
  }
  return opened;
}

// What a prepared statement takes, with what its last run has left: roughly so much, and its text
// several times over, in trees and constants.
constexpr size_t kStatementBytes = 12 << 10;
constexpr size_t kTextCopies = 4;

// Whether the session shows the statement's text when it is over: in pg_prepared_statements and
// pg_cursors.
bool KeepsText(const sql::ast::Statement& statement) {
  return statement.kind == sql::ast::StatementKind::kPrepare ||
         statement.kind == sql::ast::StatementKind::kDeclareCursor;
}

// FETCH and EXECUTE: the cursor or statement may have been made, or made anew, since they were
// prepared.
bool ReturnsRowsOfAnother(const sql::ast::Statement& statement) {
  return statement.kind == sql::ast::StatementKind::kFetch ||
         statement.kind == sql::ast::StatementKind::kExecute;
}

}  // namespace

// --- messages

Status SessionImpl::CheckRunnable(const sql::ast::Statement& statement) const {
  // The client may not have heard of its end yet. Nothing that it asks for is done, COMMIT least.
  if (state_.cancellation().ends_session()) {
    return Error(ErrorCode::kAdminShutdown)
        .Message("terminating connection due to administrator command");
  }
  if (!block_.has_failed()) return Status::Ok();
  if (const auto* transaction = sql::ast::TryAs<sql::ast::TransactionStatement>(&statement)) {
    switch (transaction->transaction) {
      case sql::ast::TransactionKind::kCommit:
      case sql::ast::TransactionKind::kRollback:
      case sql::ast::TransactionKind::kRollbackTo:
      case sql::ast::TransactionKind::kPrepare:  // It rolls back.
        return Status::Ok();
      default:
        break;
    }
  }
  return Error(ErrorCode::kInFailedSqlTransaction)
      .Message("current transaction is aborted, commands ignored until end of transaction block");
}

DefaultLimitsScope SessionImpl::BeginActivity(std::string_view text, ResultSink* sink) {
  catalog_.BeginStatement();
  state_.BeginStatement(text, sink);
  return DefaultLimitsScope(state_.work_limits());
}

Status SessionImpl::ExecuteSimple(std::string_view sql, ResultSink& sink) {
  const DefaultLimitsScope limits = BeginActivity(sql, &sink);
  StatementLog log(state_, statements_, sql);
  const std::string_view trace_parent = FindTraceParent(sql);
  const auto run = [&]() -> Status {
    if (std::optional<Portal> known = BindKnown(WithoutLastComment(sql))) {
      StatementTimer timer(state_);
      log.Begin(*known->prepared->statement);
      Status status = RunSimpleStatement(std::move(*known), {sql, trace_parent}, sink);
      // Somebody changed a table while the statement waited for it. Nothing has been done yet.
      if (!status.Is(ErrorCode::kStalePlan)) return status;
    }
    const auto begin = [&log](const sql::ast::Statement& each) { log.Begin(each); };
    // The first statement's time includes reading the text.
    std::optional<StatementTimer> timer(std::in_place, state_);
    HELIOS_TRY(const OpenedText text, OpenClientText(catalog_, sql, begin));
    sql::StatementSource& statements = *text.statements;
    for (const std::string& name : text.cut_names) {
      state_.SendNotice(
          Notice::Severity::kNotice, "42622",
          fmt::format("identifier \"{}\" will be truncated to \"{}\"", name, TruncateName(name)));
    }
    if (statements.AtEnd()) {
      HELIOS_TRY(sink.OnEmptyQuery());
      return Status::Ok();
    }
    while (!statements.AtEnd()) {
      // SET statement_timeout holds for the statements behind it; each has the whole time.
      if (!timer.has_value()) timer.emplace(state_);
      HELIOS_TRY(sql::RawStatement next, statements.Next());
      if (!state_.policy().takes_several_statements && !statements.AtEnd()) {
        HELIOS_TRY(const sql::RawStatement second, statements.Next());
        return Error(ErrorCode::kSyntaxError)
            .Message("several statements in one text are not allowed")
            .Position(second.location + 1);
      }
      if (!statements.AtEnd()) block_.set_has_several_statements(true);
      HELIOS_TRY(CheckRunnable(*next.statement));
      HELIOS_TRY(CheckNoParameters(*next.statement));
      HELIOS_TRY(EnsureCurrent(next.statement.get()));
      auto prepared = std::make_shared<PreparedStatement>();
      // The whole, since error positions count from its beginning; for each statement of a long
      // script it would take quadratic time.
      if (KeepsText(*next.statement)) prepared->text = sql;
      prepared->statement = std::move(next.statement);
      prepared->rules = &state_.rules();
      Portal portal;
      portal.prepared = std::move(prepared);
      HELIOS_TRY(RunSimpleStatement(std::move(portal),
                                    {next.text, trace_parent, statements.AtEnd()}, sink));
      timer.reset();
    }
    return Status::Ok();
  };
  Status status = state_.cancellation().Explain(run());
  if (!status.ok()) block_.FailStatement(status);
  block_.set_has_several_statements(false);
  // Also after an error that has undone its statement alone.
  if (block_.is_implicit()) {
    Status committed = block_.Commit();
    AuditError(state_, committed, sql);
    if (!committed.ok()) status = std::move(committed);
  }
  log.End(status);
  state_.EndStatement(block_.status());
  return status;
}

template <typename Run>
Status SessionImpl::RunUndoable(const sql::ast::Statement& statement, const Run& run) {
  // These change the transaction itself, not what a sub-transaction of it may do.
  const bool is_about_transaction = statement.kind == sql::ast::StatementKind::kTransaction ||
                                    statement.kind == sql::ast::StatementKind::kSet;
  // Each statement of the procedure is undone by itself.
  const bool is_call = statement.kind == sql::ast::StatementKind::kCall;
  // COMMIT and ROLLBACK never wait for a place: they free what others wait for.
  RoleShare* const share =
      statement.kind == sql::ast::StatementKind::kTransaction ? nullptr : state_.role_share();
  if (share != nullptr) {
    const bool holds_locks = state_.has_txn() && state_.txn().MayHoldUpOthers();
    HELIOS_TRY(share->places().Take({state_.process_id(), holds_locks}, state_.canceled()));
  }
  Status status;
  if (block_.UndoesStatements() && !is_about_transaction && !is_call) {
    SubTransaction part(state_, portals_);
    status = run();
    // EXECUTE may have run a COMMIT.
    if (!part.is_over()) status.ok() ? part.Release() : part.Undo();
  } else {
    status = run();
  }
  if (share != nullptr) share->places().Leave(state_.process_id());
  if (status.ok()) block_.NoteStatement(statement.kind);
  return status;
}

Result<uint64_t> SessionImpl::SendRows(Portal& portal, uint64_t max_rows, ResultSink& sink) {
  Result<uint64_t> rows = PumpRows(runner_, portal, max_rows,
                                   [&sink](const Chunk& chunk) { return sink.OnRows(chunk); });
  // What they are read from is about to be taken back.
  if (!rows.ok() && block_.UndoesStatements()) portal.rows.reset();
  return rows;
}

Status SessionImpl::RunSimpleStatement(Portal portal, const SimplePlace& place, ResultSink& sink) {
  StatementRun run(state_, *portal.prepared, place.text, place.trace_parent);
  state_.effects() = {};
  StatementFacts facts;
  const auto send = [&]() -> Status {
    const TraceSpan span(state_, "execute");
    HELIOS_TRY(StartPortal(portal, sink));
    if (portal.shown_fields().has_value()) HELIOS_TRY(sink.OnFields(*portal.shown_fields()));
    HELIOS_TRY(const uint64_t rows, SendRows(portal, 0, sink));
    facts = FactsOf(*portal.prepared->statement, portal, rows);
    return Status::Ok();
  };
  Status status = RunUndoable(*portal.prepared->statement, [&] {
    Status sent = send();
    // Their transaction goes on, ends, or takes back what they are read from.
    portal.rows.reset();
    return sent;
  });
  // As PostgreSQL, a single statement is committed before the client hears that it is done.
  if (status.ok() && (block_.EndsWithStatement() || (place.is_last && block_.is_implicit()))) {
    status = block_.Commit();
  }
  if (!status.ok()) status = state_.cancellation().Explain(std::move(status));
  run.End(status, status.ok() ? facts.affected_rows.value_or(facts.returned_rows) : 0);
  if (!status.ok()) return status;
  state_.FinishFacts(&facts);
  facts.more_follow = !place.is_last;
  return sink.OnComplete(facts);
}

Result<PreparedPtr> SessionImpl::Prepare(std::string_view sql,
                                         std::span<const Oid> parameter_types) {
  const DefaultLimitsScope limits = BeginActivity(sql, nullptr);
  StatementLog log(state_, statements_, sql);
  const StatementTimer timer(state_);
  Result<std::shared_ptr<PreparedStatement>> prepared = PrepareText(sql, parameter_types);
  const Status status =
      prepared.ok() ? Status::Ok() : state_.cancellation().Explain(std::move(prepared).status());
  AuditError(state_, status, sql);
  if (!status.ok()) block_.FailStatement();
  log.End(status);
  state_.EndStatement(block_.status());
  if (!status.ok()) return status;
  return PreparedPtr(std::move(*prepared));
}

Result<std::shared_ptr<PreparedStatement>> SessionImpl::PrepareText(std::string_view sql,
                                                                    std::span<const Oid> types) {
  // A trace makes each text another, but not its plan.
  const bool has_trace = !FindTraceParent(sql).empty();
  KnownStatements::Entry* const known =
      FindParsed(has_trace ? WithoutLastComment(sql) : sql, types);
  if (known != nullptr) {
    HELIOS_TRY(std::shared_ptr<PreparedStatement> again, PrepareAgain(known));
    if (again != nullptr && again->text != sql) again->text = sql;
    if (again != nullptr) return again;
  }
  // A reader, since the trees of a long script would take many times the room of its text.
  HELIOS_TRY(const OpenedText text,
             OpenClientText(catalog_, sql, [](const sql::ast::Statement&) {}));
  sql::StatementSource& statements = *text.statements;
  sql::ast::StatementPtr parsed;  // Null: an empty query.
  if (!statements.AtEnd()) {
    HELIOS_TRY(sql::RawStatement first, statements.Next());
    parsed = std::move(first.statement);
  }
  if (!statements.AtEnd()) {
    return Error(ErrorCode::kSyntaxError)
        .Message("cannot insert multiple commands into a prepared statement");
  }
  if (parsed != nullptr) HELIOS_TRY(CheckRunnable(*parsed));
  HELIOS_TRY(EnsureCurrent(parsed.get()));
  HELIOS_TRY(std::shared_ptr<PreparedStatement> prepared,
             MakePrepared(std::string(sql), std::move(parsed), types));
  if (known != nullptr) {
    known->is_rejected = text.has_long_names || !KnownStatements::IsWorthKeeping(*prepared);
    if (!known->is_rejected) known->prepared = prepared;
  }
  return prepared;
}

Result<PreparedPtr> SessionImpl::Prepare(sql::ast::StatementPtr statement, std::string text,
                                         std::span<const Oid> parameter_types) {
  const DefaultLimitsScope limits = BeginActivity(text, nullptr);
  StatementLog log(state_, statements_, text);
  const auto prepare = [&]() -> Result<PreparedPtr> {
    HELIOS_TRY(CheckRunnable(*statement));
    HELIOS_TRY(EnsureCurrent(statement.get()));
    HELIOS_TRY(std::shared_ptr<PreparedStatement> prepared,
               MakePrepared(text, std::move(statement), parameter_types));
    return PreparedPtr(std::move(prepared));
  };
  Result<PreparedPtr> prepared = prepare();
  if (!prepared.ok()) {
    prepared = state_.cancellation().Explain(std::move(prepared).status());
    AuditError(state_, prepared.status(), text);
    block_.FailStatement();
  }
  log.End(prepared.ok() ? Status::Ok() : prepared.status());
  state_.EndStatement(block_.status());
  return prepared;
}

const TextFormat& SessionImpl::ParameterFormat() {
  // After an error, the statement fails when it runs.
  if (catalog_.has_names_in_parameters()) static_cast<void>(state_.core().catalog.CatchUp().ok());
  catalog_.Lookup();
  return text_format();
}

Status SessionImpl::Bind(const PreparedPtr& handle, std::vector<Value> parameters,
                         PortalPtr* portal) {
  // Shared: a function that planning calls may deallocate it.
  const auto prepared = std::static_pointer_cast<PreparedStatement>(handle);
  const auto run = [&]() -> Status {
    if (prepared->statement != nullptr) HELIOS_TRY(CheckRunnable(*prepared->statement));
    if (parameters.size() != prepared->description.parameter_types.size()) {
      return Error(ErrorCode::kProtocolViolation)
          .Message("{} parameters are bound, but the prepared statement requires {}",
                   parameters.size(), prepared->description.parameter_types.size());
    }
    // The catalog may have moved on: what Describe and the result formats rest on must still hold.
    HELIOS_TRY(EnsureCurrentFor(*prepared));
    if (prepared->statement != nullptr && IsPlannable(*prepared->statement)) {
      HELIOS_TRY(runner_.EnsurePlan(*prepared, state_.policy().results_may_change));
    }
    Portal bound;
    bound.prepared = prepared;
    size_t bytes = sizeof(Portal);
    for (const Value& value : parameters) {
      const bool has_bytes = value.physical() == PhysicalType::kVarlen && !value.is_null();
      bytes += sizeof(Value) + (has_bytes ? value.bytes().size() : 0);
    }
    if (portals_.HoldsOther(portal->get()) || bytes > kUncountedPortalBytes) {
      bound.own_memory = MemoryReservation(&state_.memory());
      HELIOS_TRY(bound.own_memory.Resize(bytes));
    }
    bound.parameters = std::move(parameters);
    bound.is_as_described = true;
    if (prepared->statement != nullptr && ReturnsRowsOfAnother(*prepared->statement)) {
      HELIOS_TRY(auto fields, DescribeUtility(*this, *prepared->statement));
      bound.SetFields(std::move(fields));
    }
    bound.created_us = state_.NowMicros();
    bound.created_command = state_.txn().command() + 1;
    portals_.Hold(std::move(bound), portal);
    return Status::Ok();
  };
  Status status = run();
  if (!status.ok()) {
    LogError(status, prepared->text);
    block_.FailStatement();
  }
  return status;
}

const std::vector<FieldDescription>* SessionImpl::DescribePortal(const PortalHandle& portal) {
  const Portal& open = static_cast<const OpenPortal&>(portal).portal();
  return open.shown_fields().has_value() ? &*open.shown_fields() : nullptr;
}

Result<ExecuteOutcome> SessionImpl::Execute(PortalHandle& handle, int64_t max_rows,
                                            ResultSink& sink) {
  HELIOS_CHECK(handle.is_open());
  OpenPortal& open = static_cast<OpenPortal&>(handle);
  // The statement may close itself (DEALLOCATE), and its text is needed behind that.
  const std::shared_ptr<PreparedStatement> prepared = open.portal().prepared;
  const bool is_started = open.portal().started;
  const DefaultLimitsScope limits = BeginActivity(prepared->text, &sink);
  StatementTimer timer(state_);
  StatementLog log(state_, statements_, prepared->text);
  StatementRun run(state_, *prepared, prepared->text, FindTraceParent(prepared->text),
                   is_started ? std::optional(open.portal().run_us) : std::nullopt);
  traced_ = run.context();
  uint64_t row_count = 0;
  const auto execute = [&]() -> Result<ExecuteOutcome> {
    if (prepared->statement == nullptr) {
      HELIOS_TRY(sink.OnEmptyQuery());
      return ExecuteOutcome::kComplete;
    }
    HELIOS_TRY(CheckRunnable(*prepared->statement));
    if (!is_started) log.Begin(*prepared->statement);
    return RunPortal(open, static_cast<uint64_t>(max_rows < 0 ? 0 : max_rows), sink, &row_count);
  };
  Result<ExecuteOutcome> outcome = execute();
  const Status status =
      outcome.ok() ? Status::Ok() : state_.cancellation().Explain(outcome.status());
  const int64_t duration_us = run.End(status, row_count);
  if (!status.ok()) {
    outcome = status;
    block_.FailStatement(status);
  } else if (*outcome == ExecuteOutcome::kSuspended) {
    open.portal().run_us += duration_us;
  }
  log.End(status);
  state_.EndStatement(block_.status());
  return outcome;
}

Result<ExecuteOutcome> SessionImpl::RunPortal(OpenPortal& open, uint64_t max_rows, ResultSink& sink,
                                              uint64_t* row_count) {
  const sql::ast::Statement& statement = *open.portal().prepared->statement;
  StatementFacts facts;
  bool is_complete = false;
  const auto send = [&]() -> Status {
    const TraceSpan span(state_, "execute");
    Portal& portal = open.portal();
    if (!portal.started) {
      state_.effects() = {};
      HELIOS_TRY(EnsureCurrentFor(*portal.prepared));
      Portals::Starting starting(portals_, open);
      HELIOS_TRY(StartPortal(portal, sink));
      starting.PutBack();
    } else {
      catalog_.Lookup();
    }
    HELIOS_TRY(const uint64_t rows, SendRows(portal, max_rows, sink));
    is_complete = portal.finished;
    if (is_complete) facts = FactsOf(statement, portal, rows);
    // Of a statement that returns rows in parts, each part counts.
    *row_count = portal.sent_rows > rows ? rows : facts.affected_rows.value_or(rows);
    return Status::Ok();
  };
  block_.EnsureTransaction();
  HELIOS_TRY(RunUndoable(statement, send));
  if (!is_complete) return ExecuteOutcome::kSuspended;
  // Closes the portal.
  if (block_.EndsWithStatement()) HELIOS_TRY(block_.Commit());
  state_.FinishFacts(&facts);
  HELIOS_TRY(sink.OnComplete(facts));
  return ExecuteOutcome::kComplete;
}

Status SessionImpl::EndMessage(ResultSink& sink) {
  const std::optional<telemetry::SpanContext> traced = std::exchange(traced_, std::nullopt);
  if (!block_.is_implicit()) return Status::Ok();
  state_.set_sink(&sink);
  const sys::Clock& clock = state_.core().clock;
  const int64_t start_unix_us = traced.has_value() ? clock.UnixMicros() : 0;
  Status status = block_.Commit();
  if (traced.has_value()) {
    telemetry::Tracer& tracer = *state_.core().options.tracer;
    tracer.Add({{.context = tracer.ChildOf(*traced),
                 .parent_id = traced->span_id,
                 .name = "commit",
                 .has_failed = !status.ok(),
                 .start_unix_us = start_unix_us,
                 .end_unix_us = std::max(clock.UnixMicros(), start_unix_us)}});
  }
  if (!status.ok()) LogError(status, state_.GetActivity().query);
  state_.EndStatement(block_.status());
  return status;
}

// --- statements

Result<std::shared_ptr<PreparedStatement>> SessionImpl::MakePrepared(
    std::string text, sql::ast::StatementPtr statement, std::span<const Oid> types,
    bool is_cursor) {
  auto prepared = std::make_shared<PreparedStatement>();
  prepared->memory = MemoryReservation(&state_.memory());
  HELIOS_TRY(prepared->memory.Resize(kStatementBytes + kTextCopies * text.size()));
  prepared->text = std::move(text);
  prepared->statement = std::move(statement);
  prepared->rules = &state_.rules();
  prepared->declared_types.assign(types.begin(), types.end());
  prepared->is_cursor = is_cursor;
  if (prepared->statement != nullptr) HELIOS_TRY(DescribePrepared(*prepared));
  catalog_.NoteParameters(prepared->description.parameter_types);
  return prepared;
}

Status SessionImpl::DescribePrepared(PreparedStatement& prepared) {
  if (const auto* call = sql::ast::TryAs<sql::ast::CallStatement>(prepared.statement.get())) {
    HELIOS_TRY(prepared.description, DescribeCall(*this, *call, prepared.declared_types));
    return Status::Ok();
  }
  if (!IsPlannable(*prepared.statement)) {
    HELIOS_TRY(prepared.description.fields, DescribeUtility(*this, *prepared.statement));
    if (const sql::ast::Statement* query = QueryWithParameters(*prepared.statement)) {
      HELIOS_TRY(const QueryRunner::PlanPtr plan,
                 runner_.MakePlan(*query, prepared.declared_types));
      DescribeParameters(*plan, &prepared);
    }
    return Status::Ok();
  }
  HELIOS_TRY(runner_.EnsurePlan(prepared));
  const sql::plan::Plan& plan = *prepared.plan;
  // Names are looked up now, and the other rights asked for when it runs.
  HELIOS_TRY(CheckSchemas(catalog_, plan.privileges));
  DescribeParameters(plan, &prepared);
  if (plan.returns_rows) prepared.description.fields = FieldsOf(plan, &catalog_.Lookup());
  prepared.described = true;
  return Status::Ok();
}

Status SessionImpl::StartPortal(Portal& portal, ResultSink& sink) {
  if (state_.frames().routine() == nullptr) return StartStatement(portal, sink);
  const bool is_counted = state_.settings().run().tracks_nested;
  const int64_t start_unix_us = is_counted ? state_.core().clock.UnixMicros() : 0;
  Status status = StartStatement(portal, sink);
  if (!status.ok()) {
    AuditError(state_, status);  // The routine may catch it.
  } else if (is_counted) {
    portal.rows = CountNested(state_, *portal.prepared, start_unix_us, std::move(portal.rows));
  }
  return status;
}

Status SessionImpl::StartStatement(Portal& portal, ResultSink& sink) {
  portal.started = true;
  PreparedStatement& prepared = *portal.prepared;
  if (IsPlannable(*prepared.statement)) {
    HELIOS_TRY(portal.rows, runner_.Start(prepared, portal.parameters));
    if (prepared.plan->returns_rows && !portal.shown_fields().has_value()) {
      portal.SetFields(FieldsOf(*prepared.plan, &catalog_.Lookup()));
    }
    if (!prepared.plan->returns_rows) portal.finished = true;
    return Status::Ok();
  }
  if (prepared.statement->kind != sql::ast::StatementKind::kCall &&
      QueryWithParameters(*prepared.statement) == nullptr) {
    HELIOS_TRY(CheckNoParameters(*prepared.statement));
  }
  HELIOS_TRY(AuditUtility(state_, prepared));
  UtilityResult result;
  HELIOS_TRY(RunOnNewestCatalog(catalog_, portals_, *prepared.statement, [&]() -> Status {
    const bool outer = std::exchange(state_.runs_server_sql(), prepared.statement->is_of_server);
    Result<UtilityResult> done = RunUtility(*prepared.statement, portal, sink);
    state_.runs_server_sql() = outer;
    HELIOS_TRY(result, std::move(done));
    return Status::Ok();
  }));
  portal.facts = result.facts;
  if (result.fields.has_value() && !portal.shown_fields().has_value()) {
    portal.SetFields(std::move(result.fields));
  }
  portal.rows = std::move(result.rows);
  if (portal.rows == nullptr) {
    portal.finished = true;
  } else {
    // Those of a cursor that outlives its transaction are written with the types of today.
    catalog_.Lookup();
  }
  return Status::Ok();
}

}  // namespace helios::compute
