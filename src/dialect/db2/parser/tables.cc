// The words of DB2's grammar, and the clauses of its queries.
#include <memory>
#include <string>
#include <utility>

#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/table_dialect.h"
#include "dialect/db2/db2.h"
#include "dialect/db2/parser/readers.h"
#include "dialect/snowflake/parser/query_readers.h"

namespace helios::sql::dialect::db2 {
namespace {

// Without ESCAPE, a backslash is a character like others.
ast::ExprPtr ReadPattern(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  auto like = Make<ast::Like>(location);
  like->operand = std::move(left);
  like->pattern = ReadExpr(parser, power::kTerm);
  like->escape =
      parser.Take(Word::kEscape) ? ReadExpr(parser, power::kTerm) : MakeText("", location);
  return like;
}

// The unit of `day + 1 MONTH` must not pass for an alias.
ast::ExprPtr ReadTerm(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  ast::ExprPtr sum = ReadOperator(parser, std::move(left), infix, location);
  for (const std::string unit :
       {"year", "month", "day", "hour", "minute", "second", "microsecond"}) {
    if (parser.Is(unit) || parser.Is(unit + "s")) parser.Refuse("a labeled duration");
  }
  return sum;
}

ast::ExprPtr ReadCastAs(Parser& parser, const Prefix&) {
  parser.Expect(Word::kCast, Word::kLeftParen);
  ast::ExprPtr value = ReadExpr(parser);
  parser.Expect(Word::kAs);
  const TypeText type = ReadTypeText(parser);
  parser.Expect(Word::kRightParen);
  parser.AddHeight();
  return MakeDb2Cast(parser, std::move(value), type);
}

ast::ExprPtr ReadNextValueFor(Parser& parser, const Prefix&) {
  const int location = parser.location();
  if (!parser.Take(Word::kNext, Word::kValue)) return ReadNamed(parser);
  parser.Expect(Word::kFor);
  return MakeCall({"pg_catalog", "nextval"}, location,
                  MakeText(NameAsValue(parser.ReadNames()), location));
}

ast::ExprPtr ReadDateTimeLiteral(Parser& parser) {
  const int location = parser.location();
  if (!parser.Is(Word::kDate) && !parser.Is(Word::kTime) && !parser.Is(Word::kTimestamp)) {
    return nullptr;
  }
  std::string type = parser.ReadLabel();
  return MakeCast(MakeText(WithIsoTime(parser.ReadText()), location), std::move(type), location);
}

bool ReadDistinct(Parser& parser, ast::SelectStatement* select) {
  select->distinct = parser.Take(Word::kDistinct);
  if (!select->distinct) parser.Take(Word::kAll);
  return false;
}

// What is no column and has no alias is called by its position.
void ReadNumberedTarget(Parser& parser, ast::SelectStatement* select) {
  const Parser::Level level(parser);
  ast::TargetItem item;
  item.location = parser.location();
  if (parser.Take(Word::kStar)) {
    item.expr = warehouse::MakeStar("", item.location);
  } else if (parser.IsName() && parser.IsAhead(Word::kDot)) {
    item.expr = ReadInfixes(parser, ReadNamed(parser, /*may_be_star=*/true));
  } else {
    item.expr = ReadExpr(parser);
  }
  const auto* const column = ast::TryAs<ast::ColumnRef>(item.expr.get());
  if ((column == nullptr || !column->star) && (parser.Take(Word::kAs) || parser.IsAlias())) {
    item.name = parser.ReadLabel();
  } else if (column == nullptr) {
    item.name = std::to_string(select->targets.size() + 1);
  }
  select->targets.push_back(std::move(item));
}

void ReadFetchAndFor(Parser& parser, ast::SelectStatement* select) {
  const auto take_rows = [&] { return parser.Take(Word::kRow) || parser.Take(Word::kRows); };
  if (parser.Take(Word::kLimit)) select->limit = ReadExpr(parser);
  if (parser.Take(Word::kOffset)) {
    select->offset = ReadExpr(parser);
    take_rows();
  }
  if (select->limit == nullptr && parser.Take(Word::kFetch)) {
    if (!parser.Take(Word::kFirst)) parser.Expect(Word::kNext);
    const bool has_count = !take_rows();
    select->limit = has_count ? ReadExpr(parser) : MakeInteger(1, parser.location());
    if (has_count && !take_rows()) parser.Fail();
    parser.Expect(Word::kOnly);
  }
  if (!parser.Take(Word::kFor)) return;
  if (parser.Take(Word::kUpdate)) {
    select->locking.emplace_back();
    // Locks are on whole rows.
    if (parser.Take(Word::kOf)) ReadList(parser, [&] { parser.ReadName(); });
    return;
  }
  if (!parser.Take(Word::kRead)) parser.Expect(Word::kFetch);
  parser.Expect(Word::kOnly);
}

}  // namespace

const Syntax& SyntaxOf() {
  using enum Word;
  static constexpr Word kSigns[] = {kLeftParen, kRightParen,    kComma,     kDot,        kSemicolon,
                                    kPlus,      kMinus,         kStar,      kSlash,      kPercent,
                                    kEquals,    kLess,          kGreater,   kLessEquals, kBarBar,
                                    kNotEquals, kGreaterEquals, kBangEquals};
  static constexpr Word kReserved[] = {
      kAll,    kAnd, kAs,        kBetween, kCase, kDistinct, kElse,  kFalse, kFrom,
      kHaving, kIn,  kIntersect, kInto,    kIs,   kJoin,     kLike,  kNot,   kNull,
      kOn,     kOr,  kSelect,    kThen,    kTrue, kUnion,    kWhere, kWith};
  static constexpr Word kClauseWords[] = {
      kCross, kExcept, kFetch,   kFor,    kFull,     kGroup, kInner,     kLateral,
      kLeft,  kLimit,  kNatural, kOffset, kOptimize, kOrder, kPartition, kRange,
      kRight, kRows,   kSet,     kUsing,  kValues,   kWhen,  kWindow};
  static constexpr Infix kInfixes[] = {
      {kOr, power::kOr, ReadOr},
      {kAnd, power::kAnd, ReadAnd},
      {kEquals, power::kComparison, ReadComparison, "="},
      {kLess, power::kComparison, ReadComparison, "<"},
      {kGreater, power::kComparison, ReadComparison, ">"},
      {kLessEquals, power::kComparison, ReadComparison, "<="},
      {kGreaterEquals, power::kComparison, ReadComparison, ">="},
      {kNotEquals, power::kComparison, ReadComparison, "<>"},
      {kBangEquals, power::kComparison, ReadComparison, "<>"},
      {kIs, power::kComparison, ReadIs},
      {kNot, power::kPredicate, ReadNegated},
      {kIn, power::kPredicate, ReadIn},
      {kBetween, power::kPredicate, ReadBetween},
      {kLike, power::kPredicate, ReadPattern},
      {kPlus, power::kSum, ReadTerm, "+"},
      {kMinus, power::kSum, ReadTerm, "-"},
      {kBarBar, power::kProduct, ReadOperator, "||"},
      {kStar, power::kProduct, ReadOperator, "*"},
      {kSlash, power::kProduct, ReadOperator, "/"},
      {kPercent, power::kProduct, ReadOperator, "%"},
  };
  static constexpr Prefix kPrefixes[] = {
      {kLeftParen, power::kOperand, ReadParenthesis},
      {kNot, power::kNot, ReadNot},
      {kMinus, power::kSign, ReadMinus, "-"},
      {kPlus, power::kSign, ReadPrefixOperator, "+"},
      {kNull, power::kOperand, ReadNull},
      {kTrue, power::kOperand, ReadTrue},
      {kFalse, power::kOperand, ReadFalse},
      {kCase, power::kOperand, ReadCase},
      {kNext, power::kOperand, ReadNextValueFor},
      {kCurrent, power::kOperand, ReadRegister},
      {kCurrentDate, power::kOperand, ReadRegister},
      {kCurrentTime, power::kOperand, ReadRegister},
      {kCurrentTimestamp, power::kOperand, ReadRegister},
      {kCurrentUser, power::kOperand, ReadRegister},
      {kUser, power::kOperand, ReadRegister},
      {.word = kExists, .read = ReadExists, .needs_parenthesis = true},
      {.word = kCast, .read = ReadCastAs, .needs_parenthesis = true},
  };
  static const Syntax syntax(
      {kSigns, kReserved, kInfixes, kPrefixes, StatementRules(), kClauseWords},
      {.read_select_option = ReadDistinct,
       .read_query_end = ReadFetchAndFor,
       .read_from_item = ReadCatalogView,
       .read_call = ReadDb2Call,
       .read_literal = ReadDateTimeLiteral,
       .read_special = warehouse::ReadSharedSpecial,
       .has_standard_queries = true,
       .read_target = ReadNumberedTarget,
       .read_groups = warehouse::ReadGroups,
       .finish_with = snowflake::FindRecursion});
  return syntax;
}

}  // namespace helios::sql::dialect::db2

namespace helios::sql {

const Dialect& Db2() {
  namespace own = dialect::db2;
  static const dialect::warehouse::TableDialect dialect(own::SyntaxOf(), own::kLexis,
                                                        own::RulesOf());
  return dialect;
}

}  // namespace helios::sql
