// One run of a block, procedure or function: its variables and its steps.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/oracle/procedural/internal/runner.h"

namespace helios::oracle {

// What a variable holds: a value, a record or a cursor.
struct Datum {
  enum class Kind : uint8_t { kValue, kRecord, kCursor };
  Kind kind = Kind::kValue;
  Value value = {};                     // In a variable it has the declared type, even as NULL.
  std::vector<std::string> names = {};  // Of a record's fields.
  Row fields = {};
  // For each field, or for the one value: it is a TIMESTAMP(0), kept in a type with a fraction.
  std::vector<bool> has_whole_seconds = {};
  std::shared_ptr<Rows> rows = {};     // Shared by the REF CURSORs that stand for it. Null: closed.
  std::optional<bool> has_found = {};  // By the last FETCH.
};

// Gives a record a field for a column of a query.
void AddField(const compute::FieldDescription& column, Datum* record);

// ORA-06502
Status ValueError(std::string_view what);
// ORA-00913 and ORA-00947: a row has other values than there are targets.
Status CheckValueCount(size_t value_count, size_t target_count);

// Thread safety: none. Lifetime: all that the constructor gets outlives it.
class Frame {
 public:
  // `text`: of an anonymous block, for the places of errors.
  Frame(Runner& runner, Unit& unit, std::string_view text);
  ~Frame() { runner_.CountBytes(-counted_bytes_); }
  Frame(const Frame&) = delete;

  Status RunAnonymous(std::span<Bind> binds);

 private:
  using Step = plsql::Step;
  // How a list of steps has ended, unless by an error.
  struct Flow {
    enum class Kind : uint8_t { kNext, kExit, kContinue, kReturn };
    Kind kind = Kind::kNext;
    uint32_t loop = plsql::kNone;
  };

  // --- variables.cc
  // Gives the variable its type, and no value.
  Status Reset(plsql::VariableId id);
  Status Declare(plsql::VariableId id);
  Result<Value*> FindField(const plsql::Place& place);
  Result<Value> ReadAttribute(const plsql::Place& place) const;
  Result<Datum> Read(const plsql::Place& place);
  Result<Call> MakeCall(plsql::SqlId id);
  Result<Datum> Evaluate(plsql::SqlId id);
  Result<Value> EvaluateAs(plsql::SqlId id, Oid type);
  // Empty for NULL.
  Result<std::string> EvaluateText(plsql::SqlId id);
  // None holds.
  Result<bool> Holds(plsql::SqlId id);
  // Counts the variables anew when enough has been stored to matter.
  Status NoteStored(const Value& value);
  Status StoreValue(Value value, Value* target);
  // Into field `index` of a record, or into the value of another variable for 0.
  Status StorePart(Value value, Datum* target, size_t index);
  Status Store(const plsql::Place& place, Datum datum);
  Status StoreRow(std::span<const plsql::Place> targets, Row row);
  // The variable that an OUT argument names.
  Result<plsql::Place> PlaceOf(const plsql::Argument& argument);
  // What a compiler would have found. No handler of this frame gets it.
  Status Broken(std::string_view what);
  // The same if the error is about the text of a statement, not about its data.
  Status Checked(Status error);

  // --- steps.cc
  Status RunBody();
  Result<Flow> RunSteps(const std::vector<Step>& steps);
  Result<Flow> RunStep(const Step& step);
  Result<Flow> RunBlock(const Step& block);
  const Step* FindHandler(const Step& block, const Status& error) const;
  Result<Flow> RunChoice(const Step& step);
  // Runs the loop's steps for as long as `next` says.
  Result<Flow> Repeat(const Step& loop, const std::function<Result<bool>()>& next);
  Result<Flow> RunCount(const Step& step);
  Result<Flow> RunRows(const Step& step);
  Status Raise(const Step& step) const;
  std::string IdentityOf(plsql::VariableId exception) const;

  // --- statements.cc
  Status RunSql(const Step& step);
  Status StoreOnlyRow(const Step& step, std::vector<Row> rows, bool is_query);
  Result<Bind> MakeBind(Datum datum);
  Status RunDynamic(const Step& step);
  Status TakeOutputs(const Step& step, std::span<Bind> binds);
  Status OpenCursor(const Step& step);
  Result<Rows*> FindOpen(plsql::VariableId cursor);
  // False: there is no more row.
  Result<bool> Fetch(plsql::VariableId cursor, std::span<const plsql::Place> targets);

  // --- calls.cc
  // For each parameter its argument. Null: it has none.
  Result<std::vector<const plsql::Argument*>> Match(const Step& call, const ast::NameList& names);
  // Gives the parameters of `callee` their values, which may be this frame.
  Result<std::vector<const plsql::Argument*>> Pass(const Step& call, Frame& callee,
                                                   std::span<const plsql::VariableId> parameters);
  Result<Datum> CallRoutine(const Step& call, const Routine& routine);
  Result<Datum> FindTransactionId(const Step& call);
  Status Assign(const Step& step);
  Status RunCall(const Step& call);
  Status RaiseApplicationError(const Step& call);
  Status CallOutput(const Step& call);
  Status Sleep(const Step& call);
  Status WrongArguments(const Step& call);

  Runner& runner_;
  EngineSession& engine_session_;
  Unit& unit_;
  const plsql::Program& program_;
  const std::string_view text_;
  const uint64_t number_;
  std::vector<Datum> data_;    // By variable.
  int64_t counted_bytes_ = 0;  // Of `data_`, as the runner knows them.
  size_t stored_bytes_ = 0;    // Since they were counted.
  std::span<Bind> binds_;
  const Step* step_;                  // The one that runs, or has failed.
  std::optional<int64_t> row_count_;  // SQL%ROWCOUNT
  Status handled_;                    // The error whose handler runs.
  bool is_broken_ = false;
};

}  // namespace helios::oracle
