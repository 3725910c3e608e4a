// The statements of a syntax tree.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/pl/host.h"
#include "query/pl/internal/tree.h"

namespace helios::pl {

// What EXIT and CONTINUE name: each block and loop has a number of its own.
using LabelId = uint32_t;

// What a handler catches: a SQLSTATE, all of a class (two characters), or, if empty, nearly all.
struct Condition {
  std::string sqlstate;
};

struct Handler {
  std::vector<Condition> conditions;
  StatementList body;
};

struct Block : StatementOf<StatementKind::kBlock> {
  LabelId id = 0;
  std::vector<VariableId> variables;  // Set anew each time that the block begins.
  StatementList body;
  std::vector<Handler> handlers;  // None: errors pass, and there is no sub-transaction.
  VariableId sqlstate = kNone;    // What the handlers see.
  VariableId sqlerrm = kNone;
};

struct Assign : StatementOf<StatementKind::kAssign> {
  Place place;
  Expression value;  // kAssignment if only a part of the place changes.
  std::string text;  // The whole statement, for errors.
};

struct If : StatementOf<StatementKind::kIf> {
  struct Branch {
    Expression condition;
    StatementList body;
  };
  std::vector<Branch> branches;
  StatementList otherwise;
};

struct Case : StatementOf<StatementKind::kCase> {
  // With an operand, the conditions compare this variable, which holds it.
  VariableId operand_variable = kNone;
  Expression operand;
  std::vector<If::Branch> branches;
  bool has_else = false;
  StatementList otherwise;
};

struct Loop : StatementOf<StatementKind::kLoop> {
  LabelId id = 0;
  StatementList body;
};

struct While : StatementOf<StatementKind::kWhile> {
  LabelId id = 0;
  Expression condition;
  StatementList body;
};

struct ForInteger : StatementOf<StatementKind::kForInteger> {
  LabelId id = 0;
  VariableId variable = kNone;
  Expression lower, upper, step;  // Without `step`: 1.
  bool is_reverse = false;
  StatementList body;
};

struct ForQuery : StatementOf<StatementKind::kForQuery> {
  LabelId id = 0;
  RowTarget target;
  Expression query;
  StatementList body;
};

struct ForCursor : StatementOf<StatementKind::kForCursor> {
  LabelId id = 0;
  VariableId variable = kNone;  // A record of the loop's own.
  VariableId cursor = kNone;
  std::vector<Expression> arguments;
  StatementList body;
};

struct ForExecute : StatementOf<StatementKind::kForExecute> {
  LabelId id = 0;
  RowTarget target;
  Expression text;
  std::vector<Expression> parameters;
  StatementList body;
};

struct ForEach : StatementOf<StatementKind::kForEach> {
  LabelId id = 0;
  RowTarget target;
  int32_t slice = 0;
  Expression array;
  StatementList body;
};

struct Exit : StatementOf<StatementKind::kExit> {
  bool is_continue = false;
  LabelId target = 0;
  Expression condition;
};

struct Return : StatementOf<StatementKind::kReturn> {
  VariableId through = kNone;  // A variable that takes the value first, and gives it its type.
  Expression value;
};

struct ReturnNext : StatementOf<StatementKind::kReturnNext> {
  Expression value;  // Absent: the output arguments.
};

struct ReturnQuery : StatementOf<StatementKind::kReturnQuery> {
  Expression query;  // Or
  Expression text;   // of EXECUTE, with its parameters.
  std::vector<Expression> parameters;
};

enum class RaiseOption : uint8_t {
  kErrcode,
  kMessage,
  kDetail,
  kHint,
  kColumn,
  kConstraint,
  kDatatype,
  kTable,
  kSchema,
};

struct Raise : StatementOf<StatementKind::kRaise> {
  std::optional<Severity> severity;  // Absent: an error.
  std::string condition;             // The name or the SQLSTATE that it raises, if it has one,
  std::string sqlstate;              // and the state of that.
  std::optional<std::string> format;
  std::vector<Expression> parameters;
  std::vector<std::pair<RaiseOption, Expression>> options;

  // Raises the handled error again.
  bool is_bare() const { return condition.empty() && !format && options.empty(); }
};

struct Assert : StatementOf<StatementKind::kAssert> {
  Expression condition, message;
};

// Also CALL, whose output arguments are its target.
struct Sql : Statement {
  explicit Sql(StatementKind kind_in) : Statement(kind_in) {}  // kPerform, kCall or kSql.
  Expression query;
  RowTarget target;
  bool is_strict = false;
};

struct Execute : StatementOf<StatementKind::kExecute> {
  Expression text;
  std::vector<Expression> parameters;
  RowTarget target;
  bool is_strict = false;
};

enum class DiagnosticsItem : uint8_t {
  kRowCount,
  kContext,
  // Of the handled error.
  kExceptionContext,
  kExceptionDetail,
  kExceptionHint,
  kReturnedSqlstate,
  kMessageText,
  kColumnName,
  kConstraintName,
  kDatatypeName,
  kTableName,
  kSchemaName,
};

struct Diagnostics : StatementOf<StatementKind::kDiagnostics> {
  bool is_stacked = false;
  std::vector<std::pair<Place, DiagnosticsItem>> items;
};

struct Open : StatementOf<StatementKind::kOpen> {
  VariableId cursor = kNone;
  std::vector<Expression> arguments;  // Of a bound cursor.
  Expression query;                   // Of an unbound one, or
  Expression text;                    // of FOR EXECUTE.
  std::vector<Expression> parameters;
  std::optional<bool> scroll;
};

struct Fetch : StatementOf<StatementKind::kFetch> {
  VariableId cursor = kNone;
  CursorStep step;
  Expression count;  // Instead of that in `step`.
  RowTarget target;  // Absent: MOVE.
};

struct Close : StatementOf<StatementKind::kClose> {
  VariableId cursor = kNone;
};

struct EndTransaction : StatementOf<StatementKind::kEndTransaction> {
  bool commit = false;
  bool chain = false;
};

}  // namespace helios::pl
