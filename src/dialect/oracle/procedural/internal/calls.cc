// Calls of stored routines, and of the procedures that the server has.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/errors/messages.h"
#include "dialect/oracle/procedural/internal/frame.h"
#include "query/sql/lexer/lexer.h"

namespace helios::oracle {
namespace {

using Arguments = std::vector<const plsql::Argument*>;

std::string ShownName(const ast::NameList& names) {
  return sql::dialect::SwapCase(fmt::format("{}", fmt::join(names, ".")));
}

Status Unsupported(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported).Message("{} is not supported", what);
}

}  // namespace

Status Frame::WrongArguments(const Step& call) {
  const std::string name = call.routine.empty()
                               ? ShownName({program_.variables[call.targets[0].variable].name})
                               : ShownName({call.routine.back()});
  return Broken(fmt::format("PLS-00306: wrong number or types of arguments in call to '{}'", name));
}

Result<Arguments> Frame::Match(const Step& call, const ast::NameList& names) {
  Arguments matched(names.size());
  bool has_names = false;
  for (size_t i = 0; i < call.arguments.size(); ++i) {
    const plsql::Argument& argument = call.arguments[i];
    has_names |= !argument.name.empty();
    const size_t index = has_names ? std::ranges::find(names, argument.name) - names.begin() : i;
    if (index >= names.size() || matched[index] != nullptr) return WrongArguments(call);
    matched[index] = &argument;
  }
  return matched;
}

Result<Arguments> Frame::Pass(const Step& call, Frame& callee,
                              std::span<const plsql::VariableId> parameters) {
  ast::NameList names;
  names.reserve(parameters.size());
  for (const plsql::VariableId id : parameters) names.push_back(callee.program_.variables[id].name);
  HELIOS_TRY(Arguments arguments, Match(call, names));
  for (size_t i = 0; i < parameters.size(); ++i) {
    const plsql::Variable& parameter = callee.program_.variables[parameters[i]];
    if (arguments[i] == nullptr && parameter.initial == plsql::kNone) return WrongArguments(call);
    if (parameter.mode != plsql::Mode::kIn) HELIOS_TRY(PlaceOf(*arguments[i]));
    if (parameter.mode == plsql::Mode::kOut) continue;
    HELIOS_TRY(Datum datum, arguments[i] == nullptr ? callee.Evaluate(parameter.initial)
                                                    : Evaluate(arguments[i]->value));
    const Status stored = callee.Store({parameters[i]}, std::move(datum));
    if (callee.is_broken_) return WrongArguments(call);
    HELIOS_TRY(stored);
  }
  return arguments;
}

Result<Datum> Frame::CallRoutine(const Step& call, const Routine& routine) {
  const plsql::Program& program = routine.unit->program;
  Transaction& transaction = engine_session_.transaction();
  // Names in the routine mean objects of its own schema.
  const auto inside = [&](const std::function<Status()>& run) -> Status {
    if (routine.other_schema.empty()) return runner_.Nest(run);
    const std::string path = transaction.session().GetSetting("search_path");
    HELIOS_TRY(transaction.Set("search_path", QuoteIdentifier(routine.other_schema)));
    const Status status = runner_.Nest(run);
    // A cancel may hit this statement too, but only once.
    if (!transaction.Set("search_path", path).ok())
      HELIOS_TRY(transaction.Set("search_path", path));
    return status;
  };
  Frame callee(runner_, *routine.unit, "");
  HELIOS_TRY(inside([&]() -> Status {
    for (const plsql::VariableId id : program.parameters) HELIOS_TRY(callee.Reset(id));
    return program.result == plsql::kNone ? Status::Ok() : callee.Reset(program.result);
  }));
  HELIOS_TRY(const Arguments arguments, Pass(call, callee, program.parameters));
  HELIOS_TRY(inside([&callee] { return callee.RunBody(); }));
  row_count_ = callee.row_count_.has_value() ? callee.row_count_ : row_count_;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (program.variables[program.parameters[i]].mode == plsql::Mode::kIn) continue;
    HELIOS_TRY(const plsql::Place place, PlaceOf(*arguments[i]));
    HELIOS_TRY(Store(place, std::move(callee.data_[program.parameters[i]])));
  }
  return program.result == plsql::kNone ? Datum() : std::move(callee.data_[program.result]);
}

Result<Datum> Frame::FindTransactionId(const Step& call) {
  Transaction& transaction = engine_session_.transaction();
  HELIOS_TRY(const Arguments arguments, Match(call, {"create_transaction"}));
  if (arguments[0] != nullptr) {
    HELIOS_TRY(const bool creates, Holds(arguments[0]->value));
    if (creates) transaction.Pin();
  }
  // As V$TRANSACTION has it. A session has one transaction at a time.
  const std::string id = fmt::format("1.1.{}", transaction.session().process_id());
  return Datum{.value = TextOrNull(transaction.is_open() ? id : "")};
}

Status Frame::Assign(const Step& step) {
  // JDBC's getTypeInfo asks whether a VARCHAR2 may have 32,767 bytes.
  if (step.routine == ast::NameList{"private_jdbc", "get_max_string_size"}) {
    return Store(step.targets[0], {.value = Value::Text("EXTENDED")});
  }
  if (step.routine == ast::NameList{"dbms_transaction", "local_transaction_id"}) {
    HELIOS_TRY(Datum id, FindTransactionId(step));
    return Store(step.targets[0], std::move(id));
  }
  HELIOS_TRY(const std::optional<Routine> routine, runner_.FindRoutine(step.routine));
  const bool is_of_plsql = routine.has_value() && routine->unit != nullptr &&
                           routine->unit->program.result != plsql::kNone;
  HELIOS_TRY(Datum datum, is_of_plsql ? CallRoutine(step, *routine) : Evaluate(step.value));
  return Store(step.targets[0], std::move(datum));
}

Status Frame::RaiseApplicationError(const Step& call) {
  constexpr size_t kCharactersMax = 2048;
  HELIOS_TRY(const Arguments arguments, Match(call, {"num", "msg", "keeperrorstack"}));
  if (arguments[0] == nullptr || arguments[1] == nullptr) return WrongArguments(call);
  HELIOS_TRY(const Value value, EvaluateAs(arguments[0]->value, type_oid::kInt4));
  HELIOS_TRY(const std::string text, EvaluateText(arguments[1]->value));
  const int32_t number = value.is_null() ? 0 : value.As<int32_t>();
  if (number < -20999 || number > -20000) {
    return sql::dialect::oracle::Numbered(
        21000, fmt::format("error number argument to raise_application_error of {} is out of range",
                           number));
  }
  Status error = sql::dialect::oracle::Numbered(
      -number, std::string_view(text).substr(0, Utf8Offset(text, kCharactersMax)));
  if (arguments[2] == nullptr || handled_.ok()) return error;
  HELIOS_TRY(const bool keeps_stack, Holds(arguments[2]->value));
  if (keeps_stack) error.mutable_info().context = MessageOf(handled_).text;
  return error;
}

Status Frame::CallOutput(const Step& call) {
  Output& output = engine_session_.transaction().output();
  const std::string& name = call.routine.back();
  if (name == "put" || name == "put_line") {
    HELIOS_TRY(const Arguments arguments, Match(call, {"a"}));
    if (arguments[0] == nullptr) return WrongArguments(call);
    HELIOS_TRY(const std::string text, EvaluateText(arguments[0]->value));
    return output.Put(text, name == "put_line");
  }
  if (name == "new_line" || name == "disable") {
    HELIOS_TRY(Match(call, {}));
    if (name == "disable") output.Disable();
    return output.Put("", /*ends_line=*/true);
  }
  if (name == "enable") {
    HELIOS_TRY(const Arguments arguments, Match(call, {"buffer_size"}));
    Value size = Value::Int8(20'000);
    if (arguments[0] != nullptr) {
      HELIOS_TRY(size, EvaluateAs(arguments[0]->value, type_oid::kInt8));
    }
    output.Enable(size.is_null() ? 0 : std::max<int64_t>(size.As<int64_t>(), 1));
    return Status::Ok();
  }
  if (name != "get_line") return Unsupported(ShownName(call.routine));
  HELIOS_TRY(const Arguments arguments, Match(call, {"line", "status"}));
  if (arguments[0] == nullptr || arguments[1] == nullptr) return WrongArguments(call);
  HELIOS_TRY(const plsql::Place line_place, PlaceOf(*arguments[0]));
  HELIOS_TRY(const plsql::Place status_place, PlaceOf(*arguments[1]));
  const std::optional<std::string> line = output.TakeLine();
  HELIOS_TRY(Store(line_place, {.value = TextOrNull(line.value_or(""))}));
  return Store(status_place, {.value = Value::Int4(line.has_value() ? 0 : 1)});
}

Status Frame::Sleep(const Step& call) {
  HELIOS_TRY(const Arguments arguments, Match(call, {"seconds"}));
  if (arguments[0] == nullptr) return WrongArguments(call);
  HELIOS_TRY(const Value seconds, EvaluateAs(arguments[0]->value, type_oid::kFloat8));
  if (seconds.is_null()) return ValueError("");
  return engine_session_
      .Query("SELECT pg_sleep($1::float8)::text", {fmt::format("{}", seconds.As<double>())})
      .status();
}

Status Frame::RunCall(const Step& call) {
  ast::NameList names = call.routine;
  if (names.size() > 2 && names[0] == "sys") names.erase(names.begin());
  if (names.back() == "raise_application_error" &&
      (names.size() == 1 || names[0] == "dbms_standard")) {
    return RaiseApplicationError(call);
  }
  if (names.size() == 2 && names[0] == "dbms_output") return CallOutput(call);
  if (names.back() == "sleep" && (names[0] == "dbms_lock" || names[0] == "dbms_session")) {
    return Sleep(call);
  }
  HELIOS_TRY(const std::optional<Routine> routine, runner_.FindRoutine(names));
  if (!routine.has_value()) {
    if (names.size() > 1 && (names[0].starts_with("dbms_") || names[0].starts_with("utl_"))) {
      return Unsupported("the package " + AsciiUpper(names[0]));
    }
    return Broken(fmt::format("PLS-00201: identifier '{}' must be declared", ShownName(names)));
  }
  if (routine->unit == nullptr) return Unsupported("a call of a procedure in another language");
  if (routine->unit->program.result != plsql::kNone) {
    return Broken(fmt::format("PLS-00221: '{}' is not a procedure", ShownName(names)));
  }
  return CallRoutine(call, *routine).status();
}

}  // namespace helios::oracle
