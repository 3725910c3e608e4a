// Words and names that many statements read.

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/statements/statements.h"

namespace helios::sql::dialect::warehouse {

namespace {

// Unity Catalog keeps the names of all but columns in lower case.
std::string StoredCase(const System& system, std::string name) {
  return system.is_snowflake ? std::move(name) : AsciiLower(name);
}

std::string StoredSchema(const System& system, std::string name) {
  name = StoredCase(system, std::move(name));
  return !system.is_snowflake && name == "default" ? "public" : name;
}

}  // namespace

void Series::AddCheck(std::unique_ptr<ast::SelectStatement> query) {
  query->limit = MakeInteger(0, -1);
  auto perform = Make<ast::PerformStatement>(series_->location);
  perform->query = std::move(query);
  Add(std::move(perform));
}

void Series::RequireTable(ast::RelationName table) {
  auto query = MakeSelectAll(std::move(table));
  query->targets.clear();
  AddCheck(std::move(query));
}

void Series::RequireDatabase(const std::string& database) {
  if (database.empty()) return;
  RequireTable({.catalog = database, .schema = "pg_catalog", .name = "pg_namespace"});
}

ast::StatementPtr Series::Take(bool commits) {
  if (series_->parts.empty()) AddCheck(std::make_unique<ast::SelectStatement>());
  series_->commits = commits;
  return std::move(series_);
}

bool TakeWords(Parser& parser, std::string_view first, std::string_view second) {
  if (!parser.Is(first)) return false;
  const Token& ahead = parser.Ahead();
  if (ahead.kind != TokenKind::kWord || !EqualsIgnoringCase(ahead.text, second)) return false;
  parser.Advance();
  parser.Advance();
  return true;
}

bool AtStatementEnd(const Parser& parser) { return parser.AtEnd() || parser.Is(Word::kSemicolon); }

std::string ReadString(Parser& parser) {
  if (!parser.Is(TokenKind::kText)) parser.Fail();
  return parser.ReadText();
}

int64_t ReadSignedNumber(Parser& parser) {
  if (parser.Take(Word::kMinus)) return -parser.ReadWholeNumber();
  parser.Take(Word::kPlus);
  return parser.ReadWholeNumber();
}

std::string ReadValue(Parser& parser) {
  if (parser.Is(TokenKind::kText)) return parser.ReadText();
  if (parser.Is(TokenKind::kWord) || parser.Is(TokenKind::kName)) return parser.ReadLabel();
  const std::string sign = parser.Take(Word::kMinus) ? "-" : "";
  if (!parser.Is(TokenKind::kInteger) && !parser.Is(TokenKind::kDecimal)) parser.Fail();
  std::string number = sign + std::string(parser.token().text);
  parser.Advance();
  return number;
}

bool ReadFlag(Parser& parser) {
  const std::string value = AsciiLower(ReadValue(parser));
  if (value != "true" && value != "false") parser.FailBefore();
  return value == "true";
}

void SkipParentheses(Parser& parser) {
  parser.Expect(Word::kLeftParen);
  for (int depth = 1; depth > 0; parser.Advance()) {
    if (AtStatementEnd(parser) || parser.Is(TokenKind::kBad)) return parser.Fail();
    if (parser.Is(Word::kLeftParen)) ++depth;
    if (parser.Is(Word::kRightParen)) --depth;
  }
}

ast::StatementPtr RefuseWord(Parser& parser, std::string_view what) {
  if (!parser.Is(TokenKind::kWord)) parser.Fail();
  parser.Refuse(
      fmt::format("{}{}{}", what, what.empty() ? "" : " ", AsciiUpper(parser.token().text)));
  return Make<ast::SelectStatement>(parser.location());
}

ast::StatementPtr RefuseStatement(Parser& parser) { return RefuseWord(parser, ""); }

ast::RelationName ReadObjectName(Parser& parser, const System& system) {
  ast::RelationName relation = parser.ReadRelation();
  relation.catalog = StoredCase(system, std::move(relation.catalog));
  relation.schema = StoredSchema(system, std::move(relation.schema));
  relation.name = StoredCase(system, std::move(relation.name));
  return relation;
}

SchemaName ReadSchemaName(Parser& parser, const System& system) {
  if (!system.is_snowflake && parser.Take(Word::kDefault)) return {"", "public"};
  const ast::NameList names = parser.ReadNames();
  if (names.size() > 2) parser.FailBefore();
  return {names.size() == 2 ? StoredCase(system, names[0]) : "",
          StoredSchema(system, names.back())};
}

std::string ReadDatabaseName(Parser& parser, const System& system) {
  const ast::NameList names = parser.ReadNames();
  if (names.size() > 1) parser.FailBefore();
  return StoredCase(system, names.back());
}

bool IsSameName(const System& system, std::string_view a, std::string_view b) {
  return system.is_snowflake ? a == b : EqualsIgnoringCase(a, b);
}

}  // namespace helios::sql::dialect::warehouse
