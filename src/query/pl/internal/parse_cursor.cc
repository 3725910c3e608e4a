// OPEN, FETCH, MOVE and CLOSE.
#include <algorithm>

#include "query/pl/internal/parser.h"

namespace helios::pl {

// The host resolves types only when the routine runs, so the name of the type decides.
bool Parser::IsCursor(VariableId variable) const {
  const VariableDeclaration& declaration = tree_->variables[variable];
  if (declaration.type_of != kNone) return IsCursor(declaration.type_of);
  if (declaration.type.valid()) return declaration.type.oid == type_oid::kRefcursor;
  const std::string type = AsciiLower(declaration.type_text);
  return type == "refcursor" || type == "pg_catalog.refcursor";
}

Result<VariableId> Parser::ReadCursor() {
  const Token token = lexer_.Peek();
  HELIOS_TRY(const Names names, ReadNames());
  const auto found = FindVariable(names.parts);
  if (!found) {
    return ErrorAt(ErrorCode::kSyntaxError, token)
        .Message("\"{}\" is not a known variable", names.text);
  }
  if (found->second != names.parts.size()) {
    return ErrorAt(ErrorCode::kDatatypeMismatch, token)
        .Message("cursor variable must be a simple variable");
  }
  if (!IsCursor(found->first)) {
    return ErrorAt(ErrorCode::kDatatypeMismatch, token)
        .Message("variable \"{}\" must be of type cursor or refcursor", names.text);
  }
  return found->first;
}

// In the order of the cursor's arguments, of which each may be named: `c(1, b := 2)`.
Result<std::vector<Expression>> Parser::ReadCursorArguments(VariableId cursor) {
  const VariableDeclaration& variable = tree_->variables[cursor];
  const std::vector<VariableId>& declared = variable.cursor->arguments;
  const Token token = lexer_.Peek();
  const auto refuse = [&](const Token& at) { return ErrorAt(ErrorCode::kSyntaxError, at); };
  std::vector<Expression> arguments(declared.size());
  if (!lexer_.IsSign(token, "(")) {
    if (declared.empty()) return arguments;
    return refuse(token).Message("cursor \"{}\" has arguments", variable.name);
  }
  if (declared.empty()) {
    return refuse(token).Message("cursor \"{}\" has no arguments", variable.name);
  }
  lexer_.Next();
  size_t count = 0;
  do {
    const Token first = lexer_.Peek();
    size_t index = count++;
    if (IsName(first) && (NextIsSign(":=", 1) || NextIsSign("=>", 1))) {
      const std::string name = lexer_.Name(lexer_.Next());
      lexer_.Next();
      const auto found = std::ranges::find_if(
          declared, [&](VariableId id) { return tree_->variables[id].name == name; });
      if (found == declared.end()) {
        return refuse(first).Message("cursor \"{}\" has no argument named \"{}\"", variable.name,
                                     name);
      }
      index = static_cast<size_t>(found - declared.begin());
    }
    if (arguments[index].exists()) {
      return refuse(first).Message(
          "value for parameter \"{}\" of cursor \"{}\" specified more than once",
          tree_->variables[declared[index]].name, variable.name);
    }
    HELIOS_TRY(arguments[index], ReadExpression({",", ")"}, ", or )"));
    if (count == declared.size() && NextIsSign(",")) {
      return refuse(lexer_.Peek()).Message("too many arguments for cursor \"{}\"", variable.name);
    }
  } while (TakeSign(","));
  if (count < declared.size()) {
    return refuse(lexer_.Peek()).Message("not enough arguments for cursor \"{}\"", variable.name);
  }
  HELIOS_TRY(ExpectSign(")"));
  return arguments;
}

Result<Parser::StatementPtr> Parser::ParseOpen() {
  auto statement = Make<Open>(lexer_.Next());
  HELIOS_TRY(statement->cursor, ReadCursor());
  if (tree_->variables[statement->cursor].cursor != nullptr) {
    HELIOS_TRY(statement->arguments, ReadCursorArguments(statement->cursor));
    HELIOS_TRY(ExpectSign(";"));
    return StatementPtr(std::move(statement));
  }
  if (TakeWord("no")) {
    HELIOS_TRY(ExpectWord("scroll"));
    statement->scroll = false;
  } else if (TakeWord("scroll")) {
    statement->scroll = true;
  }
  if (!TakeWord("for")) return ErrorNear(lexer_.Peek(), "syntax error, expected \"FOR\"");
  if (TakeWord("execute")) {
    HELIOS_TRY(statement->text, ReadExpression({";", "using"}, "USING or ;"));
    if (TakeWord("using")) {
      HELIOS_TRY(statement->parameters, ReadParameters({";"}));
    }
  } else {
    HELIOS_TRY(statement->query, ReadQuery({";"}, ";"));
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseFetch(bool is_move) {
  const Token word = lexer_.Next();
  auto statement = Make<Fetch>(word);
  HELIOS_TRY(ParseFetchStep(word, is_move, statement.get()));
  HELIOS_TRY(statement->cursor, ReadCursor());
  if (!is_move) {
    HELIOS_TRY(ExpectWord("into"));
    HELIOS_TRY(statement->target, ReadTarget());
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

Status Parser::ParseFetchStep(const Token& word, bool is_move, Fetch* fetch) {
  using Kind = CursorStep::Kind;
  // A word that ends the statement, or stands before INTO, is the cursor itself.
  if (NextIsSign(";", 1) || lexer_.IsWord(lexer_.Peek(1), "into")) return Status::Ok();
  bool may_be_many = false;
  const auto read_count = [&]() -> Status {
    HELIOS_TRY(fetch->count, ReadExpression({"from", "in"}, "FROM or IN"));
    return Status::Ok();
  };
  if (TakeWord("next")) {
    fetch->step = {Kind::kForward, 1};
  } else if (TakeWord("prior")) {
    fetch->step = {Kind::kBackward, 1};
  } else if (TakeWord("first")) {
    fetch->step = {Kind::kAbsolute, 1};
  } else if (TakeWord("last")) {
    fetch->step = {Kind::kAbsolute, -1};
  } else if (TakeWord("absolute")) {
    fetch->step.kind = Kind::kAbsolute;
    HELIOS_TRY(read_count());
  } else if (TakeWord("relative")) {
    fetch->step.kind = Kind::kRelative;
    HELIOS_TRY(read_count());
  } else if (TakeWord("all")) {
    fetch->step.count = INT64_MAX;
    may_be_many = true;
  } else if (NextIs("forward") || NextIs("backward")) {
    if (NextIs("backward")) fetch->step.kind = Kind::kBackward;
    lexer_.Next();
    if (TakeWord("all")) {
      fetch->step.count = INT64_MAX;
      may_be_many = true;
    } else if (!NextIs("from") && !NextIs("in")) {
      HELIOS_TRY(read_count());
      may_be_many = true;
    }
  } else if (!NextIs("from") && !NextIs("in")) {
    HELIOS_TRY(read_count());
    may_be_many = true;
  }
  if (may_be_many && !is_move) {
    return ErrorAt(ErrorCode::kFeatureNotSupported, word)
        .Message("FETCH statement cannot return multiple rows");
  }
  if (!TakeWord("from") && !TakeWord("in")) {
    return ErrorNear(lexer_.Peek(), "expected FROM or IN");
  }
  return Status::Ok();
}

Result<Parser::StatementPtr> Parser::ParseClose() {
  auto statement = Make<Close>(lexer_.Next());
  HELIOS_TRY(statement->cursor, ReadCursor());
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

}  // namespace helios::pl
