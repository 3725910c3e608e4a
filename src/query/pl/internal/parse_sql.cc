// Assignments, SQL statements, EXECUTE and RETURN.
#include "query/pl/internal/parser.h"

namespace helios::pl {

Result<Parser::StatementPtr> Parser::ParseAssign() {
  auto statement = Make<Assign>(lexer_.Peek());
  HELIOS_TRY(const Names names, ReadNames());
  const bool is_assigned = NextIsSign(":=") || NextIsSign("=") || NextIsSign("[");
  if (!is_assigned) return SyntaxError(names.first);
  const auto found = FindVariable(names.parts);
  // `r.f.g`: what lies below a field changes a part of it.
  Names place = names;
  if (found && place.parts.size() > found->second + 1) place.parts.resize(found->second + 1);
  HELIOS_TRY(statement->place, ResolvePlace(place));
  const bool is_part = NextIsSign("[") || place.parts.size() < names.parts.size();

  const size_t begin = names.first.begin;
  if (NextIsSign("[")) HELIOS_TRY(SkipSql({":=", "="}, ":=", true));
  lexer_.Next();
  const size_t value_begin = lexer_.Peek().begin;
  HELIOS_TRY(const size_t end, SkipSql({";"}, ";", true));
  statement->text = std::string(body_.substr(begin, end - begin));
  statement->value =
      is_part ? AddQuery(QueryKind::kAssignment, statement->text, lexer_.CharOffset(begin))
              : AddExpression(value_begin, end);
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

// The text of the statement without its INTO, in whose place are blanks.
Result<Parser::StatementPtr> Parser::ParseSql(StatementKind kind) {
  auto statement = std::make_unique<Sql>(kind);
  const Token first = lexer_.Peek();
  statement->line = lexer_.LineOf(first.begin);
  const int location = lexer_.CharOffset(first.begin);
  const bool is_import = lexer_.IsWord(first, "import");
  std::string text;
  size_t copied = first.begin;
  size_t end = first.begin;
  Token previous = first;
  while (!NextIsSign(";")) {
    const Token token = lexer_.Peek();
    if (token.kind == Token::Kind::kEnd) {
      return ErrorNear(token, "unexpected end of function definition");
    }
    const bool is_target = lexer_.IsWord(token, "into") && !is_import &&
                           !lexer_.IsWord(previous, "insert") &&
                           !lexer_.IsWord(previous, "merge") && !lexer_.IsSign(previous, ".");
    lexer_.Next();
    previous = token;
    end = token.end;
    if (!is_target) continue;
    if (statement->target.exists()) return ErrorNear(token, "INTO specified more than once");
    statement->is_strict = TakeWord("strict");
    HELIOS_TRY(statement->target, ReadTarget());
    text.append(body_.substr(copied, token.begin - copied));
    copied = lexer_.Peek().begin;
    text.append(static_cast<size_t>(lexer_.CharOffset(copied) - lexer_.CharOffset(token.begin)),
                ' ');
    end = copied;
  }
  text.append(body_.substr(copied, end - copied));
  while (!text.empty() && text.back() == ' ') text.pop_back();
  statement->query = AddQuery(QueryKind::kStatement, std::move(text), location);
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParsePerform() {
  const Token perform = lexer_.Next();
  auto statement = std::make_unique<Sql>(StatementKind::kPerform);
  statement->line = lexer_.LineOf(perform.begin);
  HELIOS_TRY(const size_t end, SkipSql({";"}, ";", false));
  // One letter shorter than PERFORM.
  const int location = lexer_.CharOffset(perform.begin) + 1;
  statement->query = AddQuery(
      QueryKind::kStatement,
      std::string("SELECT").append(body_.substr(perform.end, end - perform.end)), location);
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

// INTO and USING may come in either order.
Result<Parser::StatementPtr> Parser::ParseExecute() {
  auto statement = Make<Execute>(lexer_.Next());
  const size_t begin = lexer_.Peek().begin;
  HELIOS_TRY(const size_t end, SkipSql({"into", "using", ";"}, "INTO or USING or ;", true));
  statement->text = AddExpression(begin, end);
  while (!NextIsSign(";")) {
    const Token token = lexer_.Peek();
    if (TakeWord("into")) {
      if (statement->target.exists()) return SyntaxError(token);
      statement->is_strict = TakeWord("strict");
      HELIOS_TRY(statement->target, ReadTarget());
    } else if (TakeWord("using")) {
      if (!statement->parameters.empty()) return SyntaxError(token);
      HELIOS_TRY(statement->parameters, ReadParameters({";", "into"}));
    } else {
      return SyntaxError(token);
    }
  }
  lexer_.Next();
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseReturn() {
  const Token word = lexer_.Next();
  const int line = lexer_.LineOf(word.begin);
  if (TakeWord("next")) return ParseReturnNext(line);
  if (TakeWord("query")) return ParseReturnQuery(line);
  auto statement = Make<Return>(word);
  const Signature& signature = tree_->signature;
  const Token token = lexer_.Peek();
  const auto refuse = [&](std::string_view what) {
    return ErrorAt(ErrorCode::kDatatypeMismatch, token)
        .Message("RETURN cannot have a parameter in {}", what);
  };
  const bool is_void = signature.result.oid == type_oid::kVoid;
  const bool takes_value = !signature.returns_set && tree_->outputs.empty() && !is_void &&
                           signature.kind != RoutineKind::kProcedure &&
                           signature.kind != RoutineKind::kBlock;
  if (takes_value || signature.kind == RoutineKind::kTrigger) {
    HELIOS_TRY(statement->value, ReadExpression({";"}, ";"));
  } else if (!lexer_.IsSign(token, ";")) {
    if (signature.returns_set) {
      return refuse("function returning set").Hint("Use RETURN NEXT or RETURN QUERY.");
    }
    if (signature.kind == RoutineKind::kProcedure) {
      return ErrorAt(ErrorCode::kSyntaxError, token)
          .Message("RETURN cannot have a parameter in a procedure");
    }
    if (!tree_->outputs.empty()) return refuse("function with OUT parameters");
    return refuse("function returning void");
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseReturnNext(int line) {
  auto statement = std::make_unique<ReturnNext>();
  statement->line = line;
  const Token token = lexer_.Peek();
  if (!tree_->signature.returns_set) {
    return ErrorAt(ErrorCode::kDatatypeMismatch, token)
        .Message("cannot use RETURN NEXT in a non-SETOF function");
  }
  if (tree_->outputs.empty()) {
    HELIOS_TRY(statement->value, ReadExpression({";"}, ";"));
  } else if (!lexer_.IsSign(token, ";")) {
    return ErrorAt(ErrorCode::kDatatypeMismatch, token)
        .Message("RETURN NEXT cannot have a parameter in function with OUT parameters");
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseReturnQuery(int line) {
  auto statement = std::make_unique<ReturnQuery>();
  statement->line = line;
  if (!tree_->signature.returns_set) {
    return ErrorAt(ErrorCode::kDatatypeMismatch, lexer_.Peek())
        .Message("cannot use RETURN QUERY in a non-SETOF function");
  }
  if (TakeWord("execute")) {
    HELIOS_TRY(statement->text, ReadExpression({";", "using"}, "; or USING"));
    if (TakeWord("using")) {
      HELIOS_TRY(statement->parameters, ReadParameters({";"}));
    }
  } else {
    HELIOS_TRY(statement->query, ReadQuery({";"}, ";"));
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseEndTransaction() {
  const Token word = lexer_.Next();
  auto statement = Make<EndTransaction>(word);
  statement->commit = lexer_.IsWord(word, "commit");
  if (TakeWord("and")) {
    statement->chain = !TakeWord("no");
    HELIOS_TRY(ExpectWord("chain"));
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

}  // namespace helios::pl
