#include "common/base/ascii.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

using TransactionPtr = std::unique_ptr<ast::TransactionStatement>;

namespace {

TransactionPtr MakeTransaction(Parser& parser, ast::TransactionKind kind) {
  auto statement = Make<ast::TransactionStatement>(parser.location());
  statement->transaction = kind;
  parser.Advance();
  return statement;
}

// AND CHAIN, RELEASE
void ReadCompletion(Parser& parser, ast::TransactionStatement* statement) {
  if (parser.Take(Word::kAnd)) {
    statement->chain = !parser.Take(Word::kNo);
    parser.Expect(Word::kChain);
  }
  if (parser.Take(Word::kNo)) {
    parser.Expect(Word::kRelease);
  } else if (parser.Is(Word::kRelease)) {
    parser.Refuse("RELEASE");
  }
}

}  // namespace

ast::StatementPtr ReadBegin(Parser& parser) {
  TransactionPtr statement = MakeTransaction(parser, ast::TransactionKind::kBegin);
  parser.Take(Word::kWork);
  statement->commits_open = true;
  return statement;
}

ast::StatementPtr ReadStart(Parser& parser) {
  TransactionPtr statement = MakeTransaction(parser, ast::TransactionKind::kStart);
  parser.Expect(Word::kTransaction);
  statement->commits_open = true;
  if (parser.AtEnd() || parser.Is(Word::kSemicolon)) return statement;
  dialect::ReadList(parser, [&] {
    if (parser.Take(Word::kWith)) {
      statement->takes_snapshot = true;
      parser.Expect(Word::kConsistent, Word::kSnapshot);
      return;
    }
    parser.Expect(Word::kRead);
    const bool is_read_only = parser.Take(Word::kOnly);
    if (!is_read_only) parser.Expect(Word::kWrite);
    statement->modes.read_only = is_read_only ? ast::Choice::kYes : ast::Choice::kNo;
  });
  return statement;
}

ast::StatementPtr ReadCommit(Parser& parser) {
  TransactionPtr statement = MakeTransaction(parser, ast::TransactionKind::kCommit);
  parser.Take(Word::kWork);
  ReadCompletion(parser, statement.get());
  return statement;
}

ast::StatementPtr ReadRollback(Parser& parser) {
  TransactionPtr statement = MakeTransaction(parser, ast::TransactionKind::kRollback);
  parser.Take(Word::kWork);
  if (parser.Take(Word::kTo)) {
    parser.Take(Word::kSavepoint);
    statement->transaction = ast::TransactionKind::kRollbackTo;
    statement->name = AsciiLower(parser.ReadName());
    return statement;
  }
  ReadCompletion(parser, statement.get());
  return statement;
}

ast::StatementPtr ReadSavepoint(Parser& parser) {
  TransactionPtr statement = MakeTransaction(parser, ast::TransactionKind::kSavepoint);
  statement->name = AsciiLower(parser.ReadName());
  return statement;
}

ast::StatementPtr ReadRelease(Parser& parser) {
  TransactionPtr statement = MakeTransaction(parser, ast::TransactionKind::kRelease);
  parser.Expect(Word::kSavepoint);
  statement->name = AsciiLower(parser.ReadName());
  return statement;
}

}  // namespace helios::sql::mysql
