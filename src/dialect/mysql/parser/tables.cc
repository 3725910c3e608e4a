// The words of MySQL's grammar, and what each leads to.
#include <array>
#include <memory>

#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

namespace {

using dialect::Hooks;
using dialect::StatementRule;
using dialect::Syntax;
namespace power = dialect::power;

constexpr Word kSigns[] = {
    Word::kLeftParen,     Word::kRightParen,
    Word::kComma,         Word::kDot,
    Word::kSemicolon,     Word::kPlus,
    Word::kMinus,         Word::kStar,
    Word::kSlash,         Word::kPercent,
    Word::kEquals,        Word::kLess,
    Word::kGreater,       Word::kLessEquals,
    Word::kGreaterEquals, Word::kNotEquals,
    Word::kBangEquals,    Word::kNullSafeEquals,
    Word::kAssign,        Word::kBang,
    Word::kTilde,         Word::kCaret,
    Word::kBar,           Word::kBarBar,
    Word::kAmpersand,     Word::kAmpersandAmpersand,
    Word::kShiftLeft,     Word::kShiftRight,
    Word::kArrow,         Word::kLongArrow,
    Word::kLeftBrace,     Word::kRightBrace,
    Word::kAtSign,        Word::kColon,
};

constexpr Word kReserved[] = {
#define HELIOS_RESERVED(name) Word::k##name,
#include "dialect/mysql/parser/reserved_words.def"
#undef HELIOS_RESERVED
};

// Between those that all dialects have.
constexpr uint8_t kAssignPower = 5, kXorPower = 15, kAndBitsPower = 62, kShiftPower = 64,
                  kCaretPower = 90, kConcatPower = 95, kCollatePower = 110;

constexpr Infix kInfixes[] = {
    {Word::kAssign, kAssignPower, ReadAssignment},
    {Word::kOr, power::kOr, dialect::ReadOr},
    {Word::kXor, kXorPower, ReadXor},
    {Word::kAnd, power::kAnd, dialect::ReadAnd},
    {Word::kAmpersandAmpersand, power::kAnd, dialect::ReadAnd},
    {Word::kEquals, power::kComparison, dialect::ReadComparison, "="},
    {Word::kNullSafeEquals, power::kComparison, ReadNullSafeEquals},
    {Word::kLess, power::kComparison, dialect::ReadComparison, "<"},
    {Word::kGreater, power::kComparison, dialect::ReadComparison, ">"},
    {Word::kLessEquals, power::kComparison, dialect::ReadComparison, "<="},
    {Word::kGreaterEquals, power::kComparison, dialect::ReadComparison, ">="},
    {Word::kNotEquals, power::kComparison, dialect::ReadComparison, "<>"},
    {Word::kBangEquals, power::kComparison, dialect::ReadComparison, "<>"},
    {Word::kIs, power::kComparison, dialect::ReadIs},
    {Word::kNot, power::kPredicate, dialect::ReadNegated},
    {Word::kLike, power::kPredicate, ReadLike},
    {Word::kRegexp, power::kPredicate, ReadRegexp},
    {Word::kRlike, power::kPredicate, ReadRegexp},
    {Word::kSounds, power::kPredicate, ReadSoundsLike, "", "", Word::kLike},
    {Word::kMember, power::kPredicate, ReadMemberOf, "", "", Word::kOf},
    {Word::kIn, power::kPredicate, dialect::ReadIn},
    {Word::kBetween, power::kPredicate, dialect::ReadBetween},
    {Word::kBar, power::kTerm, dialect::ReadOperatorCall, "_bit_or", kSchema},
    {Word::kAmpersand, kAndBitsPower, dialect::ReadOperatorCall, "_bit_and", kSchema},
    {Word::kShiftLeft, kShiftPower, dialect::ReadOperatorCall, "_shift_left", kSchema},
    {Word::kShiftRight, kShiftPower, dialect::ReadOperatorCall, "_shift_right", kSchema},
    {Word::kPlus, power::kSum, ReadSum, "+"},
    {Word::kMinus, power::kSum, ReadSum, "-"},
    {Word::kStar, power::kProduct, dialect::ReadOperator, "*"},
    {Word::kSlash, power::kProduct, dialect::ReadOperator, "/", kSchema},
    {Word::kPercent, power::kProduct, dialect::ReadOperator, "%", kSchema},
    {Word::kMod, power::kProduct, dialect::ReadOperator, "%", kSchema},
    {Word::kDiv, power::kProduct, dialect::ReadOperatorCall, "div", kSchema},
    {Word::kCaret, kCaretPower, dialect::ReadOperatorCall, "_bit_xor", kSchema},
    {Word::kCollate, kCollatePower, ReadCollate},
    {Word::kArrow, kCollatePower, ReadArrow},
    {Word::kLongArrow, kCollatePower, ReadArrow},
};
constexpr Infix kPipesAsOr = {Word::kBarBar, power::kOr, dialect::ReadOr};
constexpr Infix kPipesAsConcat = {Word::kBarBar, kConcatPower, ReadConcat};

constexpr Prefix kPrefixes[] = {
    {Word::kLeftParen, power::kOperand, dialect::ReadParenthesis},
    {Word::kMinus, power::kSign, dialect::ReadMinus, "-"},
    {Word::kPlus, power::kSign, dialect::ReadPrefixOperator, "+"},
    {Word::kTilde, power::kSign, ReadInversion},
    {Word::kBang, power::kSign, dialect::ReadNot},
    {Word::kBinary, power::kSign, ReadBinary},
    {Word::kLeftBrace, power::kOperand, ReadBraces},
    {Word::kNull, power::kOperand, dialect::ReadNull},
    {Word::kTrue, power::kOperand, dialect::ReadTrue},
    {Word::kFalse, power::kOperand, dialect::ReadFalse},
    {Word::kCase, power::kOperand, dialect::ReadCase},
    {Word::kExists, power::kOperand, dialect::ReadExists},
    {Word::kRow, power::kOperand, dialect::ReadRow, "", "", true},
    {Word::kInterval, power::kSum, ReadInterval},
    {Word::kMatch, power::kOperand, ReadMatch},
    {Word::kCurrentDate, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kCurrentTime, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kCurrentTimestamp, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kCurrentUser, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kLocaltime, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kLocaltimestamp, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kUtcDate, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kUtcTime, power::kOperand, ReadCallWithoutParenthesis},
    {Word::kUtcTimestamp, power::kOperand, ReadCallWithoutParenthesis},
};

// Functions whose names are reserved words.
constexpr Word kFunctionWords[] = {
    Word::kChar,      Word::kConvert,    Word::kCumeDist, Word::kDatabase,    Word::kDefault,
    Word::kDenseRank, Word::kFirstValue, Word::kGrouping, Word::kIf,          Word::kInsert,
    Word::kLag,       Word::kLastValue,  Word::kLead,     Word::kLeft,        Word::kMod,
    Word::kNthValue,  Word::kNtile,      Word::kRank,     Word::kPercentRank, Word::kRepeat,
    Word::kReplace,   Word::kRight,      Word::kSchema,   Word::kRowNumber,   Word::kValues,
};

constexpr StatementRule kStatements[] = {
    {Word::kSelect, ReadSelect},
    {Word::kWith, ReadWithStatement},
    {Word::kInsert, ReadInsert},
    {Word::kReplace, ReadReplace},
    {Word::kUpdate, ReadUpdate},
    {Word::kDelete, ReadDelete},
    {Word::kSet, ReadSet},
    {Word::kUse, ReadUse},
    {Word::kDo, ReadDo},
    {Word::kBegin, ReadBegin},
    {Word::kStart, ReadStart},
    {Word::kCommit, ReadCommit},
    {Word::kRollback, ReadRollback},
    {Word::kSavepoint, ReadSavepoint},
    {Word::kRelease, ReadRelease},
    {Word::kCreate, ReadCreate},
    {Word::kAlter, ReadAlter},
    {Word::kDrop, ReadDrop},
    {Word::kRename, ReadRename},
    {Word::kTruncate, ReadTruncate},
    {Word::kShow, ReadShow},
    {Word::kDescribe, ReadDescribe},
    {Word::kDesc, ReadDescribe},
    {Word::kExplain, ReadDescribe},
    {Word::kPrepare, ReadPrepare},
    {Word::kExecute, ReadExecute},
    {Word::kDeallocate, ReadDeallocate},
    {Word::kKill, ReadKill},
    {Word::kLoad, ReadLoad},
    {Word::kCall, ReadCallStatement},
    {Word::kAnalyze, ReadAnalyze},
    {Word::kOptimize, ReadAnalyze},
    {Word::kCheck, ReadAnalyze},
    {Word::kRepair, ReadAnalyze},
    {Word::kFlush, ReadFlush},
    {Word::kLock, ReadLock},
    {Word::kUnlock, ReadUnlock},
    {Word::kGrant, ReadGrant},
    {Word::kRevoke, ReadRevoke},
};

constexpr Hooks kHooks = {
    .read_select_option = ReadSelectOption,
    .read_into = ReadInto,
    .read_query_end = ReadQueryEnd,
    .read_table_option = ReadTableOption,
    .read_from_item = ReadOwnFromItem,
    .read_call = ReadCall,
    .read_literal = ReadLiteral,
    .read_special = ReadSpecial,
    .name_target = NameTarget,
    .explain_syntax_error = ExplainSyntaxError,
    .nulls_are_smallest = true,
    .finish_query = SortRollup,
};

// The tables of one way to read `||` and NOT.
struct Variant {
  Variant(bool has_pipes_as_concat, bool has_high_not) {
    infixes.assign(std::begin(kInfixes), std::end(kInfixes));
    infixes.push_back(has_pipes_as_concat ? kPipesAsConcat : kPipesAsOr);
    prefixes.assign(std::begin(kPrefixes), std::end(kPrefixes));
    prefixes.push_back({Word::kNot, has_high_not ? power::kSign : power::kNot, dialect::ReadNot});
    for (const Word word : kFunctionWords) {
      prefixes.push_back(
          {.word = word, .read = dialect::ReadNamedByWord, .needs_parenthesis = true});
    }
    syntax = std::make_unique<Syntax>(Syntax::Tables{.signs = kSigns,
                                                     .reserved = kReserved,
                                                     .infixes = infixes,
                                                     .prefixes = prefixes,
                                                     .statements = kStatements},
                                      kHooks);
  }

  std::vector<Infix> infixes;
  std::vector<Prefix> prefixes;
  std::unique_ptr<const Syntax> syntax;
};

}  // namespace

const Syntax& SyntaxOf(Modes modes) {
  static const std::array<Variant, 4> variants = {Variant(false, false), Variant(true, false),
                                                  Variant(false, true), Variant(true, true)};
  const size_t index =
      (Has(modes, Mode::kPipesAsConcat) ? 1 : 0) + (Has(modes, Mode::kHighNotPrecedence) ? 2 : 0);
  return *variants[index].syntax;
}

dialect::Lexis LexisOf(Modes modes) {
  return {.name_begin = '`',
          .name_end = '`',
          .double_quotes_hold_text = !Has(modes, Mode::kAnsiQuotes),
          .has_backslashes = !Has(modes, Mode::kNoBackslashEscapes),
          .has_hash_comments = true,
          .dashes_need_blank = true,
          .version = kServerVersionNumber,
          .modes = modes.bits};
}

std::string ExplainSyntaxError(std::string_view text, size_t byte_offset) {
  constexpr size_t kShownBytesMax = 80;
  const std::string_view before = text.substr(0, byte_offset);
  size_t end = std::min(text.size(), byte_offset + kShownBytesMax);
  // Not in the middle of a character.
  while (end < text.size() && end > byte_offset && (text[end] & 0xc0) == 0x80) --end;
  return fmt::format(
      "You have an error in your SQL syntax; check the manual that corresponds to your MySQL "
      "server "
      "version for the right syntax to use near '{}' at line {}",
      text.substr(byte_offset, end - byte_offset), std::ranges::count(before, '\n') + 1);
}

}  // namespace helios::sql::mysql
