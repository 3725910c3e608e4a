#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"
#include "query/exec/trigger_runner.h"
#include "query/session/queries/portal.h"
#include "query/session/settings/routine_settings.h"
#include "query/sql/dialect.h"
#include "query/sql/routines.h"

namespace helios::compute {

class SessionImpl;

// A routine with the types that it has in one call: those of polymorphic arguments are known.
struct RoutineShape {
  sql::RoutinePtr function;
  std::vector<SqlType> arguments;  // Of the input.
  SqlType result;
  // The columns that it gives: its output arguments, or one value. Empty: it gives nothing.
  std::vector<std::pair<std::string, SqlType>> columns;
  // That the call has; kInvalidOid: its arguments have those of their types.
  Oid collation = kInvalidOid;

  const catalog::Routine& routine() const { return function->routine(); }
};

// A routine's body as one session runs it, with the plans of its statements.
//
// Thread safety: none. A body may run again while it runs. Lifetime: the session outlives it.
class RoutineBody {
 public:
  virtual ~RoutineBody() = default;
  // What the call gives, of the shape's result type. Of several output arguments, a record.
  virtual Result<Value> Call(std::span<const Value> arguments) = 0;
  // Appends the rows of a function that returns a set, in the shape's columns.
  virtual Status CallSet(std::span<const Value> arguments, KeptRows& rows) = 0;

  // The answer of a trigger's function: the row to go on with.
  virtual Result<Value> Fire(const exec::TriggerCall& call) = 0;

  SettingsInside settings;  // Of the last call.
  // Of its text; null: PostgreSQL's.
  const sql::Dialect* dialect = nullptr;
  sql::Modes modes;
  SettingsInside in_own_schema;  // The same as `settings`, for a program of another dialect.
};

// In SQL. 42601 for a body that cannot be parsed.
Result<std::unique_ptr<RoutineBody>> MakeSqlBody(SessionImpl& session, RoutineShape shape);
// What CREATE FUNCTION checks of it: names, types and the result. 42P13 and others.
Status CheckSqlBody(SessionImpl& session, const RoutineShape& shape);

// The same in PL/pgSQL, and of MySQL's stored programs.
Result<std::unique_ptr<RoutineBody>> MakePlBody(SessionImpl& session, RoutineShape shape);
Status CheckPlBody(SessionImpl& session, const RoutineShape& shape);
// Runs the body of DO.
Status RunPlBlock(SessionImpl& session, std::string_view code);

}  // namespace helios::compute
