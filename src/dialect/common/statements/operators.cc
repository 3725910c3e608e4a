// Operators that mean something else than PostgreSQL's, and steps into values.
#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

// Of an interval that is a literal of whole days and months. A date stays one with it.
bool IsCalendarInterval(const ast::Expr& expr) {
  const auto* const cast = ast::TryAs<ast::Cast>(&expr);
  const auto* const text =
      cast == nullptr ? nullptr : ast::TryAs<ast::Constant>(cast->operand.get());
  if (text == nullptr || cast->type.names.back() != "interval") return false;
  return std::ranges::none_of(
      std::array{"hour", "minute", "second", ":", "."},
      [&](const char* part) { return text->text.find(part) != std::string::npos; });
}

ast::ExprPtr MakeLike(Parser& parser, ast::LikeKind kind, ast::ExprPtr operand,
                      ast::ExprPtr pattern, const ast::Expr* escape) {
  const int location = pattern->location;
  const auto* const literal = ast::TryAs<ast::Constant>(pattern.get());
  const bool may_have_backslash =
      literal == nullptr || literal->text.find('\\') != std::string::npos;
  auto like = Make<ast::Like>(location);
  like->like_kind = kind;
  like->operand = MakeOwn(parser, "_text", location, std::move(operand));
  like->pattern = std::move(pattern);
  // Snowflake has no escape unless it is given one.
  if (escape != nullptr) {
    like->escape = CopyOf(parser, *escape);
  } else if (IsSnowflake(parser) && may_have_backslash) {
    like->escape = MakeText("", -1);
  }
  return like;
}

}  // namespace

ast::ExprPtr ReadOwnOperator(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  return MakeOwn(parser, std::string(infix.name), location, std::move(left), std::move(right));
}

ast::ExprPtr ReadSum(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  if (!IsCalendarInterval(*right) || IsCalendarInterval(*left)) {
    return MakeOperator({std::string(infix.name)}, std::move(left), std::move(right), location);
  }
  if (infix.word == Word::kMinus) right = MakeOperator({"-"}, nullptr, std::move(right), location);
  return MakeOwn(parser, "_add_days", location, std::move(left), std::move(right));
}

ast::ExprPtr ReadLike(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  const bool is_all = parser.Take(Word::kAll, Word::kLeftParen);
  const bool has_list = is_all || parser.Take(Word::kAny, Word::kLeftParen) ||
                        parser.Take(Word::kSome, Word::kLeftParen);
  ast::ExprList patterns;
  if (has_list) {
    if (BeginsQuery(parser)) parser.Refuse("LIKE with the patterns of a query");
    patterns = ReadExprs(parser);
    parser.Expect(Word::kRightParen);
  } else {
    patterns.push_back(ReadExpr(parser, power::kTerm));
  }
  const ast::ExprPtr escape = parser.Take(Word::kEscape) ? ReadExpr(parser, power::kTerm) : nullptr;
  const ast::LikeKind kind =
      infix.word == Word::kLike ? ast::LikeKind::kLike : ast::LikeKind::kILike;
  parser.AddHeight();
  if (patterns.size() == 1) {
    return MakeLike(parser, kind, std::move(left), std::move(patterns[0]), escape.get());
  }
  auto tests = Make<ast::Boolean>(location);
  tests->op = is_all ? ast::BooleanOp::kAnd : ast::BooleanOp::kOr;
  for (ast::ExprPtr& pattern : patterns) {
    tests->args.push_back(
        MakeLike(parser, kind, CopyOf(parser, *left), std::move(pattern), escape.get()));
  }
  return tests;
}

ast::ExprPtr ReadCastSign(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  return FlavorOf(parser).read_cast(parser, std::move(left), false, location);
}

ast::ExprPtr ReadSubscript(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  ast::ExprPtr index = ReadExpr(parser);
  parser.Expect(Word::kRightBracket);
  return MakeOwn(parser, "_subscript", location, std::move(left), std::move(index));
}

std::string ReadKey(Parser& parser) {
  const Token& token = parser.token();
  std::string key(token.kind == TokenKind::kName ? std::string_view(token.value) : token.text);
  if (token.kind != TokenKind::kName && token.kind != TokenKind::kWord) parser.Fail();
  parser.Advance();
  return key;
}

ast::ExprPtr ReadField(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  return MakeOwn(parser, "_field", location, std::move(left), MakeText(ReadKey(parser), -1));
}

ast::ExprPtr ReadLambda(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprList parts;
  if (auto* const several = ast::TryAs<ast::Row>(left.get())) {
    parts = std::move(several->fields);
  } else {
    parts.push_back(std::move(left));
  }
  for (const ast::ExprPtr& parameter : parts) {
    const auto* const name = ast::TryAs<ast::ColumnRef>(parameter.get());
    if (name == nullptr || name->names.size() != 1 || parts.size() > 2) parser.FailBefore();
  }
  parts.push_back(ReadExpr(parser, infix.power));
  return MakeCall({binder::kWarehouseSchema, kLambdaCall}, location, std::move(parts));
}

}  // namespace helios::sql::dialect::warehouse
