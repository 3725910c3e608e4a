// The words of Oracle's grammar.
#include "dialect/common/statements/tables.h"

#include <string>
#include <utility>

#include "dialect/common/table_dialect.h"
#include "dialect/oracle/functions/formulas.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

std::span<const Infix> OracleInfixes() {
  using enum Word;
  static constexpr Infix kInfixes[] = {
      {kOr, power::kOr, ReadOr},
      {kAnd, power::kAnd, ReadAnd},
      {kEquals, power::kComparison, ReadComparedWith, "="},
      {kLess, power::kComparison, ReadComparedWith, "<"},
      {kGreater, power::kComparison, ReadComparedWith, ">"},
      {kLessEquals, power::kComparison, ReadComparedWith, "<="},
      {kGreaterEquals, power::kComparison, ReadComparedWith, ">="},
      {kNotEquals, power::kComparison, ReadComparedWith, "<>"},
      {kBangEquals, power::kComparison, ReadComparedWith, "<>"},
      {kCaretEquals, power::kComparison, ReadComparedWith, "<>"},
      {kTildeEquals, power::kComparison, ReadComparedWith, "<>"},
      {kIs, power::kComparison, ReadIs},
      {kNot, power::kPredicate, ReadNegated},
      {kIn, power::kPredicate, ReadAmong},
      {kBetween, power::kPredicate, ReadBetween},
      {kLike, power::kPredicate, ReadLikePattern},
      {kPlus, power::kSum, ReadOperatorCall, "_add", kFormulaSchema},
      {kMinus, power::kSum, ReadOperatorCall, "_subtract", kFormulaSchema},
      {kBarBar, power::kSum, ReadOperatorCall, "_concat", kFormulaSchema},
      {kStar, power::kProduct, ReadOperatorCall, "_multiply", kFormulaSchema},
      {kSlash, power::kProduct, ReadOperatorCall, "_divide", kFormulaSchema},
      // These two are PL/SQL's.
      {kMod, power::kProduct, ReadOperatorCall, "mod", kFormulaSchema},
      {kStarStar, power::kSign + 1, ReadOperatorCall, "power", kFormulaSchema},
      {.word = kAt, .power = warehouse::kStepPower, .read = ReadAtZone, .next = kTime},
  };
  return kInfixes;
}

std::span<const Prefix> OraclePrefixes() {
  using enum Word;
  static constexpr Prefix kPrefixes[] = {
      {kLeftParen, power::kOperand, ReadParenthesis},
      {kColon, power::kOperand, ReadBind},
      {kNot, power::kNot, ReadNot},
      {kMinus, power::kSign, ReadMinus, "-"},
      {kPlus, power::kSign, ReadPrefixOperator, "+"},
      {kPrior, power::kSign, ReadMarkedOperand, "_prior"},
      {kConnectByRoot, power::kSign, ReadMarkedOperand, "_root"},
      {kNull, power::kOperand, ReadNull},
      {kTrue, power::kOperand, ReadTrue},
      {kFalse, power::kOperand, ReadFalse},
      {kCase, power::kOperand, ReadCase},
      {.word = kExists, .read = ReadExists, .needs_parenthesis = true},
      {.word = kCast, .read = ReadCastTo, .needs_parenthesis = true},
  };
  return kPrefixes;
}

Hooks OracleHooks() {
  Hooks hooks = ClauseHooks();
  hooks.read_call = ReadOracleCall;
  hooks.read_literal = ReadTypedLiteral;
  hooks.read_special = ReadFloatLiteral;
  hooks.read_column_end = ReadColumnEnd;
  hooks.empty_text_is_null = true;
  return hooks;
}

}  // namespace

const Syntax& SyntaxOf() {
  using enum Word;
  static constexpr Word kSigns[] = {
      kLeftParen,     kRightParen, kComma,      kDot,         kSemicolon,   kPlus,     kMinus,
      kStar,          kSlash,      kPercent,    kEquals,      kLess,        kGreater,  kLessEquals,
      kGreaterEquals, kNotEquals,  kBangEquals, kCaretEquals, kTildeEquals, kBarBar,   kColon,
      kAssign,        kFatArrow,   kShiftLeft,  kShiftRight,  kDotDot,      kStarStar, kOuterMark};
  static constexpr Word kReserved[] = {
      kAll,  kAnd,    kAs,    kBetween,   kCase, kConnect, kDistinct, kElse,  kFalse,
      kFrom, kHaving, kIn,    kIntersect, kInto, kIs,      kLike,     kNot,   kNull,
      kOn,   kOr,     kPrior, kSelect,    kThen, kTrue,    kUnion,    kWhere, kWith};
  static constexpr Word kClauseWords[] = {
      kCross,   kEnd,     kExcept, kFetch,          kFor,     kFull,   kGroup,  kInner, kJoin,
      kLateral, kLeft,    kLoop,   kMatchRecognize, kNatural, kOffset, kOrder,  kOuter, kPartition,
      kPivot,   kRange,   kReturn, kReturning,      kRight,   kRows,   kSample, kSet,   kSetMinus,
      kStart,   kUnpivot, kUsing,  kValues,         kWhen,    kWindow};
  // Names fold as Snowflake's do, and PIVOT calls its columns alike.
  static const warehouse::FlavoredSyntax syntax(
      warehouse::FlavoredSyntax::Alone(),
      {kSigns, kReserved, OracleInfixes(), OraclePrefixes(), StatementRules(), kClauseWords},
      OracleHooks(), {.vendor = warehouse::Vendor::kSnowflake, .formulas = FormulasOf});
  return syntax;
}

}  // namespace helios::sql::dialect::oracle

namespace helios::sql {

const Dialect& Oracle() {
  namespace own = dialect::oracle;
  static const dialect::warehouse::TableDialect dialect(own::SyntaxOf(), own::kLexis,
                                                        own::RulesOf());
  return dialect;
}

}  // namespace helios::sql
