#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "query/session/queries/portals.h"
#include "query/session/queries/query_runner.h"
#include "query/session/session_catalog.h"
#include "query/session/session_state.h"
#include "query/sql/ast/utility.h"

namespace helios::compute {

class NotifyingCommit;

// Begins and ends a session's transactions: blocks from BEGIN to COMMIT with their modes and
// savepoints, and the implicit transaction around one message or one simple query. Ending one also
// ends what hangs on it: portals, settings, roles, advisory locks, LISTEN and NOTIFY.
//
// Thread safety: none; the session's thread. Lifetime: what the constructor gets outlives it.
class TransactionBlock {
 public:
  TransactionBlock(QueryRunner& runner, Portals& portals)
      : state_(runner.catalog().state()),
        catalog_(runner.catalog()),
        runner_(runner),
        portals_(portals) {}
  TransactionBlock(const TransactionBlock&) = delete;
  TransactionBlock& operator=(const TransactionBlock&) = delete;

  TransactionStatus status() const;
  // From BEGIN on, failed or not; and where only COMMIT ends a transaction.
  bool is_explicit() const {
    return kind_ == Kind::kExplicit || kind_ == Kind::kFailed || kind_ == Kind::kOpen;
  }
  bool is_implicit() const { return kind_ == Kind::kImplicit; }
  // The one transaction of a text with several statements. It takes what needs a block, such as
  // SET LOCAL and LOCK TABLE, but no savepoints.
  bool is_implicit_block() const;
  bool is_any_block() const { return is_explicit() || is_implicit_block(); }
  bool has_failed() const { return kind_ == Kind::kFailed; }
  // Whether the client's text that is being run has several statements.
  void set_has_several_statements(bool has) { has_several_statements_ = has; }

  // Whether the running statement is the transaction's only one, as far as an error or a commit on
  // its way would show.
  bool IsAlone() const;
  // Whether a client's statement needs a sub-transaction, so that an error undoes it alone.
  bool UndoesStatements() const { return UndoesOneStatement() && !IsAlone(); }
  // Whether the transaction ends with the statement that has just been completed, unasked.
  bool EndsWithStatement() const;
  // A client's statement has come through.
  void NoteStatement(sql::ast::StatementKind kind);

  // Begins an implicit transaction unless there is one already.
  void EnsureTransaction();
  // Commits what there is. After an error it is rolled back.
  Status Commit();
  void Rollback();
  // After an error: an implicit transaction is rolled back, a block fails. Where an error undoes
  // its statement alone, that has been done, and what was there before it stays.
  void FailStatement();
  // The same, but where an error undoes its statement alone, a deadlock and a conflict with another
  // transaction roll back all of it: clients are told to begin again.
  void FailStatement(const Status& error);

  // --- statements
  Status Begin(sql::ast::TransactionModes modes);
  // Of the next transaction that BEGIN begins, where it says nothing else.
  sql::ast::TransactionModes& next_modes() { return next_modes_; }
  // COMMIT and ROLLBACK. `chain`: the next transaction begins at once with the same modes.
  Status End(bool commit, bool chain);
  // The same where a procedure says so, outside of a block: the next transaction begins at once.
  Status EndInProcedure(bool commit, bool chain);
  // PREPARE TRANSACTION: leaves the transaction to storage under this name. False: there was none,
  // or it had failed, and is rolled back. After an error it is rolled back too.
  Result<bool> Prepare(const std::string& gid);
  // SET TRANSACTION.
  Status ApplyModes(const sql::ast::TransactionModes& modes);
  // The same by the name of a setting: transaction_read_only, for instance.
  static bool IsMode(std::string_view setting);
  Status SetMode(const std::string& setting, std::string_view value);
  void AddSavepoint(std::string name);
  Status ReleaseSavepoint(const std::string& name);
  Status RollbackToSavepoint(const std::string& name);

 private:
  enum class Kind : uint8_t {
    kNone,      // No transaction.
    kImplicit,  // Around one message or one simple query.
    kExplicit,  // BEGIN.
    kOpen,      // Begun by a statement, but only COMMIT and ROLLBACK end it.
    kFailed,    // An error inside BEGIN: only ROLLBACK goes.
  };

  bool UndoesOneStatement() const;
  void Start(int64_t now_us);
  // Sets transaction_isolation and the like to the session's defaults, as a block begins.
  void TakeDefaultModes();
  Status ApplyIsolation(sql::ast::IsolationLevel level);
  Status ApplyReadOnly(bool read_only);
  Status ApplyDeferrable(bool deferrable);
  // What a chained transaction takes over.
  sql::ast::TransactionModes Modes();
  Result<size_t> FindSavepoint(const std::string& name);
  // All that may fail when a transaction commits. 0: it had nothing to write. Sets `order` if there
  // are notifications.
  Result<Timestamp> CommitWrites(std::unique_ptr<NotifyingCommit>* notifying);
  // All that may fail when a transaction is prepared.
  Status PrepareWrites(const std::string& gid);
  // 0A000 for what only the session knows, and could not leave behind.
  Status CheckPreparable();
  Result<bool> UsesTemporaryObjects();
  // ON COMMIT DELETE ROWS and ON COMMIT DROP.
  Status EndTemporaryTables();
  // After both ends of a transaction.
  void Finish();

  SessionState& state_;
  SessionCatalog& catalog_;
  QueryRunner& runner_;
  Portals& portals_;
  Kind kind_ = Kind::kNone;
  sql::ast::TransactionModes next_modes_;
  bool has_statements_ = false;  // The transaction has more than the running statement.
  bool only_sets_ = true;        // None of them was anything but a SET.
  bool has_several_statements_ = false;
};

}  // namespace helios::compute
