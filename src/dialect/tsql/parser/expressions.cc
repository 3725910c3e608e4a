// Operators, variables, literals, and the expressions that begin with a word.
#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/types/numeric/numeric.h"
#include "common/types/text.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr uint8_t kSuffixPower = 110;

ast::ExprPtr Typed(ast::ExprPtr value, const DataType& type) {
  auto cast = Make<ast::Cast>(value->location);
  cast->operand = std::move(value);
  cast->type = StoredTypeName(type);
  return cast;
}

// See kTSqlToOtherKind.
bool IsOtherKind(const DataType& type) {
  using enum TypeKind;
  return type.kind == kMoney || type.kind == kSmallMoney || type.kind == kSmallDateTime ||
         (type.kind == kDateTime2 && type.scale == 3);
}

// --- operators

ast::ExprPtr ReadPattern(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  ast::ExprPtr pattern = ReadExpr(parser, power::kTerm);
  ast::ExprPtr escape =
      parser.Take(Word::kEscape) ? ReadExpr(parser, power::kTerm) : MakeText("", -1);
  return MakeOwn("_like", location, std::move(left), std::move(pattern), std::move(escape));
}

// !< and !>
ast::ExprPtr ReadNotBeyond(Parser& parser, ast::ExprPtr left, const Infix& infix, int location) {
  const bool is_less = parser.Take(Word::kLess);
  if (!is_less) parser.Expect(Word::kGreater);
  ast::ExprPtr right = ReadExpr(parser, infix.power + 1);
  return MakeOperator({is_less ? ">=" : "<="}, std::move(left), std::move(right), location);
}

ast::ExprPtr ReadCollated(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  auto collate = Make<ast::Collate>(location);
  collate->operand = std::move(left);
  collate->collation = {"pg_catalog", ReadCollationName(parser)};
  return collate;
}

// A datetimeoffset keeps its moment here, and not its offset.
ast::ExprPtr ReadTimeZone(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  parser.Expect(Word::kTime, Word::kZone);
  if (!EqualsIgnoringCase(parser.token().value, "utc") || parser.Is(TokenKind::kVariable)) {
    parser.Refuse("AT TIME ZONE with another zone than 'UTC'", location);
  }
  parser.Advance();
  return MakeConversion(std::move(left), {.kind = TypeKind::kDateTimeOffset, .scale = 7});
}

// --- prefixes

ast::ExprPtr ReadSigned(Parser& parser, const Prefix& prefix) {
  const TokenKind behind = parser.Ahead().kind;
  if (parser.Is(Word::kMinus) && behind >= TokenKind::kInteger && behind <= TokenKind::kFloat) {
    return ReadMinus(parser, prefix);
  }
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr operand = ReadExpr(parser, prefix.power);
  parser.AddHeight();
  if (prefix.name.empty()) return operand;
  return MakeOwn(std::string(prefix.name), location, std::move(operand));
}

ast::ExprPtr ReadSessionWord(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  parser.Advance();
  return MakeOwn(std::string(prefix.name), location);
}

// The escapes of ODBC: {d '2024-01-31'}, {fn NOW()}.
ast::ExprPtr ReadEscape(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprPtr value;
  if (parser.Take("fn")) {
    const bool is_now = parser.Take(Word::kNow, Word::kLeftParen);
    if (is_now) parser.Expect(Word::kRightParen);
    value = is_now ? MakeOwn("getdate", location) : ReadExpr(parser);
  } else {
    const bool is_id = parser.Take("guid");
    if (!is_id && !parser.Take("d") && !parser.Take("ts")) RefuseWord(parser, "the escape");
    value = MakeConversion(ReadExpr(parser),
                           {is_id ? TypeKind::kUniqueIdentifier : TypeKind::kDateTime});
  }
  parser.Expect(Word::kRightBrace);
  parser.AddHeight();
  return value;
}

ast::ExprPtr ReadNextValue(Parser& parser, const Prefix&) {
  if (!parser.IsAhead(Word::kValue)) return ReadNamed(parser);
  const int location = parser.location();
  parser.Advance();
  parser.Expect(Word::kValue, Word::kFor);
  const ast::RelationName name = ReadTableName(parser);
  // Sequences are made with names in lower case, so that this one is found in any case.
  ast::NameList names = {AsciiLower(TruncateName(name.name))};
  if (!name.schema.empty()) names.insert(names.begin(), name.schema);
  return MakeCall({"pg_catalog", "nextval"}, location,
                  MakeCast(MakeText(NameAsValue(names), location), "regclass", location));
}

ast::ExprPtr ReadServerValue(Parser& parser) {
  const int location = parser.location();
  const std::string name = AsciiLower(parser.token().text);
  parser.Advance();
  if (name == "@@version") return MakeOwn("_version", location);
  if (name == "@@spid") return MakeOwn("_spid", location);
  if (name == "@@servername") return MakeText("heliosdb", location);
  if (name == "@@language") return MakeText("us_english", location);
  if (name == "@@langid") return MakeInteger(0, location);
  if (name == "@@max_precision") return MakeInteger(38, location);
  if (name == "@@microsoftversion") return MakeInteger(16 << 24 | 1000, location);
  if (!TypeOfSessionValue(name).has_value()) parser.Refuse(AsciiUpper(name), location);
  return MakeVariable(parser, name, location);
}

const Infix* CompoundOf(const Parser& parser, Word sign) {
  const Infix* const infix = parser.syntax().RoleOf(sign).infix;
  return infix != nullptr && infix->read == ReadOperatorCall ? infix : nullptr;
}

}  // namespace

std::span<const Infix> Infixes() {
  using enum Word;
  static constexpr Infix kInfixes[] = {
      {kOr, power::kOr, ReadOr},
      {kAnd, power::kAnd, ReadAnd},
      {kEquals, power::kComparison, ReadComparison, "="},
      {kNotEquals, power::kComparison, ReadComparison, "<>"},
      {kBangEquals, power::kComparison, ReadComparison, "<>"},
      {kLess, power::kComparison, ReadComparison, "<"},
      {kLessEquals, power::kComparison, ReadComparison, "<="},
      {kGreater, power::kComparison, ReadComparison, ">"},
      {kGreaterEquals, power::kComparison, ReadComparison, ">="},
      {kBang, power::kComparison, ReadNotBeyond},
      {kIs, power::kComparison, ReadIs},
      {kNot, power::kPredicate, ReadNegated},
      {kIn, power::kPredicate, ReadIn},
      {kBetween, power::kPredicate, ReadBetween},
      {kLike, power::kPredicate, ReadPattern},
      {kPlus, power::kSum, ReadOperatorCall, "_add", kFormulaSchema},
      {kMinus, power::kSum, ReadOperatorCall, "_subtract", kFormulaSchema},
      {kAmpersand, power::kSum, ReadOperatorCall, "_and", kFormulaSchema},
      {kBar, power::kSum, ReadOperatorCall, "_or", kFormulaSchema},
      {kCaret, power::kSum, ReadOperatorCall, "_xor", kFormulaSchema},
      {kStar, power::kProduct, ReadOperatorCall, "_multiply", kFormulaSchema},
      {kSlash, power::kProduct, ReadOperatorCall, "_divide", kFormulaSchema},
      {kPercent, power::kProduct, ReadOperatorCall, "_modulo", kFormulaSchema},
      {kCollate, kSuffixPower, ReadCollated},
      {kAt, kSuffixPower, ReadTimeZone, {}, {}, kTime},
  };
  return kInfixes;
}

std::span<const Prefix> Prefixes() {
  using enum Word;
  static constexpr Prefix kPrefixes[] = {
      {kNot, power::kNot, ReadNot},
      {kMinus, power::kSign, ReadSigned, "_negate"},
      {kPlus, power::kSign, ReadSigned},
      {kTilde, power::kSign, ReadSigned, "_not"},
      {kLeftParen, power::kOperand, ReadParenthesis},
      {kLeftBrace, power::kOperand, ReadEscape},
      {kCase, power::kOperand, ReadCase},
      {kExists, power::kOperand, ReadExists},
      {kNull, power::kOperand, ReadNull},
      {kDefault, power::kOperand, ReadDefault},
      {kNext, power::kOperand, ReadNextValue},
      {kLeft, power::kOperand, ReadNamedByWord, {}, {}, true},
      {kRight, power::kOperand, ReadNamedByWord, {}, {}, true},
      {kCurrentTimestamp, power::kOperand, ReadSessionWord, "getdate"},
      {kCurrentUser, power::kOperand, ReadSessionWord, "user_name"},
      {kUser, power::kOperand, ReadSessionWord, "user_name"},
  };
  return kPrefixes;
}

std::optional<DataType> TypeOfSessionValue(std::string_view name) {
  constexpr std::string_view kNumbers[] = {
      "@@rowcount",   "@@trancount",      "@@error",       "@@fetch_status", "@@nestlevel",
      "@@datefirst",  "@@lock_timeout",   "@@options",     "@@xact_state",   "@@error_number",
      "@@error_line", "@@error_severity", "@@error_state", "@@isolation",    "@@textsize",
  };
  if (std::ranges::find(kNumbers, name) != std::end(kNumbers)) return DataType{TypeKind::kInt};
  if (name == "@@rowcount_big") return DataType{TypeKind::kBigInt};
  if (name == "@@error_message" || name == "@@error_procedure") return DataType();
  if (name != "@@identity" && name != "@@scope_identity") return std::nullopt;
  return DataType{.kind = TypeKind::kDecimal, .precision = 38};
}

ast::TypeName StoredTypeName(const DataType& type) {
  const SqlType stored = StoredType(type);
  std::string name(FindType(stored.oid)->name);
  if (stored.typmod < 0) return MakeType(std::move(name), -1);
  if (stored.oid == type_oid::kNumeric) {
    return MakeType(std::move(name), -1,
                    {NumericTypmodPrecision(stored.typmod), NumericTypmodScale(stored.typmod)});
  }
  return MakeType(std::move(name), -1,
                  {type.kind >= TypeKind::kChar ? type.length : stored.typmod});
}

ast::ExprPtr MakeVariable(Parser& parser, const std::string& name, int location) {
  constexpr size_t kParametersMax = 2100 * 2;
  Reader& reader = ReaderOf(parser);
  const bool is_of_session = name.starts_with("@@");
  if (is_of_session && reader.is_stored) {
    // A definition means the same to all sessions.
    if (name == "@@datefirst") return MakeInteger(7, location);
    parser.Refuse(fmt::format("{} in a definition", AsciiUpper(name)), location);
  }
  auto parameter = Make<ast::Parameter>(location);
  parameter->number = parser.NumberOfParameter(name);
  if (parser.parameter_names().size() > kParametersMax) {
    FailWith(parser, 8003, "The statement has too many parameters.", location);
  }
  const auto declared = reader.program.variables.find(name);
  const DataType type = declared != reader.program.variables.end()
                            ? declared->second
                            : TypeOfSessionValue(name).value_or(DataType());
  // Nobody has cut the argument of a function to its length yet.
  const bool is_sized = (type.is_text() || StoredType(type).oid == type_oid::kBytea) &&
                        type.length != DataType::kMax && reader.is_stored;
  if (type.kind == TypeKind::kTinyInt || type.kind == TypeKind::kChar || IsOtherKind(type) ||
      is_sized) {
    return MakeConversion(std::move(parameter), type);
  }
  // Parameters have no modifiers, and results of decimals and times depend on them.
  if (type.kind >= TypeKind::kChar || StoredType(type).typmod < 0) return parameter;
  return Typed(std::move(parameter), type);
}

ast::ExprPtr MakeConversion(ast::ExprPtr value, const DataType& type, int32_t bits,
                            ast::ExprPtr style) {
  const int location = value->location;
  if (type.kind == TypeKind::kDateTime || type.kind == TypeKind::kSmallDateTime) {
    value = MakeOwn(type.kind == TypeKind::kDateTime ? "_ticks" : "_minutes", location,
                    MakeConversion(std::move(value), {.kind = TypeKind::kDateTime2, .scale = 7},
                                   bits, std::exchange(style, nullptr)));
  }
  if (type.kind == TypeKind::kTinyInt) bits |= expr::kTSqlToTinyInt;
  if (IsOtherKind(type)) bits |= expr::kTSqlToOtherKind;
  if (type.is_text()) bits |= type.is_national() ? expr::kTSqlUtf16 : expr::kTSqlCodePage;
  if (type.kind == TypeKind::kBinary) bits |= expr::kTSqlPads;
  if (StoredType(type).oid == type_oid::kBytea && type.length > 0) {
    bits |= type.length << expr::kTSqlBinaryLengthShift;
  }
  ast::ExprPtr sample = MakeNull(-1);
  ast::As<ast::Constant>(*sample).is_national = type.is_national();
  return MakeOwn("_cast", location, std::move(value), Typed(std::move(sample), type),
                 MakeInteger(bits, -1),
                 style != nullptr ? std::move(style) : MakeInteger(expr::kTSqlNoStyle, -1));
}

ast::ExprPtr ReadSpecial(Parser& parser) {
  const int location = parser.location();
  if (parser.Is(TokenKind::kSystemVariable)) return ReadServerValue(parser);
  if (parser.Is(TokenKind::kVariable)) return MakeVariable(parser, ReadVariable(parser), location);
  if (parser.Is(TokenKind::kSuffixedNumber)) {
    ast::ExprPtr amount = MakeText(std::string(parser.token().text.substr(1)), location);
    parser.Advance();
    return MakeConversion(std::move(amount), {TypeKind::kMoney});
  }
  if (!parser.Is(TokenKind::kHex)) parser.Fail();
  const std::string digits = parser.token().value;
  parser.Advance();
  return MakeCast(MakeText((digits.size() % 2 == 0 ? "\\x" : "\\x0") + digits, location), "bytea",
                  location);
}

bool IsBeforeAssignment(Parser& parser) {
  const Token& sign = parser.Ahead();
  return sign.word == Word::kEquals || (CompoundOf(parser, sign.word) != nullptr &&
                                        ReaderOf(parser).text.substr(sign.begin + 1, 1) == "=");
}

ast::ExprPtr ReadAssigned(Parser& parser, ast::ExprPtr old) {
  const int location = parser.location();
  const Infix* const compound = CompoundOf(parser, parser.token().word);
  if (compound != nullptr) parser.Advance();
  parser.Expect(Word::kEquals);
  ast::ExprPtr value = ReadExpr(parser);
  if (compound == nullptr) return value;
  return MakeOwn(std::string(compound->name), location, std::move(old), std::move(value));
}

ast::ExprPtr ReadPlainValue(Parser& parser) {
  const int location = parser.location();
  if (parser.IsName()) return MakeText(parser.ReadName(), location);
  return ReadExpr(parser, power::kSign);
}

}  // namespace helios::sql::dialect::tsql
