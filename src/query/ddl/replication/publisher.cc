#include "query/ddl/replication/publisher.h"

#include <utility>

#include "cdc/pgclient/quote.h"

namespace helios::compute {

Status WithPreface(Status status, std::string_view preface) {
  if (status.ok() || status.Is(ErrorCode::kQueryCanceled)) return status;
  ErrorInfo& info = status.mutable_info();
  info.message = fmt::format("{}: {}", preface, info.message);
  return status;
}

Result<std::unique_ptr<pgclient::Connection>> ConnectToPublisher(
    const catalog::Subscription& subscription, pgclient::Interrupt interrupt) {
  HELIOS_TRY(pgclient::Options options, pgclient::ParseConninfo(subscription.conninfo));
  // A copy waits for rows without a limit of its own, so the system has to notice a dead host.
  options.insert(options.begin(), {{"keepalives_idle", "30"}, {"keepalives_interval", "10"}});
  options.emplace_back("replication", "database");
  options.emplace_back("fallback_application_name", subscription.name);
  auto connection = pgclient::Connection::Open(options, std::move(interrupt));
  if (!connection.ok()) {
    Status error = WithPreface(connection.status(), "could not connect to the publisher");
    if (!error.Is(ErrorCode::kQueryCanceled)) {
      error.mutable_info().code = ErrorCode::kConnectionFailure;
    }
    return error;
  }
  HELIOS_TRY(
      (*connection)
          ->Query("SELECT pg_catalog.set_config('search_path', '', false), "
                  "pg_catalog.set_config('DateStyle', 'ISO', false), "
                  "pg_catalog.set_config('IntervalStyle', 'postgres', false), "
                  "pg_catalog.set_config('extra_float_digits', '3', false), "
                  "pg_catalog.set_config('lc_monetary', 'C', false), "
                  "CASE WHEN pg_catalog.current_setting('transaction_timeout', true) IS NOT NULL "
                  "THEN pg_catalog.set_config('transaction_timeout', '0', false) END, "
                  "pg_catalog.set_config('statement_timeout', '0', false), "
                  "pg_catalog.set_config('idle_in_transaction_session_timeout', '0', false)"));
  return connection;
}

std::string PublicationList(const catalog::Subscription& subscription) {
  std::string list;
  for (const std::string& name : subscription.publications) {
    list += (list.empty() ? "" : ", ") + pgclient::QuoteText(name);
  }
  return list;
}

Result<std::vector<RemoteTableName>> FetchPublishedTables(
    pgclient::Connection& publisher, const catalog::Subscription& subscription) {
  const Result<pgclient::Rows> rows = publisher.Query(
      fmt::format("SELECT DISTINCT t.schemaname, t.tablename FROM pg_catalog.pg_publication_tables "
                  "t WHERE t.pubname IN ({}) ORDER BY 1, 2",
                  PublicationList(subscription)));
  HELIOS_TRY(
      WithPreface(rows.status(), "could not receive list of replicated tables from the publisher"));
  std::vector<RemoteTableName> tables;
  for (size_t row = 0; row < rows->row_count(); ++row) {
    tables.push_back({std::string(rows->Text(row, 0)), std::string(rows->Text(row, 1))});
  }
  return tables;
}

Result<std::vector<std::string>> FindMissingPublications(
    pgclient::Connection& publisher, const catalog::Subscription& subscription) {
  const Result<pgclient::Rows> rows = publisher.Query(
      fmt::format("SELECT t.pubname FROM pg_catalog.pg_publication t WHERE t.pubname IN ({})",
                  PublicationList(subscription)));
  HELIOS_TRY(
      WithPreface(rows.status(), "could not receive list of publications from the publisher"));
  std::vector<std::string> missing = subscription.publications;
  for (size_t row = 0; row < rows->row_count(); ++row) std::erase(missing, rows->Text(row, 0));
  return missing;
}

}  // namespace helios::compute
