// Runs what a client has sent. Each expression and statement of a program is one of the session.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/oracle/conversation.h"
#include "dialect/oracle/procedural/internal/engine_session.h"
#include "query/session/program_run.h"

namespace helios::oracle {

// A program with the plans of its statements.
struct Unit {
  explicit Unit(plsql::Program read) : program(std::move(read)), plans(program.sqls.size()) {}

  const plsql::Program program;
  std::vector<Plans> plans;
  std::string name;  // Of a routine, with its schema, as clients see it.
};

// Thread safety: none.
class ReadStatement final : public Statement {
 public:
  ReadStatement(std::string text, plsql::Request request);

  StatementKind kind() const override;
  const std::vector<Placeholder>& placeholders() const override { return placeholders_; }

  const std::string& text() const { return text_; }
  plsql::Request::Kind request_kind() const { return request_kind_; }
  const plsql::Definition& definition() const { return definition_; }
  Unit& unit() { return unit_; }

 private:
  const std::string text_;
  const plsql::Request::Kind request_kind_;
  const plsql::Definition definition_;
  Unit unit_;
  std::vector<Placeholder> placeholders_;
};

// A stored procedure or function.
struct Routine {
  std::shared_ptr<Unit> unit;  // Shared with the runner's cache. Null: PL/SQL has not made it.
  std::string other_schema;    // Its own, if that is not the current one.
};

// Thread safety: none. Lifetime: the session outlives it.
class Runner {
 public:
  Runner(compute::Session& session, std::function<bool()> is_interrupted)
      : engine_session_(session), is_interrupted_(std::move(is_interrupted)) {}

  EngineSession& engine_session() { return engine_session_; }

  static Result<std::unique_ptr<ReadStatement>> Read(std::string_view text);
  Result<std::vector<Column>> Describe(ReadStatement& statement);
  Result<Outcome> Execute(ReadStatement& statement, std::span<Bind> binds);

  // --- for programs
  Status CheckInterrupts();
  // The variables of a frame take so many bytes more, or fewer. CheckInterrupts asks for them.
  void CountBytes(int64_t change) { held_bytes_ += change; }
  // None: there is none that the user may run.
  Result<std::optional<Routine>> FindRoutine(const ast::NameList& names);
  // The text of EXECUTE IMMEDIATE. Shared with the cache, which may drop it while it runs.
  Result<std::shared_ptr<ReadStatement>> ReadDynamic(const std::string& text);
  // Runs a call or a dynamic text inside of a program. ORA-00036: they nest too deeply.
  Status Nest(const std::function<Status()>& run);
  // Tells exceptions apart that have no number.
  uint64_t NextFrameNumber() { return ++frame_count_; }

 private:
  Result<Outcome> ExecuteSql(Unit& unit, std::span<Bind> binds);
  Status ExecuteBlock(ReadStatement& statement, std::span<Bind> binds);

  EngineSession engine_session_;
  const std::function<bool()> is_interrupted_;
  // By name. Only good until the client's call ends, or a statement changes what names mean.
  std::map<ast::NameList, std::optional<Routine>> found_;
  std::map<std::string, std::shared_ptr<Unit>> routines_;  // By schema and body.
  std::map<std::string, std::shared_ptr<ReadStatement>> dynamic_;
  std::optional<compute::ProgramRun> run_;  // While a block runs.
  int64_t held_bytes_ = 0;
  int depth_ = 0;
  uint64_t frame_count_ = 0;
};

// CREATE, ALTER and DROP of a procedure, function or trigger.
Status RunDefinition(EngineSession& engine_session, const plsql::Definition& definition,
                     std::string_view text);

// The value as the client's bind takes it. ORA-06502: it has no room.
Result<Value> FitToBind(EngineSession& engine_session, Value value, const Bind& bind);

}  // namespace helios::oracle
