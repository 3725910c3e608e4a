// How a door runs T-SQL: batches and procedures in, results and messages out.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "dialect/tsql/rules/data_type.h"
#include "query/session/session.h"

namespace helios::tsql {

using sql::dialect::tsql::DataType;
using sql::dialect::tsql::TypeKind;

// What @@VERSION and SERVERPROPERTY say. Drivers choose their statements by it.
inline constexpr int kVersionMajor = 16, kVersionMinor = 0, kVersionBuild = 1000;

struct Column {
  std::string name;  // Empty: an expression without an alias.
  DataType type;
  // Of the column in chunks. A type that T-SQL lacks is an nvarchar(max) of its text.
  compute::FieldDescription field;
  bool is_nullable = true;
  bool is_identity = false;
};

// An error, or with a severity of at most 10 a piece of information.
struct Message {
  int32_t number = 0;
  uint8_t severity = 0;
  uint8_t state = 1;
  std::string text;
  std::string procedure;
  int32_t line = 1;

  bool is_error() const { return severity > 10; }
};
// The number and the words that clients know for an error of the engine.
Message MessageOf(const Status& error);

enum class Command : uint8_t { kOther, kSelect, kInsert, kUpdate, kDelete, kMerge };

// The end of a statement.
struct Done {
  Command command = Command::kOther;
  std::optional<uint64_t> row_count;  // None: it counts no rows, or NOCOUNT is on.
  bool has_failed = false;            // Its error came before.
  bool is_in_procedure = false;       // Or in sp_executesql, or in EXEC of a text.
};

enum class TransactionChange : uint8_t { kBegin, kCommit, kRollback };

// Takes what a request gives, in order. An error from a call ends the request with that error.
// Statements that neither give nor count rows, such as SET and IF, may end without OnDone.
class BatchSink {
 public:
  virtual ~BatchSink() = default;
  // Begins a result, which OnDone ends. Errors and messages may come between its rows.
  virtual Status OnColumns(std::span<const Column> columns) = 0;
  virtual Status OnRows(const Chunk& rows) = 0;
  virtual Status OnDone(const Done& done) = 0;
  virtual Status OnMessage(const Message& message) = 0;
  // @@TRANCOUNT has left 0, or has come back to it.
  virtual Status OnTransaction(TransactionChange change) = 0;
  // USE has succeeded. The names may be equal.
  virtual Status OnDatabase(std::string_view old_name, std::string_view new_name) = 0;
  // An EXEC that stands in the batch itself has ended. None: the procedure has failed.
  virtual Status OnProcedureEnd(std::optional<int32_t> return_code) = 0;
};

// Who owns the session. A session works in one database, so USE needs another one.
class SessionHost {
 public:
  virtual ~SessionHost() = default;
  virtual compute::Session& current_session() = 0;
  // Puts a session of the same user in `database` in the place of the present one. After an error
  // the present one stays. The conversation holds nothing of it during the call.
  virtual Status ReplaceSession(std::string_view database) = 0;
  // Whether the client has canceled the request, or the connection is to end. Asked between
  // statements, on the thread that runs them.
  virtual bool IsInterrupted() = 0;
};

// Sets the dialect, the policy and the settings that T-SQL needs. Call it before OpenSession.
void ConfigureSession(compute::SessionOptions* options);

struct Argument {
  std::string name;  // With its @. Empty: its position decides.
  Value value;       // Of any type of the engine; it is converted. Afterwards, what an output has.
  bool is_output = false;
  bool is_default = false;  // The parameter's default stands for the value.
  DataType type = {};       // Afterwards, of an output: what its parameter is declared as.
};

struct Outcome {
  bool has_failed = false;             // The sink has got an error.
  std::optional<int32_t> return_code;  // Of a procedure that has run to its end.
};

// A batch that has been read, with its parameters. Lifetime: any.
class Batch;
using BatchPtr = std::shared_ptr<const Batch>;

// The columns that INSERT BULK has named, in the order in which the client sends them.
struct BulkTarget {
  std::vector<Column> columns;
};

// One client's variables, options and transaction count, on top of its session.
//
// Errors of statements go to the sink, with an OnDone that has failed. A call itself fails only if
// the sink fails, if the request was canceled (57014), or if the session is to end.
//
// Thread safety: none. Lifetime: the host outlives it, and closes its session afterwards.
class Conversation {
 public:
  // `database`: the one that the host's session is in. `home`: the one that `master` stands for.
  static std::unique_ptr<Conversation> Open(SessionHost& host, std::string database,
                                            std::string home);
  virtual ~Conversation() = default;

  virtual Result<Outcome> RunBatch(std::string_view text, BatchSink& sink) = 0;
  // A user's procedure or one of the server's, such as sp_executesql and sp_columns. `name` is
  // T-SQL: [dbo].[p]. The caller ends the procedure, so OnProcedureEnd is not called.
  virtual Result<Outcome> CallProcedure(std::string_view name, std::span<Argument> arguments,
                                        BatchSink& sink) = 0;

  // `parameters`: "@a int, @b nvarchar(9) OUTPUT". Null: the sink has got the error.
  virtual Result<BatchPtr> Prepare(std::string_view text, std::string_view parameters,
                                   BatchSink& sink) = 0;
  // Runs it as sp_executesql does.
  virtual Result<Outcome> Execute(const BatchPtr& batch, std::span<Argument> arguments,
                                  BatchSink& sink) = 0;
  // The columns of its first result, without running it. Empty: it gives none. An error is the
  // statement's: MessageOf has its number.
  virtual Result<std::vector<Column>> Describe(const BatchPtr& batch) = 0;

  // Not null from a batch that ends with INSERT BULK until the next request.
  virtual const BulkTarget* bulk_target() const = 0;
  // Gives the next row, a value of any type for each column. False: there is no more.
  class RowSource {
   public:
    virtual ~RowSource() = default;
    virtual Result<bool> Next(std::vector<Value>* row) = 0;
  };
  // Inserts all rows or none, and ends with one OnDone. After an error of a statement, rows may be
  // left in the source. An error of the source fails the call. Requires: bulk_target().
  virtual Result<Outcome> InsertBulk(RowSource& rows, BatchSink& sink) = 0;

  // @@TRANCOUNT. Requests about transactions are batches: BEGIN TRAN, COMMIT, SAVE TRAN [name].
  virtual int transaction_count() const = 0;
  virtual const std::string& database() const = 0;
};

}  // namespace helios::tsql
