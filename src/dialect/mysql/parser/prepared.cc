// PREPARE, EXECUTE, DEALLOCATE PREPARE and KILL. The text of a statement may be a variable, so it
// is parsed when the statement runs.
#include "common/base/ascii.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeText;

ast::StatementPtr ReadPrepare(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kPrepare);
  ast::ExprPtr name = MakeText(AsciiLower(parser.ReadName()), location);
  parser.Expect(Word::kFrom);
  if (!parser.Is(TokenKind::kText) && !parser.Is(TokenKind::kVariable)) parser.Fail();
  ast::ExprPtr text = dialect::ReadExpr(parser, dialect::power::kOperand);
  return MakePerform(
      MakeCall({kSchema, "prepare_statement"}, location, std::move(name), std::move(text)));
}

ast::StatementPtr ReadExecute(Parser& parser) {
  auto execute = Make<ast::ExecuteStatement>(parser.location());
  parser.Expect(Word::kExecute);
  execute->name = AsciiLower(parser.ReadName());
  if (!parser.Take(Word::kUsing)) return execute;
  dialect::ReadList(parser, [&] {
    if (!parser.Is(TokenKind::kVariable)) parser.Fail();
    execute->args.push_back(dialect::ReadExpr(parser, dialect::power::kOperand));
  });
  return execute;
}

// DEALLOCATE PREPARE a, or DROP PREPARE a, whose DROP has been read.
ast::StatementPtr ReadDeallocate(Parser& parser) {
  auto deallocate = Make<ast::DeallocateStatement>(parser.location());
  parser.Take(Word::kDeallocate);
  parser.Expect(Word::kPrepare);
  deallocate->name = AsciiLower(parser.ReadName());
  return deallocate;
}

// KILL 7 ends a connection, KILL QUERY 7 what it runs.
ast::StatementPtr ReadKill(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kKill);
  const bool is_query = parser.Take(Word::kQuery);
  if (!is_query) parser.Take(Word::kConnection);
  ast::ExprPtr id = dialect::MakeCast(dialect::ReadExpr(parser), "int4", location);
  return MakePerform(
      MakeCall({"pg_catalog", is_query ? "pg_cancel_backend" : "pg_terminate_backend"}, location,
               std::move(id)));
}

}  // namespace helios::sql::mysql
