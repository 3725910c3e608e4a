#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/catalog/snapshot.h"
#include "common/expr/evaluator.h"
#include "query/pl/host.h"
#include "query/pl/routine.h"
#include "query/session/frames.h"
#include "query/session/queries/portal.h"

namespace helios::compute {

class PlRows;
class SessionImpl;

// What PL/pgSQL routines ask of a session.
//
// Thread safety: none; the session's thread. Lifetime: the session outlives it.
class PlHost : public pl::Host {
 public:
  explicit PlHost(SessionImpl& session) : session_(session) {}
  ~PlHost() override;

  Result<SqlType> ResolveType(std::string_view text) override;
  std::string DeclaredTypeOf(std::string_view text) override;
  std::vector<std::string> DeclaredTypesOfFields(Oid type) override;
  const TextFormat& text_format() override;
  Status Cast(SqlType type, Value* value) override;
  Status CastFrom(const pl::SourceType& source, SqlType type, Value* value) override;

  Result<std::unique_ptr<pl::Query>> Prepare(const pl::QueryText& text,
                                             const pl::Scope& scope) override;
  Result<std::vector<pl::QueryText>> Split(const pl::QueryText& text) override;
  Status Evaluate(pl::Query& query, std::span<const Value> values, Value* out) override;
  Result<bool> EvaluateInto(pl::Query& query, std::span<Value> values, uint32_t slot,
                            Value* out) override;
  std::shared_ptr<const expr::Expr> FindExpression(pl::Query& query) override;
  Result<std::unique_ptr<pl::Rows>> Start(pl::Query& query, std::span<const Value> values) override;

  Status Within(const std::function<Status()>& body) override;
  Status EndTransaction(bool commit, bool chain) override;
  MemoryTracker& memory() override;
  Status CheckInterrupts() override;
  Status Report(pl::Severity severity, std::string_view sqlstate, const ErrorInfo& info) override;

  Result<std::string> OpenCursor(const pl::CursorOptions& options, pl::Query& query,
                                 std::span<const Value> values) override;
  Result<std::unique_ptr<pl::Rows>> FetchCursor(std::string_view name,
                                                pl::CursorStep step) override;
  Result<int64_t> MoveCursor(std::string_view name, pl::CursorStep step) override;
  Status CloseCursor(std::string_view name) override;

  // pl_commands.cc
  Status RunCommand(pl::Query& query, std::span<const Value> values, bool is_watched,
                    const std::function<Status(pl::Rows&)>& read) override;
  Status SetUserVariable(const std::string& name, Value value) override;
  // Where the rows of a procedure's queries go; null: nowhere. Returns where they went before.
  ResultSink* SetClient(ResultSink* client) { return std::exchange(client_, client); }
  pl::CallStack& call_stack() override { return call_stack_; }

  // Objects of the catalog that declared types depend on, with what they were when a routine was
  // prepared.
  using UsedObjects = std::vector<std::pair<Oid, const catalog::Object*>>;
  // Where ResolveType notes them; null: nowhere. Returns where it did before.
  UsedObjects* NoteUsedObjects(UsedObjects* used) { return std::exchange(used_, used); }

 private:
  // A block of PL/SQL with handlers, which undo only the statement that has failed.
  struct KeepingBlock {
    const RoutineFrame* routine;
    size_t savepoint_index;
  };
  // Moves the savepoints of such blocks behind a statement that has succeeded.
  void KeepWrites();

  std::vector<KeepingBlock> keeping_blocks_;
  friend class PlRows;

  // A conversion between two types, over one column.
  struct Conversion {
    Conversion(expr::ExprPtr expr_in, expr::EvalContext context_in)
        : expr(std::move(expr_in)), context(std::move(context_in)), evaluator(*expr, context) {}
    expr::ExprPtr expr;
    expr::EvalContext context;
    expr::Evaluator evaluator;
  };
  using TypePair = std::pair<std::tuple<Oid, int32_t, std::string>, std::pair<Oid, int32_t>>;

  // Runs the statement to its end, and notes what it has done.
  Status RunPortal(Portal portal, const std::function<Status(pl::Rows&)>& read);
  Status NoteUse(SqlType type);
  Result<std::unique_ptr<Conversion>> MakeConversion(const pl::SourceType& from, SqlType to);
  Result<std::unique_ptr<pl::Rows>> RunFetch(std::string_view name, pl::CursorStep step, bool move,
                                             int64_t* moved);

  SessionImpl& session_;
  pl::CallStack call_stack_;
  UsedObjects* used_ = nullptr;
  ResultSink* client_ = nullptr;
  std::vector<PlRows*> open_rows_;  // That a COMMIT must keep.
  int64_t cursor_count_ = 0;
  // Names and settings under which the conversions were made. Shared, since they may point to it
  // when the session has let go of it.
  std::shared_ptr<const TypeLookup> conversions_lookup_;
  uint64_t conversions_generation_ = 0;
  const sql::binder::Rules* conversions_rules_ = nullptr;
  std::map<TypePair, std::unique_ptr<Conversion>> conversions_;
};

}  // namespace helios::compute
