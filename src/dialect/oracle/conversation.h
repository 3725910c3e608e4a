// How a door runs Oracle's SQL and PL/SQL: texts and binds in, rows, counts and binds out.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "query/session/session.h"

namespace helios::oracle {

// Sets the dialect, the policy and the settings that Oracle's SQL needs. Call it before
// OpenSession.
void ConfigureSession(compute::SessionOptions* options);

struct Column {
  std::string name;  // As Oracle's clients know it: ID for the column id.
  compute::FieldDescription field;
  std::string declared_type;  // As the field has it.
  bool is_nullable = true;
};

// The rows of a query. It stays open over COMMIT and ROLLBACK: its remaining rows are then kept in
// memory, within a bound.
//
// Thread safety: that of its conversation. Lifetime: the conversation outlives it.
class Cursor {
 public:
  using Take = std::function<Status(const Chunk&)>;

  virtual ~Cursor() = default;
  virtual const std::vector<Column>& columns() const = 0;
  // Gives `take` the next `row_count_max` rows, which is at least 1, or all that are left. False:
  // there are no more behind these. After an error, also one of `take`, there are none.
  virtual Result<bool> Fetch(size_t row_count_max, const Take& take) = 0;
};
// Shared by the door and the variables of PL/SQL that stand for it.
using CursorPtr = std::shared_ptr<Cursor>;

enum class StatementKind : uint8_t {
  kQuery,
  kInsert,
  kUpdate,
  kDelete,
  kMerge,
  kBlock,  // PL/SQL, and CALL.
  kOther,
};

// A place for a bind. SQL has one for each :name in its text, even where a name comes twice.
// PL/SQL has one for each different name, in the order of their first appearance.
struct Placeholder {
  std::string name;  // Without its colon.
  // Behind RETURNING … INTO of a statement of SQL. The client sends no value for it.
  bool is_returning = false;
};

// A text that has been read. It may be executed any number of times, with binds of any types.
//
// Thread safety: that of its conversation. Lifetime: the conversation outlives it.
class Statement {
 public:
  virtual ~Statement() = default;
  virtual StatementKind kind() const = 0;
  virtual const std::vector<Placeholder>& placeholders() const = 0;
};
using StatementPtr = std::unique_ptr<Statement>;

struct Bind {
  // Of the type that the client has declared, even if it is NULL: numeric, text, bytea, timestamp,
  // timestamptz, interval, float4, float8 or bool. An empty text counts as NULL. What comes back
  // has the same type.
  Value value;
  bool is_cursor = false;  // The client has declared a REF CURSOR, and `value` means nothing.
  size_t bytes_max = 0;    // Room for a text or bytes that come back (ORA-06502). 0: any.

  // --- set by Execute
  bool is_output = false;       // A block may assign to it: `value` or `cursor` goes back.
  CursorPtr cursor;             // Null: the block has opened none.
  std::vector<Value> returned;  // If Placeholder::is_returning: a value for each changed row.
};

struct Outcome {
  uint64_t row_count = 0;  // Rows that the statement has changed. A block counts as 1.
  CursorPtr cursor;        // Of a query. No row has been fetched.
};

// One client's statements, cursors and transaction, on top of its session.
//
// A transaction begins with the first statement that writes or locks, and only the client ends it.
// A statement or block that fails undoes only itself. DDL commits before and after itself.
// MessageOf (messages.h) has the number and the words for each error.
//
// Thread safety: none. Lifetime: the session outlives it.
class Conversation {
 public:
  // `is_interrupted`: whether the client has canceled the call, or the connection is to end. A
  // block asks between its statements, where Session::Cancel would find nothing to end.
  static std::unique_ptr<Conversation> Open(compute::Session& session,
                                            std::function<bool()> is_interrupted);
  virtual ~Conversation() = default;

  // Only reads the text. Names are looked up by Describe and Execute.
  virtual Result<StatementPtr> Prepare(std::string_view text) = 0;
  // Checks the statement without running it. Empty: it is no query.
  virtual Result<std::vector<Column>> Describe(Statement& statement) = 0;
  // `binds`: one for each placeholder (ORA-01008, ORA-01006). For an array of binds, call it once
  // for each row. For autocommit, call Commit afterwards, which is cheap if nothing was written.
  virtual Result<Outcome> Execute(Statement& statement, std::span<Bind> binds) = 0;

  virtual Status Commit() = 0;
  virtual Status Rollback() = 0;
  // Whether there is something to commit or to roll back.
  virtual bool is_in_transaction() const = 0;
};

}  // namespace helios::oracle
