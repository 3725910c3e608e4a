#include "query/session/queries/query_runner.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/bounded_work.h"
#include "common/base/canceled.h"
#include "common/catalog/trigger.h"
#include "query/session/access/role_share.h"
#include "query/session/changes/change_writer.h"
#include "query/session/foreign_links.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/monitoring/statement_run.h"
#include "query/session/queries/query_thread.h"
#include "query/session/queries/read_snapshot.h"
#include "query/session/queries/shown_progress.h"
#include "query/session/snapshot_catalog.h"
#include "query/session/statement_names.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

// How often a statement is run again because rows changed under it. Each time it keeps the locks it
// has, so it only fails to end when others keep adding rows in its way.
constexpr int kRunsMax = 1000;
// work_mem, if nobody has set it.
constexpr size_t kStepBytesDefault = size_t{256} << 20;
// The share of free memory that a step of a query may then use.
constexpr size_t kFreeShare = 8;

// What a sort, join or aggregate may keep in memory.
size_t StepMemoryBytes(const MemoryTracker& all, const RunSettings& run) {
  if (run.operator_memory_bytes != kStepBytesDefault) return run.operator_memory_bytes;
  const size_t free = all.limit_bytes() - std::min(all.limit_bytes(), all.used_bytes());
  return std::max(kStepBytesDefault, free / kFreeShare);
}

// Rows of a running execution.
class ExecutionSource : public RowSource {
 public:
  // `frame`: that of its statement, which reads on at its snapshot while others take newer ones.
  // `progress`: what the execution counts in; may be null.
  ExecutionSource(SessionState& state, StatementFrame frame, QueryThread thread,
                  std::shared_ptr<exec::Progress> progress,
                  std::unique_ptr<exec::Execution> execution)
      : state_(state),
        frame_(std::move(frame)),
        thread_(thread),
        progress_(std::move(progress)),
        execution_(std::move(execution)) {}
  Status Next(Chunk* out) override {
    // Cursors take turns, so each call says anew what runs.
    const bool is_shown = progress_ != nullptr && IsOutermost(state_.frames());
    if (is_shown) state_.ShowProgress(progress_);
    const Frames::StatementScope running(state_.frames(), frame_);
    Status status = thread_.Next(*execution_, out);
    if (is_shown && execution_->is_finished()) state_.ShowProgress(nullptr);
    return status;
  }
  uint64_t affected_rows() const override { return execution_->affected_rows(); }
  std::shared_ptr<MemoryTracker> memory() const override { return execution_->memory(); }

 private:
  SessionState& state_;
  StatementFrame frame_;
  QueryThread thread_;
  const std::shared_ptr<exec::Progress> progress_;  // Shared with those who watch.
  std::unique_ptr<exec::Execution> execution_;
};

class SessionSkipper final : public exec::ViolationSkipper {
 public:
  explicit SessionSkipper(SessionState& state) : state_(state) {}
  hidb::CommandId BeginRow() override { return state_.txn().NextCommand(); }
  void Skip(hidb::CommandId first, const Status& violation) override {
    state_.txn().writes().RollbackTo(first);
    state_.txn().deferred.RollbackTo(first);
    state_.SendNotice(
        {Notice::Severity::kWarning, std::string(SqlState(violation.code())), violation.info()});
  }

 private:
  SessionState& state_;
};

bool LocksRows(const sql::plan::Node& node) {
  return node.kind == sql::plan::NodeKind::kLockRows ||
         std::ranges::any_of(node.children, [](const auto& child) { return LocksRows(*child); });
}

// Whether the plan changes something that others may be changing too.
bool MeetsWriters(const sql::plan::Plan& plan) { return plan.writes || LocksRows(*plan.root); }

Status MetChangedRows() {
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not serialize access due to concurrent update")
      .Detail("The statement was run {} times and met changed rows each time.", kRunsMax);
}

}  // namespace

Status QueryRunner::CheckReadOnly(const sql::ast::Statement& query, const sql::plan::Plan& plan) {
  const RoutineFrame* routine = state_.frames().routine();
  const bool in_pure_routine = routine != nullptr && routine->is_read_only;
  if (!state_.txn().read_only && !in_pure_routine) return Status::Ok();
  const auto refuse = [in_pure_routine](std::string_view what) {
    if (in_pure_routine) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("{} is not allowed in a non-volatile function", what);
    }
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot execute {} in a read-only transaction", what);
  };
  const bool writes_own =
      !in_pure_routine && !state_.storage().is_follower() && catalog_.WritesOnlyTemporary(plan);
  if (plan.writes && !writes_own) return refuse(StatementName(query));
  const auto* select = sql::ast::TryAs<sql::ast::SelectStatement>(&query);
  if (select == nullptr || select->locking.empty()) return Status::Ok();
  constexpr std::string_view kNames[] = {"SELECT FOR KEY SHARE", "SELECT FOR SHARE",
                                         "SELECT FOR NO KEY UPDATE", "SELECT FOR UPDATE"};
  return refuse(kNames[static_cast<size_t>(select->locking[0].strength)]);
}

// Results that are still being read keep their snapshots, and so does a transaction above READ
// COMMITTED: the list that was made before those stays.
void QueryRunner::ListOpenTransactions() {
  Transaction& txn = state_.txn();
  const bool keeps = portals_.HasOpenRows() || state_.frames().routine() != nullptr ||
                     txn.isolation != Isolation::kReadCommitted;
  if (txn.open_transactions() == nullptr || !keeps) txn.ListOpenTransactions();
}

// --- running

Result<std::unique_ptr<RowSource>> QueryRunner::Start(PreparedStatement& prepared,
                                                      const std::vector<Value>& parameters) {
  const auto make = [&]() -> Result<PlanPtr> {
    HELIOS_TRY(EnsurePlan(prepared));
    return prepared.plan;
  };
  const auto drop = [](SessionState* state) {
    if (state->has_txn()) state->txn().DropEarlySnapshot();
  };
  const std::unique_ptr<SessionState, decltype(drop)> early_snapshot(&state_, drop);
  HELIOS_TRY(PlanPtr plan, PlanLocked(make, &prepared));
  HELIOS_TRY(plan, PlanForValues(prepared, std::move(plan), parameters));
  prepared.usage.CountRun();
  HELIOS_TRY(CheckReadOnly(*prepared.statement, *plan));
  HELIOS_TRY(std::unique_ptr<RowSource> rows,
             Start(plan, parameters, plan == prepared.plan ? &prepared.kept_run : nullptr));
  if (plan->writes) prepared.usage.CountRows(rows->affected_rows());
  return rows;
}

Result<std::unique_ptr<RowSource>> QueryRunner::Start(const PlanPtr& plan,
                                                      const std::vector<Value>& parameters,
                                                      exec::KeptRun* kept_run) {
  HELIOS_TRY(AuditPlan(state_, catalog_.Glance(), *plan));
  if (!MeetsWriters(*plan)) {
    // Used where it is: a point statement would feel another move of it.
    HELIOS_TRY(std::shared_ptr<hidb::SnapshotLease> read, FindReadSnapshot(state_, *plan));
    Result<exec::ExecutionContext> context = MakeExecutionContext(parameters, read.get());
    if (!context.ok()) return std::move(context).status();
    context->kept_run = kept_run;
    std::shared_ptr<exec::Progress> progress = MakeProgress(state_, plan);
    context->progress = progress.get();
    StatementFrame frame = FrameOf(plan, *context);
    if (read != nullptr && read->timestamp() == context->snapshot) frame.lease = std::move(read);
    std::unique_ptr<exec::Execution> execution;
    {
      const Frames::StatementScope running(state_.frames(), frame);
      HELIOS_TRY(execution, exec::Execution::Start(plan, std::move(*context)));
    }
    return std::make_unique<ExecutionSource>(state_, std::move(frame), ThreadOf(*plan),
                                             std::move(progress), std::move(execution));
  }
  HELIOS_TRY(Finished run, RunToEnd(plan, parameters, {.kept_run = kept_run}));
  const uint64_t affected = run.execution->affected_rows();
  if (run.kept != nullptr) {
    const KeptRange range{.count = run.kept->rows().row_count(),
                          .column_count = plan->output.size() + plan->row_sources.size()};
    return std::make_unique<KeptRowsSource>(std::move(run.kept), range, affected);
  }
  std::vector<Chunk> chunks;
  if (run.rows.row_count() > 0) chunks.push_back(std::move(run.rows));
  return std::make_unique<ChunkListSource>(std::move(chunks), affected);
}

Result<std::unique_ptr<exec::Execution>> QueryRunner::Measure(
    const PlanPtr& plan, const std::vector<Value>& parameters) {
  HELIOS_TRY(AuditPlan(state_, catalog_.Glance(), *plan));
  HELIOS_TRY(Finished run, RunToEnd(plan, parameters, {.keeps_rows = false, .instrument = true}));
  return std::move(run.execution);
}

Result<uint64_t> QueryRunner::RunStatement(const sql::ast::Statement& statement) {
  HELIOS_TRY(const PlanPtr plan, PlanLocked([&] {
               sql::PlannerContext context = catalog_.MakePlannerContext();
               context.role = catalog::kBootstrapRole;  // Policies are for statements of clients.
               return MakePlan(statement, context);
             }));
  // Rows that go by themselves, with ON COMMIT DELETE ROWS, fire no triggers. Nobody else has the
  // plan yet.
  if (statement.kind == sql::ast::StatementKind::kDelete) {
    for (const auto& target : plan->write_targets) target->triggers.clear();
  }
  HELIOS_TRY(const Finished run, RunToEnd(plan, {}, {.keeps_rows = false}));
  return run.execution->affected_rows();
}

void QueryRunner::ForgetEffects() {
  if (!state_.notes_effects()) return;
  state_.effects().unchanged_rows = 0;
  state_.effects().given_id.reset();
  state_.effects().generated_id.reset();
}

Result<QueryRunner::Finished> QueryRunner::RunToEnd(const PlanPtr& plan,
                                                    const std::vector<Value>& parameters,
                                                    Options options) {
  Transaction& txn = state_.txn();
  if (MeetsWriters(*plan)) txn.BeginLocking();
  // A point statement waits for its row before it calls anything, and never runs again.
  if (plan->calls_routines && txn.isolation == Isolation::kReadCommitted &&
      !plan->point.has_value()) {
    return RunRoutinesToEnd(plan, parameters, options);
  }
  for (int count = 0; count < kRunsMax; ++count) {
    const hidb::CommandId command = txn.command() + 1;
    Result<Finished> run = RunOnce(plan, parameters, options);
    if (run.ok() || !run.status().Is(ErrorCode::kWriteConflict)) return run;
    // What has changed the row may not be durable yet.
    txn.BeginLocking();
    txn.writes().RollbackTo(command);
    txn.deferred.RollbackTo(command);
    ForgetEffects();
    if (state_.canceled().load()) {
      return Canceled();
    }
  }
  return MetChangedRows();
}

Result<QueryRunner::Finished> QueryRunner::RunRoutinesToEnd(const PlanPtr& plan,
                                                            const std::vector<Value>& parameters,
                                                            Options options) {
  SubTransaction attempt(state_, portals_);
  SessionState::NoticeScope notices(state_);
  for (int count = 0; count < kRunsMax; ++count) {
    Result<Finished> run = RunOnce(plan, parameters, options);
    if (run.ok()) attempt.Release();
    if (run.ok() || !run.status().Is(ErrorCode::kWriteConflict)) return run;
    state_.txn().BeginLocking();
    attempt.Undo(/*keeps_locks=*/true);
    notices.Forget();
    ForgetEffects();
    if (state_.canceled().load()) return Canceled();
  }
  return MetChangedRows();
}

Result<QueryRunner::Finished> QueryRunner::RunOnce(const PlanPtr& plan,
                                                   const std::vector<Value>& parameters,
                                                   Options options) {
  Finished run;
  Result<exec::ExecutionContext> context = MakeExecutionContext(parameters);
  if (!context.ok()) return std::move(context).status();
  if (state_.policy().writes_see_newest && !context->repeatable_read && MeetsWriters(*plan)) {
    context->range_locking =
        state_.txn().keeps_read_snapshot ? exec::RangeLocking::kReads : exec::RangeLocking::kWaits;
    context->workers = nullptr;  // Its scans take locks, one at a time.
  }
  SessionSkipper skipper(state_);
  if (plan->skips_violations) context->skipper = &skipper;
  context->instrument = options.instrument;
  context->kept_run = options.kept_run;
  run.progress = MakeProgress(state_, plan);
  context->progress = run.progress.get();
  if (run.progress != nullptr) state_.ShowProgress(run.progress);
  // Nothing may wait: it would run with the rights of whoever commits.
  std::optional<exec::DeferredChecks> own_checks;
  const bool is_settled = state_.bounds().settles_checks && state_.frames().routine() == nullptr;
  if (state_.bounds().keeps_session && !is_settled) {
    own_checks.emplace(&memory());
    own_checks->set_modes(state_.txn().deferred.modes());
    context->deferred = &*own_checks;
  }
  StatementFrame frame = FrameOf(plan, *context);
  const Frames::StatementScope running(state_.frames(), frame);
  HELIOS_TRY(run.execution, exec::Execution::Start(plan, std::move(*context)));
  QueryThread thread = ThreadOf(*plan);
  HELIOS_TRY(thread.Next(*run.execution, &run.rows));
  while (!run.execution->is_finished()) {
    if (options.keeps_rows) {
      if (run.kept == nullptr) run.kept = MakeKeptRows(run.execution->memory());
      HELIOS_TRY(run.kept->rows().Append(run.rows));
    }
    HELIOS_TRY(thread.Next(*run.execution, &run.rows));
  }
  if (run.progress != nullptr) state_.ShowProgress(nullptr);
  if (plan->writes) NoteWrittenTables(state_.txn(), *plan);
  if (own_checks.has_value()) HELIOS_TRY(EndOwnChecks(*plan, *own_checks));
  return run;
}

Status QueryRunner::EndOwnChecks(const sql::plan::Plan& plan, exec::DeferredChecks& checks) {
  if (checks.empty()) return Status::Ok();
  const auto waits = [&checks](const auto& target) { return checks.WaitsFor(target->table); };
  if (std::ranges::any_of(plan.write_targets, waits)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("cannot fire deferred trigger within security-restricted operation");
  }
  // Unique keys alone are left.
  HELIOS_TRY(const exec::ExecutionContext context, MakeExecutionContext({}));
  return checks.Run(context, /*all=*/true);
}

Result<Value> QueryRunner::EvaluateScalar(const sql::ast::Expr& expr, SqlType type) {
  sql::PlannerContext context = catalog_.MakePlannerContext();
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(expr, "", {}, sql::ExpressionPurpose::kDefault, type, "", context));
  expr::EvalContext evaluation = MakeEvalContext();
  return expr::EvaluateConstant(*bound.expr, evaluation);
}

// --- contexts

namespace {

// The statement whose snapshot everything reads; null: each takes its own.
const StatementFrame* ReadsAs(const Frames& frames) {
  for (const RoutineFrame* routine = frames.routine(); routine != nullptr && routine->is_read_only;
       routine = routine->outer) {
    if (routine->caller != nullptr) return routine->caller;
  }
  return nullptr;
}

}  // namespace

StatementFrame QueryRunner::FrameOf(const PlanPtr& plan, const exec::ExecutionContext& context) {
  const StatementFrame* reads_as = ReadsAs(state_.frames());
  return {.lease = reads_as == nullptr ? state_.txn().lease() : reads_as->lease,
          .reads_before = context.command,
          .plan = plan};
}

QueryThread QueryRunner::ThreadOf(const sql::plan::Plan& plan) {
  return {state_.core(), state_.txn(), plan, state_.settings().run().parallel_rows_min};
}

MemoryTracker& QueryRunner::memory() {
  const RoutineFrame* routine = state_.frames().routine();
  return routine == nullptr || routine->memory == nullptr ? state_.memory() : *routine->memory;
}

ChangeWriter& QueryRunner::changes() {
  if (changes_ == nullptr) changes_ = std::make_shared<ChangeWriter>(catalog_);
  return *changes_;
}

expr::EvalContext QueryRunner::MakeEvalContext() {
  expr::EvalContext context;
  catalog_.Lookup();
  context.text_format = state_.settings().text_format();
  context.transaction_start_us = state_.has_txn() ? state_.txn().start_us : state_.NowMicros();
  context.statement_start_us = state_.statement_start_us();
  context.session = &functions_;
  context.random_state = &state_.random_state();
  context.canceled = &state_.canceled();
  context.memory = &memory();
  return context;
}

Result<exec::ExecutionContext> QueryRunner::MakeExecutionContext(std::vector<Value> parameters) {
  return MakeExecutionContext(std::move(parameters), nullptr);
}

Result<exec::ExecutionContext> QueryRunner::MakeExecutionContext(std::vector<Value> parameters,
                                                                 const hidb::SnapshotLease* read) {
  EngineCore& core = state_.core();
  Transaction& txn = state_.txn();
  exec::ExecutionContext context;
  context.storage = &core.storage;
  context.txn = txn.has_id() ? txn.id() : TxnId();
  context.writes = &txn.writes();
  context.reads = txn.reads();
  if (const StatementFrame* reads_as = ReadsAs(state_.frames())) {
    context.snapshot = reads_as->lease->timestamp();
    context.command = reads_as->reads_before;
  } else if (read != nullptr) {
    context.snapshot = read->timestamp();
    context.has_locked_rows = txn.has_locked_rows();
    context.command = txn.NextCommand();
  } else {
    HELIOS_TRY(TakeSnapshotOfCatalog(state_));
    HELIOS_TRY(context.snapshot, txn.TakeSnapshot());
    context.may_read_newer = txn.isolation == Isolation::kReadCommitted;
    context.has_locked_rows = txn.has_locked_rows();
    context.command = txn.NextCommand();
  }
  context.newest_command = txn.newest_command();
  context.repeatable_read = txn.isolation != Isolation::kReadCommitted;
  if (state_.policy().writes_see_newest) context.range_locking = exec::RangeLocking::kWrites;
  context.parameters = std::move(parameters);
  context.settings = MakeEvalContext();
  if (state_.policy().counts_unchanged_rows && state_.notes_effects()) {
    context.unchanged_rows = &state_.effects().unchanged_rows;
  }
  context.memory = &memory();
  context.system_tables = &system_tables_;
  context.foreign = state_.foreign_links();
  context.role = state_.role();
  context.triggers = &triggers_;
  if (txn.has_id() && changes().IsWanted()) context.changes = changes_.get();
  context.spill = core.options.spill;
  RoleShare* const share = state_.role_share();
  exec::WorkerPool& workers = share == nullptr ? core.workers : share->workers();
  context.workers = workers.helper_count() > 0 ? &workers : nullptr;
  context.canceled = &state_.canceled();
  const bool may_wait = !state_.bounds().keeps_session || state_.frames().routine() == nullptr;
  context.deferred = may_wait ? &txn.deferred : nullptr;
  const RunSettings& run = state_.settings().run();
  context.memory_limit_bytes = run.query_memory_bytes;
  context.lock_timeout_us = run.lock_timeout_us;
  context.nearest.ef_search = run.hnsw_ef_search;
  context.nearest.probes = run.ivfflat_probes;
  context.nearest.target_recall = run.hnsw_target_recall;
  context.ivfflat_target_recall = run.ivfflat_target_recall;
  context.operator_memory_bytes = StepMemoryBytes(core.memory, run);
  context.vector_rows = run.vector_rows;
  context.parallel_rows_min = run.parallel_rows_min;
  return context;
}

std::shared_ptr<KeptRows> QueryRunner::MakeKeptRows(std::shared_ptr<MemoryTracker> memory) {
  const RunSettings& run = state_.settings().run();
  if (memory == nullptr) {
    memory = std::make_shared<MemoryTracker>("query", run.query_memory_bytes, &this->memory());
  }
  return std::make_shared<KeptRows>(std::move(memory), state_.core().options.spill,
                                    run.operator_memory_bytes);
}

}  // namespace helios::compute
