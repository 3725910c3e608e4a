// The first words of Oracle's statements; queries, transactions and locks.
#include "dialect/common/statements/statements.h"

#include <string>
#include <utility>

#include "dialect/common/parser/queries.h"
#include "dialect/oracle/parser/readers.h"
#include "query/sql/ast/maintenance.h"

namespace helios::sql::dialect::oracle {
namespace {

using ast::TransactionKind;

ast::StatementPtr ReadSelectStatement(Parser& parser) {
  ast::StatementPtr query = ReadQueryStatement(parser);
  ShareSequenceValues(parser, query.get());
  return query;
}

// A commit always waits for the disk, which is no less than NOWAIT and BATCH promise.
ast::StatementPtr ReadCommit(Parser& parser) {
  parser.Expect(Word::kCommit);
  parser.Take(Word::kWork);
  if (parser.Is(Word::kForce)) parser.Refuse("COMMIT FORCE");
  if (parser.Take(Word::kComment)) warehouse::ReadString(parser);
  if (parser.Take(Word::kWrite)) {
    while (parser.Take(Word::kWait) || parser.Take(Word::kNowait) || parser.Take("immediate") ||
           parser.Take("batch")) {
    }
  }
  return MakeTransaction(TransactionKind::kCommit);
}

ast::StatementPtr ReadRollback(Parser& parser) {
  parser.Expect(Word::kRollback);
  parser.Take(Word::kWork);
  if (parser.Is(Word::kForce)) parser.Refuse("ROLLBACK FORCE");
  if (!parser.Take(Word::kTo)) return MakeTransaction(TransactionKind::kRollback);
  parser.Take(Word::kSavepoint);
  return MakeTransaction(TransactionKind::kRollbackTo, parser.ReadName());
}

ast::StatementPtr ReadNewSavepoint(Parser& parser) {
  parser.Expect(Word::kSavepoint);
  return MakeTransaction(TransactionKind::kSavepoint, parser.ReadName());
}

// Oracle's SERIALIZABLE and READ ONLY both keep one snapshot, which is REPEATABLE READ here.
ast::StatementPtr ReadSetTransaction(Parser& parser) {
  parser.Expect(Word::kSet);
  if (parser.Take("constraints") || parser.Take(Word::kConstraint)) {
    auto set = Make<ast::SetConstraintsStatement>(parser.location());
    if (!parser.Take(Word::kAll)) {
      ReadList(parser, [&] { set->constraints.push_back(parser.ReadRelation()); });
    }
    set->deferred = parser.Take("deferred");
    if (!set->deferred) parser.Expect("immediate");
    return set;
  }
  if (!parser.Take(Word::kTransaction)) return warehouse::RefuseWord(parser, "SET");
  using enum ast::IsolationLevel;
  auto set = Make<ast::SetStatement>(parser.location());
  set->set = ast::SetKind::kTransaction;
  set->modes = {.read_only = ast::Choice::kNo};
  if (parser.Take(Word::kRead, Word::kOnly)) {
    set->modes = {.isolation = kRepeatableRead, .read_only = ast::Choice::kYes};
  } else if (parser.Take(Word::kIsolation, Word::kLevel)) {
    const bool keeps_snapshot = parser.Take(Word::kSerializable);
    if (!keeps_snapshot) parser.Expect(Word::kRead, Word::kCommitted);
    set->modes = {.isolation = keeps_snapshot ? kRepeatableRead : kReadCommitted};
  } else if (!parser.Is("name")) {
    parser.Expect(Word::kRead, Word::kWrite);
  }
  // The name only labels the transaction in views that are not here.
  if (parser.Take("name")) warehouse::ReadString(parser);
  return set;
}

ast::TableLockMode ReadLockMode(Parser& parser) {
  using enum ast::TableLockMode;
  if (parser.Take(Word::kRow, Word::kShare)) return kRowShare;
  if (parser.Take(Word::kRow, Word::kExclusive)) return kRowExclusive;
  if (parser.Take(Word::kExclusive)) return kExclusive;
  parser.Expect(Word::kShare);
  if (parser.Take(Word::kUpdate)) {
    return parser.Take(Word::kExclusive) ? kShareUpdateExclusive : kRowShare;
  }
  return parser.Take(Word::kRow, Word::kExclusive) ? kShareRowExclusive : kShare;
}

ast::StatementPtr ReadLockTable(Parser& parser) {
  parser.Expect(Word::kLock, Word::kTable);
  auto lock = Make<ast::LockStatement>(parser.location());
  ReadList(parser, [&] { lock->relations.push_back(parser.ReadRelation()); });
  parser.Expect(Word::kIn);
  lock->mode = ReadLockMode(parser);
  parser.Expect(Word::kMode);
  if (parser.Is(Word::kWait)) parser.Refuse("LOCK TABLE with WAIT");
  lock->nowait = parser.Take(Word::kNowait);
  return lock;
}

ast::StatementPtr RefuseExplainPlan(Parser& parser) {
  parser.Expect(Word::kExplain);
  return warehouse::RefuseWord(parser, "EXPLAIN");
}

}  // namespace

std::span<const StatementRule> StatementRules() {
  static constexpr StatementRule kRules[] = {
      {Word::kSelect, ReadSelectStatement},
      {Word::kWith, ReadSelectStatement},
      {Word::kLeftParen, ReadSelectStatement},
      {Word::kInsert, ReadInsertStatement},
      {Word::kUpdate, ReadUpdateStatement},
      {Word::kDelete, ReadDeleteStatement},
      {Word::kMerge, ReadMergeStatement},
      {Word::kCommit, ReadCommit},
      {Word::kRollback, ReadRollback},
      {Word::kSavepoint, ReadNewSavepoint},
      {Word::kSet, ReadSetTransaction},
      {Word::kLock, ReadLockTable},
      {Word::kCreate, ReadCreateStatement},
      {Word::kAlter, ReadAlterStatement},
      {Word::kDrop, ReadDropStatement},
      {Word::kRename, ReadRenameStatement},
      {Word::kTruncate, ReadTruncateStatement},
      {Word::kComment, ReadCommentStatement},
      {Word::kGrant, ReadGrantStatement},
      {Word::kRevoke, ReadGrantStatement},
      {Word::kExplain, RefuseExplainPlan},
      {Word::kAnalyze, warehouse::RefuseStatement},
      {Word::kPurge, warehouse::RefuseStatement},
      // PL/SQL is read by the layer that runs it.
      {Word::kBegin, warehouse::RefuseStatement},
      {Word::kCall, warehouse::RefuseStatement},
      {Word::kDeclare, warehouse::RefuseStatement},
  };
  return kRules;
}

}  // namespace helios::sql::dialect::oracle
