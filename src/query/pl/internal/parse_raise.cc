// RAISE, ASSERT and GET DIAGNOSTICS.
#include <algorithm>

#include "common/base/sqlstate.h"
#include "query/pl/internal/conditions.h"
#include "query/pl/internal/parser.h"

namespace helios::pl {
namespace {

// How many parameters a format takes. Two percent signs stand for one.
size_t CountPlaceholders(std::string_view format) {
  size_t count = 0;
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%') continue;
    if (i + 1 < format.size() && format[i + 1] == '%') {
      ++i;
    } else {
      ++count;
    }
  }
  return count;
}

constexpr std::pair<std::string_view, RaiseOption> kRaiseOptions[] = {
    {"errcode", RaiseOption::kErrcode},   {"message", RaiseOption::kMessage},
    {"detail", RaiseOption::kDetail},     {"hint", RaiseOption::kHint},
    {"column", RaiseOption::kColumn},     {"constraint", RaiseOption::kConstraint},
    {"datatype", RaiseOption::kDatatype}, {"table", RaiseOption::kTable},
    {"schema", RaiseOption::kSchema},
};

struct KnownItem {
  std::string_view name;
  DiagnosticsItem item;
  bool is_stacked;
};
constexpr KnownItem kItems[] = {
    {"row_count", DiagnosticsItem::kRowCount, false},
    {"pg_context", DiagnosticsItem::kContext, false},
    {"pg_exception_context", DiagnosticsItem::kExceptionContext, true},
    {"pg_exception_detail", DiagnosticsItem::kExceptionDetail, true},
    {"pg_exception_hint", DiagnosticsItem::kExceptionHint, true},
    {"returned_sqlstate", DiagnosticsItem::kReturnedSqlstate, true},
    {"message_text", DiagnosticsItem::kMessageText, true},
    {"column_name", DiagnosticsItem::kColumnName, true},
    {"constraint_name", DiagnosticsItem::kConstraintName, true},
    {"pg_datatype_name", DiagnosticsItem::kDatatypeName, true},
    {"table_name", DiagnosticsItem::kTableName, true},
    {"schema_name", DiagnosticsItem::kSchemaName, true},
};

}  // namespace

Result<Parser::StatementPtr> Parser::ParseRaise() {
  auto statement = Make<Raise>(lexer_.Next());
  constexpr std::pair<std::string_view, std::optional<Severity>> kLevels[] = {
      {"exception", std::nullopt}, {"warning", Severity::kWarning}, {"notice", Severity::kNotice},
      {"info", Severity::kInfo},   {"log", Severity::kLog},         {"debug", Severity::kDebug},
  };
  if (TakeSign(";")) return StatementPtr(std::move(statement));
  for (const auto& [word, severity] : kLevels) {
    if (!TakeWord(word)) continue;
    statement->severity = severity;
    break;
  }
  if (lexer_.Peek().kind == Token::Kind::kString) {
    HELIOS_TRY(statement->format, lexer_.StringValue(lexer_.Next()));
    if (TakeSign(",")) {
      HELIOS_TRY(statement->parameters, ReadParameters({";", "using"}));
    }
  } else if (!NextIs("using")) {
    HELIOS_TRY(ParseRaiseCondition(statement.get()));
  }
  if (NextIs("using")) HELIOS_TRY(ParseRaiseOptions(statement.get()));
  HELIOS_TRY(ExpectSign(";"));
  const size_t wanted = statement->format ? CountPlaceholders(*statement->format) : 0;
  if (wanted != statement->parameters.size()) {
    return Error(ErrorCode::kSyntaxError)
        .Message("too {} parameters specified for RAISE",
                 wanted > statement->parameters.size() ? "few" : "many");
  }
  return StatementPtr(std::move(statement));
}

// The name of a condition, or SQLSTATE with the state itself.
Status Parser::ParseRaiseCondition(Raise* raise) {
  if (TakeWord("sqlstate")) {
    const Token state = lexer_.Next();
    if (state.kind != Token::Kind::kString) return SyntaxError(state);
    HELIOS_TRY(raise->condition, lexer_.StringValue(state));
    if (!IsSqlState(raise->condition)) return ErrorNear(state, "invalid SQLSTATE code");
    raise->sqlstate = raise->condition;
    return Status::Ok();
  }
  HELIOS_TRY(raise->condition, ExpectName());
  const std::vector<std::string_view> states = FindCondition(raise->condition);
  if (states.empty()) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("unrecognized exception condition \"{}\"", raise->condition);
  }
  raise->sqlstate = states.front();
  return Status::Ok();
}

Status Parser::ParseRaiseOptions(Raise* raise) {
  lexer_.Next();
  do {
    const Token name = lexer_.Next();
    const auto* const option = std::ranges::find_if(
        kRaiseOptions, [&](const auto& known) { return lexer_.IsWord(name, known.first); });
    if (option == std::end(kRaiseOptions)) {
      return ErrorNear(name, "unrecognized RAISE statement option");
    }
    if (!TakeSign("=") && !TakeSign(":=")) {
      return ErrorNear(lexer_.Peek(), "syntax error, expected \"=\"");
    }
    HELIOS_TRY(Expression value, ReadExpression({",", ";"}, ", or ;"));
    raise->options.emplace_back(option->second, std::move(value));
  } while (TakeSign(","));
  return Status::Ok();
}

Result<Parser::StatementPtr> Parser::ParseAssert() {
  auto statement = Make<Assert>(lexer_.Next());
  HELIOS_TRY(statement->condition, ReadExpression({",", ";"}, ", or ;"));
  if (TakeSign(",")) {
    HELIOS_TRY(statement->message, ReadExpression({";"}, ";"));
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseDiagnostics() {
  const Token first = lexer_.Next();
  auto statement = Make<Diagnostics>(first);
  statement->is_stacked = TakeWord("stacked");
  if (!statement->is_stacked) TakeWord("current");
  HELIOS_TRY(ExpectWord("diagnostics"));
  do {
    const Token target = lexer_.Peek();
    HELIOS_TRY(const Names names, ReadNames());
    HELIOS_TRY(Place place, ResolvePlace(names));
    if (place.field.empty() && IsRecord(place.variable)) {
      return ErrorAt(ErrorCode::kSyntaxError, target)
          .Message("\"{}\" is not a scalar variable", names.text);
    }
    if (!TakeSign("=") && !TakeSign(":=")) return SyntaxError(lexer_.Peek());
    const Token name = lexer_.Next();
    const KnownItem* const item = std::ranges::find_if(
        kItems, [&](const KnownItem& known) { return lexer_.IsWord(name, known.name); });
    if (item == std::end(kItems)) return ErrorNear(name, "unrecognized GET DIAGNOSTICS item");
    if (item->is_stacked != statement->is_stacked) {
      return ErrorAt(ErrorCode::kSyntaxError, first)
          .Message("diagnostics item {} is not allowed in GET {} DIAGNOSTICS",
                   AsciiUpper(item->name), statement->is_stacked ? "STACKED" : "CURRENT");
    }
    statement->items.emplace_back(std::move(place), item->item);
  } while (TakeSign(","));
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

}  // namespace helios::pl
