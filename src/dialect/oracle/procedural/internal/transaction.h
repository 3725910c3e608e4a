// Oracle's transactions on top of a session's.
//
// The session opens a transaction for every statement, and Oracle only for one that writes or
// locks. So Settle ends those that have only read, whose locks would keep others from DDL.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/oracle/procedural/internal/output.h"
#include "query/session/session.h"
#include "query/sql/ast/utility.h"

namespace helios::oracle {

class Rows;

// Thread safety: none. Lifetime: the session outlives it.
class Transaction {
 public:
  explicit Transaction(compute::Session& session) : session_(session) {}

  compute::Session& session() { return session_; }
  Output& output() { return output_; }

  // As the client sees it.
  bool is_open() const;
  // Keeps the session's transaction until the client ends it.
  void Pin() { is_pinned_ = true; }
  Status Commit();
  Status Rollback();
  // Ends the session's transaction, even if it has only read.
  Status Finish(bool commits);
  // Ends the session's transaction if neither the client nor a cursor needs it.
  Status Settle();
  // Call it with each error of the session, which may have rolled everything back. Gives the error
  // for the client.
  Status NoteError(Status error);

  // A statement that needs no parameters and gives no rows. `text`: for the log.
  Status Run(sql::ast::StatementPtr statement, std::string_view text);
  // COMMIT, ROLLBACK, SAVEPOINT, SET TRANSACTION and LOCK.
  Status Control(const sql::ast::Statement& statement, std::string_view text);
  // ALTER SESSION. No rollback takes it back.
  Status ChangeSession(const sql::ast::Statement& statement, std::string_view text);
  Status Set(std::string_view name, std::string_view value);

  // If `run` fails, undoes all that it has done and not committed itself.
  Status Atomically(const std::function<Status()>& run);

  // Cursors that still read from the session.
  void Watch(Rows* rows) { reading_.insert(rows); }
  void Forget(Rows* rows) { reading_.erase(rows); }
  // What the rows take that all cursors keep in memory.
  size_t& kept_bytes() { return kept_bytes_; }

 private:
  struct Savepoint {
    std::string name;
    uint64_t number = 0;  // They rise.
  };
  struct Change {
    std::string text;
    sql::ast::StatementPtr statement;
  };

  bool IsIdle() const;
  // Has the cursors read what is left of their rows, before the session closes their portals.
  void HoldCursors();
  Status RunOnSavepoint(sql::ast::TransactionKind kind, const std::string& name);
  Status RollbackTo(const std::string& name);
  Status RepeatChanges();
  // Of Atomically. `number`: that of its savepoint, which it lacks if no transaction was open.
  Status Undo(uint64_t number);
  Status Release(uint64_t number);

  compute::Session& session_;
  Output output_;
  bool is_pinned_ = false;
  std::set<Rows*> reading_;
  size_t kept_bytes_ = 0;
  std::vector<Savepoint> savepoints_;  // As the session has them.
  uint64_t savepoint_count_ = 0;
  std::vector<Change> changes_;  // Of the session, in its open transaction.
};

}  // namespace helios::oracle
