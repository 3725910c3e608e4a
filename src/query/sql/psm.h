// Stored programs in the style of SQL/PSM, as trees. A dialect reads them, and `pl` runs them. SQL
// stays text, and is planned when it runs. Variables, labels, cursors and conditions are resolved.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/ast.h"
#include "query/sql/dialect.h"

namespace helios::sql::psm {

// An error as a dialect's clients know it.
struct Condition {
  uint16_t number = 0;
  std::string_view sqlstate;  // Lives for ever.
  std::string message;
};

// A condition that a stored program raises, with the number that its clients get.
Status Signaled(std::string_view sqlstate, uint16_t number, std::string_view message);
// Of Signaled; 0: it has none.
uint16_t SignaledNumber(const ErrorInfo& error);

inline constexpr uint32_t kNoVariable = UINT32_MAX;

// What is stored in place of a value, and why if it means something else.
struct Fitted {
  std::string text;  // The type's input function reads it. Of byte strings: the bytes.
  Status warning;
};

// What a declaration allows beyond its type, such as certain labels only. It sees the text of each
// value but NULL, and whether a number was assigned.
using Restriction =
    std::function<Result<Fitted>(std::string_view variable, std::string_view text, bool is_number)>;

struct ProgramVariable {
  enum class Kind : uint8_t { kValue, kRow, kCursor };
  Kind kind = Kind::kValue;
  std::string name;  // In lower case.
  std::string written_name;
  ast::TypeName type;         // kValue
  ast::NameList collation;    // Empty: it is no text.
  Restriction restriction;    // May be empty.
  std::string declared_type;  // As catalog::Column::declared_type.
  std::string written_type;
  ast::ParameterMode mode = ast::ParameterMode::kIn;  // Of a parameter.
  uint32_t previous = kNoVariable;  // The newest one that could be seen where it is declared.
};

// An expression or a statement.
struct Piece {
  std::string text;               // Empty: there is none.
  uint32_t newest = kNoVariable;  // It sees this variable, and those before it.
};

// What takes a value: a variable, a column of NEW, or with kNoVariable one of the session.
struct ProgramTarget {
  uint32_t variable = kNoVariable;
  std::string name;  // Of the column, or of the session's variable.
};

// What a handler is for. The more particular kinds come first, and win.
struct ProgramCondition {
  enum class Kind : uint8_t { kNumber, kState, kNotFound, kWarning, kException };
  Kind kind = Kind::kException;
  uint16_t number = 0;
  std::string sqlstate;

  bool Matches(uint16_t error_number, std::string_view error_state) const;
};

struct Step {
  enum class Kind : uint8_t {
    kBlock,    // `steps`: first its declarations, then its statements.
    kDeclare,  // `targets`, and `value` for DEFAULT.
    kCursor,   // `targets[0]` for the query in `value`.
    kHandler,  // `conditions`, `exits`; `steps` has its statement.
    kAssign,
    kIf,      // `steps` are kBranch. Also CASE.
    kBranch,  // Without `value`: ELSE.
    kLoop,    // Also REPEAT, whose last step leaves it. With `value`: WHILE.
    kLeave,   // With `value`: if that holds.
    kIterate,
    kReturn,
    kOpen,
    kFetch,  // From the cursor `targets[0]` into the others.
    kClose,
    kSignal,       // RESIGNAL if `exits`. `conditions` has the SQLSTATE, if one is named.
    kDiagnostics,  // Gives each of `targets` the one of `items`.
    kCommand,      // SQL; `targets`: of INTO.
  };
  enum class Item : uint8_t { kCount, kMessage, kNumber, kState };

  Kind kind = Kind::kCommand;
  uint32_t label = 0;  // Each block and loop has a number of its own, which others name.
  Piece value;         // kSignal: MESSAGE_TEXT.
  Piece number;        // kSignal: MYSQL_ERRNO.
  std::vector<ProgramTarget> targets;
  std::vector<ProgramCondition> conditions;
  std::vector<Item> items;
  bool exits = false;
  std::vector<Step> steps;
};

struct Program {
  Modes modes;
  // What handlers and diagnostics see of an error.
  Condition (*describe)(const ErrorInfo& error) = nullptr;
  // First the parameters; of a trigger NEW and OLD.
  std::vector<ProgramVariable> variables;
  size_t parameter_count = 0;
  ProgramVariable result;  // Of a function.
  bool is_deterministic = false;
  bool runs_as_invoker = false;
  std::string data_access = "CONTAINS SQL";
  std::string comment;
  Step body;
  std::string body_text;
  uint32_t label_count = 0;
};

// Of SELECT … INTO and FETCH.
inline constexpr char kNoData[] = "No data - zero rows fetched, selected, or processed";
Status WrongColumnCount();
Status MoreThanOneRow();

}  // namespace helios::sql::psm
