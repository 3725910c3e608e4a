#include "dialect/common/statements/tables.h"

#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

template <typename T>
std::vector<T> JoinRows(std::span<const T> shared, std::span<const T> own) {
  std::vector<T> all(shared.begin(), shared.end());
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

std::span<const Infix> SharedInfixes() {
  using enum Word;
  constexpr uint8_t kLambdaPower = 5;
  static constexpr Infix kInfixes[] = {
      {kArrow, kLambdaPower, ReadLambda},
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
      {kLike, power::kPredicate, ReadLike},
      {kIlike, power::kPredicate, ReadLike},
      {kRlike, power::kPredicate, ReadOwnOperator, "rlike"},
      {kRegexp, power::kPredicate, ReadOwnOperator, "rlike"},
      {kBarBar, power::kSum, ReadOwnOperator, "_concat"},
      {kPlus, power::kSum, ReadSum, "+"},
      {kMinus, power::kSum, ReadSum, "-"},
      {kStar, power::kProduct, ReadOperator, "*"},
      {kSlash, power::kProduct, ReadOwnOperator, "_divide"},
      {kPercent, power::kProduct, ReadOwnOperator, "mod"},
      {kColonColon, kStepPower, ReadCastSign},
      {kLeftBracket, kStepPower, ReadSubscript},
      {kDot, kStepPower, ReadField},
  };
  return kInfixes;
}

std::span<const Prefix> SharedPrefixes() {
  using enum Word;
  static constexpr Prefix kPrefixes[] = {
      {kLeftParen, power::kOperand, ReadParenthesis},
      {kNot, power::kNot, ReadNot},
      {kMinus, power::kSign, ReadMinus, "-"},
      {kPlus, power::kSign, ReadPrefixOperator, "+"},
      {kNull, power::kOperand, ReadNull},
      {kTrue, power::kOperand, ReadTrue},
      {kFalse, power::kOperand, ReadFalse},
      {kCase, power::kOperand, ReadChoice},
      {kInterval, power::kOperand, ReadInterval},
      {kCurrentDate, power::kOperand, ReadSessionValue},
      {kCurrentTime, power::kOperand, ReadSessionValue},
      {kCurrentTimestamp, power::kOperand, ReadSessionValue},
      {kCurrentUser, power::kOperand, ReadSessionValue},
      {kLocaltime, power::kOperand, ReadSessionValue},
      {kLocaltimestamp, power::kOperand, ReadSessionValue},
      {kDefault, power::kOperand, ReadDefaultOrName},
      {.word = kExists, .read = ReadExists, .needs_parenthesis = true},
      {.word = kCast, .read = ReadCast, .needs_parenthesis = true},
      {.word = kTryCast, .read = ReadCast, .needs_parenthesis = true},
      {.word = kIdentifier, .read = ReadIdentifierExpr, .needs_parenthesis = true},
      {.word = kLike, .read = ReadNamedByWord, .needs_parenthesis = true},
  };
  return kPrefixes;
}

}  // namespace

JoinedTables::JoinedTables(const Syntax::Tables& own)
    : all_infixes(JoinRows(SharedInfixes(), own.infixes)),
      all_prefixes(JoinRows(SharedPrefixes(), own.prefixes)) {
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
  all_signs = JoinRows<Word>(kSigns, own.signs);
  all_reserved = JoinRows<Word>(kReserved, own.reserved);
  all_clause_words = JoinRows<Word>(kClauseWords, own.clause_words);
}

FlavoredSyntax::FlavoredSyntax(const Syntax::Tables& own, const Hooks& own_hooks,
                               const Flavor& own_flavor)
    : JoinedTables(own),
      Syntax({.signs = all_signs,
              .reserved = all_reserved,
              .infixes = all_infixes,
              .prefixes = all_prefixes,
              .statements = own.statements,
              .clause_words = all_clause_words},
             own_hooks),
      flavor(own_flavor) {}

Hooks SharedHooks() {
  return {.read_select_option = ReadSelectOption,
          .read_query_end = ReadLimit,
          .read_call = ReadFunctionCall,
          .read_literal = ReadTypedLiteral,
          .has_standard_queries = true,
          .read_names = ReadIdentifier,
          .read_groups = ReadGroups,
          .read_item_end = ReadItemEnd};
}

}  // namespace helios::sql::dialect::warehouse
