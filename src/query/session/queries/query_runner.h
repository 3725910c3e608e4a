#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "common/expr/evaluator.h"
#include "query/exec/executor.h"
#include "query/exec/trigger_runner.h"
#include "query/session/queries/portal.h"
#include "query/session/queries/portals.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/base.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

class ChangeWriter;
class QueryThread;

// Plans the queries of a session, takes their locks and runs them.
//
// A statement that writes or locks rows runs to its end before anything of it reaches the client,
// so that READ COMMITTED can run it again when a row it meant to change was changed meanwhile: its
// writes are rolled back, its locks stay, and a new snapshot sees the other transaction's work.
// Statements that only read stream.
//
// Thread safety: none; the session's thread. All calls but MakeKeptRows, MakeEvalContext and
// EvaluateScalar require an open transaction. Lifetime: what the constructor gets outlives it.
class QueryRunner {
 public:
  using PlanPtr = std::shared_ptr<const sql::plan::Plan>;

  QueryRunner(SessionCatalog& catalog, Portals& portals, expr::SessionServices& functions,
              exec::TriggerRunner& triggers, exec::SystemTableSource& system_tables)
      : state_(catalog.state()),
        catalog_(catalog),
        portals_(portals),
        functions_(functions),
        triggers_(triggers),
        system_tables_(system_tables) {}
  QueryRunner(const QueryRunner&) = delete;
  QueryRunner& operator=(const QueryRunner&) = delete;

  SessionState& state() { return state_; }
  SessionCatalog& catalog() { return catalog_; }

  // --- planning
  // A plan of which nothing is locked or checked yet. `types`: of its parameters, as far as they
  // are declared. `keeps_row_keys`: for a cursor (PlannerContext::keep_row_keys).
  Result<PlanPtr> MakePlan(const sql::ast::Statement& query, const std::vector<Oid>& types = {},
                           bool keeps_row_keys = false);
  // The same with what the context says of names and of the result.
  Result<PlanPtr> MakePlan(const sql::ast::Statement& query, sql::PlannerContext& context);
  // The same for a plan whose rows are ever better estimates of the query's result
  // (query/sql/estimate_planner.h).
  Result<PlanPtr> MakeEstimatePlan(const sql::ast::Statement& query, double confidence);
  // Whether its plan is current for the catalog and the settings.
  bool IsCurrent(const PreparedStatement& prepared);
  // Makes `prepared.plan` current. 0A000 when the result would change, kStalePlan for a known
  // statement, whose constants were read for the plan that it had.
  // `may_change_result`: the description follows the plan.
  Status EnsurePlan(PreparedStatement& prepared, bool may_change_result = false);
  // A plan with its locks taken and privileges checked; `make` is called again when DDL came in
  // between. `prepared` (may be null): the statement whose current plan `make` gives.
  Result<PlanPtr> PlanLocked(const std::function<Result<PlanPtr>()>& make,
                             PreparedStatement* prepared = nullptr);
  Result<PlanPtr> PlanLocked(const sql::ast::Statement& query, const std::vector<Oid>& types = {});
  // 25006 when the query, whose plan this is, may not run in a read-only transaction.
  Status CheckReadOnly(const sql::ast::Statement& query, const sql::plan::Plan& plan);

  // --- running
  // Plans, locks and starts a statement.
  Result<std::unique_ptr<RowSource>> Start(PreparedStatement& prepared,
                                           const std::vector<Value>& parameters);
  // Starts a plan whose locks are held. What it returned or changes is in the source. `kept_run`:
  // of those who run the same plan again and again; null: of nobody.
  Result<std::unique_ptr<RowSource>> Start(const PlanPtr& plan,
                                           const std::vector<Value>& parameters,
                                           exec::KeptRun* kept_run = nullptr);
  // Runs a plan whose locks are held to its end, dropping its rows, and measures its nodes.
  Result<std::unique_ptr<exec::Execution>> Measure(const PlanPtr& plan,
                                                   const std::vector<Value>& parameters);
  // Plans and runs a statement of the session's own making. Returns the number of rows changed.
  Result<uint64_t> RunStatement(const sql::ast::Statement& statement);
  // The value of an expression without columns, assigned to `type`.
  Result<Value> EvaluateScalar(const sql::ast::Expr& expr, SqlType type);

  // --- for what is run otherwise than by a plan
  // Takes a snapshot and a command number.
  Result<exec::ExecutionContext> MakeExecutionContext(std::vector<Value> parameters);
  expr::EvalContext MakeEvalContext();
  // What adds the transaction's changes to the change log.
  ChangeWriter& changes();
  // Before the snapshot of a statement that may call pg_current_snapshot() is taken.
  void ListOpenTransactions();
  // Where what runs now counts its memory: with the statement that calls it, or the session.
  MemoryTracker& memory();
  // Room for the rows of a query. `memory` null: of a query of its own.
  std::shared_ptr<KeptRows> MakeKeptRows(std::shared_ptr<MemoryTracker> memory = nullptr);

  // The plan that a prepared statement runs with for these values: `generic`, or one of their own.
  // Both need the same locks and rights.
  Result<PlanPtr> PlanForValues(const PreparedStatement& prepared, PlanPtr generic,
                                const std::vector<Value>& values);

 private:
  Result<PlanPtr> MakePlan(const PreparedStatement& prepared, std::span<const Value> values);
  struct Options {
    bool keeps_rows = true;
    bool instrument = false;
    exec::KeptRun* kept_run = nullptr;
  };
  // A plan that has run to its end. Its rows are in `kept` or, when that is null, in `rows`.
  struct Finished {
    std::shared_ptr<exec::Progress> progress;  // Shared with those who watch; may be null.
    std::unique_ptr<exec::Execution> execution;
    Chunk rows;
    std::shared_ptr<KeptRows> kept;
  };
  // What the planner has made for `role`, or its error as that role may see it.
  Result<PlanPtr> TakePlan(Result<std::unique_ptr<sql::plan::Plan>> plan, Oid role);
  // Runs a plan again as long as rows change under it.
  Result<Finished> RunToEnd(const PlanPtr& plan, const std::vector<Value>& parameters,
                            Options options);
  Result<Finished> RunOnce(const PlanPtr& plan, const std::vector<Value>& parameters,
                           Options options);
  // The same for a plan that calls routines: what they have done is taken back too.
  Result<Finished> RunRoutinesToEnd(const PlanPtr& plan, const std::vector<Value>& parameters,
                                    Options options);
  // `read`: the snapshot for it, if that is not the one that statements take now.
  Result<exec::ExecutionContext> MakeExecutionContext(std::vector<Value> parameters,
                                                      const hidb::SnapshotLease* read);
  // Before a client's statement runs again.
  void ForgetEffects();
  // What the plan has left in a list of its own is refused (42501) or checked now.
  Status EndOwnChecks(const sql::plan::Plan& plan, exec::DeferredChecks& checks);
  // After the context of a statement has been made.
  StatementFrame FrameOf(const PlanPtr& plan, const exec::ExecutionContext& context);
  QueryThread ThreadOf(const sql::plan::Plan& plan);

  SessionState& state_;
  SessionCatalog& catalog_;
  Portals& portals_;
  expr::SessionServices& functions_;
  exec::TriggerRunner& triggers_;
  exec::SystemTableSource& system_tables_;
  std::shared_ptr<ChangeWriter> changes_;  // Null until it is asked for.
};

}  // namespace helios::compute
