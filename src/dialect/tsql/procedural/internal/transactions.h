// T-SQL's transactions on top of the session's. BEGIN only counts when one is open already, and
// ROLLBACK ends all of them.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "dialect/tsql/procedural/internal/engine_session.h"

namespace helios::tsql {

// What SET has chosen. A procedure gives it back as it was.
struct Options {
  bool counts_rows = true;
  bool aborts_transaction = false;
  bool begins_transactions = false;
  bool is_format_only = false;
  bool closes_cursors = false;  // When a transaction ends.
  int32_t row_limit = 0;        // Of each query. 0: none.
  int32_t text_bytes_max = -1;  // Of values of the types with MAX in results. -1: no limit.
  int32_t date_first = 7;
  int32_t lock_timeout_ms = -1;
  int32_t isolation = 2;        // As sys.dm_exec_sessions numbers the levels.
  std::string identity_insert;  // The name of the table, without its schema. Empty: none.
};

// Thread safety: none. Lifetime: link and options outlive it.
class Transactions {
 public:
  using Tell = std::function<Status(TransactionChange)>;
  Transactions(EngineSession& engine_session, const Options& options, Tell tell)
      : engine_session_(engine_session), options_(options), tell_(std::move(tell)) {}

  int count() const { return count_; }
  // After an error in a TRY block: the transaction can only be rolled back.
  bool is_doomed() const { return is_doomed_; }
  void Doom() { is_doomed_ = count_ > 0; }
  // 3930 if it is doomed.
  Status CheckWritable() const;

  Status Begin(const std::string& name = "");
  // Before a statement that uses tables: begins one if IMPLICIT_TRANSACTIONS asks for it.
  Status BeforeStatement();
  Status Commit();
  // With a name, to that savepoint, unless the transaction itself has the name.
  Status Rollback(const std::string& name = "");
  Status Save(const std::string& name);
  // After an error: notices that the engine has rolled the transaction back.
  Status CatchUp();

  // Gives the session the isolation level and the lock timeout of the options. False: the open
  // transaction has read rows already, and keeps its level.
  Result<bool> ApplyOptions();
  // Table variables are temporary tables, so a rollback takes back what SQL Server would keep. This
  // notes the
  // one that the statement writes, and gives 0A000 if it names one that has lost changes in this
  // way.
  Status UseTableVariables(const ast::Statement& statement);
  void ForgetTableVariable(const std::string& name) { undone_variables_.erase(name); }
  // The session is a new one.
  void ForgetSession() { applied_.clear(); }

 private:
  Status End(TransactionChange change);

  EngineSession& engine_session_;
  const Options& options_;
  const Tell tell_;
  int count_ = 0;
  bool is_doomed_ = false;
  std::string name_;
  int32_t level_ = 0;                // Of the open transaction.
  std::string applied_;              // The statements that last set the options. Empty: none has.
  bool was_applied_inside_ = false;  // A rollback takes them back.
  std::set<std::string> written_variables_;  // In the open transaction.
  std::set<std::string> undone_variables_;
};

}  // namespace helios::tsql
