// Transactions, USE, and the statements that hold another one.
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/text_source.h"
#include "dialect/common/statements/statements.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

ast::StatementPtr ReadTransaction(Parser& parser) {
  auto statement = Make<ast::TransactionStatement>(parser.location());
  const Word word = parser.token().word;
  parser.Advance();
  if (word == Word::kCommit || word == Word::kRollback) {
    statement->transaction =
        word == Word::kCommit ? ast::TransactionKind::kCommit : ast::TransactionKind::kRollback;
    if (!parser.Take(Word::kWork)) parser.Take(Word::kTransaction);
    return statement;
  }
  if (word == Word::kStart) {
    parser.Expect(Word::kTransaction);
  } else if (!parser.Take(Word::kWork)) {
    parser.Take(Word::kTransaction);
  }
  if (parser.Take("name")) parser.ReadName();  // Only SHOW TRANSACTIONS would print it.
  if (!AtStatementEnd(parser)) parser.Refuse("a block of SQL scripting", statement->location);
  return statement;
}

ast::StatementPtr ReadUseSchema(Parser& parser, const System& system) {
  return MakeUseSchema(ReadSchemaName(parser, system));
}

ast::StatementPtr MakeUseSchema(const SchemaName& schema) {
  Series series;
  series.RequireDatabase(schema.database);
  auto query = std::make_unique<ast::SelectStatement>();
  query->is_of_server = true;
  query->targets.emplace_back().expr =
      MakeCast(MakeText(NameAsValue({schema.name}), -1), "regnamespace", -1);
  auto check = Make<ast::PerformStatement>(-1);
  check->query = std::move(query);
  series.Add(std::move(check));
  series.AddMain(MakeSet("search_path", schema.name));
  return series.Take(/*commits=*/false);
}

ast::StatementPtr ReadUseDatabase(Parser& parser, const System& system) {
  Series series(parser);
  series.RequireDatabase(ReadDatabaseName(parser, system));
  series.AddMain(MakeSet("search_path", "public"));
  return series.Take(/*commits=*/false);
}

ast::StatementPtr ReadExecute(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kExecute);
  if (!parser.Take("immediate")) return RefuseWord(parser, "EXECUTE");
  if (!parser.Is(TokenKind::kText)) parser.Refuse("EXECUTE IMMEDIATE of anything but a literal");
  const std::string text = parser.ReadText();
  if (parser.Is(Word::kUsing) || parser.Is(Word::kInto)) {
    return RefuseWord(parser, "EXECUTE IMMEDIATE with");
  }
  Parser inner(text, parser.syntax(), parser.lexis());
  // That would read the text once more for each level.
  if (inner.Is(Word::kExecute)) parser.Refuse("EXECUTE IMMEDIATE inside another one", location);
  if (parser.has_failed()) return Make<ast::SelectStatement>(location);
  ast::StatementPtr statement = ReadStatement(inner);
  inner.Take(Word::kSemicolon);
  if (!inner.AtEnd()) inner.Fail();
  if (inner.has_failed()) {
    Status error = inner.error();
    error.mutable_info().position = location + 1;
    parser.Fail(std::move(error));
  }
  return statement;
}

ast::StatementPtr ReadExplain(Parser& parser) {
  auto explain = Make<ast::ExplainStatement>(parser.location());
  parser.Advance();
  if (parser.Take(Word::kUsing) && !parser.Take("text")) return RefuseWord(parser, "EXPLAIN USING");
  if (!parser.Take("formatted")) parser.Take("extended");
  const int location = parser.location();
  explain->query = ReadStatement(parser);
  const ast::StatementKind kind = explain->query->kind;
  if (kind != ast::StatementKind::kSelect && kind != ast::StatementKind::kInsert &&
      kind != ast::StatementKind::kUpdate && kind != ast::StatementKind::kDelete &&
      kind != ast::StatementKind::kMerge) {
    parser.Refuse("EXPLAIN of anything but a query or a write", location);
  }
  return explain;
}

}  // namespace helios::sql::dialect::warehouse
