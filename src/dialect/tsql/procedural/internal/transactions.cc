#include "dialect/tsql/procedural/internal/transactions.h"

#include <algorithm>

#include "common/types/text.h"
#include "dialect/common/parser/statement_nodes.h"
#include "query/sql/ast/dml.h"
#include "query/sql/ast/util.h"

namespace helios::tsql {

namespace {

// Readers never see uncommitted rows here, and a snapshot gives repeatable reads.
std::string_view LevelOf(int32_t isolation) {
  return isolation <= 2 ? "read committed" : isolation == 4 ? "serializable" : "repeatable read";
}

template <typename Write>
void NoteVariable(const ast::Statement& statement, std::set<std::string>* names) {
  const auto* const write = ast::TryAs<Write>(&statement);
  if (write != nullptr && write->relation.name.starts_with('@'))
    names->insert(write->relation.name);
}

std::string SettingsOf(const Options& options) {
  // To the engine 0 is no limit, and to T-SQL no wait.
  return fmt::format("SET default_transaction_isolation = '{}'; SET lock_timeout = {}",
                     LevelOf(options.isolation),
                     options.lock_timeout_ms < 0 ? 0 : std::max(options.lock_timeout_ms, 1));
}

}  // namespace

Status Transactions::CheckWritable() const {
  if (!is_doomed_) return Status::Ok();
  return syntax::Numbered(3930,
                          "The current transaction cannot be committed and cannot write. "
                          "Roll back the transaction.");
}

Status Transactions::Begin(const std::string& name) {
  if (count_ > 0) {
    ++count_;
    return Status::Ok();
  }
  HELIOS_TRY(engine_session_.Execute("BEGIN"));
  count_ = 1;
  name_ = name;
  level_ = options_.isolation;
  return tell_(TransactionChange::kBegin);
}

Status Transactions::BeforeStatement() {
  return options_.begins_transactions && count_ == 0 ? Begin() : Status::Ok();
}

Status Transactions::End(TransactionChange change) {
  if (change == TransactionChange::kRollback) undone_variables_.merge(written_variables_);
  written_variables_.clear();
  count_ = 0;
  is_doomed_ = false;
  if (std::exchange(was_applied_inside_, false)) HELIOS_TRY(engine_session_.Execute(applied_));
  return tell_(change);
}

Status Transactions::Commit() {
  if (count_ == 0) {
    return syntax::Numbered(
        3902, "The COMMIT TRANSACTION request has no corresponding BEGIN TRANSACTION.");
  }
  HELIOS_TRY(CheckWritable());
  if (count_ > 1) {
    --count_;
    return Status::Ok();
  }
  HELIOS_TRY(engine_session_.Execute("COMMIT"));
  return End(TransactionChange::kCommit);
}

Status Transactions::Rollback(const std::string& name) {
  if (count_ == 0) {
    return syntax::Numbered(
        3903, "The ROLLBACK TRANSACTION request has no corresponding BEGIN TRANSACTION.");
  }
  if (!name.empty() && name != name_) {
    HELIOS_TRY(CheckWritable());
    HELIOS_TRY(engine_session_.Execute(
        sql::dialect::MakeTransaction(ast::TransactionKind::kRollbackTo, name),
        "ROLLBACK TRANSACTION"));
    undone_variables_.merge(written_variables_);
    return was_applied_inside_ ? engine_session_.Execute(applied_) : Status::Ok();
  }
  HELIOS_TRY(engine_session_.Execute("ROLLBACK"));
  return End(TransactionChange::kRollback);
}

Status Transactions::Save(const std::string& name) {
  if (count_ == 0) {
    return syntax::Numbered(628,
                            "Cannot issue SAVE TRANSACTION when there is no active transaction.");
  }
  HELIOS_TRY(CheckWritable());
  return engine_session_.Execute(
      sql::dialect::MakeTransaction(ast::TransactionKind::kSavepoint, name), "SAVE TRANSACTION");
}

Status Transactions::UseTableVariables(const ast::Statement& statement) {
  if (count_ > 0) {
    NoteVariable<ast::InsertStatement>(statement, &written_variables_);
    NoteVariable<ast::UpdateStatement>(statement, &written_variables_);
    NoteVariable<ast::DeleteStatement>(statement, &written_variables_);
    NoteVariable<ast::MergeStatement>(statement, &written_variables_);
  }
  Status status;
  if (undone_variables_.empty()) return status;
  ast::WalkRelations(statement, [&](const ast::RelationName& table) {
    if (!undone_variables_.contains(table.name)) return;
    status =
        Error(ErrorCode::kFeatureNotSupported)
            .Message("using {} after the rollback of a write to it is not supported", table.name);
  });
  return status;
}

Status Transactions::CatchUp() {
  const compute::TransactionStatus status = engine_session_.session().transaction_status();
  if (count_ == 0 || status == compute::TransactionStatus::kInTransaction) return Status::Ok();
  return status == compute::TransactionStatus::kIdle ? End(TransactionChange::kRollback)
                                                     : Rollback();
}

Result<bool> Transactions::ApplyOptions() {
  std::string settings = SettingsOf(options_);
  if (settings == (applied_.empty() ? SettingsOf(Options()) : applied_)) return true;
  HELIOS_TRY(engine_session_.Execute(settings));
  applied_ = std::move(settings);
  was_applied_inside_ = count_ > 0;
  if (count_ == 0 || LevelOf(level_) == LevelOf(options_.isolation)) return true;
  Status set = engine_session_.Execute(
      fmt::format("SET TRANSACTION ISOLATION LEVEL {}", LevelOf(options_.isolation)));
  if (set.Is(ErrorCode::kActiveSqlTransaction)) return false;
  HELIOS_TRY(std::move(set));
  level_ = options_.isolation;
  return true;
}

}  // namespace helios::tsql
