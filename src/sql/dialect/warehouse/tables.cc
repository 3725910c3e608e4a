#include "sql/dialect/warehouse/tables.h"

#include "sql/dialect/core/expressions.h"

namespace helios::sql::dialect::warehouse {

namespace {

using enum Word;

constexpr Word kSigns[] = {kLeftParen,  kRightParen, kComma,       kDot,         kSemicolon,
                           kPlus,       kMinus,      kStar,        kSlash,       kPercent,
                           kEquals,     kLess,       kGreater,     kLessEquals,  kGreaterEquals,
                           kNotEquals,  kBangEquals, kBarBar,      kArrow,       kColon,
                           kColonColon, kFatArrow,   kLeftBracket, kRightBracket};

constexpr Word kReserved[] = {kAll,   kAnd,  kAs,     kBetween, kCase,      kDistinct, kElse,
                              kFalse, kFrom, kHaving, kIn,      kIntersect, kInto,     kIs,
                              kJoin,  kLike, kNot,    kNull,    kOn,        kOr,       kSelect,
                              kThen,  kTrue, kUnion,  kWhere,   kWith};

constexpr Word kClauseWords[] = {
    kCross, kExcept,  kFetch,    kFor,         kFull,      kGroup, kInner,   kLateral, kLeft,
    kLimit, kNatural, kOffset,   kOrder,       kPartition, kPivot, kQualify, kRange,   kRight,
    kRows,  kSet,     kSetMinus, kTablesample, kUnpivot,   kUsing, kValues,  kWhen,    kWindow};

constexpr Infix kInfixes[] = {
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
    {kBarBar, power::kSum, ReadOperator, "||"},
    {kPlus, power::kSum, ReadOperator, "+"},
    {kMinus, power::kSum, ReadOperator, "-"},
    {kStar, power::kProduct, ReadOperator, "*"},
    {kPercent, power::kProduct, ReadOperator, "%"},
};

constexpr Prefix kPrefixes[] = {
    {kLeftParen, power::kOperand, ReadParenthesis},
    {kNot, power::kNot, ReadNot},
    {kMinus, power::kSign, ReadMinus, "-"},
    {kPlus, power::kSign, ReadPrefixOperator, "+"},
    {kNull, power::kOperand, ReadNull},
    {kTrue, power::kOperand, ReadTrue},
    {kFalse, power::kOperand, ReadFalse},
    {kCase, power::kOperand, ReadCase},
    {kExists, power::kOperand, ReadExists, "", "", true},
};

template <typename T>
std::vector<T> Join(std::span<const T> shared, std::span<const T> own) {
  std::vector<T> all(shared.begin(), shared.end());
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

}  // namespace

JoinedSyntax::JoinedSyntax(const Syntax::Tables& own, const Hooks& hooks)
    : infixes_(Join<Infix>(kInfixes, own.infixes)),
      prefixes_(Join<Prefix>(kPrefixes, own.prefixes)),
      syntax_(std::make_unique<Syntax>(
          Syntax::Tables{.signs = Join<Word>(kSigns, own.signs),
                         .reserved = Join<Word>(kReserved, own.reserved),
                         .infixes = infixes_,
                         .prefixes = prefixes_,
                         .statements = own.statements,
                         .clause_words = Join<Word>(kClauseWords, own.clause_words)},
          hooks)) {}

}  // namespace helios::sql::dialect::warehouse
