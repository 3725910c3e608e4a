#include "query/pl/internal/frame.h"

#include <string_view>

#include "common/base/stack.h"
#include "common/types/array.h"

namespace helios::pl {
namespace {

std::string_view NameOf(const Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kBlock:
      return "statement block";
    case StatementKind::kAssign:
      return "assignment";
    case StatementKind::kIf:
      return "IF";
    case StatementKind::kCase:
      return "CASE";
    case StatementKind::kLoop:
      return "LOOP";
    case StatementKind::kWhile:
      return "WHILE";
    case StatementKind::kForInteger:
      return "FOR with integer loop variable";
    case StatementKind::kForQuery:
      return "FOR over SELECT rows";
    case StatementKind::kForCursor:
      return "FOR over cursor";
    case StatementKind::kForExecute:
      return "FOR over EXECUTE statement";
    case StatementKind::kForEach:
      return "FOREACH over array";
    case StatementKind::kExit:
      return As<Exit>(statement).is_continue ? "CONTINUE" : "EXIT";
    case StatementKind::kReturn:
      return "RETURN";
    case StatementKind::kReturnNext:
      return "RETURN NEXT";
    case StatementKind::kReturnQuery:
      return "RETURN QUERY";
    case StatementKind::kRaise:
      return "RAISE";
    case StatementKind::kAssert:
      return "ASSERT";
    case StatementKind::kPerform:
      return "PERFORM";
    case StatementKind::kCall:
      return "CALL";
    case StatementKind::kSql:
      return "SQL statement";
    case StatementKind::kExecute:
      return "EXECUTE";
    case StatementKind::kDiagnostics:
      return As<Diagnostics>(statement).is_stacked ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS";
    case StatementKind::kOpen:
      return "OPEN";
    case StatementKind::kFetch:
      return As<Fetch>(statement).target.exists() ? "FETCH" : "MOVE";
    case StatementKind::kClose:
      return "CLOSE";
    case StatementKind::kEndTransaction:
      return As<EndTransaction>(statement).commit ? "COMMIT" : "ROLLBACK";
    default:
      return "";  // Of MySQL's programs, which have no such lines.
  }
}

}  // namespace

void AppendContextLine(std::string_view line, std::string* context) {
  if (!context->empty()) context->push_back('\n');
  context->append(line);
}

std::string CallStack::Describe() const {
  std::string lines;
  for (const Frame* frame = top_; frame != nullptr; frame = frame->caller()) {
    frame->Describe(&lines);
  }
  return lines;
}

Frame::Frame(RoutineState& routine, const Call& call)
    : routine_(routine),
      host_(routine.host()),
      tree_(routine.tree()),
      call_(call),
      caller_(host_.call_stack().top_),
      slots_(routine.TakeSlots()) {
  host_.call_stack().top_ = this;
  routine_.BeginCall();
}

Frame::~Frame() {
  cursors_.clear();  // They count as running queries of the routine.
  host_.call_stack().top_ = caller_;
  routine_.ReturnSlots(std::move(slots_));
  routine_.EndCall();
}

std::string Frame::Where() const {
  const Signature& signature = tree_.signature;
  if (tree_.is_psm) return "stored program " + signature.description;
  std::string line = "PL/pgSQL function ";
  line += signature.kind == RoutineKind::kBlock ? "inline_code_block" : signature.description;
  if (phase_ != nullptr) {
    if (phase_line_ > 0) line += fmt::format(" line {}", phase_line_);
    return line.append(" ").append(phase_);
  }
  if (current_ == nullptr) return line;
  return fmt::format("{} line {} at {}", line, current_->line, NameOf(*current_));
}

void Frame::Describe(std::string* out) const {
  if (running_sql_ != nullptr) {
    AppendContextLine(fmt::format("SQL statement \"{}\"", *running_sql_), out);
  }
  AppendContextLine(Where(), out);
}

Result<Value> Frame::Run() {
  auto result = RunBody();
  if (result.ok()) return result;
  Status status = std::move(result).status();
  if (!has_context_) AppendContextLine(Where(), &status.mutable_info().context);
  return status;
}

Result<Value> Frame::RunBody() {
  HELIOS_TRY(CheckStack());
  HELIOS_TRY(host_.CheckInterrupts());
  phase_ = "while storing call arguments into local variables";
  HELIOS_TRY(BindArguments());
  phase_ = nullptr;
  if (call_.event != nullptr) BindTrigger(*call_.event);
  SetFound(false);
  result_shape_ = routine_.result_shape() != nullptr ? routine_.result_shape() : call_.result_shape;
  current_ = tree_.body.get();
  HELIOS_TRY(RunOne(*tree_.body));
  current_ = nullptr;
  return Finish();
}

Status Frame::BindArguments() {
  HELIOS_CHECK(call_.arguments.size() <= tree_.inputs.size());
  HELIOS_CHECK(call_.rows != nullptr || !tree_.signature.returns_set);
  for (size_t i = 0; i < call_.arguments.size(); ++i) {
    Value value = call_.arguments[i];
    HELIOS_TRY(SetVariable(tree_.inputs[i], &value));
  }
  return Status::Ok();
}

void Frame::BindTrigger(const TriggerEvent& event) {
  const Tree::TriggerVariables& trigger = tree_.trigger;
  const auto set = [this](VariableId variable, SqlType type, const std::string& text) {
    if (variable != kNone) values_[variable] = Value::Bytes(type, text);
  };
  // A function for several events may name the row that this one does not have: its fields are
  // NULL.
  const auto set_row = [&](VariableId variable, const Value& row) {
    if (variable == kNone || event.level != "ROW") return;
    values_[variable] = row;
    shapes_[variable] = event.shape;
  };
  set_row(trigger.new_row, call_.new_row);
  set_row(trigger.old_row, call_.old_row);
  set(trigger.name, {type_oid::kName}, event.name);
  set(trigger.when, {type_oid::kText}, event.when);
  set(trigger.level, {type_oid::kText}, event.level);
  set(trigger.operation, {type_oid::kText}, event.operation);
  set(trigger.relation_name, {type_oid::kName}, event.table_name);
  set(trigger.table_name, {type_oid::kName}, event.table_name);
  set(trigger.table_schema, {type_oid::kName}, event.table_schema);
  if (trigger.table != kNone) {
    values_[trigger.table] = Value::Fixed({type_oid::kOid}, event.table);
  }
  const auto count = static_cast<int32_t>(event.arguments.size());
  if (trigger.argument_count != kNone) values_[trigger.argument_count] = Value::Int4(count);
  if (trigger.arguments != kNone) {
    ArrayBuilder arguments(type_oid::kText);
    for (const std::string& argument : event.arguments) arguments.AddBytes(argument);
    // Counted from 0, unlike any other array.
    values_[trigger.arguments] = Value::Bytes(
        {type_oid::kTextArray}, count == 0 ? arguments.Finish() : arguments.Finish({count}, {0}));
  }
  // A statement has neither row, and yet their fields. A missing row has the type of the other one,
  // so that queries keep their plans when the event changes.
  const SqlType row_type = (call_.new_row.is_null() ? call_.old_row : call_.new_row).type();
  for (const VariableId row : {trigger.new_row, trigger.old_row}) {
    if (row == kNone) continue;
    if (row_type.valid()) values_[row].SetType(row_type);
    shapes_[row] = event.shape;
  }
}

}  // namespace helios::pl
