// A batch of T-SQL as a list of steps. IF, WHILE, TRY and GOTO are jumps between them, and every
// expression is a query whose parameters are variables.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/status.h"
#include "dialect/tsql/parser/definition.h"
#include "dialect/tsql/rules/data_type.h"
#include "query/sql/ast/select.h"

namespace helios::sql::dialect::tsql {

// What a result's column is called that has no name.
inline constexpr char kNoColumnName[] = "(no column name)";

// A statement for the engine.
struct Sql {
  ast::StatementPtr statement;  // Null: there is none.
  // What $1, $2 and so on are, in lower case: "@total", "@@rowcount", "@@error_message". "#2" is
  // the second column of the row that is being assigned.
  ast::NameList parameters;
};

// SELECT, INSERT, UPDATE, DELETE or MERGE.
struct RunStep {
  Sql sql;
  ast::StatementKind kind = ast::StatementKind::kSelect;  // As it is written.
  bool uses_tables = true;
};
// SET, DECLARE with a value, and SELECT that assigns.
struct AssignStep {
  Sql sql;
  ast::NameList variables;
  // Where values depend on the variables themselves: for each variable, a query that is run for
  // each row of `sql`. Empty: the columns of `sql` are the values.
  std::vector<Sql> for_each_row;
  bool needs_one_row = false;  // They depend on them, and are computed only once.
  bool is_select = false;
  bool uses_tables = false;
};
struct JumpStep {
  Sql unless;  // Without a statement, the jump is always taken.
  size_t target = 0;
};
// A statement that is made of values: the one row of `sql`.
struct ValueStep {
  enum class Kind : uint8_t {
    kPrint,
    kReturn,
    kThrow,       // Number, text and state; or without a statement, the error that was caught.
    kRaiseError,  // Text, severity, state and arguments.
    kWait,
    kExecuteText,
  };
  Kind kind = Kind::kPrint;
  Sql sql;
};
struct CallStep {
  struct Argument {
    std::string name;    // Empty: its position decides.
    std::string output;  // The variable that gets its value back, or empty.
    bool is_default = false;
  };
  Sql sql;  // The procedure's name as it is written, and a value for each argument.
  std::vector<Argument> arguments;
  std::string result;  // The variable for the return code, or empty.
};
struct TransactionStep {
  enum class Kind : uint8_t { kBegin, kCommit, kRollback, kSave };
  Kind kind = Kind::kBegin;
  std::string name;  // With an @, the variable that has it.
};
// SET of options, and USE.
struct OptionStep {
  enum class Option : uint8_t {
    kNoCount,
    kAbortsTransaction,
    kImplicitTransactions,
    kFormatOnly,
    kClosesCursors,
    kRowLimit,
    kTextSize,
    kDateFirst,
    kLockTimeout,
    kIsolation,  // As sys.dm_exec_sessions numbers the levels.
    kIdentityInsert,
    kDatabase,
  };
  Option option = Option::kNoCount;
  int64_t value = 0;
  ast::RelationName name = {};
};
struct CursorStep {
  enum class Kind : uint8_t { kDeclare, kOpen, kFetch, kClose, kDeallocate };
  Kind kind = Kind::kDeclare;
  std::string name;
  Sql sql;
  ast::NameList variables;  // Of FETCH.
  bool is_local = false;
};
// INSERT BULK: the client sends rows next.
struct BulkStep {
  ast::RelationName table;
  ast::NameList columns;
  bool keeps_nulls = false;  // Else a NULL stands for the column's default.
  bool gives_identities = true;
};

struct Step {
  static constexpr size_t kNone = SIZE_MAX;

  std::variant<RunStep, AssignStep, JumpStep, ValueStep, CallStep, TransactionStep, OptionStep,
               CursorStep, BulkStep, Definition>
      action;
  int line = 1;
  size_t begin = 0, end = 0;          // Bytes of the text.
  size_t handler = kNone;             // The first step of the CATCH that takes its errors.
  size_t in_catch = kNone;            // The first step of the CATCH that it stands in.
  std::optional<BulkStep> into = {};  // Of INSERT … EXEC: where the results of the call go.
};

struct Parameter {
  std::string name;  // In lower case, with its @.
  DataType type;
  bool is_output = false;
  Sql fallback;
};

struct Program {
  std::string text;
  std::string procedure;  // Its name, if it is one.
  std::vector<Parameter> parameters;
  std::map<std::string, DataType> variables;  // The parameters too.
  std::vector<Step> steps;
  size_t expansion_count = 0;  // Of few words that became large trees: sys.columns, OBJECT_ID.
};

// `parameters`: "@a int, @b nvarchar(9) OUTPUT". `database`: the one that the batch begins in.
// Errors have positions in `text`.
Result<Program> ReadBatch(std::string_view text, std::string_view parameters,
                          std::string_view database);
// The body of CREATE PROCEDURE.
Result<Program> ReadProcedure(std::string_view definition, std::string_view database);
// [db].[schema].[name]. The schema dbo becomes the engine's.
Result<ast::RelationName> ReadObjectName(std::string_view text, std::string_view database);

// The type of a value that the session keeps: "@@rowcount". None: there is no such value.
std::optional<DataType> TypeOfSessionValue(std::string_view name);
// The text of a query over sys.objects and its kin, for PostgreSQL's rules. Empty: there is no such
// view. `name` in lower case, with its schema.
std::string QueryOfSystemView(std::string_view name, bool is_of_temporary_tables = false);

// An error that clients know by this number.
Status Numbered(int32_t number, std::string message);
// 0: Numbered has not made it.
int32_t NumberOf(const Status& error);

}  // namespace helios::sql::dialect::tsql
