#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/error_reasons.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/dml.h"

namespace helios::compute {

class QueryRunner;
class SessionParts;

// The method that USING names. 42704 when there is none, 0A000 when only PostgreSQL has it.
Result<const catalog::IndexMethod*> FindMethodByName(SessionCatalog& catalog,
                                                     const std::string& name);
// Whether the operator classes and options of an index fit its columns as they are now. Those of
// ordered indexes always do.
Status CheckIndexKind(const catalog::Index& index, SessionCatalog& catalog);

// Fills new indexes of a table from its rows, as the transaction sees them, and checks uniqueness
// (23505). The table is locked against writers. `command`: for who looks on.
Status BuildIndexes(QueryRunner& runner, Oid table, const std::vector<Oid>& indexes,
                    std::string_view command = "CREATE INDEX");

// Fills an index that is in the committed catalog as being built, while writers go on, and makes it
// ready: the steps of CREATE INDEX CONCURRENTLY after the first. Ends and begins transactions of
// the session. `guard`: a transaction that keeps DDL away from the table. `before`: a snapshot from
// before the index was committed. After an error the index stays as it is, kept up but not used, as
// in PostgreSQL.
Status BuildIndexOnline(SessionParts& session, TxnId guard, Oid table, Oid index,
                        std::unique_ptr<hidb::SnapshotLease> before,
                        std::string_view command = "CREATE INDEX CONCURRENTLY");

// A lock of the statement's own that outlasts the session's transactions.
class TableGuard {
 public:
  explicit TableGuard(SessionState& state)
      : storage_(state.storage()), txn_(storage_.BeginTransaction(state.lock_owner())) {}
  ~TableGuard() { storage_.Abort(txn_); }
  TableGuard(const TableGuard&) = delete;
  TableGuard& operator=(const TableGuard&) = delete;
  TxnId txn() const { return txn_; }

  Status Lock(SessionCatalog& catalog, Oid table, const std::string& name) {
    hidb::LockOptions options;
    options.timeout_us = catalog.state().settings().run().lock_timeout_us;
    options.canceled = &catalog.state().canceled();
    options.relation = name;
    HELIOS_TRY(
        storage_.LockTable(txn_, table, hidb::TableLockMode::kShareUpdateExclusive, options));
    if (catalog.Current()->FindTable(table) != nullptr) return Status::Ok();
    return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
        .Message("relation \"{}\" does not exist", name);
  }

  // The same, after it has ended a move of shards. That ends transactions of the session.
  Status LockSettled(SessionParts& session, Oid table, const std::string& name);

 private:
  hidb::StorageService& storage_;
  const TxnId txn_;
};

// Checks existing rows against new constraints of the table (CHECK, NOT NULL, FOREIGN KEY): 23514,
// 23502, 23503 as an INSERT would say, "... is violated by some row" where PostgreSQL says so.
Status ValidateConstraints(QueryRunner& runner, Oid table, const std::vector<Oid>& constraints,
                           const std::vector<int16_t>& not_null_columns);

// Whether the condition, over the table's columns, is true for some row.
Result<bool> AnyRow(QueryRunner& runner, const catalog::Table& table, const std::string& condition);

// Adds the rows of a query to a table without going through INSERT: its columns are the table's, in
// order. Returns how many.
Result<uint64_t> FillTable(QueryRunner& runner, std::shared_ptr<const sql::plan::Plan> query,
                           std::vector<Value> parameters, const catalog::Table& table);

// Writes every row anew into a new storage space: the primary key or a column's type changed.
// `values` gives each live column's new value as SQL over the old columns, in attnum order.
Status RewriteTable(QueryRunner& runner, const catalog::Table& before, const catalog::Table& after,
                    const std::vector<std::string>& values);

// The same with a function that makes chunks of new rows (live columns of `after`) of old ones.
// `order_by`: the order in which they are written, as SQL over the old columns; empty: any.
Status RewriteRows(QueryRunner& runner, const catalog::Table& before, const catalog::Table& after,
                   const std::function<Status(Chunk*)>& convert, const std::string& order_by = "");

// OWNED BY of a sequence.
Status ApplySequenceOwner(SessionCatalog& catalog, const std::vector<sql::ast::Option>& options,
                          catalog::Sequence* sequence);

}  // namespace helios::compute
