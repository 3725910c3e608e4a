// Runs the steps of batches and procedures. conversation.cc has the requests, steps.cc the flow and
// the errors, statements.cc what goes to the engine, and procedures.cc the calls.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "dialect/tsql/errors/messages.h"
#include "dialect/tsql/procedural/internal/engine_session.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/procedural/internal/transactions.h"
#include "query/session/program_run.h"

namespace helios::tsql {

class Batch {
 public:
  explicit Batch(syntax::Program read) : program(std::move(read)) {}
  const syntax::Program program;
};

// One run of a batch or a procedure.
struct Frame {
  Frame(BatchPtr batch_in, Frame* caller_in);

  const syntax::Program& program() const { return batch->program; }
  // Converts the value to the variable's type.
  Status Set(const std::string& variable, const Value& value);

  const BatchPtr batch;
  Frame* const caller;  // Null: the client.
  const int depth;
  std::string schema;  // Of a stored procedure: its statements look for tables there first.
  // Of a stored procedure, for compute::OwnershipChain. A text that it executes has none.
  Oid chain_owner = kInvalidOid;
  std::map<std::string, Value> variables;
  size_t variable_bytes = 0;
  const syntax::Step* step = nullptr;  // The one that runs.
  size_t next = 0;
  std::map<size_t, Message> caught;  // By the first step of each CATCH.
  ast::NameList tables;              // Temporary ones that go with the frame.
  const Row* row = nullptr;          // That is being assigned.
  std::optional<int64_t> identity;
  int32_t return_code = 0;
  bool is_abandoned = false;  // No CATCH of it runs any more.
};

// Thread safety and lifetime: as Conversation.
class Interpreter final : public Conversation {
 public:
  Interpreter(SessionHost& host, std::string database, std::string home);

  Result<Outcome> RunBatch(std::string_view text, BatchSink& sink) override;
  Result<Outcome> CallProcedure(std::string_view name, std::span<Argument> arguments,
                                BatchSink& sink) override;
  Result<BatchPtr> Prepare(std::string_view text, std::string_view parameters,
                           BatchSink& sink) override;
  Result<Outcome> Execute(const BatchPtr& batch, std::span<Argument> arguments,
                          BatchSink& sink) override;
  Result<std::vector<Column>> Describe(const BatchPtr& batch) override;
  const BulkTarget* bulk_target() const override { return bulk_ ? &bulk_->target : nullptr; }
  Result<Outcome> InsertBulk(RowSource& rows, BatchSink& sink) override;
  int transaction_count() const override { return transactions_.count(); }
  const std::string& database() const override { return database_; }

 private:
  // Of longer texts, neither the steps nor the plans are kept.
  static constexpr size_t kKeptTextBytesMax = 64 << 10;

  // How a step or a frame has ended.
  enum class Flow : uint8_t {
    kOn,
    kReturn,
    kLeaveScope,  // After an error that the client has been told.
    kLeaveBatch,
    kThrow,  // `thrown_` is on its way to the frame `catcher_`.
  };
  struct Bulk {
    BulkTarget target;
    syntax::BulkStep step;
  };
  struct Cursor {
    BatchPtr batch;
    const syntax::Sql* query = nullptr;
    Row parameters;                        // As they were when it was declared.
    std::optional<std::vector<Row>> rows;  // None: it is closed.
    size_t row_bytes = 0;
    size_t next = 0;
  };
  struct Plan {
    BatchPtr batch;  // Keeps the key alive.
    std::vector<Oid> types;
    compute::PreparedPtr prepared;
  };

  // --- conversation.cc
  Result<Outcome> Serve(std::string_view text, BatchSink& sink,
                        const std::function<Result<Flow>(Outcome*)>& request);
  // Errors have the line in `error_line_`.
  Result<BatchPtr> Read(std::string_view text, std::string_view parameters,
                        bool is_procedure = false);
  Status OnTransaction(TransactionChange change);
  // An error of the sink ends the request.
  Status Told(Status status);
  Status TellDone(Command command, std::optional<uint64_t> row_count, bool has_failed = false);
  Status InsertRows(const Bulk& bulk, RowSource& rows, uint64_t* count);
  // All rows or none, and an OnDone.
  Result<Flow> InsertAll(const Bulk& bulk, RowSource& rows);

  // --- insert_results.cc
  Result<Flow> InsertResults(const syntax::Step& step);

  // --- steps.cc
  Result<Flow> Run(Frame& frame);
  // By all variables and cursors.
  size_t HeldBytes() const;
  Result<Flow> Fail(const Status& error);
  // Ends the whole batch with the error.
  Result<Flow> Abandon(const Status& error);
  Result<Flow> Raise(Message message, Reach reach);
  const Message* CaughtError() const;
  Value ValueOf(const std::string& parameter) const;
  Result<Flow> Do(const syntax::JumpStep& step);
  Result<Flow> Do(const syntax::ValueStep& step);
  Result<Flow> Do(const syntax::TransactionStep& step);
  Result<Flow> Do(const syntax::OptionStep& step);
  Result<Flow> RaiseOwn(const Row& values, bool throws);
  Status Use(const std::string& database);

  // --- statements.cc
  std::string_view TextOfStep() const;
  Result<compute::PreparedPtr> PrepareSql(const syntax::Sql& sql, Row* parameters);
  Status RunSql(const syntax::Sql& sql, RowSink& sink, const EngineSession::Bound& bound = nullptr);
  // Whether the transaction and the options let the statement run. It may begin a transaction.
  Status BeforeRun(const syntax::RunStep& step);
  // The one row of a query of values.
  Result<Row> Evaluate(const syntax::Sql& sql);
  std::vector<Column> ColumnsOf(const std::vector<compute::FieldDescription>& fields,
                                const ast::Statement* statement);
  Status NoteIdentity(const compute::StatementFacts& facts);
  void NoteTable(const ast::RelationName& table);
  Result<Flow> Do(const syntax::RunStep& step);
  Result<Flow> Do(const syntax::AssignStep& step);
  Result<Flow> Do(const syntax::CursorStep& step);
  Result<Flow> Do(const syntax::BulkStep& step);
  Result<Flow> Do(const syntax::Definition& step);
  Status Fetch(const syntax::CursorStep& step, Cursor* cursor);

  // --- procedures.cc
  Result<Flow> Do(const syntax::CallStep& step);
  // `code`: set if the procedure comes to its end.
  Result<Flow> Call(std::string_view name, std::span<Argument> arguments,
                    std::optional<int32_t>* code);
  Result<Flow> Enter(const BatchPtr& batch, std::span<Argument> arguments,
                     std::optional<int32_t>* code, std::string_view native = "",
                     const StoredObject* procedure = nullptr);
  Status BindArguments(std::span<Argument> arguments, std::vector<const syntax::Parameter*>* bound);
  Status RunNative(std::string_view name);
  // With the schema of the running procedure, if it has none and there is such an object.
  Result<ast::RelationName> InOwnSchema(const ast::RelationName& name);
  // Drops the frame's tables and cursors.
  void Leave(Frame& frame);

  EngineSession engine_session_;
  Options options_;
  Transactions transactions_;
  std::string database_;
  const std::string home_;
  // By parameters and text. Both are emptied when they grow too large.
  std::map<std::string, BatchPtr, std::less<>> batches_;
  size_t batch_bytes_ = 0;
  std::map<std::pair<const syntax::Sql*, std::string>, Plan> plans_;  // With Frame::schema.
  // By the frame that has declared it LOCAL, or null, and by name.
  std::map<std::pair<const Frame*, std::string>, Cursor> cursors_;
  std::optional<Bulk> bulk_;
  std::optional<int64_t> identity_, batch_identity_;  // The latter: of the client's own scope.
  uint64_t row_count_ = 0;
  int32_t error_number_ = 0;
  int32_t fetch_status_ = -1;

  // Of the request that is being served.
  std::optional<compute::ProgramRun> run_;
  BatchSink* sink_ = nullptr;
  Frame* frame_ = nullptr;
  Status fatal_;
  bool has_failed_ = false;
  bool has_open_result_ = false;
  int32_t error_line_ = 0;
  Message thrown_;
  const Frame* catcher_ = nullptr;
};

}  // namespace helios::tsql
