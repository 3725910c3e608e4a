// The words of T-SQL's grammar, and names of objects, variables, types and collations.
#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/tsql/parser/readers.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr std::string_view kNumberMark = "T-SQL error ";

// dbo.orders.id is orders.id: tables have no schema once they stand in FROM.
ast::ExprPtr MakeQualifiedColumn(const ast::NameList& names, int location) {
  if (names.size() < 3 || names.size() > 4) return nullptr;
  return MakeColumn({names.end() - 2, names.end()}, location);
}

std::string ExplainSyntaxError(std::string_view text, size_t byte_offset) {
  std::string_view rest = text.substr(byte_offset);
  if (rest.empty()) return "Incorrect syntax at the end of the batch.";
  rest = rest.substr(0, std::max<size_t>(rest.find_first_of(" \t\r\n(),;"), 1));
  rest = rest.substr(0, FindInvalidUtf8(rest));
  return fmt::format("Incorrect syntax near '{}'.", rest.substr(0, Utf8Offset(rest, 128)));
}

Hooks OwnHooks() {
  Hooks hooks;
  hooks.read_call = ReadFunctionCall;
  hooks.read_special = ReadSpecial;
  hooks.explain_syntax_error = ExplainSyntaxError;
  hooks.nulls_are_smallest = true;
  hooks.has_standard_queries = true;
  hooks.make_named = MakeQualifiedColumn;
  AddQueryHooks(&hooks);
  return hooks;
}

// In parentheses behind the name of a type.
void ReadModifiers(Parser& parser, DataType* type) {
  using enum TypeKind;
  const int location = parser.location();
  const TypeKind kind = type->kind;
  if ((kind == kVarChar || kind == kNVarChar || kind == kVarBinary) && parser.Take("max")) {
    type->length = DataType::kMax;
    return;
  }
  const int64_t first = parser.ReadWholeNumber();
  const int64_t second =
      kind == kDecimal && parser.Take(Word::kComma) ? parser.ReadWholeNumber() : 0;
  const bool has_seconds = kind == kTime || kind == kDateTime2 || kind == kDateTimeOffset;
  const int64_t most = kind == kDecimal                      ? 38
                       : kind == kFloat                      ? 53
                       : has_seconds                         ? 7
                       : kind == kNChar || kind == kNVarChar ? 4000
                       : kind >= kChar && kind <= kVarBinary ? 8000
                                                             : -1;
  if (first > most || first < (has_seconds ? 0 : 1) || second > first) {
    return FailWith(parser, 2717,
                    fmt::format("The size ({}) is not valid for the type {}.", first, NameOf(kind)),
                    location);
  }
  if (kind == kFloat && first <= 24) type->kind = kReal;
  if (kind == kDecimal)
    *type = {kind, DataType::kMax, static_cast<int>(first), static_cast<int>(second)};
  if (has_seconds) type->scale = static_cast<int>(first);
  if (kind >= kChar) type->length = static_cast<int>(first);
}

}  // namespace

Reader::Reader(std::string_view text_in, std::string_view database_in)
    : Parser(text_in, SyntaxOf(), kLexis), text(text_in), database(database_in) {}

const Syntax& SyntaxOf() {
  using enum Word;
  static constexpr Word kSigns[] = {
      kLeftParen, kRightParen, kComma,      kDot,    kSemicolon,  kPlus,    kMinus,
      kStar,      kSlash,      kPercent,    kEquals, kLess,       kGreater, kLessEquals,
      kNotEquals, kBangEquals, kBang,       kTilde,  kCaret,      kBar,     kGreaterEquals,
      kAmpersand, kLeftBrace,  kRightBrace, kColon,  kColonColon,
  };
  static constexpr Word kReserved[] = {
      kAdd,      kAll,      kAlter,       kAnd,        kAny,      kAs,      kAsc,
      kBegin,    kBetween,  kBy,          kCascade,    kCase,     kCheck,   kClose,
      kCollate,  kColumn,   kCommit,      kConstraint, kContinue, kCreate,  kCross,
      kCurrent,  kCursor,   kDatabase,    kDeallocate, kDeclare,  kDefault, kDelete,
      kDesc,     kDistinct, kDrop,        kElse,       kEnd,      kEscape,  kExcept,
      kExecute,  kExists,   kFetch,       kFor,        kForeign,  kFrom,    kFull,
      kFunction, kGrant,    kGroup,       kHaving,     kIf,       kIn,      kIndex,
      kInner,    kInsert,   kIntersect,   kInto,       kIs,       kJoin,    kKey,
      kKill,     kLeft,     kLike,        kMerge,      kNot,      kNull,    kOf,
      kOn,       kOpen,     kOption,      kOr,         kOrder,    kOuter,   kOver,
      kPivot,    kPrimary,  kProcedure,   kReferences, kRestore,  kReturn,  kRevert,
      kRevoke,   kRight,    kRollback,    kSchema,     kSelect,   kSet,     kShutdown,
      kSome,     kTable,    kTablesample, kThen,       kTo,       kTop,     kTransaction,
      kTrigger,  kTruncate, kUnion,       kUnique,     kUnpivot,  kUpdate,  kUse,
      kUser,     kValues,   kView,        kWhen,       kWhere,    kWhile,   kWith,
  };
  static constexpr Word kClauseWords[] = {kUsing, kWindow, kPartition, kRows, kRange};
  static const Syntax syntax({.signs = kSigns,
                              .reserved = kReserved,
                              .infixes = Infixes(),
                              .prefixes = Prefixes(),
                              .statements = {},
                              .clause_words = kClauseWords},
                             OwnHooks());
  return syntax;
}

Status Numbered(int32_t number, std::string message) {
  return Status({.code = ErrorCode::kSyntaxError,
                 .message = std::move(message),
                 .context = fmt::format("{}{}", kNumberMark, number)});
}

int32_t NumberOf(const Status& error) {
  const std::string& context = error.info().context;
  int32_t number = 0;
  if (context.starts_with(kNumberMark)) {
    std::from_chars(context.data() + kNumberMark.size(), context.data() + context.size(), number);
  }
  return number;
}

void FailWith(Parser& parser, int32_t number, std::string message, int location) {
  Status error = Numbered(number, std::move(message));
  error.mutable_info().position = location + 1;
  parser.Fail(std::move(error));
}

bool IsAnyOf(const Parser& parser, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&parser](std::string_view word) { return parser.Is(word); });
}

bool IsRareKeyword(const Parser& parser) {
  return IsAnyOf(parser, {"print", "exec", "raiserror", "waitfor", "goto", "break", "dbcc", "bulk",
                          "save", "deny", "backup", "checkpoint", "reconfigure"});
}

bool IsAheadWord(Parser& parser, std::string_view word) {
  return parser.Ahead().kind == TokenKind::kWord && EqualsIgnoringCase(parser.Ahead().text, word);
}

std::string ReadLowerWord(Parser& parser) { return AsciiLower(parser.ReadLabel()); }

void RefuseWord(Parser& parser, std::string_view what) {
  if (!parser.Is(TokenKind::kWord)) return parser.Fail();
  parser.Refuse(
      fmt::format("{}{}{}", what, what.empty() ? "" : " ", AsciiUpper(parser.token().text)));
}

int64_t ReadSignedNumber(Parser& parser) {
  return parser.Take(Word::kMinus) ? -parser.ReadWholeNumber() : parser.ReadWholeNumber();
}

void SkipParenthesis(Parser& parser) {
  parser.Expect(Word::kLeftParen);
  for (size_t depth = 1; depth > 0; parser.Advance()) {
    if (parser.AtEnd() || parser.Is(TokenKind::kBad)) return parser.Fail();
    if (parser.Is(Word::kLeftParen)) ++depth;
    if (parser.Is(Word::kRightParen)) --depth;
  }
}

ast::RelationName ReadObject(Parser& parser) {
  ast::RelationName object;
  object.location = parser.location();
  ast::NameList names = {parser.ReadName()};
  while (parser.Take(Word::kDot)) names.push_back(parser.Is(Word::kDot) ? "" : parser.ReadLabel());
  if (names.size() > 3) parser.Refuse("a linked server", object.location);
  object.name = names.back();
  if (names.size() > 1) object.schema = names[names.size() - 2];
  if (EqualsIgnoringCase(object.schema, "dbo")) object.schema = kDboSchema;
  if (names.size() > 2 && !EqualsIgnoringCase(names[0], ReaderOf(parser).database)) {
    object.catalog = AsciiLower(names[0]);
    if (object.catalog != "tempdb" && object.catalog != "master") {
      parser.Refuse("an object of another database", object.location);
    }
  }
  if (object.name.starts_with("##")) parser.Refuse("a global temporary table", object.location);
  if (object.name.starts_with('#')) {
    object.catalog = object.schema = "";
    object.persistence = ast::Persistence::kTemporary;
  }
  return object;
}

ast::RelationName TableOfVariable(Parser& parser, const std::string& variable) {
  // A procedure and its caller may give their variables the same name.
  constexpr size_t kStemBytesMax = 48, kHashedBytesMax = 4096;
  const std::string_view text = ReaderOf(parser).text;
  const size_t hash = std::hash<std::string_view>()(text.substr(0, kHashedBytesMax)) ^
                      std::hash<std::string>()(variable);
  ast::RelationName table;
  table.name = fmt::format("{}#{:08x}", variable.size() > kStemBytesMax ? "@" : variable,
                           static_cast<uint32_t>(hash));
  table.persistence = ast::Persistence::kTemporary;
  table.location = parser.location();
  return table;
}

ast::RelationName ReadTableName(Parser& parser) {
  Reader& reader = ReaderOf(parser);
  if (!parser.Is(TokenKind::kVariable)) {
    ast::RelationName table = ReadObject(parser);
    if (!table.catalog.empty()) parser.Refuse("an object of another database", table.location);
    reader.uses_tables = true;
    return table;
  }
  const std::string variable = AsciiLower(parser.token().text);
  ast::RelationName table = TableOfVariable(parser, variable);
  if (!reader.table_variables.contains(variable)) {
    FailWith(parser, 1087, fmt::format("Must declare the table variable \"{}\".", variable),
             table.location);
  }
  parser.Advance();
  return table;
}

std::string ReadVariable(Parser& parser) {
  std::string name = AsciiLower(parser.token().text);
  if (!parser.Is(TokenKind::kVariable)) {
    parser.Fail();
  } else if (!ReaderOf(parser).program.variables.contains(name)) {
    FailWith(parser, 137,
             fmt::format("Must declare the scalar variable \"{}\".", parser.token().text),
             parser.location());
  }
  parser.Advance();
  return name;
}

DataType ReadDataType(Parser& parser, int usual_length) {
  using enum TypeKind;
  const int location = parser.location();
  std::string name = ReadLowerWord(parser);
  if (name == "sys" && parser.Take(Word::kDot)) name = ReadLowerWord(parser);
  if (name == "double" && parser.Take(Word::kPrecision)) name = "float";
  if ((name == "char" || name == "character") && parser.Take(Word::kVarying)) name = "varchar";
  if (name == "sysname") return {kNVarChar, 128};
  if (name == "text") return {kVarChar};
  if (name == "ntext") return {kNVarChar};
  if (name == "image") return {kVarBinary};
  const std::optional<TypeKind> kind = FindTypeKind(name);
  if (!kind.has_value()) {
    parser.Refuse(fmt::format("the type {}", name), location);
    return {};
  }
  DataType type{.kind = *kind};
  if (*kind >= kChar && *kind <= kVarBinary) type.length = usual_length;
  if (*kind == kDecimal) type.precision = 18;
  if (*kind == kTime || *kind == kDateTime2 || *kind == kDateTimeOffset) type.scale = 7;
  if (parser.Take(Word::kLeftParen)) {
    ReadModifiers(parser, &type);
    parser.Expect(Word::kRightParen);
  }
  return type;
}

std::string ReadCollationName(Parser& parser) {
  const int location = parser.location();
  std::string name = ReadLowerWord(parser);
  if (name == "database_default" || name == "catalog_default") return kCollation;
  for (const std::string_view suffix : {"_utf8", "_sc"}) {
    if (name.ends_with(suffix)) name.resize(name.size() - suffix.size());
  }
  if (name.ends_with("_bin") || name.ends_with("_bin2")) return "C";
  if (name.starts_with("latin1_general_") || name.starts_with("sql_latin1_general_")) {
    if (name.ends_with("_ci_as")) return kCollation;
    if (name.ends_with("_ci_ai")) return "utf8mb4_general_ci";
    if (name.ends_with("_cs_as")) return "und-x-icu";
  }
  parser.Refuse(fmt::format("the collation {}", name), location);
  return kCollation;
}

}  // namespace helios::sql::dialect::tsql
