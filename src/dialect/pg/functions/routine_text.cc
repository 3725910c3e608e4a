#include "dialect/pg/functions/routine_text.h"

#include "common/catalog/field_options.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/pg/functions/stored_text.h"
#include "query/sql/ast/ast.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace {

using catalog::Routine;
using catalog::RoutineArgument;

std::string_view ModeWord(const Routine& routine, RoutineArgument::Mode mode) {
  switch (mode) {
    case RoutineArgument::Mode::kIn:
      return routine.is_procedure() ? "IN " : "";
    case RoutineArgument::Mode::kOut:
      return "OUT ";
    case RoutineArgument::Mode::kInOut:
      return "INOUT ";
    case RoutineArgument::Mode::kVariadic:
      return "VARIADIC ";
    case RoutineArgument::Mode::kTable:
      return "";
  }
  return "";
}

std::string ShowArgument(SessionCatalog& catalog, const RoutineArgument& argument) {
  return (argument.name.empty() ? "" : QuoteIdentifier(argument.name) + " ") +
         FormatType(argument.type, &catalog.Lookup());
}

std::string ShowDefault(SessionCatalog& catalog, const RoutineArgument& argument) {
  const TypeInfo* type = FindType(argument.type.oid);
  const bool is_open = type != nullptr && type->is_pseudo;
  return ShowExpression(catalog, argument.default_sql.text, nullptr,
                        is_open ? SqlType{} : argument.type, false);
}

std::string ShowSetting(const std::string& name, const std::string& value) {
  std::string text = fmt::format(" SET {} TO ", name);
  if (name != "search_path") return text + sql::QuoteLiteral(value);
  // Each name of a list is quoted for itself.
  for (size_t from = 0; from <= value.size();) {
    const size_t comma = std::min(value.find(", ", from), value.size());
    std::string part = value.substr(from, comma - from);
    if (part.size() > 1 && part.front() == '"') part = part.substr(1, part.size() - 2);
    text += (from == 0 ? "" : ", ") + sql::QuoteLiteral(part);
    from = comma + 2;
  }
  return text;
}

std::string ShowAttributes(const Routine& routine) {
  std::string text;
  if (routine.volatility == 'i') text += " IMMUTABLE";
  if (routine.volatility == 's') text += " STABLE";
  if (routine.parallel == 's') text += " PARALLEL SAFE";
  if (routine.parallel == 'r') text += " PARALLEL RESTRICTED";
  if (routine.strict) text += " STRICT";
  if (routine.security_definer) text += " SECURITY DEFINER";
  if (routine.leakproof) text += " LEAKPROOF";
  if (routine.cost != 100) text += fmt::format(" COST {}", routine.cost);
  if (routine.rows > 0 && routine.rows != 1000) text += fmt::format(" ROWS {}", routine.rows);
  return text.empty() ? text : text + "\n";
}

// A quotation mark that the body does not have.
std::string DollarQuoted(const std::string& body, std::string tag) {
  while (body.find("$" + tag) != std::string::npos) tag += 'x';
  return fmt::format("${0}${1}${0}$", tag, body);
}

}  // namespace

std::string ShowArguments(SessionCatalog& catalog, const Routine& routine, ArgumentForm form) {
  std::string text;
  for (const RoutineArgument& argument : routine.arguments) {
    if (argument.mode == RoutineArgument::Mode::kTable) continue;
    if (!text.empty()) text += ", ";
    text += ModeWord(routine, argument.mode);
    text += ShowArgument(catalog, argument);
    if (form == ArgumentForm::kWithDefaults && !argument.default_sql.empty()) {
      text += " DEFAULT " + ShowDefault(catalog, argument);
    }
  }
  return text;
}

std::optional<std::string> ShowResult(SessionCatalog& catalog, const Routine& routine) {
  if (routine.is_procedure()) return std::nullopt;
  std::string table;
  for (const RoutineArgument& argument : routine.arguments) {
    if (argument.mode != RoutineArgument::Mode::kTable) continue;
    table += (table.empty() ? "" : ", ") + ShowArgument(catalog, argument);
  }
  if (!table.empty()) return "TABLE(" + table + ")";
  return (routine.returns_set ? "SETOF " : "") + FormatType(routine.result, &catalog.Lookup());
}

std::optional<std::string> ShowArgumentDefault(SessionCatalog& catalog, const Routine& routine,
                                               int32_t number) {
  if (number < 1 || static_cast<size_t>(number) > routine.arguments.size()) return std::nullopt;
  const RoutineArgument& argument = routine.arguments[static_cast<size_t>(number) - 1];
  if (argument.default_sql.empty()) return std::nullopt;
  return ShowDefault(catalog, argument);
}

const std::string& ShowSource(const Routine& routine) {
  return routine.binds_late ? routine.analyzed_body.text : routine.body;
}

std::optional<std::string> ShowAnalyzedBody(const Routine& routine) {
  if (routine.analyzed_body.empty() || routine.binds_late) return std::nullopt;
  if (!routine.returns_expression) {
    return "BEGIN ATOMIC\n " + routine.analyzed_body.text + ";\nEND";
  }
  const auto parsed = sql::Parse(routine.analyzed_body.text);
  if (!parsed.ok() || parsed->size() != 1) return std::nullopt;
  const auto& select = sql::ast::As<sql::ast::SelectStatement>(*parsed->front().statement);
  return "RETURN " + sql::Deparse(*select.targets[0].expr, {.analyzed = true});
}

std::string ShowRoutine(SessionCatalog& catalog, const Routine& routine) {
  const std::string word = routine.is_procedure() ? "procedure" : "function";
  const catalog::Schema* schema = catalog.Current()->FindSchema(routine.schema);
  std::string text = fmt::format("CREATE OR REPLACE {} {}({})\n",
                                 routine.is_procedure() ? "PROCEDURE" : "FUNCTION",
                                 sql::QuoteQualifiedName({schema->name, routine.name}),
                                 ShowArguments(catalog, routine, ArgumentForm::kWithDefaults));
  if (const auto result = ShowResult(catalog, routine)) text += " RETURNS " + *result + "\n";
  text += fmt::format(" LANGUAGE {}\n", routine.language) + ShowAttributes(routine);
  for (const auto& [name, value] : catalog::ShownSettings(routine))
    text += ShowSetting(name, value) + "\n";
  const std::optional<std::string> analyzed = ShowAnalyzedBody(routine);
  return text +
         (analyzed.has_value() ? *analyzed : "AS " + DollarQuoted(ShowSource(routine), word)) +
         "\n";
}

}  // namespace helios::compute
