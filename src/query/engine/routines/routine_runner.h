#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/catalog/trigger.h"
#include "common/expr/routine_call.h"
#include "query/engine/routines/routine_body.h"
#include "query/engine/system_library.h"
#include "query/exec/transition_tables.h"
#include "query/session/frames.h"
#include "query/sql/ast/maintenance.h"

namespace helios::compute {

class PlHost;

// Runs the functions and procedures of the catalog for one session: finds their bodies, and gives
// each the rights and settings that it asks for.
//
// Thread safety: none; the session's thread. Lifetime: the session outlives it.
class RoutineRunner {
 public:
  explicit RoutineRunner(SessionImpl& session);
  ~RoutineRunner();
  RoutineRunner(const RoutineRunner&) = delete;

  // A function in an expression: expr::RoutineServices.
  Status CallFunction(expr::FunctionCall& call, std::span<const Vector* const> arguments,
                      size_t row, Vector* out, size_t out_row);
  Result<std::unique_ptr<expr::TableFunctionState>> StartSet(
      const expr::TableFunction& function, expr::EvalContext& context,
      std::span<const Vector* const> arguments, size_t row, std::span<const SqlType> types);

  // exec::TriggerRunner.
  bool Fires(const catalog::Trigger& trigger) { return Fires(trigger.enabled); }
  Result<Value> FireTrigger(const exec::TriggerCall& call);

  // The same for event triggers. `enabled`: PostgreSQL's letter in pg_event_trigger.evtenabled.
  bool Fires(char enabled);
  // Runs the function of an event trigger. `tag`: of the statement, as "CREATE TABLE".
  Status FireEvent(Oid function, std::string_view event, std::string_view tag);

  // What CREATE FUNCTION says of a body that is wrong.
  Status Check(Oid routine);
  // CALL. `parameters`: of the statement. Returns the output arguments as a record; NULL: there are
  // none.
  Result<Value> CallProcedure(const sql::ProcedureCall& call, std::span<const Value> parameters);
  // DO.
  Status RunBlock(const sql::ast::DoStatement& statement);

  // The call of a trigger with transition tables whose function runs now, innermost; null: another
  // routine runs, or none.
  const exec::TransitionCall* transitions() const { return transitions_; }

  // How many functions of triggers run, one within the other.
  int32_t trigger_depth() const { return trigger_depth_; }

  // What PL/pgSQL works with.
  PlHost& pl_host() { return *pl_host_; }

 private:
  struct Known {
    RoutineShape shape;
    std::shared_ptr<RoutineBody> body;  // Shared with its calls: it may be replaced under them.
  };

  // The function of a trigger, ready to be called for the next row.
  struct Fired {
    std::shared_ptr<const catalog::Snapshot> snapshot;  // It is good for this one.
    sql::RoutinePtr function;
    std::shared_ptr<RoutineBody> body;  // Shared with its calls.
  };

  // The routine as it is now. 42883 when it is gone.
  Result<sql::RoutinePtr> Find(Oid oid);
  Result<std::unique_ptr<RoutineBody>> MakeBody(RoutineShape shape);
  Result<std::shared_ptr<RoutineBody>> BodyOf(RoutineShape shape);
  Result<Fired> FindFired(const exec::TriggerCall& call);
  // Calls `run` as the routine wants it: as its owner, with its settings, without writes.
  Status Within(const catalog::Routine& routine, RoutineBody& body, RoutineFrame frame,
                const std::function<Status()>& run);

  Result<std::unique_ptr<expr::TableFunctionState>> StartBuiltInSet(
      SetFunction function, expr::EvalContext& context, const std::vector<Value>& arguments,
      std::span<const SqlType> columns);

  // Whether a procedure or block that begins now may.
  bool MayEndTransaction() const;

  SessionImpl& session_;
  std::unique_ptr<PlHost> pl_host_;
  std::unordered_map<Oid, std::vector<Known>> known_;  // One for each set of actual types.
  size_t known_count_ = 0;
  std::unordered_map<Oid, Fired> fired_;  // By trigger.
  const exec::TransitionCall* transitions_ = nullptr;
  int32_t trigger_depth_ = 0;
  bool is_replica_ = false;                     // session_replication_role,
  uint64_t replica_generation_ = ~uint64_t{0};  // as these settings had it.
};

// The shape for these actual types of the input. `result`: the actual type of the result.
RoutineShape ShapeOf(sql::RoutinePtr function, std::vector<SqlType> arguments, SqlType result);

}  // namespace helios::compute
