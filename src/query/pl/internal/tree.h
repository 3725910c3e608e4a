// The syntax tree of a PL/pgSQL body. Names of variables are resolved in it, names of types and
// whatever SQL refers to are not.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/types/type.h"
#include "common/types/value.h"
#include "query/pl/host.h"
#include "query/pl/program.h"
#include "query/sql/psm.h"

namespace helios::pl {

// Variables are numbered through all blocks of a body. The number is the slot of the value too.
using VariableId = uint32_t;
inline constexpr uint32_t kNone = UINT32_MAX;

// A piece of SQL that gives values.
struct Expression {
  uint32_t query = kNone;  // In Tree::queries.
  uint32_t names = kNone;  // What it can see: an entry of Tree::names and those before it.
  // Set for an expression that is nothing but a variable or a constant: no host is asked.
  VariableId variable = kNone;
  std::optional<Value> constant;

  bool exists() const { return query != kNone; }
};

// An entry of the chain of names that is visible somewhere: newest first, each block's behind its
// label.
struct NameEntry {
  std::string name;             // Of a block without a label: empty.
  VariableId variable = kNone;  // kNone: a label, which ends the names of its block.
  uint32_t previous = kNone;
};

struct CursorDeclaration {
  Expression query;
  std::vector<VariableId> arguments;
  std::optional<bool> scroll;
};

struct VariableDeclaration {
  std::string name;
  // One of these says the type.
  SqlType type;
  std::string type_text;       // For Host::ResolveType.
  VariableId type_of = kNone;  // x%TYPE
  std::string collation;       // With quotation marks; empty: COLLATE is absent.
  bool is_constant = false;
  bool is_not_null = false;
  sql::psm::Restriction restriction;  // May be empty.
  std::string declared_type;          // As catalog::Column::declared_type.
  Expression initial;
  int line = 0;  // Of the declaration; 0: of none.
  std::unique_ptr<const CursorDeclaration> cursor;
};

// What takes a value.
struct Place {
  VariableId variable = kNone;  // kNone: the session's variable that `field` names.
  std::string field;            // Empty: the whole variable.
  int location = 0;             // Characters from 0.
};

// What takes a row: one place for the whole row or its first column, or one for each column.
struct RowTarget {
  std::vector<Place> places;
  bool exists() const { return !places.empty(); }
};

enum class StatementKind : uint8_t {
  kBlock,
  kAssign,
  kIf,
  kCase,
  kLoop,
  kWhile,
  kForInteger,
  kForQuery,
  kForCursor,
  kForExecute,
  kForEach,
  kExit,
  kReturn,
  kReturnNext,
  kReturnQuery,
  kRaise,
  kAssert,
  kPerform,
  kCall,
  kSql,
  kExecute,
  kDiagnostics,
  kOpen,
  kFetch,
  kClose,
  kEndTransaction,
  // Of MySQL's programs.
  kHandledBlock,
  kCommand,
  kCursorCommand,
  kSignal,
  kReadCondition,
};

struct Statement {
  explicit Statement(StatementKind kind_in) : kind(kind_in) {}
  virtual ~Statement() = default;

  const StatementKind kind;
  int line = 0;
};
using StatementList = std::vector<std::unique_ptr<const Statement>>;

template <StatementKind kKindValue>
struct StatementOf : Statement {
  static constexpr StatementKind kKind = kKindValue;
  StatementOf() : Statement(kKindValue) {}
};

// Requires: a statement of T's kind.
template <typename T>
const T& As(const Statement& statement) {
  HELIOS_DCHECK(statement.kind == T::kKind);
  return static_cast<const T&>(statement);
}

struct Tree {
  Signature signature;
  std::vector<QueryText> queries;
  std::vector<NameEntry> names;
  std::vector<VariableDeclaration> variables;
  std::unique_ptr<const Statement> body;  // A block.

  NameConflict conflict = NameConflict::kError;
  bool sees_overloads = true;
  bool prints_strict_parameters = false;
  bool is_psm = false;  // Names mean the same in any case.
  sql::psm::Condition (*describe)(const ErrorInfo& error) = nullptr;  // Of SQL/PSM.

  VariableId found = kNone;
  std::vector<VariableId> inputs;   // Of the signature's input arguments, in order.
  std::vector<VariableId> outputs;  // Of its output arguments.

  // Of a trigger: what TriggerEvent and the rows go to. kNone for those that the body never names.
  struct TriggerVariables {
    VariableId new_row = kNone, old_row = kNone;
    VariableId name = kNone, when = kNone, level = kNone, operation = kNone;
    VariableId table = kNone, relation_name = kNone, table_name = kNone, table_schema = kNone;
    VariableId argument_count = kNone, arguments = kNone;
  } trigger;
};

}  // namespace helios::pl
