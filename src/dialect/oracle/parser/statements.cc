// The first words of Oracle's statements; queries, transactions and locks.
#include "dialect/common/statements/statements.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "common/types/text.h"
#include "dialect/common/parser/queries.h"
#include "dialect/db2/parser/readers.h"
#include "dialect/oracle/parser/readers.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::oracle {
namespace {

using db2::StatementOfScript;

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
  return StatementOfScript(parser, "COMMIT");
}

ast::StatementPtr ReadRollback(Parser& parser) {
  parser.Expect(Word::kRollback);
  parser.Take(Word::kWork);
  if (parser.Is(Word::kForce)) parser.Refuse("ROLLBACK FORCE");
  if (!parser.Take(Word::kTo)) return StatementOfScript(parser, "ROLLBACK");
  parser.Take(Word::kSavepoint);
  return StatementOfScript(parser, "ROLLBACK TO " + QuoteIdentifier(parser.ReadName()));
}

ast::StatementPtr ReadNewSavepoint(Parser& parser) {
  parser.Expect(Word::kSavepoint);
  return StatementOfScript(parser, "SAVEPOINT " + QuoteIdentifier(parser.ReadName()));
}

// Oracle's SERIALIZABLE and READ ONLY both keep one snapshot, which is REPEATABLE READ here.
ast::StatementPtr ReadSetTransaction(Parser& parser) {
  parser.Expect(Word::kSet);
  if (parser.Take("constraints") || parser.Take(Word::kConstraint)) {
    std::string names = parser.Take(Word::kAll) ? "ALL" : "";
    while (names.empty() || parser.Take(Word::kComma)) {
      names += (names.empty() ? " " : ", ") + QuoteQualifiedName(parser.ReadNames());
    }
    const bool is_deferred = parser.Take("deferred");
    if (!is_deferred) parser.Expect("immediate");
    return StatementOfScript(parser, fmt::format("SET CONSTRAINTS {} {}", names,
                                                 is_deferred ? "DEFERRED" : "IMMEDIATE"));
  }
  if (!parser.Take(Word::kTransaction)) return warehouse::RefuseWord(parser, "SET");
  std::string mode = "READ WRITE";
  if (parser.Take(Word::kRead, Word::kOnly)) {
    mode = "ISOLATION LEVEL REPEATABLE READ, READ ONLY";
  } else if (parser.Take(Word::kIsolation, Word::kLevel)) {
    const bool keeps_snapshot = parser.Take(Word::kSerializable);
    if (!keeps_snapshot) parser.Expect(Word::kRead, Word::kCommitted);
    mode = keeps_snapshot ? "ISOLATION LEVEL REPEATABLE READ" : "ISOLATION LEVEL READ COMMITTED";
  } else if (!parser.Is("name")) {
    parser.Expect(Word::kRead, Word::kWrite);
  }
  // The name only labels the transaction in views that are not here.
  if (parser.Take("name")) warehouse::ReadString(parser);
  return StatementOfScript(parser, "SET TRANSACTION " + mode);
}

ast::StatementPtr ReadLockTable(Parser& parser) {
  parser.Expect(Word::kLock, Word::kTable);
  std::string tables;
  ReadList(parser, [&] {
    tables += (tables.empty() ? "" : ", ") + QuoteQualifiedName(parser.ReadNames());
  });
  parser.Expect(Word::kIn);
  std::string mode;
  while (parser.Is(Word::kRow) || parser.Is(Word::kShare) || parser.Is(Word::kExclusive) ||
         parser.Is(Word::kUpdate)) {
    mode += parser.ReadLabel() + " ";
  }
  parser.Expect(Word::kMode);
  if (mode == "share update ") mode = "row share ";
  if (parser.Is(Word::kWait)) parser.Refuse("LOCK TABLE with WAIT");
  return StatementOfScript(parser, fmt::format("LOCK TABLE {} IN {}MODE{}", tables, mode,
                                               parser.Take(Word::kNowait) ? " NOWAIT" : ""));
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
