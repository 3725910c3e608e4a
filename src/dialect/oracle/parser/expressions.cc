// Operands and operators that Oracle has alone.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/statements/statements.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/db2/parser/readers.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/parser/readers.h"
#include "dialect/oracle/parser/types.h"

namespace helios::sql::dialect::oracle {
namespace {

// Null: the name is that of a column.
ast::ExprPtr MakePseudocolumn(const ast::NameList& names, int location) {
  static constexpr std::pair<std::string_view, std::string_view> kFormulas[] = {
      {"rownum", "_rownum"},
      {"level", "_level"},
      {"connect_by_isleaf", "_is_leaf"},
      {"connect_by_iscycle", "_is_cycle"},
      {"sysdate", "_sysdate"},
      {"current_date", "_sysdate"},
      {"systimestamp", "_systimestamp"},
      {"current_timestamp", "_systimestamp"},
      {"localtimestamp", "_localtimestamp"},
      {"sessiontimezone", "_sessiontimezone"},
      {"dbtimezone", "_dbtimezone"},
      {"user", "_user"}};
  const std::string& last = names.back();
  if (last == "rowid") {
    ast::NameList place = names;
    place.back() = "ctid";
    return MakeFormula("_rowid", location, MakeColumn(std::move(place), location));
  }
  if (names == ast::NameList{"dbms_random", "value"}) {
    return MakeFormula("dbms_random_value", location);
  }
  for (const auto& [name, formula] : kFormulas) {
    if (names.size() == 1 && name == last) return MakeFormula(std::string(formula), location);
  }
  return nullptr;
}

// Behind its text. PostgreSQL would give the sign to the first part alone.
ast::ExprPtr ReadIntervalUnits(Parser& parser, std::string text, int location) {
  const auto read_unit = [&parser] {
    const bool is_unit = parser.Is(Word::kYear) || parser.Is(Word::kMonth) ||
                         parser.Is(Word::kDay) || parser.Is(Word::kHour) ||
                         parser.Is(Word::kMinute) || parser.Is(Word::kSecond);
    if (!is_unit) parser.Fail();
    std::string unit = parser.ReadLabel();
    if (parser.Is(Word::kLeftParen)) warehouse::SkipParentheses(parser);
    return unit;
  };
  std::string units = read_unit();
  if (parser.Take(Word::kTo)) units += " TO " + read_unit();
  text.erase(0, text.find_first_not_of(' '));
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.erase(0, 1);
  if (text.empty() || text.find_first_not_of("0123456789 :.-") != std::string::npos) {
    parser.Fail(Numbered(1867, "the interval is invalid", location + 1));
  }
  QueryValues values;
  const std::string sql = fmt::format("SELECT {}pg_catalog.justify_hours({}::INTERVAL {})",
                                      is_negative ? "-" : "", values.Add(std::move(text)), units);
  const auto query = MakeServerSelect(parser, sql, values);
  return parser.has_failed() ? MakeNull(location) : std::move(query->targets[0].expr);
}

}  // namespace

ast::FunctionCall* AsFormula(ast::Expr* expr, std::string_view name) {
  auto* const call = ast::TryAs<ast::FunctionCall>(expr);
  const bool is_it = call != nullptr && call->name.size() == 2 && call->name[1] == name &&
                     call->name[0] == kFormulaSchema;
  return is_it ? call : nullptr;
}

ast::ExprPtr SpellList(Parser& parser, const std::string& text, ast::ExprList arguments) {
  return db2::SpellOut(parser, text, std::move(arguments));
}

ast::ExprPtr ReadColumnEnd(Parser& parser, std::unique_ptr<ast::ColumnRef> column, bool is_quoted) {
  const int location = column->location;
  ast::NameList& names = column->names;
  if (parser.Take(Word::kOuterMark)) {
    return MakeFormula("_outer", location, ast::ExprPtr(std::move(column)));
  }
  // An attribute of PL/SQL: SQL%ROWCOUNT.
  if (parser.Take(Word::kPercent)) {
    names.back() += "%" + parser.ReadLabel();
    return column;
  }
  if (names.size() > 1 && (names.back() == "nextval" || names.back() == "currval")) {
    std::string function = std::move(names.back());
    names.pop_back();
    return MakeCall({"pg_catalog", std::move(function)}, location,
                    MakeText(NameAsValue(names), location));
  }
  if (is_quoted && names.size() == 1) return column;
  if (names.back() == "ora_rowscn") parser.Refuse("ORA_ROWSCN", location);
  ast::ExprPtr other = MakePseudocolumn(names, location);
  if (other != nullptr) return other;
  return column;
}

ast::ExprPtr ReadBind(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  std::string name = parser.Is(TokenKind::kInteger) ? std::to_string(parser.ReadWholeNumber())
                                                    : parser.ReadLabel();
  if (parser.Take(Word::kDot)) return MakeColumn({std::move(name), parser.ReadLabel()}, location);
  return warehouse::MakeParameter(parser.NumberOfParameter(std::move(name)), location);
}

ast::ExprPtr ReadTypedLiteral(Parser& parser) {
  const int location = parser.location();
  const Word type = parser.token().word;
  if (type != Word::kDate && type != Word::kTimestamp && type != Word::kInterval) return nullptr;
  parser.Advance();
  std::string text = warehouse::ReadString(parser);
  parser.AddHeight();
  if (type == Word::kInterval) return ReadIntervalUnits(parser, std::move(text), location);
  // PostgreSQL would read other orders of the parts too, and words.
  const size_t dash = text.find('-');
  const size_t rest = text.find_first_not_of("0123456789-");
  if (dash == std::string::npos || dash < 3 || rest < dash ||
      (type == Word::kDate && rest != std::string::npos)) {
    parser.Fail(Numbered(1861, "literal does not match format string", location + 1));
  }
  const bool has_zone = text.find_first_not_of("0123456789 :.", rest) != std::string::npos;
  return MakeCast(MakeText(std::move(text), location), has_zone ? "timestamptz" : "timestamp",
                  location, type == Word::kDate ? 0 : 6);
}

ast::ExprPtr ReadFloatLiteral(Parser& parser) {
  const int location = parser.location();
  const std::string suffix = parser.token().value;
  if (!parser.Is(TokenKind::kSuffixedNumber) || (suffix != "d" && suffix != "f")) {
    parser.Fail();
    return MakeNull(location);
  }
  const std::string digits(parser.token().text.substr(0, parser.token().text.size() - 1));
  parser.Advance();
  return MakeCast(MakeText(digits, location), suffix == "d" ? "float8" : "float4", location);
}

ast::ExprPtr ReadCastTo(Parser& parser, const Prefix&) {
  parser.Expect(Word::kCast, Word::kLeftParen);
  if (parser.Is("multiset")) parser.Refuse("MULTISET");
  ast::ExprPtr value = ReadExpr(parser);
  parser.Expect(Word::kAs);
  const DataType type = ReadDataType(parser, /*needs_length=*/false);
  if (parser.Is(Word::kDefault)) parser.Refuse("DEFAULT ON CONVERSION ERROR");
  parser.Expect(Word::kRightParen);
  return MakeOracleCast(parser, std::move(value), type);
}

ast::ExprPtr ReadMarkedOperand(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr operand = ReadExpr(parser, prefix.power);
  parser.AddHeight();
  return MakeFormula(std::string(prefix.name), location, std::move(operand));
}

// ANY and ALL also stand before a list of values.
ast::ExprPtr ReadComparedWith(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  const bool is_all = parser.Is(Word::kAll);
  const bool is_quantified = is_all || parser.Is(Word::kAny) || parser.Is(Word::kSome);
  if (!is_quantified || !parser.IsAhead(Word::kLeftParen)) {
    return ReadOperator(parser, std::move(left), infix, location);
  }
  parser.Advance();
  parser.Advance();
  ast::ExprPtr result;
  if (BeginsQuery(parser)) {
    auto subquery = Make<ast::Subquery>(location);
    subquery->subquery_kind = is_all ? ast::SubqueryKind::kAll : ast::SubqueryKind::kAny;
    subquery->left = std::move(left);
    subquery->op = {std::string(infix.name)};
    subquery->query = ReadQuery(parser);
    result = std::move(subquery);
  } else {
    for (ast::ExprPtr& item : ReadExprs(parser)) {
      ast::ExprPtr one = MakeOperator({std::string(infix.name)}, warehouse::CopyOf(parser, *left),
                                      std::move(item), location);
      result = result == nullptr ? std::move(one)
                                 : MakeBoolean(is_all ? ast::BooleanOp::kAnd : ast::BooleanOp::kOr,
                                               std::move(result), std::move(one), location);
    }
  }
  parser.Expect(Word::kRightParen);
  return result;
}

// One value needs no parentheses.
ast::ExprPtr ReadAmong(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  if (parser.Is(Word::kLeftParen)) return ReadIn(parser, std::move(left), infix, location);
  return MakeOperator({"="}, std::move(left), ReadExpr(parser, power::kTerm), location);
}

// Without ESCAPE, a backslash is a character like others.
ast::ExprPtr ReadLikePattern(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  auto like = Make<ast::Like>(location);
  like->operand = MakeFormula("_text", location, std::move(left));
  like->pattern = ReadExpr(parser, power::kTerm);
  const auto* const literal = ast::TryAs<ast::Constant>(like->pattern.get());
  const bool is_text = literal != nullptr && literal->constant_kind == ast::ConstantKind::kString;
  if (parser.Take(Word::kEscape)) {
    like->escape = ReadExpr(parser, power::kTerm);
  } else if (!is_text || literal->text.find('\\') != std::string::npos) {
    like->escape = MakeText("", location);
  }
  if (!is_text) like->pattern = MakeFormula("_text", location, std::move(like->pattern));
  parser.AddHeight();
  return like;
}

ast::ExprPtr ReadAtZone(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  parser.Expect(Word::kTime, Word::kZone);
  return MakeFormula("_at_zone", location, std::move(left), ReadExpr(parser, infix.power + 1));
}

}  // namespace helios::sql::dialect::oracle
