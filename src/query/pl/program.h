// A routine written in PL/pgSQL: what its parser is told, and what it returns.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios::sql::psm {
struct Program;
}

namespace helios::pl {

enum class ArgumentMode : uint8_t { kIn, kOut, kInOut, kVariadic, kTable };

struct Argument {
  std::string name;  // Empty: known as $1, $2, ... alone.
  SqlType type;      // Actual: a polymorphic routine is parsed once for each set of types.
  ArgumentMode mode = ArgumentMode::kIn;

  bool is_input() const { return mode != ArgumentMode::kOut && mode != ArgumentMode::kTable; }
  bool is_output() const { return mode != ArgumentMode::kIn && mode != ArgumentMode::kVariadic; }
};

enum class RoutineKind : uint8_t {
  kFunction,
  kProcedure,
  kTrigger,  // A function that RETURNS trigger.
  kBlock,    // The body of DO.
};

// What wins when both a column and a variable have the name.
enum class NameConflict : uint8_t { kError, kVariable, kColumn };

struct Signature {
  RoutineKind kind = RoutineKind::kFunction;
  std::string name;         // `f`; qualifies its arguments, as in f.x. Empty for a block.
  std::string description;  // `f(integer,text)`, as CONTEXT shows it. Unused for a block.
  std::vector<Argument> arguments;
  // Of a function, or of each row if it returns a set. Output arguments take precedence.
  SqlType result = {type_oid::kVoid};
  bool returns_set = false;
  // Of the call, for arguments and variables whose type has one; kInvalidOid: that of the type. A
  // routine is parsed once for each.
  Oid collation = kInvalidOid;
  NameConflict conflict = NameConflict::kError;  // Unless the body says #variable_conflict.
};

// What the text of a query is, which decides how it is parsed.
enum class QueryKind : uint8_t {
  kExpression,  // What may follow SELECT, most often one expression: `a + 1`, `max(v) FROM t`.
  // `name[i].field := value`. The result is the new value of what Scope::Find finds for the name.
  kAssignment,
  kStatement,  // A whole SQL statement.
};

// A piece of a routine's body that is SQL.
struct QueryText {
  QueryKind kind = QueryKind::kExpression;
  std::string text;
  // Where the text begins in the body: characters from 0. What was cut out of it, as INTO is, is
  // replaced by as many blanks, so that positions of errors inside it count on from here.
  int location = 0;
};

struct Tree;

// A parsed routine. Immutable.
//
// Thread safety: all calls, from any thread: sessions share it.
class Program {
 public:
  explicit Program(std::unique_ptr<const Tree> tree);
  ~Program();

  // Every piece of SQL in the body, for CREATE FUNCTION, which checks their syntax.
  std::span<const QueryText> queries() const;
  const Tree& tree() const { return *tree_; }

 private:
  std::unique_ptr<const Tree> tree_;
};

// Parses a body. Errors carry a position in it, in characters from 1: 42601 for syntax, 42704,
// 42804 and others as PostgreSQL has them, 0A000 for what is not supported, 54001 for blocks that
// are nested too deeply. Names of types, tables and columns are not looked up.
Result<std::shared_ptr<const Program>> Parse(std::string_view body, const Signature& signature);

// The same from a stored program of MySQL. Its SQL is MySQL's too. 42P13 if its parameters are not
// those of the signature.
Result<std::shared_ptr<const Program>> FromPsm(const sql::psm::Program& program,
                                               const Signature& signature);

}  // namespace helios::pl
