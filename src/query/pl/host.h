// What a running routine asks of its session: SQL, types, cursors and the transaction.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "query/pl/program.h"

namespace helios::expr {
struct Expr;
}

namespace helios::pl {

class CallStack;

// Names and types of a record's fields, or of a query's columns.
struct RowShape {
  std::vector<std::string> names;
  std::vector<SqlType> types;
  // Those of a table's columns, by field. Empty: as the types have it.
  std::vector<Oid> collations = {};
  // The same for catalog::Column::declared_type.
  std::vector<std::string> declared_types = {};

  bool operator==(const RowShape&) const = default;
};
// Shared by the rows of a query and the variables that hold one of them.
using RowShapePtr = std::shared_ptr<const RowShape>;

// The variable that a name in a query stands for.
struct Reference {
  uint32_t slot = 0;              // Of its value, among those that the query is run with.
  SqlType type;                   // Of the variable.
  RowShapePtr shape;              // Of a variable that holds a record, else null.
  std::optional<uint32_t> field;  // Set when the names go on to a field of the record.
  size_t name_count = 1;          // Names that were used. Further ones select parts of the value.
  Oid collation = kInvalidOid;    // That the variable was declared with.
  std::string declared_type;      // Of the variable or field, as catalog::Column::declared_type.

  SqlType value_type() const { return field ? shape->types[*field] : type; }
};

// The variables that a query can see. Valid during Host::Prepare alone.
class Scope {
 public:
  virtual ~Scope() = default;
  // `names` are the parts of a column reference without a final star: `x`, `r.f`, `label.r.f`.
  // The cursor in WHERE CURRENT OF may be a variable too: its value is the name.
  // Nothing when they name no variable. 42703 for a field that the record does not have, 55000 for
  // a field of a record that was never assigned: errors only if no column has the name either.
  virtual Result<std::optional<Reference>> Find(std::span<const std::string> names) const = 0;
  // What $`number` stands for, from 1.
  virtual std::optional<Reference> FindParameter(int number) const = 0;
  virtual NameConflict conflict() const = 0;
  // False: the name of a built-in function or operator means nothing that users have made.
  virtual bool sees_overloads() const { return true; }
  // Which the variables have in place of their type's; kInvalidOid: none.
  virtual Oid collation() const { return kInvalidOid; }
};

// What a query knows of a column's type, of which the values tell less.
struct SourceType {
  SqlType type;          // May be a domain.
  std::string declared;  // As catalog::Column::declared_type.
};

// A piece of SQL, bound by a host. A routine may call itself, so a query may be run again while it
// runs.
class Query {
 public:
  enum class Command : uint8_t {
    kSelect,  // Also VALUES, TABLE and EXECUTE, FETCH, SHOW or EXPLAIN, which return rows.
    kModify,  // INSERT, UPDATE, DELETE, MERGE.
    kCall,
    kUtility,
  };

  virtual ~Query() = default;
  // Of a column that has given a value of type `given`. Nothing: that type tells all.
  virtual std::optional<SourceType> SourceOf(size_t /*column*/, Oid /*given*/) const {
    return std::nullopt;
  }

  Command command = Command::kSelect;
  // Of kCall: the variables that take the output arguments, in order. The host refuses a call whose
  // argument for one is no variable (42601).
  std::vector<Reference> outputs;
  // Whether it is an expression that needs no plan: errors then do not quote its text.
  bool is_simple = false;
};

// The rows of a running query. Destroying it ends the query.
class Rows {
 public:
  virtual ~Rows() = default;
  // Null when the statement returns no rows. The same as long as this object lives.
  virtual const RowShapePtr& shape() const = 0;
  // The next rows, or null at the end. They are valid until the next call. `row_count_max` says how
  // many are wanted, and is at least 1.
  virtual Result<const Chunk*> Next(size_t row_count_max) = 0;
  // Rows that the statement inserted, updated, deleted, merged or copied.
  virtual int64_t affected_row_count() const = 0;
  // Reads the rest now, so that the rows outlive their transaction.
  virtual Status Keep() { return Status::Ok(); }
};

struct CursorOptions {
  std::string name;            // Empty: the host makes one up.
  std::optional<bool> scroll;  // Set by SCROLL and NO SCROLL.
};

// What FETCH and MOVE take.
struct CursorStep {
  enum class Kind : uint8_t { kForward, kBackward, kAbsolute, kRelative };
  Kind kind = Kind::kForward;
  int64_t count = 1;  // kForward and kBackward: INT64_MAX means ALL.
};

enum class Severity : uint8_t { kDebug, kLog, kInfo, kNotice, kWarning };

// Implemented by compute, and by tests without a server.
//
// Queries see the variables through their slots. `values` are all variables of the running call, so
// that nothing is copied for a query: it reads those that its references name.
//
// Thread safety: none; one session's thread calls it. Calls nest, because functions in a query run
// routines.
class Host {
 public:
  virtual ~Host() = default;

  // The type that a declaration names: `numeric(10,2)[]`, `record`, `s.t%ROWTYPE`, `t.c%TYPE`.
  virtual Result<SqlType> ResolveType(std::string_view text) = 0;
  // Of `t.c%TYPE`, the column's catalog::Column::declared_type. Empty for other texts.
  virtual std::string DeclaredTypeOf(std::string_view /*text*/) { return {}; }
  // The same for RowShape::declared_types of a composite type.
  virtual std::vector<std::string> DeclaredTypesOfFields(Oid /*type*/) { return {}; }
  // How values read and print. Its lookup knows the fields of composite types.
  virtual const TextFormat& text_format() = 0;
  // Converts a value to the type as an assignment does, or through its text if there is no such
  // cast. Applies the type modifier and checks the constraints of a domain, for NULL too.
  virtual Status Cast(SqlType type, Value* value) = 0;
  virtual Status CastFrom(const SourceType& /*source*/, SqlType type, Value* value) {
    return Cast(type, value);
  }

  // Binds a query. It stays with the routine and the session, and outlives catalog changes: the
  // host plans again what is stale. If it cannot do so without the scope, Evaluate and Start return
  // kStalePlan before anything has run, and the query is prepared anew.
  // Errors of the query carry a position in `text.text`.
  virtual Result<std::unique_ptr<Query>> Prepare(const QueryText& text, const Scope& scope) = 0;
  // The statements of a text, each as a text of its own. 42601 with a position in `text.text`.
  virtual Result<std::vector<QueryText>> Split(const QueryText& text) {
    return std::vector<QueryText>{text};
  }
  // Runs a query of kExpression or kAssignment, whose one value is written to `*out`; NULL if there
  // is no row. 42601 if it has several columns, 21000 if it has several rows. The inner loop: a
  // host keeps its buffers with the query.
  virtual Status Evaluate(Query& query, std::span<const Value> values, Value* out) = 0;
  // The same for a value that variable `slot` is about to take. If the query adds to the variable
  // or changes a part of it, a host may do that to the value where it lies, and returns true.
  virtual Result<bool> EvaluateInto(Query& query, std::span<Value> values, uint32_t, Value* out) {
    HELIOS_TRY(Evaluate(query, values, out));
    return false;
  }
  // What Evaluate would compute now, if that takes nothing but the variables and has no effects;
  // else null. Its parameters are `values`, by slot. Shared with the host's plan: as long as
  // somebody keeps the expression, no other one has its address.
  virtual std::shared_ptr<const expr::Expr> FindExpression(Query&) { return nullptr; }
  // Starts any query. What modifies rows is done with that when this returns.
  virtual Result<std::unique_ptr<Rows>> Start(Query& query, std::span<const Value> values) = 0;

  // Runs `body` in a sub-transaction. If it fails, undoes what it did, closes the cursors that it
  // opened, and returns its error. No handler gets kWriteConflict, nor what ends the session.
  virtual Status Within(const std::function<Status()>& body) = 0;
  // COMMIT or ROLLBACK, and the start of the next transaction. `chain`: with the same
  // characteristics. 2D000 where the caller does not allow it, and in a sub-transaction.
  virtual Status EndTransaction(bool commit, bool chain) = 0;
  // Counts what the variables of the running call hold, against the limit of the statement.
  virtual MemoryTracker& memory() = 0;
  // The error that ends the statement once somebody has canceled it. Asked at each step of a loop.
  virtual Status CheckInterrupts() = 0;
  // A message for the client or the log. `sqlstate` has five characters.
  virtual Status Report(Severity severity, std::string_view sqlstate, const ErrorInfo& info) = 0;

  // Opens a cursor that FETCH and the client can use too, and returns its name.
  virtual Result<std::string> OpenCursor(const CursorOptions& options, Query& query,
                                         std::span<const Value> values) = 0;
  // 34000 if there is no such cursor. The rows have a shape even if there are none.
  virtual Result<std::unique_ptr<Rows>> FetchCursor(std::string_view name, CursorStep step) = 0;
  // Returns how many rows were passed.
  virtual Result<int64_t> MoveCursor(std::string_view name, CursorStep step) = 0;
  virtual Status CloseCursor(std::string_view name) = 0;

  // --- for MySQL's programs. Hosts without them refuse (0A000).

  // Runs a statement, and lets `read` take its rows; null: they go to the client. In a procedure it
  // ends its transaction where the client's would. `is_watched`: a handler may go on after its
  // error, so that what it has done must be undone. kStalePlan as of Start.
  virtual Status RunCommand(Query& query, std::span<const Value> values, bool is_watched,
                            const std::function<Status(Rows&)>& read);
  virtual Status SetUserVariable(const std::string& name, Value value);

  // The routines that run in this session; a member of the host.
  virtual CallStack& call_stack() = 0;
};

}  // namespace helios::pl
