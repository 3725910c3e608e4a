#include "dialect/common/parser/expressions.h"

#include <charconv>

#include "dialect/common/parser/queries.h"

namespace helios::sql::dialect {

namespace {

ast::ExprPtr ReadNumber(Parser& parser) {
  const Token& token = parser.token();
  auto constant = Make<ast::Constant>(token.location);
  int32_t value = 0;
  const std::string_view text = token.text;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  if (token.kind == TokenKind::kInteger && read.ec == std::errc()) {
    constant->constant_kind = ast::ConstantKind::kInteger;
    constant->int_value = value;
  } else {
    constant->constant_kind = ast::ConstantKind::kFloat;
    constant->text = text;
  }
  parser.Advance();
  return constant;
}

// Texts that follow each other are one.
ast::ExprPtr ReadTexts(Parser& parser) {
  const int location = parser.location();
  const bool is_national = parser.Is(TokenKind::kNationalText);
  std::string text;
  do {
    text += parser.token().value;
    parser.Advance();
  } while (parser.Is(TokenKind::kText));
  if (text.empty() && parser.syntax().hooks.empty_text_is_null) return MakeNull(location);
  ast::ExprPtr literal = MakeText(std::move(text), location);
  ast::As<ast::Constant>(*literal).is_national = is_national;
  return literal;
}

ast::ExprPtr ReadOperand(Parser& parser, uint8_t power) {
  const Hooks& hooks = parser.syntax().hooks;
  switch (parser.token().kind) {
    case TokenKind::kInteger:
    case TokenKind::kDecimal:
    case TokenKind::kFloat:
      return ReadNumber(parser);
    case TokenKind::kText:
    case TokenKind::kNationalText:
      return ReadTexts(parser);
    case TokenKind::kName:
      return ReadNamed(parser);
    case TokenKind::kWord:
    case TokenKind::kSign: {
      const Prefix* const prefix = parser.syntax().RoleOf(parser.token().word).prefix;
      if (prefix != nullptr && prefix->power >= power &&
          (!prefix->needs_parenthesis || parser.IsAhead(Word::kLeftParen))) {
        return prefix->read(parser, *prefix);
      }
      if (parser.Is(TokenKind::kSign)) break;
      const TokenKind ahead = parser.Ahead().kind;
      const bool is_before_text =
          ahead == TokenKind::kText || ahead == TokenKind::kHex || ahead == TokenKind::kBits;
      if (is_before_text && hooks.read_literal != nullptr) {
        if (ast::ExprPtr literal = hooks.read_literal(parser)) return literal;
      }
      return ReadNamed(parser);
    }
    case TokenKind::kEnd:
    case TokenKind::kBad:
      break;
    default:
      if (hooks.read_special != nullptr) return hooks.read_special(parser);
  }
  parser.Fail();
  return MakeNull(parser.location());
}

}  // namespace

ast::ExprPtr ReadInfixes(Parser& parser, ast::ExprPtr left, uint8_t power) {
  while (const Infix* infix = parser.syntax().RoleOf(parser.token().word).infix) {
    const bool is_operator = infix->next == Word::kNoWord || parser.IsAhead(infix->next);
    if (infix->power < power || !is_operator) break;
    const int location = parser.location();
    const ast::Expr* const operand = left.get();
    parser.Advance();
    left = infix->read(parser, std::move(left), *infix, location);
    if (left.get() != operand) parser.AddHeight();  // Else it has joined a list.
  }
  return left;
}

ast::ExprPtr ReadExpr(Parser& parser, uint8_t power) {
  const Parser::Level level(parser);
  if (parser.has_failed()) return MakeNull(parser.location());
  return ReadInfixes(parser, ReadOperand(parser, power), power);
}

ast::ExprList ReadExprs(Parser& parser) {
  ast::ExprList list;
  ReadList(parser, [&] { list.push_back(ReadExpr(parser)); });
  return list;
}

// --- names and calls

ast::ExprPtr ReadNamed(Parser& parser, bool may_be_star) {
  const int location = parser.location();
  const bool is_quoted = parser.Is(TokenKind::kName);
  auto column = Make<ast::ColumnRef>(location);
  column->names.push_back(parser.ReadName());
  while (parser.Take(Word::kDot)) {
    if (may_be_star && parser.Take(Word::kStar)) {
      column->star = true;
      return column;
    }
    column->names.push_back(parser.ReadName());
  }
  if (!parser.Take(Word::kLeftParen)) {
    const auto make = parser.syntax().hooks.make_named;
    ast::ExprPtr other =
        make != nullptr && column->names.size() > 1 ? make(column->names, location) : nullptr;
    if (other != nullptr) return other;
    const auto read_end = parser.syntax().hooks.read_column_end;
    if (read_end != nullptr) return read_end(parser, std::move(column), is_quoted);
    return column;
  }
  parser.AddHeight();
  const auto read = parser.syntax().hooks.read_call;
  return (read != nullptr ? read : ReadCall)(parser, std::move(column->names), location);
}

ast::ExprPtr ReadNamedByWord(Parser& parser, const Prefix&) {
  const int location = parser.location();
  ast::NameList name = {std::string(TextOf(parser.token().word))};
  parser.Advance();
  parser.Expect(Word::kLeftParen);
  parser.AddHeight();
  const auto read = parser.syntax().hooks.read_call;
  return (read != nullptr ? read : ReadCall)(parser, std::move(name), location);
}

void ReadArguments(Parser& parser, ast::FunctionCall* call) {
  if (parser.Is(Word::kStar) && parser.IsAhead(Word::kRightParen)) {
    call->star = true;
    parser.Advance();
  } else if (!parser.Is(Word::kRightParen)) {
    call->distinct = parser.Take(Word::kDistinct);
    if (!call->distinct) parser.Take(Word::kAll);
    call->args = ReadExprs(parser);
  }
  parser.Expect(Word::kRightParen);
}

ast::ExprPtr ReadCall(Parser& parser, ast::NameList name, int location) {
  auto call = Make<ast::FunctionCall>(location);
  call->name = std::move(name);
  ReadArguments(parser, call.get());
  ReadOver(parser, call.get());
  return call;
}

// --- operators

ast::ExprPtr ReadOperator(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  ast::NameList op = {std::string(infix.name)};
  if (!infix.schema.empty()) op.insert(op.begin(), std::string(infix.schema));
  return MakeOperator(std::move(op), std::move(left), std::move(right), location);
}

ast::ExprPtr ReadOperatorCall(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  return MakeCall({std::string(infix.schema), std::string(infix.name)}, location, std::move(left),
                  std::move(right));
}

ast::ExprPtr ReadComparison(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  const bool is_all = parser.Is(Word::kAll);
  const bool is_quantified = is_all || parser.Is(Word::kAny) || parser.Is(Word::kSome);
  if (!is_quantified || !parser.IsAhead(Word::kLeftParen)) {
    return ReadOperator(parser, std::move(left), infix, location);
  }
  parser.Advance();
  parser.Advance();
  auto subquery = Make<ast::Subquery>(location);
  subquery->subquery_kind = is_all ? ast::SubqueryKind::kAll : ast::SubqueryKind::kAny;
  subquery->left = std::move(left);
  subquery->op = {std::string(infix.name)};
  subquery->query = ReadQuery(parser);
  parser.Expect(Word::kRightParen);
  return subquery;
}

ast::ExprPtr ReadAnd(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  return MakeBoolean(ast::BooleanOp::kAnd, std::move(left), std::move(right), location);
}

ast::ExprPtr ReadOr(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  return MakeBoolean(ast::BooleanOp::kOr, std::move(left), std::move(right), location);
}

ast::ExprPtr ReadNegated(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  const Infix* const test = parser.syntax().RoleOf(parser.token().word).infix;
  if (test == nullptr || test->power != infix.power || test == &infix) {
    parser.Fail();
    return left;
  }
  const int test_location = parser.location();
  parser.Advance();
  const bool is_quantified =
      parser.Is(Word::kAll) || parser.Is(Word::kAny) || parser.Is(Word::kSome);
  ast::ExprPtr result = test->read(parser, std::move(left), *test, test_location);
  if (auto* like = ast::TryAs<ast::Like>(result.get())) {
    like->negated = true;
  } else if (auto* between = ast::TryAs<ast::Between>(result.get())) {
    between->negated = true;
  } else if (auto* in = ast::TryAs<ast::In>(result.get())) {
    in->negated = true;
  } else if (auto* list = ast::TryAs<ast::Boolean>(result.get());
             list != nullptr && is_quantified) {
    // NOT LIKE ALL: it is like none.
    for (ast::ExprPtr& one : list->args) one = MakeNot(std::move(one), location);
  } else {
    return MakeNot(std::move(result), location);
  }
  return result;
}

ast::ExprPtr ReadIs(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  using Test = ast::BooleanTestKind;
  const bool is_negated = parser.Take(Word::kNot);
  if (parser.Take(Word::kNull)) {
    auto test = Make<ast::NullTest>(location);
    test->negated = is_negated;
    test->operand = std::move(left);
    return test;
  }
  if (parser.syntax().hooks.has_standard_queries && parser.Take(Word::kDistinct, Word::kFrom)) {
    auto test = Make<ast::IsDistinct>(location);
    test->negated = is_negated;
    test->left = std::move(left);
    test->right = ReadExpr(parser, power::kTerm);
    return test;
  }
  auto test = Make<ast::BooleanTest>(location);
  test->operand = std::move(left);
  if (parser.Take(Word::kTrue)) {
    test->test = is_negated ? Test::kNotTrue : Test::kTrue;
  } else if (parser.Take(Word::kFalse)) {
    test->test = is_negated ? Test::kNotFalse : Test::kFalse;
  } else {
    test->test = is_negated ? Test::kNotUnknown : Test::kUnknown;
    parser.Expect(Word::kUnknown);
  }
  return test;
}

ast::ExprPtr ReadIn(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  parser.Expect(Word::kLeftParen);
  if (BeginsQuery(parser)) {
    auto subquery = Make<ast::Subquery>(location);
    subquery->subquery_kind = ast::SubqueryKind::kAny;
    subquery->left = std::move(left);
    subquery->query = ReadQuery(parser);
    parser.Expect(Word::kRightParen);
    return subquery;
  }
  auto in = Make<ast::In>(location);
  in->operand = std::move(left);
  in->items = ReadExprs(parser);
  parser.Expect(Word::kRightParen);
  auto* const only =
      in->items.size() == 1 ? ast::TryAs<ast::Subquery>(in->items[0].get()) : nullptr;
  if (only != nullptr && only->subquery_kind == ast::SubqueryKind::kScalar) {  // IN ((SELECT …))
    only->subquery_kind = ast::SubqueryKind::kAny;
    only->left = std::move(in->operand);
    return std::move(in->items[0]);
  }
  return in;
}

ast::ExprPtr ReadBetween(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  auto between = Make<ast::Between>(location);
  between->operand = std::move(left);
  between->low = ReadExpr(parser, power::kTerm);
  parser.Expect(Word::kAnd);
  between->high = ReadExpr(parser, infix.power);
  return between;
}

// --- prefixes

ast::ExprPtr ReadNot(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr operand = ReadExpr(parser, prefix.power);
  parser.AddHeight();
  return MakeNot(std::move(operand), location);
}

ast::ExprPtr ReadPrefixOperator(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr operand = ReadExpr(parser, prefix.power);
  parser.AddHeight();
  ast::NameList op = {std::string(prefix.name)};
  if (!prefix.schema.empty()) op.insert(op.begin(), std::string(prefix.schema));
  return MakeOperator(std::move(op), nullptr, std::move(operand), location);
}

// -5 is a literal, not a call.
ast::ExprPtr ReadMinus(Parser& parser, const Prefix& prefix) {
  const TokenKind behind = parser.Ahead().kind;
  if (behind != TokenKind::kInteger && behind != TokenKind::kDecimal &&
      behind != TokenKind::kFloat) {
    return ReadPrefixOperator(parser, prefix);
  }
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr number = ReadNumber(parser);
  auto& constant = ast::As<ast::Constant>(*number);
  number->location = location;
  if (constant.constant_kind == ast::ConstantKind::kInteger) {
    constant.int_value = -constant.int_value;
  } else {
    constant.text.insert(0, 1, '-');
  }
  return ReadInfixes(parser, std::move(number), prefix.power + 1);
}

ast::ExprPtr ReadParenthesis(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  if (BeginsQuery(parser)) {
    auto subquery = Make<ast::Subquery>(location);
    subquery->query = ReadQuery(parser);
    parser.Expect(Word::kRightParen);
    return subquery;
  }
  ast::ExprList fields = ReadExprs(parser);
  // ((SELECT 1) UNION SELECT 2): the parenthesis was one around a query.
  if (auto* first = ast::TryAs<ast::Subquery>(fields[0].get());
      first != nullptr && fields.size() == 1 && !parser.Is(Word::kRightParen) &&
      first->subquery_kind == ast::SubqueryKind::kScalar && !parser.has_failed()) {
    first->query = ReadQueryRest(parser, std::move(first->query));
  }
  parser.Expect(Word::kRightParen);
  if (fields.size() == 1) return std::move(fields[0]);
  parser.AddHeight();
  auto row = Make<ast::Row>(location);
  row->fields = std::move(fields);
  return row;
}

ast::ExprPtr ReadRow(Parser& parser, const Prefix&) {
  auto row = Make<ast::Row>(parser.location());
  row->explicit_row = true;
  parser.Advance();
  parser.Expect(Word::kLeftParen);
  row->fields = ReadExprs(parser);
  parser.Expect(Word::kRightParen);
  parser.AddHeight();
  return row;
}

ast::ExprPtr ReadCase(Parser& parser, const Prefix&) {
  auto node = Make<ast::Case>(parser.location());
  parser.Advance();
  if (!parser.Is(Word::kWhen)) node->operand = ReadExpr(parser);
  do {
    ast::CaseWhen& when = node->whens.emplace_back();
    when.location = parser.location();
    parser.Expect(Word::kWhen);
    when.condition = ReadExpr(parser);
    parser.Expect(Word::kThen);
    when.result = ReadExpr(parser);
  } while (parser.Is(Word::kWhen));
  if (parser.Take(Word::kElse)) node->else_result = ReadExpr(parser);
  parser.Expect(Word::kEnd);
  parser.AddHeight();
  return node;
}

ast::ExprPtr ReadExists(Parser& parser, const Prefix&) {
  auto subquery = Make<ast::Subquery>(parser.location());
  subquery->subquery_kind = ast::SubqueryKind::kExists;
  parser.Advance();
  parser.Expect(Word::kLeftParen);
  subquery->query = ReadQuery(parser);
  parser.Expect(Word::kRightParen);
  return subquery;
}

ast::ExprPtr ReadNull(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  return MakeNull(location);
}

namespace {
ast::ExprPtr ReadTruth(Parser& parser, bool value) {
  ast::ExprPtr constant = MakeTruth(value, parser.location());
  parser.Advance();
  return constant;
}
}  // namespace

ast::ExprPtr ReadTrue(Parser& parser, const Prefix&) { return ReadTruth(parser, true); }
ast::ExprPtr ReadFalse(Parser& parser, const Prefix&) { return ReadTruth(parser, false); }

ast::ExprPtr ReadDefault(Parser& parser, const Prefix&) {
  auto node = Make<ast::Default>(parser.location());
  parser.Advance();
  return node;
}

}  // namespace helios::sql::dialect
