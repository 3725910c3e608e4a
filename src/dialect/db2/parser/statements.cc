// The first words of DB2's statements; queries, transactions and SET.
#include "dialect/common/statements/statements.h"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "common/types/text.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/db2/parser/readers.h"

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

ast::StatementPtr ReadEndOfWork(Parser& parser) {
  using enum ast::TransactionKind;
  const bool commits = parser.ReadLabel() == "commit";
  parser.Take(Word::kWork);
  if (!commits && parser.Take(Word::kTo, Word::kSavepoint)) {
    return MakeTransaction(kRollbackTo, parser.ReadName());
  }
  return MakeTransaction(commits ? kCommit : kRollback);
}

ast::StatementPtr ReadSavepoint(Parser& parser) {
  parser.Expect(Word::kSavepoint);
  std::string name = parser.ReadName();
  if (parser.Is(Word::kUnique)) parser.Refuse("SAVEPOINT UNIQUE");
  while (parser.Take(Word::kOn, Word::kRollback)) {
    parser.Expect("retain");
    if (!parser.Take("locks")) parser.Expect("cursors");
  }
  return MakeTransaction(ast::TransactionKind::kSavepoint, std::move(name));
}

ast::StatementPtr ReadRelease(Parser& parser) {
  parser.Expect(Word::kRelease);
  parser.Take(Word::kTo);
  parser.Expect(Word::kSavepoint);
  return MakeTransaction(ast::TransactionKind::kRelease, parser.ReadName());
}

// DB2's REPEATABLE READ is the standard's SERIALIZABLE. Nothing: the default.
std::optional<std::string> ReadIsolation(Parser& parser) {
  using warehouse::TakeWords;
  if (parser.Take("ur") || TakeWords(parser, "read", "uncommitted")) return "read uncommitted";
  if (parser.Take("cs") || TakeWords(parser, "read", "committed")) return "read committed";
  if (parser.Take("rs")) return "repeatable read";
  if (parser.Take(Word::kReset)) return std::nullopt;
  if (!parser.Take("rr") && !TakeWords(parser, "repeatable", "read")) {
    parser.Expect(Word::kSerializable);
  }
  return "serializable";
}

ast::StatementPtr ReadSetRegister(Parser& parser) {
  parser.Expect(Word::kSet);
  const std::string prefix = parser.Take("client") ? "client_" : "";
  parser.Take(Word::kCurrent);
  parser.Take("locale");
  const int location = parser.location();
  const std::string name = prefix + parser.ReadLabel();
  if (!parser.Take(Word::kEquals)) parser.Take(Word::kTo);
  if (name == "isolation") return MakeSet("default_transaction_isolation", ReadIsolation(parser));
  if (name == "schema" || name == "current_schema" || name == "sqlid") {
    if (parser.Take(Word::kUser)) return MakeSet("search_path", "$user");
    const std::string schema =
        parser.Is(TokenKind::kText) ? SwapCase(parser.ReadText()) : parser.ReadName();
    return MakeSet("search_path", schema);
  }
  // In seconds. Derby's client sends it for Statement.setQueryTimeout.
  if (name == "statement_timeout") {
    if (parser.Take(Word::kDefault)) return MakeSet(name, std::nullopt);
    return MakeSet(name, fmt::format("{}s", parser.ReadWholeNumber()));
  }
  const std::string setting = SettingOfRegister(name);
  if (setting.empty()) parser.Refuse("SET " + SwapCase(name), location);
  return MakeSet(setting, warehouse::ReadString(parser));
}

}  // namespace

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
