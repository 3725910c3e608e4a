// Operands and operators that Snowflake has alone, and the names of result columns.
#include "common/base/ascii.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/snowflake/parser/query_readers.h"
#include "dialect/snowflake/parser/types.h"

namespace helios::sql::dialect::snowflake {

using warehouse::MakeOwn;

ast::ExprPtr ReadCastType(Parser& parser, ast::ExprPtr value, bool is_try, int location) {
  const bool is_array = parser.Is(Word::kArray);
  ast::TypeName type = ReadType(parser);
  if (is_array) return MakeOwn(parser, "to_array", location, std::move(value));
  return warehouse::MakeOwnCast(parser, std::move(value), std::move(type), is_try, location);
}

ast::ExprPtr ReadArrayLiteral(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprList elements;
  if (!parser.Is(Word::kRightBracket)) elements = ReadExprs(parser);
  parser.Expect(Word::kRightBracket);
  parser.AddHeight();
  return MakeOwn(parser, "array_construct", location, std::move(elements));
}

ast::ExprPtr ReadObjectLiteral(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  if (parser.Take(Word::kStar, Word::kRightBrace)) {
    ast::ExprPtr row = MakeOwn(parser, "_object_of_row", location);
    ast::As<ast::FunctionCall>(*row).star = true;
    return row;
  }
  ast::ExprList pairs;
  if (!parser.Is(Word::kRightBrace)) {
    ReadList(parser, [&] {
      pairs.push_back(ReadExpr(parser, power::kOperand));
      parser.Expect(Word::kColon);
      pairs.push_back(ReadExpr(parser));
    });
  }
  parser.Expect(Word::kRightBrace);
  parser.AddHeight();
  return MakeOwn(parser, "object_construct", location, std::move(pairs));
}

ast::ExprPtr ReadNumberedMarker(Parser& parser, const Prefix&) {
  constexpr int64_t kNumberMax = 65535;
  const int location = parser.location();
  parser.Advance();
  if (parser.IsName()) parser.Refuse("a variable of Snowflake Scripting", location);
  const int64_t number = parser.ReadWholeNumber();
  if (number < 1 || number > kNumberMax) parser.FailBefore();
  return warehouse::MakeParameter(static_cast<int>(std::min(number, kNumberMax)), location);
}

ast::ExprPtr ReadCollation(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  const std::string name = AsciiLower(parser.ReadText());
  if (name != "utf8" && name != "bin" && !name.empty())
    parser.Refuse("COLLATE in an expression", location);
  auto collate = Make<ast::Collate>(location);
  collate->operand = std::move(left);
  collate->collation = {"C"};
  return collate;
}

ast::ExprPtr ReadSpecialToken(Parser& parser) {
  if (!parser.Is(TokenKind::kVariable)) return warehouse::ReadSharedSpecial(parser);
  ast::ExprPtr variable = MakeOwn(parser, "_variable", parser.location(),
                                  MakeText(AsciiLower(parser.token().value), -1));
  parser.Advance();
  return variable;
}

ast::ExprPtr ReadNextValue(const ast::NameList& names, int location) {
  if (names.back() != "nextval") return nullptr;
  return MakeCall({"pg_catalog", "nextval"}, location,
                  MakeText(dialect::NameAsValue({names.begin(), names.end() - 1}), location));
}

bool ReadOwnNames(Parser& parser, ast::NameList* names) {
  if (warehouse::ReadIdentifier(parser, names)) return true;
  do {
    names->push_back(names->size() == 1 && parser.Is(Word::kDot) ? "public" : parser.ReadName());
  } while (parser.Take(Word::kDot));
  return true;
}

// Without an alias, a column is called as the expression is written, in capitals.
void ReadSelectItem(Parser& parser, ast::SelectStatement* select) {
  // A comma may end the list.
  if (!select->targets.empty() && parser.Is(Word::kFrom)) return;
  std::string_view text;
  if (!warehouse::ReadItemOrStar(parser, select, &text)) return;
  ast::TargetItem& item = select->targets.back();
  const auto* const call = ast::TryAs<ast::FunctionCall>(item.expr.get());
  if (!item.name.empty() || item.expr->kind == ast::ExprKind::kColumnRef) return;
  item.name = call != nullptr && call->name.back() == "nextval" ? "nextval" : AsciiLower(text);
}

}  // namespace helios::sql::dialect::snowflake
