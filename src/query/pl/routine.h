// Runs a parsed routine.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "query/pl/host.h"
#include "query/pl/program.h"

namespace helios::pl {

// Takes the rows of a function that returns a set.
class RowSink {
 public:
  virtual ~RowSink() = default;
  // Rows of the result's columns. A function that returns a set of one plain type has one column.
  virtual Status Add(const Chunk& rows) = 0;
};

// What a trigger is told, beside the rows: the same for all rows of a statement.
struct TriggerEvent {
  std::string name;
  std::string when;       // BEFORE, AFTER, INSTEAD OF.
  std::string level;      // ROW, STATEMENT.
  std::string operation;  // INSERT, UPDATE, DELETE, TRUNCATE.
  Oid table = kInvalidOid;
  std::string table_name;
  std::string table_schema;
  std::vector<std::string> arguments;
  RowShapePtr shape;  // The table's columns.
};

struct Call {
  // The input arguments in order, of the declared types. An absent tail is NULL.
  std::span<const Value> arguments;
  // Required if the function returns a set.
  RowSink* rows = nullptr;
  // The columns that the caller expects of a function that returns record, as in
  // `f() AS (a int, b text)`. Null: it takes what comes.
  RowShapePtr result_shape;

  // Of a trigger. Rows are records, NULL where there is none.
  const TriggerEvent* event = nullptr;
  Value new_row;
  Value old_row;
};

// A program as one session runs it: the program with its prepared queries and resolved types. Make
// a new one when a type or table that the program names has changed.
//
// Thread safety: none. Lifetime: `host` outlives it, and it must outlive its running calls. A
// routine may call itself.
class Routine {
 public:
  Routine(std::shared_ptr<const Program> program, Host& host);
  ~Routine();
  Routine(const Routine&) = delete;
  Routine& operator=(const Routine&) = delete;

  // Looks up the types of all variables, as CREATE FUNCTION does. Run does it when it is first
  // called.
  Status Prepare();
  // The result, of the declared type: for a set NULL, for a procedure a record of its output
  // arguments or NULL, for a trigger the row to go on with or NULL. Errors have the CONTEXT of this
  // call. After an error the routine can run again.
  Result<Value> Run(const Call& call);

 private:
  std::unique_ptr<class RoutineState> state_;
};

// The routines that run in a session, innermost first.
//
// Thread safety: none.
class CallStack {
 public:
  // The lines of CONTEXT: `PL/pgSQL function f(integer) line 3 at RETURN`. Empty when none runs.
  std::string Describe() const;
  bool empty() const { return top_ == nullptr; }

 private:
  friend class Frame;
  const class Frame* top_ = nullptr;
};

}  // namespace helios::pl
