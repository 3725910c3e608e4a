#include "cdc/subscriber/table_copy.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "cdc/pgclient/quote.h"
#include "cdc/subscriber/messages.h"
#include "cdc/subscriber/worker_session.h"
#include "common/types/lsn.h"
#include "query/ddl/replication/publisher.h"
#include "query/engine/routines/no_client.h"
#include "query/session/subscriptions/positions.h"

namespace helios::subscriber {
namespace {

using pgclient::QuoteName;
using pgclient::QuoteText;

constexpr int kFirstWithRowFilters = 150000;
constexpr int kFirstWithGeneratedColumns = 180000;

// What the publications let through of a table.
struct Published {
  std::string column_array;  // As a constant; empty: all columns.
  std::string filter;        // Empty: all rows.
};

Result<Published> FetchPublished(pgclient::Connection& publisher, const Job& job,
                                 const compute::RemoteTableName& name) {
  const bool has_filters = publisher.server_version() >= kFirstWithRowFilters;
  HELIOS_TRY(const pgclient::Rows rows,
             publisher.Query(fmt::format(
                 "SELECT {} FROM pg_catalog.pg_publication_tables t WHERE t.schemaname = {} AND "
                 "t.tablename = {} AND t.pubname IN ({})",
                 has_filters ? "t.attnames, t.rowfilter" : "NULL, NULL", QuoteText(name.schema),
                 QuoteText(name.name), compute::PublicationList(*job.subscription))));
  if (rows.row_count() == 0) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("table \"{}.{}\" is in none of the publications", name.schema, name.name)
        .Detail("ALTER SUBSCRIPTION ... REFRESH PUBLICATION takes it out of the subscription.");
  }
  Published published = {.column_array = std::string(rows.Text(0, 0))};
  bool has_all_rows = false;
  for (size_t row = 0; row < rows.row_count(); ++row) {
    if (rows.Text(row, 0) != published.column_array) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message(
              "cannot use different column lists for table \"{}.{}\" in different publications",
              name.schema, name.name);
    }
    has_all_rows |= rows.IsNull(row, 1);
    published.filter += fmt::format("{}({})", row == 0 ? "" : " OR ", rows.Text(row, 1));
  }
  if (has_all_rows) published.filter.clear();
  return published;
}

struct CopyStatements {
  std::string remote;
  std::string local;
};

Result<CopyStatements> MakeCopyStatements(pgclient::Connection& publisher, const Job& job,
                                          const compute::RemoteTableName& name) {
  HELIOS_TRY(const Published published, FetchPublished(publisher, job, name));
  const std::string table = QuoteName(name.schema, name.name);
  std::string conditions = "a.attnum > 0 AND NOT a.attisdropped";
  if (publisher.server_version() < kFirstWithGeneratedColumns) {
    conditions += " AND a.attgenerated = ''";
  }
  if (!published.column_array.empty()) {
    conditions +=
        " AND a.attname = ANY (" + QuoteText(published.column_array) + "::pg_catalog.name[])";
  }
  HELIOS_TRY(const pgclient::Rows rows,
             publisher.Query(
                 fmt::format("SELECT c.relkind, a.attname FROM pg_catalog.pg_class c LEFT JOIN "
                             "pg_catalog.pg_attribute a ON a.attrelid = c.oid AND {} WHERE c.oid = "
                             "{}::pg_catalog.regclass ORDER BY a.attnum",
                             conditions, QuoteText(table))));
  std::string columns;
  for (size_t row = 0; row < rows.row_count() && !rows.IsNull(row, 1); ++row) {
    columns += (row == 0 ? "" : ", ") + QuoteName(rows.Text(row, 1));
  }
  return CopyStatements{
      .remote = fmt::format("COPY (SELECT {} FROM {}{}{}{}) TO STDOUT", columns,
                            rows.Text(0, 0) == "p" ? "" : "ONLY ", table,
                            published.filter.empty() ? "" : " WHERE ", published.filter),
      .local =
          fmt::format("COPY {}{} FROM STDIN", table, columns.empty() ? "" : " (" + columns + ")")};
}

// Feeds a local COPY FROM STDIN from a remote COPY TO STDOUT.
class CopyFeed final : public compute::NoClient {
 public:
  CopyFeed(pgclient::Connection& publisher, WorkerSession& local)
      : NoClient("a subscription"), publisher_(publisher), local_(local) {}

  bool is_at_end() const { return is_at_end_; }

  Status OnCopyIn(const compute::CopyFormat&) override { return Status::Ok(); }
  Result<bool> ReadCopyData(std::string* data) override {
    constexpr size_t kPieceBytes = size_t{256} << 10;
    const size_t size_before = data->size();
    while (!is_at_end_ && data->size() - size_before < kPieceBytes) {
      HELIOS_TRY(const pgclient::Connection::CopyData row, publisher_.ReadCopy());
      is_at_end_ = row.kind == pgclient::Connection::CopyData::Kind::kEnd;
      data->append(row.bytes);
      // A message may hold several rows. A line break inside of a value is escaped.
      local_.shown().copied_rows += std::ranges::count(row.bytes, '\n');
    }
    local_.Show();
    return data->size() > size_before;
  }

 private:
  pgclient::Connection& publisher_;
  WorkerSession& local_;
  bool is_at_end_ = false;
};

class TableCopy {
 public:
  TableCopy(const Job& job, const catalog::SubscribedTable& entry, WorkerSession& local)
      : job_(job), entry_(entry), local_(local) {}

  bool has_tried_commit() const { return has_tried_commit_; }

  Status Run() {
    HELIOS_TRY(local_.Open(entry_.table));
    const auto snapshot = local_.session().catalog().Current();
    const catalog::Table* const table = snapshot->FindTable(entry_.table);
    if (table == nullptr) return Status::Ok();  // It was dropped.
    const compute::RemoteTableName name = {snapshot->Find(table->schema)->name, table->name};
    HELIOS_TRY(publisher_, local_.Connect());
    HELIOS_TRY(const uint64_t lsn, TakeSnapshot());
    HELIOS_TRY(const CopyStatements statements, MakeCopyStatements(*publisher_, job_, name));
    HELIOS_TRY(publisher_->Query(statements.remote));
    HELIOS_TRY(local_.BeginWriting());
    HELIOS_TRY(local_.ActAs(local_.WriterOf(*table)));
    CopyFeed feed(*publisher_, local_);
    HELIOS_TRY(local_.session().ExecuteSimple(statements.local, feed));
    // The local COPY may stop at a marker, before it hears how the remote one has ended.
    std::string rest;
    if (!feed.is_at_end()) HELIOS_TRY(feed.ReadCopyData(&rest));
    if (!rest.empty()) return Violation("rows follow the end of a copy");
    HELIOS_TRY(local_.ActAs(kInvalidOid));
    // The end of the connection would drop the slot too, but the next copy may need its place now.
    HELIOS_TRY(publisher_->Query("COMMIT"));
    HELIOS_TRY(publisher_->Query("DROP_REPLICATION_SLOT " + slot_));
    return Commit(lsn);
  }

 private:
  // Begins a remote transaction that sees all commits before the LSN, and no others.
  Result<uint64_t> TakeSnapshot() {
    slot_ = fmt::format("pg_{}_sync_{}_{}", job_.subscription->oid, entry_.table,
                        static_cast<uint32_t>(publisher_->backend_pid()));
    HELIOS_TRY(publisher_->Query("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"));
    HELIOS_TRY(const pgclient::Rows slot,
               publisher_->Query(fmt::format(
                   "CREATE_REPLICATION_SLOT {} TEMPORARY LOGICAL pgoutput USE_SNAPSHOT", slot_)));
    return ParseLsn(slot.Text(0, 1));
  }

  Status Commit(uint64_t lsn) {
    HELIOS_TRY(const catalog::Subscription* const now, local_.LockSubscription());
    if (std::ranges::count(now->tables, entry_) == 0) return Superseded();
    has_tried_commit_ = true;
    HELIOS_TRY(
        compute::MovePosition(local_.session().state(), now->oid, entry_.number, {}, {.lsn = lsn}));
    HELIOS_TRY(local_.Run("COMMIT"));
    SubscriberMetrics().copied_rows.Add(local_.shown().copied_rows);
    return Status::Ok();
  }

  const Job& job_;
  const catalog::SubscribedTable& entry_;
  WorkerSession& local_;
  std::unique_ptr<pgclient::Connection> publisher_;
  std::string slot_;
  bool has_tried_commit_ = false;
};

}  // namespace

CopyOutcome CopyTable(const Job& job, const catalog::SubscribedTable& entry, StopSignal& stop) {
  CopyOutcome outcome = CopyOutcome::kFailed;
  Status status;
  {
    WorkerSession local(job, stop);
    TableCopy copy(job, entry, local);
    status = copy.Run();
    if (copy.has_tried_commit()) outcome = CopyOutcome::kUnknown;
    if (!status.ok() && local.IsOrderedEnd(status)) return outcome;
  }
  if (status.ok()) {
    ClearFailure(job, entry.table);
    return CopyOutcome::kCopied;
  }
  const bool is_of_connection = IsConnectionError(status);
  if (ReportFailure(job, {std::move(status), entry.table, 0, is_of_connection})) {
    DisableSubscription(job, stop);
  }
  return outcome;
}

}  // namespace helios::subscriber
