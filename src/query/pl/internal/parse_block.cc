// Blocks: labels, declarations and exception handlers.
#include <algorithm>

#include "common/base/sqlstate.h"
#include "common/base/stack.h"
#include "common/types/text.h"
#include "query/pl/internal/conditions.h"
#include "query/pl/internal/parser.h"

namespace helios::pl {

// #variable_conflict, #overloads and #print_strict_params, before anything else.
Status Parser::ParseOptions() {
  while (NextIsSign("#")) {
    lexer_.Next();
    const Token option = lexer_.Next();
    const Token value = lexer_.Next();
    if (lexer_.IsWord(option, "variable_conflict")) {
      if (lexer_.IsWord(value, "error")) {
        tree_->conflict = NameConflict::kError;
      } else if (lexer_.IsWord(value, "use_variable")) {
        tree_->conflict = NameConflict::kVariable;
      } else if (lexer_.IsWord(value, "use_column")) {
        tree_->conflict = NameConflict::kColumn;
      } else {
        return SyntaxError(value);
      }
    } else if (lexer_.IsWord(option, "overloads")) {
      if (!lexer_.IsWord(value, "on") && !lexer_.IsWord(value, "off")) return SyntaxError(value);
      tree_->sees_overloads = lexer_.IsWord(value, "on");
    } else if (lexer_.IsWord(option, "print_strict_params")) {
      if (!lexer_.IsWord(value, "on") && !lexer_.IsWord(value, "off")) {
        return ErrorAt(ErrorCode::kSyntaxError, value)
            .Message("unrecognized print_strict_params option {}", lexer_.Text(value));
      }
      tree_->prints_strict_parameters = lexer_.IsWord(value, "on");
    } else if (lexer_.IsWord(option, "option") && lexer_.IsWord(value, "dump")) {
      return ErrorAt(ErrorCode::kFeatureNotSupported, option)
          .Message("\"#option dump\" is not supported");
    } else {
      return SyntaxError(option);
    }
  }
  return Status::Ok();
}

Result<Parser::Label> Parser::ParseLabel() {
  Label label;
  label.token = lexer_.Peek();
  if (TakeSign("<<")) {
    HELIOS_TRY(label.name, ExpectName());
    HELIOS_TRY(ExpectSign(">>"));
  }
  return label;
}

LabelId Parser::OpenLabelFor(const Label& label, bool is_loop) {
  labels_.push_back({label.name, next_label_++, is_loop});
  return labels_.back().id;
}

Status Parser::CloseLabel(const Label& label) {
  labels_.pop_back();
  const Token token = lexer_.Peek();
  if (!IsName(token)) return Status::Ok();
  HELIOS_TRY(const std::string name, ExpectName());
  if (label.name.empty()) {
    return ErrorAt(ErrorCode::kSyntaxError, token)
        .Message("end label \"{}\" specified for unlabeled block", name);
  }
  if (name != label.name) {
    return ErrorAt(ErrorCode::kSyntaxError, token)
        .Message("end label \"{}\" differs from block's label \"{}\"", name, label.name);
  }
  return Status::Ok();
}

Result<Parser::StatementPtr> Parser::ParseBlock(const Label& label) {
  const uint32_t outer_names = names_;
  PushLabel(label.name);
  auto block = std::make_unique<Block>();
  if (NextIs("declare")) HELIOS_TRY(ParseDeclarations(block.get()));
  block->line = lexer_.LineOf(lexer_.Peek().begin);
  HELIOS_TRY(ExpectWord("begin"));
  block->id = OpenLabelFor(label, false);
  HELIOS_TRY(ParseStatements(&block->body));
  if (NextIs("exception")) HELIOS_TRY(ParseHandlers(block.get()));
  HELIOS_TRY(ExpectWord("end"));
  HELIOS_TRY(CloseLabel(label));
  names_ = outer_names;
  return StatementPtr(std::move(block));
}

Status Parser::ParseDeclarations(Block* block) {
  while (!NextIs("begin")) {
    if (TakeWord("declare")) continue;
    if (NextIsSign("<<")) {
      return ErrorAt(ErrorCode::kSyntaxError, lexer_.Peek())
          .Message("block label must be placed before DECLARE, not after");
    }
    HELIOS_TRY(ParseDeclaration(block));
  }
  return Status::Ok();
}

Status Parser::ParseDeclaration(Block* block) {
  const Token first = lexer_.Peek();
  VariableDeclaration declaration;
  declaration.line = lexer_.LineOf(first.begin);
  HELIOS_TRY(declaration.name, ExpectName());
  for (uint32_t at = names_; tree_->names[at].variable != kNone; at = tree_->names[at].previous) {
    if (tree_->names[at].name == declaration.name) {
      return ErrorNear(first, "duplicate declaration");
    }
  }
  if (NextIs("alias") && lexer_.IsWord(lexer_.Peek(1), "for")) {
    return ParseAlias(std::move(declaration.name));
  }
  const bool has_scroll = NextIs("scroll") || (NextIs("no") && NextIs("scroll", 1));
  if (NextIs("cursor") || has_scroll) return ParseCursor(std::move(declaration), block);
  return ParseVariable(std::move(declaration), block);
}

Status Parser::ParseAlias(std::string name) {
  lexer_.Next();
  lexer_.Next();
  HELIOS_TRY(const Names names, ReadNames());
  const auto found = FindVariable(names.parts);
  if (!found || found->second != names.parts.size()) {
    return ErrorAt(ErrorCode::kUndefinedObject, names.first)
        .Message("variable \"{}\" does not exist", names.text);
  }
  HELIOS_TRY(ExpectSign(";"));
  AddName(std::move(name), found->first);
  return Status::Ok();
}

Status Parser::ParseVariable(VariableDeclaration declaration, Block* block) {
  declaration.is_constant = TakeWord("constant");
  HELIOS_TRY(ParseType(&declaration));
  if (TakeWord("collate")) {
    HELIOS_TRY(const Names names, ReadNames());
    for (const std::string& part : names.parts) {
      declaration.collation += (declaration.collation.empty() ? "" : ".") + QuoteIdentifier(part);
    }
  }
  const Token constraint = lexer_.Peek();
  if (TakeWord("not")) {
    HELIOS_TRY(ExpectWord("null"));
    declaration.is_not_null = true;
  }
  if (TakeSign(":=") || TakeSign("=") || TakeWord("default")) {
    HELIOS_TRY(declaration.initial, ReadExpression({";"}, ";"));
  } else if (declaration.is_not_null) {
    return ErrorAt(ErrorCode::kNullNotAllowed, constraint)
        .Message("variable \"{}\" must have a default value, since it's declared NOT NULL",
                 declaration.name);
  }
  HELIOS_TRY(ExpectSign(";"));
  // Only now: the default does not see the variable.
  std::string name = declaration.name;
  const VariableId variable = AddVariable(std::move(declaration));
  AddName(std::move(name), variable);
  block->variables.push_back(variable);
  return Status::Ok();
}

// The text up to what may follow a type, in a declaration or in a cursor's list of arguments.
Status Parser::ParseType(VariableDeclaration* declaration) {
  const Token first = lexer_.Peek();
  std::vector<std::string> names;  // Of x%TYPE, as long as it may be that.
  bool is_copy = false;
  size_t depth = 0;
  size_t end = first.begin;
  for (;; lexer_.Next()) {
    const Token& token = lexer_.Peek();
    if (token.kind == Token::Kind::kEnd) {
      return ErrorNear(token,
                       depth > 0 ? "mismatched parentheses" : "incomplete data type declaration");
    }
    const std::string_view text = lexer_.Text(token);
    if (text == ";" || text == "=" || text == ":=" || lexer_.IsWord(token, "collate") ||
        lexer_.IsWord(token, "not") || lexer_.IsWord(token, "default")) {
      break;
    }
    if (depth == 0 && (text == "," || text == ")")) break;
    if (text == "(") ++depth;
    if (text == ")") --depth;
    end = token.end;
    if (is_copy) {
      is_copy = lexer_.IsWord(token, "type");
      if (!is_copy) names.clear();
    } else if (text == "%") {
      is_copy = true;
    } else if (text != ".") {
      names.push_back(lexer_.Name(token));
    }
  }
  if (end == first.begin) return ErrorNear(lexer_.Peek(), "missing data type declaration");
  declaration->type_text = std::string(body_.substr(first.begin, end - first.begin));
  const auto original = is_copy && !names.empty() ? FindVariable(names) : std::nullopt;
  if (original && original->second == names.size()) {
    declaration->type_of = original->first;
  } else if (EqualsIgnoringCase(declaration->type_text, "record")) {
    declaration->type = {type_oid::kRecord};
  }
  return Status::Ok();
}

Status Parser::ParseCursor(VariableDeclaration declaration, Block* block) {
  auto cursor = std::make_unique<CursorDeclaration>();
  if (TakeWord("no")) {
    cursor->scroll = false;
    lexer_.Next();
  } else if (TakeWord("scroll")) {
    cursor->scroll = true;
  }
  HELIOS_TRY(ExpectWord("cursor"));
  const uint32_t outer_names = names_;
  PushLabel(declaration.name);
  if (TakeSign("(")) {
    do {
      VariableDeclaration argument;
      argument.line = declaration.line;
      HELIOS_TRY(argument.name, ExpectName());
      HELIOS_TRY(ParseType(&argument));
      std::string name = argument.name;
      cursor->arguments.push_back(AddVariable(std::move(argument)));
      AddName(std::move(name), cursor->arguments.back());
    } while (TakeSign(","));
    HELIOS_TRY(ExpectSign(")"));
  }
  if (!TakeWord("is")) HELIOS_TRY(ExpectWord("for"));
  HELIOS_TRY(cursor->query, ReadQuery({";"}, ";"));
  HELIOS_TRY(ExpectSign(";"));
  names_ = outer_names;

  declaration.type = {type_oid::kRefcursor};
  declaration.cursor = std::move(cursor);
  std::string name = declaration.name;
  const VariableId variable = AddVariable(std::move(declaration));
  AddName(std::move(name), variable);
  block->variables.push_back(variable);
  return Status::Ok();
}

Status Parser::ParseHandlers(Block* block) {
  lexer_.Next();
  block->sqlstate = Declare("sqlstate", {type_oid::kText});
  block->sqlerrm = Declare("sqlerrm", {type_oid::kText});
  tree_->variables[block->sqlstate].is_constant = true;
  tree_->variables[block->sqlerrm].is_constant = true;
  do {
    HELIOS_TRY(ExpectWord("when"));
    Handler handler;
    HELIOS_TRY(handler.conditions, ParseConditions());
    HELIOS_TRY(ExpectWord("then"));
    HELIOS_TRY(ParseStatements(&handler.body));
    block->handlers.push_back(std::move(handler));
  } while (NextIs("when"));
  return Status::Ok();
}

Result<std::vector<Condition>> Parser::ParseConditions() {
  std::vector<Condition> conditions;
  const auto add = [&conditions](std::string_view sqlstate) {
    conditions.push_back(
        {std::string(sqlstate.ends_with("000") ? sqlstate.substr(0, 2) : sqlstate)});
  };
  do {
    HELIOS_TRY(const std::string name, ExpectName());
    if (name == "sqlstate") {
      const Token state = lexer_.Next();
      if (state.kind != Token::Kind::kString) return SyntaxError(state);
      HELIOS_TRY(const std::string sqlstate, lexer_.StringValue(state));
      if (!IsSqlState(sqlstate)) return ErrorNear(state, "invalid SQLSTATE code");
      add(sqlstate);
    } else if (name == "others") {
      conditions.push_back({});
    } else {
      const std::vector<std::string_view> states = FindCondition(name);
      if (states.empty()) {
        return Error(ErrorCode::kUndefinedObject)
            .Message("unrecognized exception condition \"{}\"", name);
      }
      std::ranges::for_each(states, add);
    }
  } while (TakeWord("or"));
  return conditions;
}

}  // namespace helios::pl
