// What a client of Oracle's door sends, as it has been read: one statement of SQL, a block of
// PL/SQL, or the definition of a routine or trigger
// (docs/adr/0080-pl-sql-runs-above-the-session.md).
//
// Thread safety: any thread. A program is immutable once it has been read.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/select.h"

namespace helios::sql::dialect::plsql {

// Indexes into Program::variables and Program::sqls.
using VariableId = uint32_t;
using SqlId = uint32_t;
inline constexpr uint32_t kNone = UINT32_MAX;

// Every program has these variables.
inline constexpr VariableId kSqlCursor = 0, kSqlCode = 1, kSqlMessage = 2;

struct Place {
  VariableId variable = kNone;
  std::string field = {};  // Of a record. With a % before it, an attribute of a cursor.
};

// A parameter of a statement.
struct Input {
  Place place;
  // The name that stands for it unless a column has it. Empty: the tree has an ast::Parameter.
  ast::NameList names = {};
};

enum class SqlKind : uint8_t {
  kQuery,
  kInsert,
  kUpdate,
  kDelete,
  kMerge,
  kOfTransaction,  // COMMIT, SAVEPOINT, SET TRANSACTION, LOCK and the like.
  kOfSession,      // ALTER SESSION, SET ROLE
  kDefinition,     // All else. It commits.
};

// A statement, or an expression as a query of one value.
struct Sql {
  SqlKind kind = SqlKind::kQuery;
  ast::StatementPtr statement;
  std::string text;  // For the log.
  std::vector<Input> inputs;
  bool is_copy = false;  // The expression is its one input, and nothing else.
};

enum class Mode : uint8_t { kIn, kOut, kInOut };

struct Variable {
  enum class Kind : uint8_t {
    kValue,
    kRecord,
    kCursor,     // CURSOR c IS …, and SQL.
    kRefCursor,  // SYS_REFCURSOR
    kException,
    kBind,  // A value or a REF CURSOR, as the client says.
  };
  Kind kind = Kind::kValue;
  std::string name;
  // A query whose columns have the type of the value, or of the fields. Of a cursor, its query.
  SqlId sample = kNone;
  std::string type_text = {};  // In PL/pgSQL's words. Empty: it has none for the type.
  SqlId initial = kNone;       // Of a parameter, its default.
  bool is_type = false;        // TYPE and SUBTYPE: others are declared as it is.
  bool is_constant = false;
  bool is_not_null = false;
  bool has_whole_seconds = false;           // TIMESTAMP(0), where `type_text` has a fraction.
  Mode mode = Mode::kIn;                    // Of a parameter.
  std::vector<VariableId> parameters = {};  // Of a cursor.
  int32_t number = 0;                       // Of an exception. 0: the user's, without a number.
};

struct Argument {
  std::string name;  // Before =>. Empty: its position decides.
  SqlId value = kNone;
  Mode mode = Mode::kIn;  // Behind USING.
};

struct Step {
  enum class Kind : uint8_t {
    kBlock,     // `variables`, `steps`, `handlers`
    kHandler,   // `steps` for the exceptions `variables`. None: OTHERS.
    kAssign,    // targets[0] := `value`, which may be a call of `routine` with `arguments`.
    kIf,        // The first of `steps` whose `value` holds, or that has none.
    kCase,      // The one of `steps` whose index `value` gives.
    kBranch,    // `value`, `steps`
    kLoop,      // `steps` while `value` holds, if there is one.
    kCount,     // `steps` for variables[0] from `value` to `last`.
    kRows,      // `steps` for variables[0] in the cursor targets[0] with `arguments`.
    kExit,      // Leaves the loop `loop` if `value` holds, or there is none.
    kContinue,  // The same for its next round.
    kReturn,    // `value`, if there is one.
    kSql,       // Runs `value`, whose rows go to `targets`.
    kDynamic,   // Runs the text `value` with `arguments`. Its rows go to `targets`.
    kOpen,      // The cursor targets[0] with `arguments`, or for the query `value`.
    kOpenText,  // The cursor targets[0] for the text `value` with `arguments`.
    kFetch,     // From the cursor variables[0] into `targets`.
    kClose,     // The cursor variables[0].
    kRaise,     // The exception variables[0]. None: the one that is being handled.
    kCall,      // `routine` with `arguments`.
  };
  Kind kind = Kind::kBlock;
  int line = 1;
  int location = 0;
  std::string label = {};
  uint32_t loop = kNone;  // Each loop has a number of its own.
  SqlId value = kNone;
  SqlId last = kNone;
  bool is_reverse = false;
  bool is_returning = false;  // Of kDynamic: `targets` stand behind RETURNING.
  ast::NameList routine = {};
  std::vector<Argument> arguments = {};
  std::vector<Place> targets = {};
  std::vector<VariableId> variables = {};
  std::vector<Step> steps = {};
  std::vector<Step> handlers = {};
};

struct Program {
  std::vector<Variable> variables;
  std::vector<Sql> sqls;
  Step body;
  // In the order in which the client sends them. SQL has one for each :name in its text, and
  // PL/SQL one for each different name.
  std::vector<VariableId> binds;
  // Of a routine.
  ast::RelationName name;
  std::vector<VariableId> parameters;
  VariableId result = kNone;  // Of a function.
};

// CREATE, ALTER or DROP of a routine or trigger. Its texts are PostgreSQL's.
struct Definition {
  enum class Action : uint8_t { kCreate, kReplace, kDrop, kEnable, kDisable, kCompile };
  enum class Object : uint8_t { kProcedure, kFunction, kTrigger };
  Action action = Action::kCreate;
  Object object = Object::kProcedure;
  ast::RelationName name;
  bool may_be_missing = false;  // IF EXISTS
  std::string routine;          // What follows the name in CREATE FUNCTION or PROCEDURE.
  std::string trigger;          // What stands between the name in CREATE TRIGGER and EXECUTE.
  bool is_disabled = false;     // Of a new trigger.
};

struct Request {
  // kSql: the program's body is a step of that kind.
  enum class Kind : uint8_t { kSql, kBlock, kDefinition };
  Kind kind = Kind::kSql;
  Program program;
  Definition definition;
};

Result<Request> ReadRequest(std::string_view text);
// A procedure or function, from the body that the catalog has. None: PL/SQL has not made it.
Result<std::optional<Program>> ReadStoredRoutine(std::string_view body);

// A trigger's function has its name, and this behind it.
inline constexpr std::string_view kTriggerSuffix = "$trigger";

// What RAISE makes of an exception that has a number.
Status ErrorOfException(int32_t number);
// ORA-06550: PL/SQL cannot be compiled. `location`: in the text, characters from 0.
Status CompileError(std::string_view text, int location, std::string_view what);

}  // namespace helios::sql::dialect::plsql
