#include "query/pl/internal/parser.h"

#include <algorithm>
#include <charconv>

#include "common/base/check.h"
#include "common/types/text.h"
#include "query/pl/internal/names.h"

namespace helios::pl {
namespace {

// Words that no variable can have as its name, unless it is in quotes.
constexpr std::string_view kReserved[] = {
    "all",  "begin",   "by",     "case", "declare", "else",  "end",  "execute",
    "for",  "foreach", "from",   "if",   "in",      "into",  "loop", "not",
    "null", "or",      "strict", "then", "to",      "using", "when", "while",
};

std::string Upper(std::string_view word) { return AsciiUpper(word); }

}  // namespace

Parser::Parser(std::string_view body, const Signature& signature)
    : body_(body), lexer_(body), tree_(std::make_unique<Tree>()) {
  tree_->signature = signature;
  tree_->conflict = signature.conflict;
}

Result<std::unique_ptr<const Tree>> Parser::Run() {
  HELIOS_TRY(ParseOptions());
  PushLabel(tree_->signature.name);
  HELIOS_TRY(DeclareArguments());
  tree_->found = Declare("found", {type_oid::kBool});
  if (tree_->signature.kind == RoutineKind::kTrigger) DeclareTriggerVariables();

  HELIOS_TRY(const Label label, ParseLabel());
  if (!NextIs("declare") && !NextIs("begin")) return SyntaxError(lexer_.Peek());
  HELIOS_TRY(tree_->body, ParseBlock(label));
  TakeSign(";");
  if (lexer_.Peek().kind != Token::Kind::kEnd) return SyntaxError(lexer_.Peek());
  HELIOS_TRY(lexer_.status());
  return std::unique_ptr<const Tree>(std::move(tree_));
}

Status Parser::ErrorNear(const Token& token, std::string_view what) {
  // What the lexer could not read looks like the end of the text.
  HELIOS_TRY(lexer_.status());
  const int position = lexer_.CharOffset(token.begin) + 1;
  if (token.kind == Token::Kind::kEnd) {
    return Error(ErrorCode::kSyntaxError).Message("{} at end of input", what).Position(position);
  }
  return Error(ErrorCode::kSyntaxError)
      .Message("{} at or near \"{}\"", what, lexer_.Text(token))
      .Position(position);
}

Error Parser::ErrorAt(ErrorCode code, const Token& token) {
  return Error(code).Position(lexer_.CharOffset(token.begin) + 1);
}

bool Parser::TakeWord(std::string_view word) {
  if (!NextIs(word)) return false;
  lexer_.Next();
  return true;
}

bool Parser::TakeSign(std::string_view sign) {
  if (!NextIsSign(sign)) return false;
  lexer_.Next();
  return true;
}

Status Parser::ExpectWord(std::string_view word) {
  return TakeWord(word) ? Status::Ok() : SyntaxError(lexer_.Peek());
}

Status Parser::ExpectSign(std::string_view sign) {
  return TakeSign(sign) ? Status::Ok() : SyntaxError(lexer_.Peek());
}

bool Parser::IsName(const Token& token) const {
  if (token.kind == Token::Kind::kQuotedName || token.kind == Token::Kind::kParameter) return true;
  return token.kind == Token::Kind::kWord &&
         std::ranges::none_of(kReserved, [&](std::string_view reserved) {
           return EqualsIgnoringCase(lexer_.Text(token), reserved);
         });
}

Result<std::string> Parser::ExpectName() {
  const Token& token = lexer_.Peek();
  if (token.kind == Token::Kind::kUnicodeName) {
    return ErrorAt(ErrorCode::kFeatureNotSupported, token)
        .Message("names with Unicode escapes are not supported in PL/pgSQL");
  }
  if (!IsName(token)) return SyntaxError(token);
  return lexer_.Name(lexer_.Next());
}

Result<Parser::Names> Parser::ReadNames() {
  Names names;
  names.first = lexer_.Peek();
  HELIOS_TRY(std::string name, ExpectName());
  names.parts.push_back(std::move(name));
  while (NextIsSign(".")) {
    lexer_.Next();
    // Behind a dot, reserved words are names too.
    const Token& part = lexer_.Peek();
    if (part.kind != Token::Kind::kWord && !IsName(part)) return SyntaxError(part);
    names.parts.push_back(lexer_.Name(lexer_.Next()));
  }
  for (const std::string& part : names.parts) {
    if (!names.text.empty()) names.text += '.';
    names.text += part;
  }
  return names;
}

std::optional<std::pair<VariableId, size_t>> Parser::FindVariable(
    std::span<const std::string> names) {
  return FindName(*tree_, names_, names,
                  [this](VariableId variable) { return MayHaveFields(variable); });
}

// The host resolves types only when the routine runs. So a type that may be composite counts as
// one.
bool Parser::MayHaveFields(VariableId variable) const {
  const VariableDeclaration& declaration = tree_->variables[variable];
  if (declaration.type_of != kNone) return MayHaveFields(declaration.type_of);
  if (declaration.type.valid()) {
    return declaration.type.oid == type_oid::kRecord || FindType(declaration.type.oid) == nullptr;
  }
  return FindTypeByName(AsciiLower(declaration.type_text)) == nullptr;
}

bool Parser::IsRecord(VariableId variable) const {
  return tree_->variables[variable].type.oid == type_oid::kRecord;
}

Result<Place> Parser::ResolvePlace(const Names& names) {
  const auto found = FindVariable(names.parts);
  if (!found || names.parts.size() > found->second + 1) {
    return ErrorAt(ErrorCode::kSyntaxError, names.first)
        .Message("\"{}\" is not a known variable", names.text);
  }
  const VariableDeclaration& variable = tree_->variables[found->first];
  if (variable.is_constant) {
    return ErrorAt(ErrorCode::kErrorInAssignment, names.first)
        .Message("variable \"{}\" is declared CONSTANT", variable.name);
  }
  Place place;
  place.variable = found->first;
  if (names.parts.size() > found->second) place.field = names.parts.back();
  place.location = lexer_.CharOffset(names.first.begin);
  return place;
}

Result<RowTarget> Parser::ReadTarget() {
  RowTarget target;
  do {
    HELIOS_TRY(const Names names, ReadNames());
    HELIOS_TRY(Place place, ResolvePlace(names));
    HELIOS_TRY(AddPlace(std::move(place), names, &target));
  } while (TakeSign(","));
  return target;
}

Status Parser::AddPlace(Place place, const Names& names, RowTarget* target) {
  const bool is_record = place.field.empty() && IsRecord(place.variable);
  if (is_record && !target->places.empty()) {
    return ErrorAt(ErrorCode::kSyntaxError, names.first)
        .Message("\"{}\" is not a scalar variable", names.text);
  }
  if (is_record && NextIsSign(",")) {
    return ErrorAt(ErrorCode::kSyntaxError, lexer_.Peek())
        .Message("record variable cannot be part of multiple-item INTO list");
  }
  target->places.push_back(std::move(place));
  return Status::Ok();
}

VariableId Parser::AddVariable(VariableDeclaration declaration) {
  tree_->variables.push_back(std::move(declaration));
  return static_cast<VariableId>(tree_->variables.size() - 1);
}

VariableId Parser::Declare(std::string name, SqlType type) {
  VariableDeclaration declaration;
  declaration.name = name;
  declaration.type = type;
  const VariableId variable = AddVariable(std::move(declaration));
  AddName(std::move(name), variable);
  return variable;
}

Status Parser::DeclareArguments() {
  const Signature& signature = tree_->signature;
  for (size_t i = 0; i < signature.arguments.size(); ++i) {
    const Argument& argument = signature.arguments[i];
    VariableDeclaration declaration;
    declaration.name = argument.name.empty() ? fmt::format("${}", i + 1) : argument.name;
    declaration.type = argument.type;
    const VariableId variable = AddVariable(std::move(declaration));
    if (argument.is_input()) tree_->inputs.push_back(variable);
    if (argument.is_output()) tree_->outputs.push_back(variable);
    AddName(fmt::format("${}", i + 1), variable);
    if (!argument.name.empty()) AddName(argument.name, variable);
  }
  return Status::Ok();
}

// A variable that costs nothing in calls of a body that does not mention it.
VariableId Parser::DeclareMentioned(std::string_view name, SqlType type) {
  const auto same = [](char a, char b) { return AsciiLower(a) == b; };
  const bool is_mentioned = !std::ranges::search(body_, name, same).empty();
  return is_mentioned ? Declare(std::string(name), type) : kNone;
}

void Parser::DeclareTriggerVariables() {
  Tree::TriggerVariables& trigger = tree_->trigger;
  trigger.new_row = DeclareMentioned("new", {type_oid::kRecord});
  trigger.old_row = DeclareMentioned("old", {type_oid::kRecord});
  trigger.name = DeclareMentioned("tg_name", {type_oid::kName});
  trigger.when = DeclareMentioned("tg_when", {type_oid::kText});
  trigger.level = DeclareMentioned("tg_level", {type_oid::kText});
  trigger.operation = DeclareMentioned("tg_op", {type_oid::kText});
  trigger.table = DeclareMentioned("tg_relid", {type_oid::kOid});
  trigger.relation_name = DeclareMentioned("tg_relname", {type_oid::kName});
  trigger.table_name = DeclareMentioned("tg_table_name", {type_oid::kName});
  trigger.table_schema = DeclareMentioned("tg_table_schema", {type_oid::kName});
  trigger.argument_count = DeclareMentioned("tg_nargs", {type_oid::kInt4});
  trigger.arguments = DeclareMentioned("tg_argv", {type_oid::kTextArray});
}

Result<size_t> Parser::SkipSql(Ends ends, std::string_view expected, bool is_expression) {
  const Token first = lexer_.Peek();
  size_t depth = 0;
  size_t case_count = 0;  // CASE has a THEN, a WHEN and an END of its own.
  bool is_behind_dot = false;
  size_t end = first.begin;
  for (;;) {
    const Token& token = lexer_.Peek();
    const bool is_name = token.kind == Token::Kind::kWord && (is_behind_dot || case_count > 0);
    if (depth == 0 && !is_name && std::ranges::any_of(ends, [&](std::string_view word) {
          return (token.kind == Token::Kind::kWord || token.kind == Token::Kind::kSign) &&
                 EqualsIgnoringCase(lexer_.Text(token), word);
        })) {
      break;
    }
    if (token.kind == Token::Kind::kEnd || lexer_.IsSign(token, ";")) {
      if (depth > 0) return ErrorNear(token, "mismatched parentheses");
      HELIOS_TRY(lexer_.status());
      return ErrorAt(ErrorCode::kSyntaxError, token)
          .Message("missing \"{}\" at end of SQL {}", expected,
                   is_expression ? "expression" : "statement");
    }
    if (lexer_.IsSign(token, "(") || lexer_.IsSign(token, "[")) {
      ++depth;
    } else if (lexer_.IsSign(token, ")") || lexer_.IsSign(token, "]")) {
      if (depth == 0) return ErrorNear(token, "mismatched parentheses");
      --depth;
    } else if (!is_behind_dot && lexer_.IsWord(token, "case")) {
      ++case_count;
    } else if (!is_behind_dot && case_count > 0 && lexer_.IsWord(token, "end")) {
      --case_count;
    }
    is_behind_dot = lexer_.IsSign(token, ".");
    end = token.end;
    lexer_.Next();
  }
  if (end == first.begin) {
    return ErrorNear(lexer_.Peek(), is_expression ? "missing expression" : "missing SQL statement");
  }
  return end;
}

Expression Parser::AddQuery(QueryKind kind, std::string text, int location) {
  tree_->queries.push_back({kind, std::move(text), location});
  Expression expression;
  expression.query = static_cast<uint32_t>(tree_->queries.size() - 1);
  expression.names = names_;
  return expression;
}

// Finds out whether one variable or constant is all there is.
Expression Parser::AddExpression(size_t begin, size_t end) {
  const std::string_view text = body_.substr(begin, end - begin);
  Expression expression =
      AddQuery(QueryKind::kExpression, std::string(text), lexer_.CharOffset(begin));
  Lexer lexer(text);
  const Token token = lexer.Next();
  if (lexer.Peek().kind != Token::Kind::kEnd) return expression;
  if (token.kind == Token::Kind::kInteger) {
    int32_t number = 0;
    const std::string_view digits = lexer.Text(token);
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    if (read.ec == std::errc()) expression.constant = Value::Int4(number);
  } else if (lexer.IsWord(token, "true") || lexer.IsWord(token, "false")) {
    expression.constant = Value::Bool(lexer.IsWord(token, "true"));
  } else if (lexer.IsWord(token, "null")) {
    expression.constant = Value::Null({type_oid::kText});
  } else if (IsName(token)) {
    // Not current_date and the like, which SQL reads as functions even if a variable has the name.
    const std::string name = lexer.Name(token);
    const bool is_plain = token.kind != Token::Kind::kWord || QuoteIdentifier(name) == name;
    const auto found = FindVariable(std::span(&name, 1));
    if (is_plain && found) expression.variable = found->first;
  }
  return expression;
}

Result<Expression> Parser::ReadExpression(Ends ends, std::string_view expected) {
  const size_t begin = lexer_.Peek().begin;
  HELIOS_TRY(const size_t end, SkipSql(ends, expected, true));
  return AddExpression(begin, end);
}

Result<Expression> Parser::ReadQuery(Ends ends, std::string_view expected) {
  const size_t begin = lexer_.Peek().begin;
  HELIOS_TRY(const size_t end, SkipSql(ends, expected, false));
  return AddQuery(QueryKind::kStatement, std::string(body_.substr(begin, end - begin)),
                  lexer_.CharOffset(begin));
}

Result<std::vector<Expression>> Parser::ReadParameters(Ends ends) {
  std::string expected = ",";
  for (const std::string_view end : ends) expected.append(" or ").append(Upper(end));
  std::vector<std::string_view> all(ends);
  std::vector<Expression> parameters;
  do {
    HELIOS_CHECK(ends.size() <= 2);
    HELIOS_TRY(Expression parameter, ends.size() == 1
                                         ? ReadExpression({",", all[0]}, expected)
                                         : ReadExpression({",", all[0], all[1]}, expected));
    parameters.push_back(std::move(parameter));
  } while (TakeSign(","));
  return parameters;
}

}  // namespace helios::pl
