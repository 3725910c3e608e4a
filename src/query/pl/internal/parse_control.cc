// Statements that contain others, and EXIT, which leaves them.
#include <algorithm>
#include <string>

#include "common/base/stack.h"
#include "query/pl/internal/parser.h"

namespace helios::pl {

Status Parser::ParseStatements(StatementList* list) {
  HELIOS_TRY(CheckStack());
  if (++nesting_ > kNestingMax) {
    return ErrorAt(ErrorCode::kStatementTooComplex, lexer_.Peek())
        .Message("stack depth limit exceeded")
        .Detail("Statements of PL/pgSQL may nest {} levels deep.", kNestingMax);
  }
  // What ends a list of statements. The words that are not reserved may also be variables.
  constexpr std::string_view kEnds[] = {"end", "else", "elsif", "elseif", "when", "exception"};
  for (;;) {
    const Token& token = lexer_.Peek();
    const bool is_end = std::ranges::any_of(
        kEnds, [&](std::string_view word) { return lexer_.IsWord(token, word); });
    const bool is_assigned = NextIsSign(":=", 1) || NextIsSign("=", 1) || NextIsSign("[", 1);
    if (token.kind == Token::Kind::kEnd || (is_end && !(IsName(token) && is_assigned))) break;
    HELIOS_TRY(StatementPtr statement, ParseStatement());
    if (statement != nullptr) list->push_back(std::move(statement));  // Not of NULL.
  }
  --nesting_;
  return Status::Ok();
}

Result<Parser::StatementPtr> Parser::ParseStatement() {
  const Token token = lexer_.Peek();
  if (lexer_.IsSign(token, "<<")) {
    HELIOS_TRY(const Label label, ParseLabel());
    return ParseLabeled(label);
  }
  if (IsName(token)) {
    // At the beginning of a statement a word is a variable only if something is assigned to it.
    if (NextIsSign(":=", 1) || NextIsSign("=", 1) || NextIsSign("[", 1) || NextIsSign(".", 1)) {
      return ParseAssign();
    }
  }
  bool is_known = true;
  HELIOS_TRY(StatementPtr statement, ParseKeyWord(token, &is_known));
  if (is_known) return statement;
  if (token.kind != Token::Kind::kWord || !IsName(token)) return SyntaxError(token);
  return ParseSql(StatementKind::kSql);
}

Result<Parser::StatementPtr> Parser::ParseLabeled(const Label& label) {
  if (NextIs("loop")) return ParseLoop(label);
  if (NextIs("while")) return ParseWhile(label);
  if (NextIs("for")) return ParseFor(label);
  if (NextIs("foreach")) return ParseForEach(label);
  if (!NextIs("declare") && !NextIs("begin")) return SyntaxError(lexer_.Peek());
  HELIOS_TRY(StatementPtr block, ParseBlock(label));
  HELIOS_TRY(ExpectSign(";"));
  return block;
}

Result<Parser::StatementPtr> Parser::ParseKeyWord(const Token& token, bool* is_known) {
  using Parse = Result<StatementPtr> (*)(Parser&);
  static constexpr std::pair<std::string_view, Parse> kStatements[] = {
      {"if", [](Parser& parser) { return parser.ParseIf(); }},
      {"return", [](Parser& parser) { return parser.ParseReturn(); }},
      {"raise", [](Parser& parser) { return parser.ParseRaise(); }},
      {"perform", [](Parser& parser) { return parser.ParsePerform(); }},
      {"execute", [](Parser& parser) { return parser.ParseExecute(); }},
      {"exit", [](Parser& parser) { return parser.ParseExit(); }},
      {"continue", [](Parser& parser) { return parser.ParseExit(); }},
      {"case", [](Parser& parser) { return parser.ParseCase(); }},
      {"get", [](Parser& parser) { return parser.ParseDiagnostics(); }},
      {"assert", [](Parser& parser) { return parser.ParseAssert(); }},
      {"open", [](Parser& parser) { return parser.ParseOpen(); }},
      {"fetch", [](Parser& parser) { return parser.ParseFetch(false); }},
      {"move", [](Parser& parser) { return parser.ParseFetch(true); }},
      {"close", [](Parser& parser) { return parser.ParseClose(); }},
      {"call", [](Parser& parser) { return parser.ParseSql(StatementKind::kCall); }},
      {"commit", [](Parser& parser) { return parser.ParseEndTransaction(); }},
      {"rollback", [](Parser& parser) { return parser.ParseEndTransaction(); }},
  };
  for (const auto& [word, parse] : kStatements) {
    if (lexer_.IsWord(token, word)) return parse(*this);
  }
  constexpr std::string_view kLabeled[] = {"begin", "declare", "loop", "while", "for", "foreach"};
  for (const std::string_view word : kLabeled) {
    if (lexer_.IsWord(token, word)) return ParseLabeled(Label());
  }
  *is_known = TakeWord("null");
  if (*is_known) HELIOS_TRY(ExpectSign(";"));
  return StatementPtr();
}

Status Parser::ParseBranch(std::vector<If::Branch>* branches) {
  If::Branch branch;
  HELIOS_TRY(branch.condition, ReadExpression({"then"}, "THEN"));
  HELIOS_TRY(ExpectWord("then"));
  HELIOS_TRY(ParseStatements(&branch.body));
  branches->push_back(std::move(branch));
  return Status::Ok();
}

Result<Parser::StatementPtr> Parser::ParseIf() {
  auto statement = Make<If>(lexer_.Next());
  do {
    HELIOS_TRY(ParseBranch(&statement->branches));
  } while (TakeWord("elsif") || TakeWord("elseif"));
  if (TakeWord("else")) HELIOS_TRY(ParseStatements(&statement->otherwise));
  HELIOS_TRY(ExpectWord("end"));
  HELIOS_TRY(ExpectWord("if"));
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

// With an operand, a branch for `a, b` has the condition `operand IN (a, b)`, where the operand is
// a variable that holds its value.
Result<Parser::StatementPtr> Parser::ParseCase() {
  auto statement = Make<Case>(lexer_.Next());
  const uint32_t outer_names = names_;
  std::string name;
  if (!NextIs("when")) {
    HELIOS_TRY(statement->operand, ReadExpression({"when"}, "WHEN"));
    name = fmt::format("__Case__Variable_{}__", tree_->variables.size());
    statement->operand_variable = Declare(name, {});
  }
  if (!NextIs("when")) return SyntaxError(lexer_.Peek());
  while (TakeWord("when")) {
    if (name.empty()) {
      HELIOS_TRY(ParseBranch(&statement->branches));
      continue;
    }
    If::Branch branch;
    const size_t begin = lexer_.Peek().begin;
    HELIOS_TRY(const size_t end, SkipSql({"then"}, "THEN", true));
    const std::string prefix = fmt::format("\"{}\" IN (", name);
    branch.condition = AddQuery(QueryKind::kExpression,
                                fmt::format("{}{})", prefix, body_.substr(begin, end - begin)),
                                lexer_.CharOffset(begin) - static_cast<int>(prefix.size()));
    HELIOS_TRY(ExpectWord("then"));
    HELIOS_TRY(ParseStatements(&branch.body));
    statement->branches.push_back(std::move(branch));
  }
  statement->has_else = TakeWord("else");
  if (statement->has_else) HELIOS_TRY(ParseStatements(&statement->otherwise));
  HELIOS_TRY(ExpectWord("end"));
  HELIOS_TRY(ExpectWord("case"));
  HELIOS_TRY(ExpectSign(";"));
  names_ = outer_names;
  return StatementPtr(std::move(statement));
}

Status Parser::ParseLoopBody(const Label& label, StatementList* body) {
  HELIOS_TRY(ExpectWord("loop"));
  HELIOS_TRY(ParseStatements(body));
  HELIOS_TRY(ExpectWord("end"));
  HELIOS_TRY(ExpectWord("loop"));
  HELIOS_TRY(CloseLabel(label));
  return ExpectSign(";");
}

Result<Parser::StatementPtr> Parser::ParseLoop(const Label& label) {
  auto statement = Make<Loop>(lexer_.Peek());
  const uint32_t outer_names = names_;
  PushLabel(label.name);
  statement->id = OpenLabelFor(label, true);
  HELIOS_TRY(ParseLoopBody(label, &statement->body));
  names_ = outer_names;
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseWhile(const Label& label) {
  auto statement = Make<While>(lexer_.Next());
  const uint32_t outer_names = names_;
  PushLabel(label.name);
  HELIOS_TRY(statement->condition, ReadExpression({"loop"}, "LOOP"));
  statement->id = OpenLabelFor(label, true);
  HELIOS_TRY(ParseLoopBody(label, &statement->body));
  names_ = outer_names;
  return StatementPtr(std::move(statement));
}

// FOR has five forms, which begin alike. What stands between IN and LOOP tells them apart.
Result<Parser::StatementPtr> Parser::ParseFor(const Label& label) {
  const int line = lexer_.LineOf(lexer_.Next().begin);
  const uint32_t outer_names = names_;
  PushLabel(label.name);
  std::vector<Names> variables;
  do {
    HELIOS_TRY(variables.emplace_back(), ReadNames());
  } while (TakeSign(","));
  HELIOS_TRY(ExpectWord("in"));

  const auto parse = [&]() -> Result<StatementPtr> {
    if (TakeWord("execute")) return ParseForExecute(label, variables, line);
    const Token first = lexer_.Peek();
    if (IsName(first) && !NextIsSign(".", 1)) {
      const std::string name = lexer_.Name(first);
      const auto found = FindVariable(std::span(&name, 1));
      if (found && IsCursor(found->first)) {
        return ParseForCursor(label, std::move(variables), line);
      }
    }
    const bool is_reverse = TakeWord("reverse");
    const Token begin = lexer_.Peek();
    HELIOS_TRY(const size_t end, SkipSql({"..", "loop"}, "LOOP", true));
    if (TakeSign("..")) {
      return ParseForInteger(label, std::move(variables), line, AddExpression(begin.begin, end),
                             is_reverse);
    }
    if (is_reverse) {
      return ErrorAt(ErrorCode::kSyntaxError, first)
          .Message("cannot specify REVERSE in query FOR loop");
    }
    auto statement = std::make_unique<ForQuery>();
    statement->line = line;
    HELIOS_TRY(statement->target, ResolveLoopTarget(variables));
    statement->query =
        AddQuery(QueryKind::kStatement, std::string(body_.substr(begin.begin, end - begin.begin)),
                 lexer_.CharOffset(begin.begin));
    statement->id = OpenLabelFor(label, true);
    HELIOS_TRY(ParseLoopBody(label, &statement->body));
    return StatementPtr(std::move(statement));
  };
  HELIOS_TRY(StatementPtr statement, parse());
  names_ = outer_names;
  return statement;
}

Result<Parser::StatementPtr> Parser::ParseForInteger(const Label& label,
                                                     std::vector<Names> variables, int line,
                                                     Expression lower, bool is_reverse) {
  auto statement = std::make_unique<ForInteger>();
  statement->line = line;
  statement->lower = std::move(lower);
  statement->is_reverse = is_reverse;
  HELIOS_TRY(statement->upper, ReadExpression({"loop", "by"}, "LOOP"));
  if (TakeWord("by")) {
    HELIOS_TRY(statement->step, ReadExpression({"loop"}, "LOOP"));
  }
  if (variables.size() > 1 || variables[0].parts.size() > 1) {
    return ErrorAt(ErrorCode::kSyntaxError, variables[0].first)
        .Message("integer FOR loop must have only one target variable");
  }
  // The loop has a variable of its own, which the bounds do not see.
  statement->variable = Declare(variables[0].parts[0], {type_oid::kInt4});
  statement->id = OpenLabelFor(label, true);
  HELIOS_TRY(ParseLoopBody(label, &statement->body));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseForCursor(const Label& label,
                                                    std::vector<Names> variables, int line) {
  auto statement = std::make_unique<ForCursor>();
  statement->line = line;
  const Token token = lexer_.Peek();
  HELIOS_TRY(statement->cursor, ReadCursor());
  if (variables.size() > 1 || variables[0].parts.size() > 1) {
    return ErrorAt(ErrorCode::kSyntaxError, variables[0].first)
        .Message("cursor FOR loop must have only one target variable");
  }
  if (tree_->variables[statement->cursor].cursor == nullptr) {
    return ErrorAt(ErrorCode::kSyntaxError, token)
        .Message("cursor FOR loop must use a bound cursor variable");
  }
  HELIOS_TRY(statement->arguments, ReadCursorArguments(statement->cursor));
  statement->variable = Declare(variables[0].parts[0], {type_oid::kRecord});
  statement->id = OpenLabelFor(label, true);
  HELIOS_TRY(ParseLoopBody(label, &statement->body));
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseForExecute(const Label& label,
                                                     const std::vector<Names>& variables,
                                                     int line) {
  auto statement = std::make_unique<ForExecute>();
  statement->line = line;
  HELIOS_TRY(statement->target, ResolveLoopTarget(variables));
  HELIOS_TRY(statement->text, ReadExpression({"loop", "using"}, "LOOP or USING"));
  if (TakeWord("using")) {
    HELIOS_TRY(statement->parameters, ReadParameters({"loop"}));
  }
  statement->id = OpenLabelFor(label, true);
  HELIOS_TRY(ParseLoopBody(label, &statement->body));
  return StatementPtr(std::move(statement));
}

Result<RowTarget> Parser::ResolveLoopTarget(const std::vector<Names>& variables) {
  RowTarget target;
  for (const Names& names : variables) {
    if (variables.size() == 1 && !FindVariable(names.parts)) {
      return ErrorAt(ErrorCode::kSyntaxError, names.first)
          .Message(
              "loop variable of loop over rows must be a record variable or list of scalar "
              "variables");
    }
    HELIOS_TRY(Place place, ResolvePlace(names));
    HELIOS_TRY(AddPlace(std::move(place), names, &target));
  }
  return target;
}

Result<Parser::StatementPtr> Parser::ParseForEach(const Label& label) {
  auto statement = Make<ForEach>(lexer_.Next());
  const uint32_t outer_names = names_;
  PushLabel(label.name);
  std::vector<Names> variables;
  do {
    HELIOS_TRY(variables.emplace_back(), ReadNames());
  } while (TakeSign(","));
  if (!FindVariable(variables[0].parts)) {
    return ErrorAt(ErrorCode::kSyntaxError, variables[0].first)
        .Message("loop variable of FOREACH must be a known variable or list of variables");
  }
  HELIOS_TRY(statement->target, ResolveLoopTarget(variables));
  if (TakeWord("slice")) {
    const Token count = lexer_.Next();
    // More dimensions than an array has are refused when it is known.
    if (count.kind != Token::Kind::kInteger || count.end - count.begin > 9) {
      return SyntaxError(count);
    }
    statement->slice = std::stoi(std::string(lexer_.Text(count)));
  }
  HELIOS_TRY(ExpectWord("in"));
  HELIOS_TRY(ExpectWord("array"));
  HELIOS_TRY(statement->array, ReadExpression({"loop"}, "LOOP"));
  statement->id = OpenLabelFor(label, true);
  HELIOS_TRY(ParseLoopBody(label, &statement->body));
  names_ = outer_names;
  return StatementPtr(std::move(statement));
}

Result<Parser::StatementPtr> Parser::ParseExit() {
  const Token word = lexer_.Next();
  auto statement = Make<Exit>(word);
  statement->is_continue = lexer_.IsWord(word, "continue");
  const Token token = lexer_.Peek();
  if (IsName(token)) {
    HELIOS_TRY(const std::string name, ExpectName());
    const auto found = std::find_if(labels_.rbegin(), labels_.rend(),
                                    [&](const OpenLabel& open) { return open.name == name; });
    if (found == labels_.rend()) {
      return ErrorAt(ErrorCode::kSyntaxError, token)
          .Message(
              "there is no label \"{}\" attached to any block or loop enclosing this statement",
              name);
    }
    if (statement->is_continue && !found->is_loop) {
      return ErrorAt(ErrorCode::kSyntaxError, token)
          .Message("block label \"{}\" cannot be used in CONTINUE", name);
    }
    statement->target = found->id;
  } else {
    const auto found = std::find_if(labels_.rbegin(), labels_.rend(),
                                    [](const OpenLabel& open) { return open.is_loop; });
    if (found == labels_.rend()) {
      return ErrorAt(ErrorCode::kSyntaxError, word)
          .Message("{}", statement->is_continue
                             ? "CONTINUE cannot be used outside a loop"
                             : "EXIT cannot be used outside a loop, unless it has a label");
    }
    statement->target = found->id;
  }
  if (TakeWord("when")) {
    HELIOS_TRY(statement->condition, ReadExpression({";"}, ";"));
  }
  HELIOS_TRY(ExpectSign(";"));
  return StatementPtr(std::move(statement));
}

}  // namespace helios::pl
