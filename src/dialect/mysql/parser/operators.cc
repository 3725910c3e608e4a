#include "dialect/mysql/parser/readers.h"
#include "query/sql/ast/expr_forms.h"

namespace helios::sql::mysql {

namespace power = dialect::power;
using dialect::MakeCall;
using dialect::MakeOperator;
using dialect::ReadExpr;

namespace {

// INTERVAL(n, a, b, …), or an amount with its unit.
struct Interval {
  ast::ExprPtr call;
  ast::ExprPtr amount;
  Unit unit;
};

Interval ReadIntervalParts(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kInterval);
  Interval interval;
  interval.amount = ReadExpr(parser);
  auto* const row = ast::TryAs<ast::Row>(interval.amount.get());
  if (row != nullptr && !row->explicit_row) {
    interval.call = MakeCall({kSchema, "interval"}, location, std::move(row->fields));
  } else {
    interval.unit = ReadUnit(parser);
  }
  return interval;
}

}  // namespace

ast::ExprPtr ReadSum(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  if (!parser.Is(Word::kInterval)) {
    return dialect::ReadOperator(parser, std::move(left), infix, location);
  }
  Interval interval = ReadIntervalParts(parser);
  if (interval.call != nullptr) {
    ast::ExprPtr right = dialect::ReadInfixes(parser, std::move(interval.call), infix.power + 1);
    return MakeOperator({std::string(infix.name)}, std::move(left), std::move(right), location);
  }
  return MakeDateSum(std::move(left), std::move(interval.amount), interval.unit, infix.name == "-",
                     location);
}

ast::ExprPtr ReadInterval(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  Interval interval = ReadIntervalParts(parser);
  if (interval.call != nullptr) return std::move(interval.call);
  if (parser.Is(Word::kPreceding) || parser.Is(Word::kFollowing)) {
    return MakeCall({kSchema, "make_interval"}, location, std::move(interval.amount),
                    dialect::MakeText(std::string(interval.unit.name), location));
  }
  parser.Expect(Word::kPlus);
  ast::ExprPtr date = ReadExpr(parser, prefix.power + 1);
  parser.AddHeight();
  return MakeDateSum(std::move(date), std::move(interval.amount), interval.unit,
                     /*is_minus=*/false, location);
}

// NOT a <> NOT b: conditions of any type become truths, and NULL stays NULL.
ast::ExprPtr ReadXor(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  parser.AddHeight();
  return MakeOperator({"<>"}, dialect::MakeNot(std::move(left), location),
                      dialect::MakeNot(std::move(right), location), location);
}

ast::ExprPtr ReadNullSafeEquals(Parser& parser, ast::ExprPtr left, const Infix& infix,
                                int location) {
  auto test = Make<ast::IsDistinct>(location);
  test->negated = true;
  test->left = std::move(left);
  test->right = ReadExpr(parser, infix.power + 1);
  return test;
}

ast::ExprPtr ReadConcat(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  return MakeCall({kSchema, "concat"}, location, std::move(left), std::move(right));
}

ast::ExprPtr ReadLike(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  constexpr uint8_t kSimpleOperand = 95;  // A sum behind LIKE needs parentheses.
  auto like = Make<ast::Like>(location);
  like->operand = std::move(left);
  like->pattern = ReadExpr(parser, kSimpleOperand);
  const int escape_location = parser.location();
  if (parser.Take(Word::kEscape)) {
    like->escape = ReadExpr(parser, kSimpleOperand);
  } else if (!parser.lexis().has_backslashes) {
    like->escape = dialect::MakeText("", escape_location);  // A backslash is one in patterns too.
  }
  return like;
}

ast::ExprPtr ReadRegexp(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  ast::ExprPtr pattern = ReadExpr(parser, power::kTerm);
  return MakeCall({kSchema, "regexp_like"}, location, std::move(left), std::move(pattern));
}

ast::ExprPtr ReadSoundsLike(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  parser.Expect(Word::kLike);
  ast::ExprPtr right = ReadExpr(parser, power::kTerm);
  return MakeOperator({"="}, MakeCall({kSchema, "soundex"}, location, std::move(left)),
                      MakeCall({kSchema, "soundex"}, location, std::move(right)), location);
}

ast::ExprPtr ReadMemberOf(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  parser.Expect(Word::kOf, Word::kLeftParen);
  ast::ExprPtr array = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  return MakeCall({kSchema, "_member_of"}, location, std::move(left), std::move(array));
}

ast::ExprPtr ReadInversion(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr operand = ReadExpr(parser, prefix.power);
  parser.AddHeight();
  return MakeCall({kSchema, "_bit_not"}, location, std::move(operand));
}

ast::ExprPtr ReadCollate(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  auto collate = Make<ast::Collate>(location);
  collate->operand = std::move(left);
  const bool is_binary = parser.Take(Word::kBinary);
  const std::string name = is_binary ? "binary" : parser.ReadText();
  collate->collation = CollationOf(name);
  return collate;
}

ast::ExprPtr ReadArrow(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  if (left->kind != ast::ExprKind::kColumnRef || !parser.Is(TokenKind::kText)) {
    parser.Fail();
    return left;
  }
  ast::ExprPtr path = dialect::MakeText(parser.ReadText(), location);
  ast::ExprPtr value = MakeJsonExtract(std::move(left), std::move(path), location);
  return infix.word == Word::kArrow
             ? std::move(value)
             : MakeCall({kSchema, "json_unquote"}, location, std::move(value));
}

ast::ExprPtr ReadAssignment(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  auto* const variable = ast::TryAs<ast::FunctionCall>(left.get());
  if (variable == nullptr || variable->name != ast::NameList{kSchema, "user_variable"}) {
    parser.FailBefore();
    return left;
  }
  variable->name.back() = "set_user_variable";
  variable->location = location;
  ast::ExprPtr value = ReadExpr(parser, infix.power);
  const auto* const constant = ast::TryAs<ast::Constant>(value.get());
  if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kNull)
    value = AsText(std::move(value));
  variable->args.push_back(std::move(value));
  parser.AddHeight();
  return left;
}

ast::ExprPtr ReadBinary(Parser& parser, const Prefix& prefix) {
  auto collate = Make<ast::Collate>(parser.location());
  parser.Advance();
  collate->operand = AsText(ReadExpr(parser, prefix.power));
  collate->collation = {"pg_catalog", "C"};
  parser.AddHeight();
  return collate;
}

}  // namespace helios::sql::mysql
