// Routines and triggers as PL/pgSQL, for calls from inside of statements and from other doors.
//
// Variables keep their names. An attribute such as c%NOTFOUND is a variable of that name, which the
// steps of its cursor keep up to date. Each handled block catches all errors, and finds the handler
// by Oracle's number.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/types/text.h"
#include "dialect/common/parser/routine_source.h"
#include "dialect/oracle/errors/error_numbers.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/procedural/parser/reader.h"
#include "dialect/oracle/procedural/parser/stored.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::plsql {
namespace {

constexpr DeparseOptions kInOneLine = {.multiline = false};

// How many steps of SQL there are, and how many of them and of the calls may write.
struct Effects {
  size_t statements = 0;
  size_t writes = 0;
};

// PL/pgSQL has reserved words that SQL has not.
std::string QuoteVariable(std::string_view name) {
  const std::string quoted = QuoteIdentifier(name);
  return quoted.starts_with('"') ? quoted : '"' + quoted + '"';
}

bool IsOfPackage(const Step& call, std::string_view package) {
  return call.routine.size() > 1 && call.routine[call.routine.size() - 2] == package;
}

bool RaisesApplicationError(const Step& call) {
  return call.routine == ast::NameList{"raise_application_error"};
}

// The number or the words for the error that a handler of PL/pgSQL has got.
std::string CaseOfStates(bool gives_text) {
  std::string text = "CASE sqlstate";
  for (const oracle::KnownError& known : oracle::kKnownErrors) {
    // Those that running statements end in.
    if (!known.sqlstate.starts_with('2') && !known.sqlstate.starts_with('P') &&
        !known.sqlstate.starts_with("55") && known.sqlstate != "42501") {
      continue;
    }
    text += fmt::format(" WHEN '{}' THEN {}", known.sqlstate,
                        gives_text
                            ? QuoteLiteral(fmt::format("ORA-{:05}: {}", known.number, known.text))
                            : std::to_string(known.number));
  }
  return text + (gives_text ? fmt::format(" ELSE pg_catalog.concat('ORA-{}: ', sqlerrm) END",
                                          oracle::kOtherError)
                            : fmt::format(" ELSE {} END", oracle::kOtherError));
}

class PlPgSqlWriter {
 public:
  // `ending`: what RETURN without a value becomes.
  PlPgSqlWriter(const Program& program, std::string ending)
      : program_(program), ending_(std::move(ending)) {}

  // `variables` and `first`: declarations and statements before the program's own.
  std::string WriteBody(std::string_view variables, std::string_view first) {
    const std::string body = WriteBlock(program_.body);
    return fmt::format(
        "#variable_conflict use_column\nDECLARE sqlcode integer := 0; sqlerrm text := 'ORA-0000: "
        "normal, successful completion'; {}{}\nBEGIN {}{}\n{} END",
        DeclareAttributes(kSqlCursor), variables, first, body, ending_);
  }
  std::string WriteValue(SqlId id) {
    const auto& query = ast::As<ast::SelectStatement>(*program_.sqls[id].statement);
    return "(" + Deparse(*query.targets[0].expr, kInOneLine) + ")";
  }
  std::string WriteType(const Variable& variable) {
    if (variable.kind == Variable::Kind::kRefCursor) Refuse("a REF CURSOR");
    if (variable.type_text.empty()) Refuse("the type of " + SwapCase(variable.name));
    return variable.type_text;
  }
  void Refuse(std::string what) {
    if (refused_.empty()) refused_ = std::move(what);
  }
  // The first thing that PL/pgSQL cannot do. Empty: there is none.
  const std::string& refused() const { return refused_; }

 private:
  std::string NameOf(VariableId id, std::string_view attribute = {}) const {
    return QuoteVariable(program_.variables[id].name + std::string(attribute));
  }
  std::string WritePlaces(const std::vector<Place>& places) const {
    std::string list;
    for (const Place& place : places) {
      list += (list.empty() ? "" : ", ") + NameOf(place.variable);
      if (!place.field.empty()) list += "." + QuoteIdentifier(place.field);
    }
    return list;
  }
  std::string WriteSql(SqlId id) {
    const ast::Statement& statement = *program_.sqls[id].statement;
    if (oracle::CountsWrittenRows(statement)) Refuse("INSERT ALL");
    if (oracle::LockWaitSecondsOf(statement).has_value()) Refuse("FOR UPDATE WAIT");
    if (statement.kind == ast::StatementKind::kSeries) Refuse("this statement");
    return refused_.empty() ? Deparse(statement, kInOneLine) : "";
  }
  // In parentheses; empty if there are none. `arrow` stands behind the name of one.
  std::string WriteArguments(const Step& step, std::string_view arrow) {
    std::string list;
    for (const Argument& argument : step.arguments) {
      list += list.empty() ? "(" : ", ";
      if (!argument.name.empty()) list += QuoteIdentifier(argument.name) + std::string(arrow);
      list += WriteValue(argument.value);
    }
    return list.empty() ? list : list + ")";
  }

  std::string DeclareAttributes(VariableId cursor) const {
    return fmt::format("{} bigint; {} boolean; {} boolean; {} boolean := false; ",
                       NameOf(cursor, "%rowcount"), NameOf(cursor, "%found"),
                       NameOf(cursor, "%notfound"), NameOf(cursor, "%isopen"));
  }
  std::string NoteFound(VariableId cursor, std::string_view found) const {
    return fmt::format("{0} := {2}; {1} := NOT {0}; ", NameOf(cursor, "%found"),
                       NameOf(cursor, "%notfound"), found);
  }
  std::string NoteRow(VariableId cursor, std::string_view found) const {
    return NoteFound(cursor, found) +
           fmt::format("IF {1} THEN {0} := {0} + 1; END IF; ", NameOf(cursor, "%rowcount"), found);
  }
  // Without a name, each OPEN makes one up: calls in one transaction then do not collide.
  std::string NoteOpen(VariableId cursor) const {
    return fmt::format(
        "IF {0} THEN RAISE USING MESSAGE = 'ORA-06511: PL/SQL: cursor already open'; END IF; "
        "{0} := true; {1} := 0; {2} := NULL; {3}",
        NameOf(cursor, "%isopen"), NameOf(cursor, "%rowcount"), NameOf(cursor),
        NoteFound(cursor, "NULL"));
  }

  // As Oracle converts it to the type of `model`.
  std::string WriteConverted(SqlId value, std::string_view model) {
    return fmt::format("{}._convert({}, {})", oracle::kFormulaSchema, WriteValue(value), model);
  }
  std::string WriteAssignment(const Step& step) {
    const Place& place = step.targets[0];
    const std::string target = WritePlaces(step.targets);
    const bool is_record =
        place.field.empty() && program_.variables[place.variable].kind == Variable::Kind::kRecord;
    return fmt::format("{} := {};", target,
                       is_record ? WriteValue(step.value) : WriteConverted(step.value, target));
  }
  std::string WriteInitial(const Variable& variable) {
    if (variable.initial == kNone) return "";
    const bool is_plain =
        variable.kind == Variable::Kind::kValue && !variable.type_text.contains('%');
    return " := " +
           (is_plain ? WriteConverted(variable.initial, "NULL::" + variable.type_text)
                     : WriteValue(variable.initial)) +
           (variable.has_whole_seconds ? "::pg_catalog.timestamp(0)" : "");
  }
  // For the variables of the type TIMESTAMP(0) that the step has assigned.
  std::string WriteRounding(const Step& step) const {
    std::string text;
    for (const Place& place : step.targets) {
      if (!program_.variables[place.variable].has_whole_seconds) continue;
      text += fmt::format(" {0} := {0}::pg_catalog.timestamp(0);", NameOf(place.variable));
    }
    return text;
  }

  std::string Declare(VariableId id) {
    const Variable& variable = program_.variables[id];
    if (variable.kind != Variable::Kind::kCursor) {
      return fmt::format("{} {}{}{}; ", NameOf(id), WriteType(variable),
                         variable.is_not_null ? " NOT NULL" : "", WriteInitial(variable));
    }
    std::string list;
    for (const VariableId each : variable.parameters) {
      if (program_.variables[each].initial != kNone) Refuse("a default of a cursor's parameter");
      list += fmt::format("{}{} {}", list.empty() ? "(" : ", ", NameOf(each),
                          WriteType(program_.variables[each]));
    }
    return fmt::format("{} CURSOR {}{} FOR {}; {}", NameOf(id), list, list.empty() ? "" : ")",
                       WriteSql(variable.sample), DeclareAttributes(id));
  }

  void Count(const std::vector<Step>& steps, Effects* effects) const {
    for (const Step& step : steps) {
      const bool is_sql = step.kind == Step::Kind::kSql;
      const bool is_call = step.kind == Step::Kind::kCall && !RaisesApplicationError(step) &&
                           !IsOfPackage(step, "dbms_output");
      effects->statements += is_sql ? 1 : 0;
      effects->writes +=
          is_call || (is_sql && program_.sqls[step.value].kind != SqlKind::kQuery) ? 1 : 0;
      Count(step.steps, effects);
      Count(step.handlers, effects);
    }
  }

  std::string WriteMatch(const Step& handler) const {
    std::string match;
    for (const VariableId id : handler.variables) {
      const int32_t number = program_.variables[id].number;
      match += match.empty() ? "" : " OR ";
      match += number != 0 ? fmt::format("\"(number)\" = {}", number)
                           : fmt::format("\"(detail)\" = {}", IdentityOf(id));
    }
    return match.empty() ? "true" : match;
  }
  std::string IdentityOf(VariableId exception) const {
    return QuoteLiteral(fmt::format("{} {}", program_.name.name, exception));
  }

  std::string WriteHandlers(const Step& block) {
    Effects effects;
    Count(block.steps, &effects);
    // A handler of PL/pgSQL undoes all of its block, and one of PL/SQL only the failed statement.
    const bool ends_with_write = !block.steps.empty() &&
                                 block.steps.back().kind == Step::Kind::kSql &&
                                 program_.sqls[block.steps.back().value].kind != SqlKind::kQuery;
    if (effects.writes > (ends_with_write ? 1 : 0)) {
      Refuse("a handler for a block that goes on behind a write");
    }
    // What a conversion fails with is a VALUE_ERROR where no statement of SQL has asked for it.
    const std::string_view value_errors = effects.statements == 0 ? "1438, 12899, 1722"
                                          : effects.writes == 0   ? "1438, 12899"
                                                                  : "6502";
    std::string choice;
    for (const Step& handler : block.handlers) {
      choice += fmt::format("{}IF {} THEN {}", choice.empty() ? "" : "ELS", WriteMatch(handler),
                            WriteSteps(handler.steps));
    }
    return fmt::format(
        "EXCEPTION WHEN OTHERS THEN DECLARE \"(detail)\" text; \"(number)\" integer := {}; "
        "\"(text)\" text := {}; BEGIN GET STACKED DIAGNOSTICS \"(detail)\" = PG_EXCEPTION_DETAIL; "
        "IF sqlerrm ~ '^ORA-[0-9]{{5}}: ' THEN \"(text)\" := sqlerrm; \"(number)\" := "
        "pg_catalog.substr(sqlerrm, 5, 5)::integer; END IF; IF \"(number)\" IN ({}) THEN "
        "\"(number)\" := 6502; \"(text)\" := 'ORA-06502: PL/SQL: numeric or value error'; END IF;\n"
        "DECLARE sqlcode integer := CASE \"(number)\" WHEN 1403 THEN 100 WHEN {} THEN 1 ELSE "
        "-\"(number)\" END; sqlerrm text := CASE sqlcode WHEN 1 THEN 'User-Defined Exception' ELSE "
        "\"(text)\" END; BEGIN {}ELSE RAISE; END IF; END; END; ",
        CaseOfStates(false), CaseOfStates(true), value_errors, kUserException, choice);
  }

  std::string WriteBlock(const Step& block) {
    std::string text =
        block.label.empty() ? "" : fmt::format("<<{}>> ", QuoteVariable(block.label));
    text += "DECLARE ";
    for (const VariableId id : block.variables) text += Declare(id);
    text += "BEGIN " + WriteSteps(block.steps);
    return text + (block.handlers.empty() ? "" : WriteHandlers(block)) + "END;";
  }

  std::string WriteSteps(const std::vector<Step>& steps) {
    std::string text;
    for (const Step& step : steps) text += WriteStep(step) + WriteRounding(step) + "\n";
    return text.empty() ? "NULL; " : text;
  }

  std::string WriteChoice(const Step& step) {
    const bool is_case = step.kind == Step::Kind::kCase;
    std::string text = is_case ? "CASE " + WriteValue(step.value) + " " : "";
    for (size_t i = 0; i < step.steps.size(); ++i) {
      const Step& branch = step.steps[i];
      text += is_case ? fmt::format("WHEN {} THEN ", i)
              : branch.value == kNone
                  ? "ELSE "
                  : fmt::format("{}IF {} THEN ", i == 0 ? "" : "ELS", WriteValue(branch.value));
      text += WriteSteps(branch.steps);
    }
    return text + (is_case ? "END CASE;" : "END IF;");
  }

  std::string WriteLoop(const Step& step) {
    labels_[step.loop] =
        QuoteVariable(step.label.empty() ? fmt::format("(loop {})", step.loop) : step.label);
    const auto loop = [&](const std::string& head, const std::string& first = "") {
      return fmt::format("<<{}>> {} LOOP {}{}END LOOP;", labels_[step.loop], head, first,
                         WriteSteps(step.steps));
    };
    if (step.kind == Step::Kind::kLoop) {
      return loop(step.value == kNone ? "" : "WHILE " + WriteValue(step.value));
    }
    const std::string index = NameOf(step.variables[0]);
    if (step.kind == Step::Kind::kCount) {
      return loop(fmt::format("FOR {} IN {}{} .. {}", index, step.is_reverse ? "REVERSE " : "",
                              WriteValue(step.is_reverse ? step.last : step.value),
                              WriteValue(step.is_reverse ? step.value : step.last)));
    }
    if (step.value != kNone) {
      return fmt::format("DECLARE {} record; BEGIN {} END;", index,
                         loop(fmt::format("FOR {} IN {}", index, WriteSql(step.value))));
    }
    const VariableId cursor = step.targets[0].variable;
    return fmt::format(
        "{}{} {} := false;", NoteOpen(cursor),
        loop(fmt::format("FOR {} IN {}{}", index, NameOf(cursor), WriteArguments(step, " := ")),
             NoteRow(cursor, "true")),
        NameOf(cursor, "%isopen"));
  }

  std::string WriteStatement(const Step& step) {
    const SqlKind kind = program_.sqls[step.value].kind;
    if (kind >= SqlKind::kOfTransaction) Refuse("a statement about the transaction");
    std::string text = WriteSql(step.value);
    if (!step.targets.empty()) {
      text += (kind == SqlKind::kQuery ? " INTO STRICT " : " INTO ") + WritePlaces(step.targets);
    }
    return fmt::format("{}; GET DIAGNOSTICS \"sql%rowcount\" = ROW_COUNT; {}", text,
                       NoteFound(kSqlCursor, "\"sql%rowcount\" > 0"));
  }

  // Behind the last row PL/pgSQL makes the targets NULL, where PL/SQL leaves them.
  std::string WriteFetch(const Step& step) const {
    std::string saved, restored;
    for (size_t i = 0; i < step.targets.size(); ++i) {
      if (program_.variables[step.targets[i].variable].kind == Variable::Kind::kRecord &&
          step.targets[i].field.empty()) {
        saved += fmt::format("\"(kept {})\" record := {}; ", i, WritePlaces({step.targets[i]}));
        restored +=
            fmt::format("IF {} > 0 THEN {} := \"(kept {})\"; END IF; ",
                        NameOf(step.variables[0], "%rowcount"), WritePlaces({step.targets[i]}), i);
      } else {
        const std::string target = WritePlaces({step.targets[i]});
        saved += fmt::format("\"(kept {})\" record := ROW({}); ", i, target);
        restored += fmt::format("{} := \"(kept {})\".f1; ", target, i);
      }
    }
    // FOUND may be a variable of the program.
    return fmt::format(
        "DECLARE \"(count)\" bigint; {}BEGIN FETCH {} INTO {}; GET DIAGNOSTICS \"(count)\" = "
        "ROW_COUNT; {}IF \"(count)\" = 0 THEN {}END IF; END;",
        saved, NameOf(step.variables[0]), WritePlaces(step.targets),
        NoteRow(step.variables[0], "\"(count)\" > 0"), restored);
  }

  std::string WriteRaise(const Step& step) const {
    if (step.variables.empty()) return "RAISE;";
    const int32_t number = program_.variables[step.variables[0]].number;
    if (number != 0) {
      return fmt::format("RAISE USING MESSAGE = {};",
                         QuoteLiteral(ErrorOfException(number).info().message));
    }
    return fmt::format("RAISE USING MESSAGE = 'ORA-{:05}: {}', DETAIL = {};", kUserException,
                       kUserExceptionText, IdentityOf(step.variables[0]));
  }

  std::string WriteCall(const Step& step) {
    const auto as_text = [&](std::string_view before, size_t index) {
      if (!step.arguments[index].name.empty()) Refuse("a named argument of this procedure");
      return fmt::format("{}.concat({}, {})", oracle::kFormulaSchema, before,
                         WriteValue(step.arguments[index].value));
    };
    if (RaisesApplicationError(step) && step.arguments.size() >= 2) {
      const std::string number = WriteValue(step.arguments[0].value) + "::integer";
      return fmt::format(
          "RAISE USING MESSAGE = CASE WHEN {0} BETWEEN -20999 AND -20000 THEN {1} ELSE 'ORA-21000: "
          "error number argument to raise_application_error is out of range' END;",
          number, as_text(fmt::format("pg_catalog.concat('ORA', {}, ': ')", number), 1));
    }
    if (IsOfPackage(step, "dbms_output")) {
      const std::string& name = step.routine.back();
      if ((name != "put" && name != "put_line" && name != "new_line") ||
          step.arguments.size() != (name == "new_line" ? 0 : 1)) {
        Refuse("this call of DBMS_OUTPUT");
        return "";
      }
      // A message cannot be empty, so one character stands before the text.
      return fmt::format("RAISE INFO USING ERRCODE = '{}', MESSAGE = {};",
                         name == "put" ? kOutputPartState : kOutputLineState,
                         step.arguments.empty() ? "'>'" : as_text("'>'", 0));
    }
    return fmt::format("CALL {}{};", QuoteQualifiedName(step.routine),
                       step.arguments.empty() ? "()" : WriteArguments(step, " => "));
  }

  std::string WriteStep(const Step& step) {
    using enum Step::Kind;
    switch (step.kind) {
      case kBlock:
        return WriteBlock(step);
      case kAssign:
        return WriteAssignment(step);
      case kIf:
      case kCase:
        return WriteChoice(step);
      case kLoop:
      case kCount:
      case kRows:
        return WriteLoop(step);
      case kExit:
      case kContinue:
        return fmt::format("{} {}{};", step.kind == kExit ? "EXIT" : "CONTINUE", labels_[step.loop],
                           step.value == kNone ? "" : " WHEN " + WriteValue(step.value));
      case kReturn:
        return step.value == kNone
                   ? ending_
                   : WriteAssignment(step) + " RETURN " + NameOf(program_.result) + ";";
      case kSql:
        return WriteStatement(step);
      case kOpen:
        if (step.value != kNone) Refuse("a REF CURSOR");
        return fmt::format("{}OPEN {}{};", NoteOpen(step.targets[0].variable),
                           NameOf(step.targets[0].variable), WriteArguments(step, " := "));
      case kFetch:
        return WriteFetch(step);
      case kClose:
        return fmt::format("CLOSE {}; {} := false;", NameOf(step.variables[0]),
                           NameOf(step.variables[0], "%isopen"));
      case kRaise:
        return WriteRaise(step);
      case kCall:
        return WriteCall(step);
      default:
        Refuse("dynamic SQL");
        return "";
    }
  }

  const Program& program_;
  const std::string ending_;
  std::map<uint32_t, std::string> labels_;  // By the number of the loop.
  std::string refused_;
};

// As the head of a routine has it.
std::string TypeInHead(const Variable& variable) {
  constexpr std::string_view kOfRows = "%ROWTYPE";
  const std::string& type = variable.type_text;
  if (variable.kind == Variable::Kind::kRefCursor) return "pg_catalog.refcursor";
  return type.ends_with(kOfRows) ? type.substr(0, type.size() - kOfRows.size())
         : type.empty()          ? "pg_catalog.text"
                                 : type;
}

std::string LanguageAndBody(std::string_view source, std::string_view code) {
  return " LANGUAGE plpgsql AS " + QuoteLiteral(BodyWithSource(kRoutineMark, source, code));
}

class StoredPlSql final : public Dialect {
 public:
  Result<std::unique_ptr<StatementSource>> Open(
      std::string_view text, Modes, const StatementSource::Visit& visit) const override {
    return PostgreSql().Open(text, Modes(), visit);
  }
  std::optional<NormalizedStatement> Normalize(std::string_view, Modes) const override {
    return std::nullopt;
  }
  std::vector<std::string> FindCutNames(std::string_view, Modes) const override { return {}; }
  const binder::Rules& rules(Modes) const override { return oracle::RulesOf(); }
};

}  // namespace

const Dialect& StoredDialect() {
  static const StoredPlSql dialect;
  return dialect;
}

Status ErrorOfException(int32_t number) {
  const auto* const known =
      std::ranges::find(oracle::kKnownErrors, number, &oracle::KnownError::number);
  return oracle::Numbered(number, known == std::end(oracle::kKnownErrors) ? "" : known->text);
}

std::string WriteRoutine(const Program& program, std::string_view source) {
  const bool is_function = program.result != kNone;
  PlPgSqlWriter writer(program, is_function ? "" : "RETURN;");
  std::string list, variables, first;
  std::string modes(program.parameters.size(), 'i');  // For ALL_ARGUMENTS.
  // Only the last parameters can have defaults there.
  bool may_have_default = true;
  for (size_t i = program.parameters.size(); i-- > 0;) {
    const Variable& parameter = program.variables[program.parameters[i]];
    const std::string name = QuoteVariable(parameter.name);
    const bool is_output = parameter.mode != Mode::kIn;
    if (is_output) modes[i] = parameter.mode == Mode::kOut ? 'o' : 'b';
    writer.WriteType(parameter);
    if (is_function && is_output) writer.Refuse("an OUT parameter");
    if (parameter.mode == Mode::kOut) first += name + " := NULL; ";
    // The head keeps no digits, without which a TIMESTAMP would count as a DATE.
    const std::string& type = parameter.type_text;
    const bool is_timestamp = type.contains("timestamp") && !type.contains("(0)");
    if (is_timestamp && is_output) writer.Refuse("an OUT parameter that is a TIMESTAMP");
    if (!is_output && (is_timestamp || type.ends_with("%TYPE"))) {
      variables += fmt::format("{0} {1} := {0}; ", name, type);
    }
    may_have_default &= parameter.initial != kNone;
    list = fmt::format("{}{} {}{}{}{}", is_output && !is_function ? "INOUT " : "", name,
                       TypeInHead(parameter),
                       may_have_default ? " DEFAULT " + writer.WriteValue(parameter.initial) : "",
                       list.empty() ? "" : ", ", list);
  }
  if (is_function) {
    const Variable& variable = program.variables[program.result];
    variables += fmt::format("{} {};", QuoteIdentifier(variable.name), writer.WriteType(variable));
  }
  std::string code = writer.WriteBody(variables, first);
  if (!writer.refused().empty()) {
    code =
        fmt::format("BEGIN RAISE feature_not_supported USING MESSAGE = {}; END",
                    QuoteLiteral(fmt::format("{} has {}, so only a block of PL/SQL can call it{}",
                                             SwapCase(program.name.name), writer.refused(),
                                             is_function ? ", as all of an assigned value" : "")));
  }
  return fmt::format("({}){}{}", list,
                     is_function ? " RETURNS " + TypeInHead(program.variables[program.result]) : "",
                     LanguageAndBody(source, fmt::format("{}\n/* modes: {} */", code, modes)));
}

Result<std::string> WriteTrigger(const Program& program, SqlId condition, std::string_view source) {
  const std::string ending = "IF tg_op = 'DELETE' THEN RETURN old; END IF; RETURN new;";
  PlPgSqlWriter writer(program, ending);
  const std::string code = writer.WriteBody(
      "inserting boolean := tg_op = 'INSERT'; updating boolean := tg_op = 'UPDATE'; "
      "deleting boolean := tg_op = 'DELETE';",
      condition == kNone ? ""
                         : fmt::format("IF {} IS NOT TRUE THEN {} END IF; ",
                                       writer.WriteValue(condition), ending));
  if (writer.refused().empty()) return "() RETURNS trigger" + LanguageAndBody(source, code);
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} is not supported in a trigger", writer.refused());
}

}  // namespace helios::sql::dialect::plsql
