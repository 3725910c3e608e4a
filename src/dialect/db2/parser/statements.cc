// The first words of DB2's statements; queries, transactions and SET.
#include "dialect/common/statements/statements.h"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "common/types/text.h"
#include "dialect/common/parser/queries.h"
#include "dialect/db2/parser/readers.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::db2 {
namespace {

// Writes are the standard's, as are Snowflake's, and names fold alike.
constexpr warehouse::System kWrites = {.is_snowflake = true};

// The columns of VALUES are called by their positions.
void NumberColumns(std::unique_ptr<ast::SelectStatement>* query) {
  if ((*query)->values.empty()) return;
  const size_t count = (*query)->values.front().size();
  *query = SelectFrom(std::move(*query));
  ast::NameList& names = ast::As<ast::FromSubquery>(*(*query)->from.front()).alias->columns;
  for (size_t i = 1; i <= count; ++i) names.push_back(std::to_string(i));
}

ast::StatementPtr ReadWholeQuery(Parser& parser) {
  std::unique_ptr<ast::SelectStatement> query = ReadQuery(parser);
  NumberColumns(&query);
  if (parser.Take(Word::kOptimize, Word::kFor)) {
    parser.ReadWholeNumber();
    if (!parser.Take(Word::kRow)) parser.Expect(Word::kRows);
  }
  // Each transaction promises at least as much as these two.
  if (parser.Take(Word::kWith) && !parser.Take("ur") && !parser.Take("cs")) {
    return warehouse::RefuseWord(parser, "a query WITH");
  }
  return query;
}

std::string ReadSavepointName(Parser& parser) { return QuoteIdentifier(parser.ReadName()); }

ast::StatementPtr ReadEndOfWork(Parser& parser) {
  std::string script = parser.ReadLabel();
  parser.Take(Word::kWork);
  if (script == "rollback" && parser.Take(Word::kTo, Word::kSavepoint)) {
    script += " TO SAVEPOINT " + ReadSavepointName(parser);
  }
  return StatementOfScript(parser, script);
}

ast::StatementPtr ReadSavepoint(Parser& parser) {
  parser.Expect(Word::kSavepoint);
  const std::string name = ReadSavepointName(parser);
  if (parser.Is(Word::kUnique)) parser.Refuse("SAVEPOINT UNIQUE");
  while (parser.Take(Word::kOn, Word::kRollback)) {
    parser.Expect("retain");
    if (!parser.Take("locks")) parser.Expect("cursors");
  }
  return StatementOfScript(parser, "SAVEPOINT " + name);
}

ast::StatementPtr ReadRelease(Parser& parser) {
  parser.Expect(Word::kRelease);
  parser.Take(Word::kTo);
  parser.Expect(Word::kSavepoint);
  return StatementOfScript(parser, "RELEASE SAVEPOINT " + ReadSavepointName(parser));
}

// DB2's REPEATABLE READ is the standard's SERIALIZABLE.
std::string ReadIsolation(Parser& parser) {
  using warehouse::TakeWords;
  if (parser.Take("ur") || TakeWords(parser, "read", "uncommitted")) return "'read uncommitted'";
  if (parser.Take("cs") || TakeWords(parser, "read", "committed")) return "'read committed'";
  if (parser.Take("rs")) return "'repeatable read'";
  if (parser.Take(Word::kReset)) return "DEFAULT";
  if (!parser.Take("rr") && !TakeWords(parser, "repeatable", "read")) {
    parser.Expect(Word::kSerializable);
  }
  return "'serializable'";
}

ast::StatementPtr ReadSetRegister(Parser& parser) {
  parser.Expect(Word::kSet);
  const std::string prefix = parser.Take("client") ? "client_" : "";
  parser.Take(Word::kCurrent);
  parser.Take("locale");
  const int location = parser.location();
  const std::string name = prefix + parser.ReadLabel();
  if (!parser.Take(Word::kEquals)) parser.Take(Word::kTo);
  if (name == "isolation") {
    return StatementOfScript(parser,
                             "SET default_transaction_isolation = " + ReadIsolation(parser));
  }
  if (name == "schema" || name == "current_schema" || name == "sqlid") {
    if (parser.Take(Word::kUser)) return StatementOfScript(parser, "SET search_path = '$user'");
    const std::string schema =
        parser.Is(TokenKind::kText) ? SwapCase(parser.ReadText()) : parser.ReadName();
    return StatementOfScript(parser, "SET search_path = " + QuoteLiteral(schema));
  }
  // In seconds. Derby's client sends it for Statement.setQueryTimeout.
  if (name == "statement_timeout") {
    return StatementOfScript(
        parser, parser.Take(Word::kDefault)
                    ? "RESET statement_timeout"
                    : fmt::format("SET statement_timeout = '{}s'", parser.ReadWholeNumber()));
  }
  const std::string setting = SettingOfRegister(name);
  if (setting.empty()) parser.Refuse("SET " + SwapCase(name), location);
  return StatementOfScript(
      parser, fmt::format("SET {} = {}", setting, QuoteLiteral(warehouse::ReadString(parser))));
}

}  // namespace

ast::StatementPtr StatementOfScript(Parser& parser, const std::string& script) {
  std::vector<ast::StatementPtr> statements;
  if (!parser.has_failed()) AppendScript(parser, script, &statements);
  if (statements.size() == 1) return std::move(statements.front());
  parser.Fail();
  return Make<ast::SelectStatement>(parser.location());
}

std::span<const StatementRule> StatementRules() {
  using warehouse::ReadFor;
  static constexpr StatementRule kRules[] = {
      {Word::kSelect, ReadWholeQuery},
      {Word::kValues, ReadWholeQuery},
      {Word::kWith, ReadWholeQuery},
      {Word::kLeftParen, ReadWholeQuery},
      {Word::kInsert, ReadFor<warehouse::ReadInsert, kWrites>},
      {Word::kUpdate, ReadFor<warehouse::ReadUpdate, kWrites>},
      {Word::kDelete, ReadFor<warehouse::ReadDelete, kWrites>},
      {Word::kMerge, ReadFor<warehouse::ReadMerge, kWrites>},
      {Word::kCommit, ReadEndOfWork},
      {Word::kRollback, ReadEndOfWork},
      {Word::kSavepoint, ReadSavepoint},
      {Word::kRelease, ReadRelease},
      {Word::kSet, ReadSetRegister},
      {Word::kCreate, ReadCreateObject},
      {Word::kAlter, ReadAlterTable},
      {Word::kDrop, ReadDropObject},
      {Word::kRename, ReadRenameObject},
      {Word::kTruncate, ReadTruncateTable},
      {Word::kBegin, warehouse::RefuseStatement},
      {Word::kCall, warehouse::RefuseStatement},
      {Word::kComment, warehouse::RefuseStatement},
      {Word::kDeclare, warehouse::RefuseStatement},
      {Word::kExplain, warehouse::RefuseStatement},
      {Word::kGrant, warehouse::RefuseStatement},
      {Word::kLock, warehouse::RefuseStatement},
      {Word::kRevoke, warehouse::RefuseStatement},
  };
  return kRules;
}

}  // namespace helios::sql::dialect::db2
