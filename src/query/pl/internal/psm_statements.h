// The statements that only MySQL's programs have.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "query/pl/internal/statements.h"
#include "query/sql/psm.h"

namespace helios::pl {

// Unlike those of PL/pgSQL, such a handler undoes one statement, and runs where that has failed.
struct DeclaredHandler {
  std::vector<sql::psm::ProgramCondition> conditions;
  bool exits = false;  // Leaves its block. Otherwise the next statement runs.
  StatementList body;
};

struct HandledBlock : StatementOf<StatementKind::kHandledBlock> {
  Block block;
  std::vector<DeclaredHandler> handlers;
  std::vector<VariableId> cursors;  // Closed at its end.
};

// A statement of SQL. Its rows go to `target`, to the output arguments of a CALL, or to the client.
struct Command : StatementOf<StatementKind::kCommand> {
  Expression query;
  RowTarget target;
};

// A cursor has all of its rows from OPEN on, and belongs to its call.
struct CursorCommand : StatementOf<StatementKind::kCursorCommand> {
  enum class Action : uint8_t { kOpen, kFetch, kClose };
  Action action = Action::kOpen;
  VariableId cursor = kNone;
  RowTarget target;
};

struct Signal : StatementOf<StatementKind::kSignal> {
  bool is_again = false;  // RESIGNAL
  std::string sqlstate;   // Empty: that of the handled condition.
  Expression message, number;
};

struct ReadCondition : StatementOf<StatementKind::kReadCondition> {
  std::vector<std::pair<Place, sql::psm::Step::Item>> items;
};

}  // namespace helios::pl
