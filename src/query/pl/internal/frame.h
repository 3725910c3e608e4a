// One call of a routine: its variables, and the statements that change them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "query/pl/host.h"
#include "query/pl/internal/psm_statements.h"
#include "query/pl/internal/routine_state.h"
#include "query/pl/internal/running.h"
#include "query/pl/internal/statements.h"
#include "query/pl/routine.h"

namespace helios::pl {

// How often a query is prepared again because the catalog changes all the time.
inline constexpr int kPreparationsMax = 10;

class Frame {
 public:
  Frame(RoutineState& routine, const Call& call);
  ~Frame();
  Frame(const Frame&) = delete;
  Frame& operator=(const Frame&) = delete;

  // Call it once.
  Result<Value> Run();

  // Appends where this call is: `PL/pgSQL function f(integer) line 3 at RETURN`, below the SQL that
  // it runs.
  void Describe(std::string* out) const;
  const Frame* caller() const { return caller_; }

 private:
  friend class FrameScope;

  // What SELECT INTO wants of its rows.
  struct RowRule {
    bool must_exist = false;
    bool must_be_one = false;
    std::string detail;     // Of either error.
    std::string_view hint;  // Of too many rows.
  };

  // What is left of a FOR loop over integers. `step` is negative if it counts down.
  struct Range {
    int64_t next = 0, last = 0, step = 0;
  };

  // What the last statement asks of those around it.
  enum class Flow : uint8_t { kNext, kExit, kContinue, kReturn };
  // A row to assign; null for none.
  using Row = const std::vector<Value>*;

  // --- frame.cc
  Result<Value> RunBody();
  Status BindArguments();
  void BindTrigger(const TriggerEvent& event);
  std::string Where() const;  // The line of CONTEXT.

  // --- frame_values.cc: expressions and variables.
  // `target`: the variable that is about to take the value. It may have it already: `*is_set`.
  Status Evaluate(const Expression& expression, Value* out, VariableId target = kNone,
                  bool* is_set = nullptr);
  Status EvaluateAs(const Expression& expression, SqlType type, Value* out);
  Result<bool> EvaluateCondition(const Expression& expression);
  Result<std::vector<Value>> EvaluateAll(const std::vector<Expression>& expressions);
  // The prepared query, made anew if a variable that it names has another type now.
  Result<PreparedQuery*> Prepare(const Expression& expression);
  // Whether its type cannot change while the routine runs.
  bool IsFixed(VariableId variable) const {
    const VariableType& type = routine_.type(variable);
    return type.type.valid() && (!type.is_record || type.shape != nullptr);
  }
  bool Holds(PreparedQuery& prepared) const;
  void Discard(PreparedQuery& prepared);
  // Names the query in the CONTEXT of its error. A position in the query becomes 0: the client
  // would look for it in its own statement.
  Status InQuery(const QueryText& text, Status status) const;

  Status Convert(SqlType type, Value* value);
  // For the place that is about to take it, if Query::SourceOf knows more of its type.
  Status ConvertColumn(const Query& query, size_t column, const Place& place, Value* value);
  // The same for the value that the expression has just given.
  Status ConvertResult(const Expression& expression, const Place& place, Value* value);
  Status CheckDomain(const VariableType& type, const Value& value);
  // These take the value away.
  Status SetVariable(VariableId variable, Value* value);
  Status SetRestricted(VariableId variable, Value* value);
  Status SetRecord(VariableId variable, Value* value);
  Status SetField(const Place& place, Value* value);
  Status SetPlace(const Place& place, Value* value);
  // Fewer columns than places leave NULL, further ones are ignored.
  Status SetTarget(const RowTarget& target, const RowShapePtr& shape, Row row);
  Status SetElement(const RowTarget& target, Value* element);
  Status SetRow(VariableId record, const RowShapePtr& shape, Row row);
  // Whether the variable takes NULL.
  Status CheckNull(VariableId variable) const;
  void SetFound(bool found) { values_[tree_.found] = Value::Bool(found); }
  // A record of the row's values as `shape` wants them, of type `type`.
  Result<Value> MakeRecord(SqlType type, const RowShape& shape, std::span<const Value> row);
  std::vector<Value> FieldsOf(const Value& record, const RowShape& shape);

  // --- run_control.cc
  Status RunAll(const StatementList& list);
  Status RunOne(const Statement& statement);
  Status Run(const Assign& statement);
  Status Run(const Block& block);
  Status InitializeVariables(const Block& block);
  Status RunHandlers(const Block& block, Status error);
  Status Run(const If& statement);
  Status Run(const Case& statement);
  Status Run(const Loop& statement);
  Status Run(const While& statement);
  Status Run(const ForInteger& statement);
  Status Run(const ForEach& statement);
  Status Run(const Exit& statement);
  // Whether a loop goes on after its body has run.
  bool GoesOn(LabelId loop);

  // --- run_numbers.cc: loops as programs of their own.
  // Whether to try that before step `step_count` of the loop, from 0.
  bool IsProgramDue(LabelId loop, uint32_t step_count);
  // Runs the loop from the top of a step on. True: it is over, and `flow_` says how. False: it goes
  // on by statements, at the top of that step or of a later one.
  Result<bool> RunAsProgram(const Statement& statement, LabelId id, Range* range);
  void StoreNumbers(const NumberLoop& loop);

  // --- run_query.cc
  Status Run(const Sql& statement);
  Status Run(const Execute& statement);
  Status Run(const ForQuery& statement);
  Status Run(const ForExecute& statement);
  Status Run(const EndTransaction& statement);
  Result<Running> Start(const Expression& expression);
  // Of EXECUTE: 22004 if the text is NULL.
  Result<MadeQuery> Make(const Expression& text, const std::vector<Expression>& parameters);
  Result<Running> StartMade(MadeQuery& made);
  // Runs all statements of the text but the last one. False: it has none.
  Result<bool> RunFirstParts(MadeQuery& made);
  // The next rows, at most `row_count_max`; null at the end.
  Result<const Chunk*> Next(Running& running, size_t row_count_max);
  // Reads all rows. Returns how many the query gave or changed.
  Result<int64_t> Drain(Running& running);
  // Gives the first row to the target. Returns whether there was one.
  Result<bool> TakeRow(Running& running, const RowTarget& target, const RowRule& rule);
  // Gives the output arguments of a CALL to their variables.
  Status TakeOutputs(const Query& query, Rows& rows);
  Status LoopOver(Running& running, LabelId id, const RowTarget& target, const StatementList& body);
  // `parameters: a = '1', $2 = NULL`, if the routine wants it.
  Result<std::string> ShowParameters(std::span<const std::pair<std::string, Value>> parameters);

  // --- run_cursor.cc
  Status Run(const Open& statement);
  Status Run(const Fetch& statement);
  Status Run(const Close& statement);
  Status Run(const ForCursor& statement);
  Status OpenBound(VariableId cursor, const std::vector<Expression>& arguments);
  Status OpenPrepared(VariableId cursor, std::optional<bool> scroll, const Expression& expression);
  Status OpenQuery(VariableId cursor, std::optional<bool> scroll, Query& query,
                   std::span<const Value> values);
  Result<std::string> CursorName(VariableId cursor) const;

  // --- run_raise.cc
  Status Run(const Raise& statement);
  Status Run(const Assert& statement);
  Status Run(const Diagnostics& statement);
  Result<std::string> Show(const Expression& expression, std::string_view null);
  Result<std::string> FormatMessage(const Raise& statement);
  Status ApplyOptions(const Raise& statement, std::string* sqlstate, ErrorInfo* info);
  std::string DiagnosticsText(DiagnosticsItem item) const;

  // --- run_psm.cc
  Status Run(const HandledBlock& statement);
  // Lets a declared handler have the condition. `is_error` false: without one it is a warning.
  Status Handle(Status condition, bool is_error = true);
  Status Run(const Command& statement);
  Status TakeOnlyRow(const Query& query, Rows& rows, const RowTarget& target, bool* has_row);
  Status Run(const CursorCommand& statement);
  Status Run(const Signal& statement);
  Status Run(const ReadCondition& statement);

  // --- run_return.cc
  Status Run(const Return& statement);
  Status Run(const ReturnNext& statement);
  Status Run(const ReturnQuery& statement);
  Status ReturnRows(Running& running);
  Result<Value> Finish();
  Result<Value> FinishRecord(SqlType type, const RowShapePtr& expected, std::string_view mismatch);
  std::vector<Value> Outputs() const;
  // 42804 unless the columns have the types that the result has.
  Status CheckShape(const RowShape& given, const RowShape& expected,
                    std::string_view mismatch) const;
  Status AddResultRow(std::span<const Value> row);
  Status FlushRows();

  RoutineState& routine_;
  Host& host_;
  const Tree& tree_;
  const Call& call_;
  const Frame* const caller_;

  Slots slots_;
  std::vector<Value>& values_ = slots_.values;
  std::vector<RowShapePtr>& shapes_ = slots_.shapes;
  Value scratch_;

  const Statement* current_ = nullptr;
  const char* phase_ = nullptr;               // Instead of the statement's name in CONTEXT,
  int phase_line_ = 0;                        // with this line.
  const std::string* running_sql_ = nullptr;  // A statement, while it runs.

  Flow flow_ = Flow::kNext;
  LabelId flow_target_ = 0;
  int64_t row_count_ = 0;

  const ErrorInfo* handled_ = nullptr;  // The error of the innermost handler that runs.
  bool has_context_ = false;            // The error on its way was raised again, with its CONTEXT.

  std::vector<const HandledBlock*> scopes_;  // Whose handlers are in force, the innermost last.
  bool is_unhandled_ = false;                // The error on its way has passed all of them.
  std::map<VariableId, Running> cursors_;    // Of a program of MySQL: those that are open.
  bool has_returned_ = false;
  Value result_;
  RowShapePtr returned_shape_;  // Of result_, if it was a variable of type record.
  RowShapePtr result_shape_;    // The result's fields or columns; null: any.
  std::optional<Chunk> rows_;   // Of RETURN NEXT, not handed over yet.
  size_t rows_bytes_ = 0;
};

// What no handler may keep from the statement around the routine: it is to run again, or the
// session is to end.
bool PassesHandlers(ErrorCode code);
// The place of a field; the number of fields if there is none.
size_t FindField(const Tree& tree, const RowShape& shape, std::string_view name);
// Appends a line to a CONTEXT.
void AppendContextLine(std::string_view line, std::string* context);
// 55000 for a variable of type record that has no fields yet.
Status NotAssigned(std::string_view record);
void CopyRow(const Chunk& chunk, size_t index, std::vector<Value>* row);

}  // namespace helios::pl
