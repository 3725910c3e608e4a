#include "tools/importer/internal/site.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "cdc/pgclient/quote.h"
#include "tools/importer/internal/console.h"

namespace helios::importer {
namespace {

// Which timeouts there are depends on the version.
constexpr const char* kSessionSettings =
    "SET search_path = pg_catalog, pg_temp; SET default_transaction_read_only = off;"
    "SET default_transaction_isolation = 'read committed'; SET row_security = off;"
    "SET synchronous_commit = local; SET standard_conforming_strings = on; SET TimeZone = 'UTC';"
    "SET DateStyle = 'ISO, MDY'; SET IntervalStyle = postgres; SET extra_float_digits = 3;"
    "SET bytea_output = hex; SET lc_monetary = 'C'; SET xmloption = content;"
    "SET heliosdb_import.is_importer = on;"
    "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('statement_timeout', "
    "'lock_timeout', 'idle_in_transaction_session_timeout', 'idle_session_timeout', "
    "'transaction_timeout');"
    "SELECT version() LIKE '%HeliosDB%', current_setting('is_superuser') = 'on'";

}  // namespace

int64_t NumberOf(std::string_view text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string Joined(const std::vector<std::string>& parts, std::string_view separator) {
  return fmt::format("{}", fmt::join(parts, separator));
}

Result<Site> Site::Open(std::string role, const pgclient::Options& options) {
  Site site;
  site.role_ = std::move(role);
  pgclient::Options wanted = options;
  wanted.emplace_back("fallback_application_name", "heliosdb import");
  // The database may be read-only by default, which this session is about to override.
  if (pgclient::FindOption(options, "target_session_attrs") == "read-write") {
    wanted.emplace_back("target_session_attrs", "primary");
  }
  auto opened = pgclient::Connection::Open(wanted, CheckInterrupt);
  if (!opened.ok()) return site.Blame(opened.status());
  site.connection_ = std::move(opened).value();
  site.options_ = site.connection_->EffectiveOptions();
  if (!site.connection_->used_password()) {
    std::erase_if(site.options_, [](const auto& option) { return option.first == "password"; });
  }
  site.major_version_ = site.connection_->server_version() / 10'000;
  HELIOS_TRY(const pgclient::Rows facts, site.Query(kSessionSettings));
  site.is_heliosdb_ = facts.Text(0, 0) == "t";
  site.is_superuser_ = facts.Text(0, 1) == "t";
  return site;
}

Result<Site> Site::OpenAnother(std::string_view database) const {
  pgclient::Options options = options_;
  if (!database.empty()) options.emplace_back("dbname", database);
  return Open(role_, options);
}

Status Site::Mend() {
  if (!connection_->is_broken()) return Status::Ok();
  HELIOS_TRY(Site fresh, OpenAnother());
  connection_ = std::move(fresh.connection_);
  return Status::Ok();
}

std::string Site::Address() const {
  const std::string_view host = pgclient::FindOption(options_, "host");
  return fmt::format("{} at {}:{}", database(), host.empty() ? "localhost" : host,
                     pgclient::FindOption(options_, "port"));
}

Status Site::Blame(Status status) const {
  if (!status.ok() && !status.Is(ErrorCode::kQueryCanceled)) {
    status.mutable_info().message.insert(0, fmt::format("at the {}: ", role_));
  }
  return status;
}

Status Site::Run(const std::string& sql) { return Query(sql).status(); }

Result<pgclient::Rows> Site::Query(const std::string& sql) {
  Result<pgclient::Rows> rows = connection_->Query(sql);
  if (!rows.ok()) return Blame(rows.status());
  return rows;
}

Result<std::string> Site::Value(const std::string& sql) {
  HELIOS_TRY(const pgclient::Rows rows, Query(sql));
  return std::string(rows.Text(0, 0));
}

Result<int64_t> Site::Number(const std::string& sql) {
  HELIOS_TRY(const std::string text, Value(sql));
  return NumberOf(text);
}

Result<std::vector<std::string>> Site::Column(const std::string& sql) {
  HELIOS_TRY(const pgclient::Rows rows, Query(sql));
  std::vector<std::string> cells(rows.row_count());
  for (size_t i = 0; i < cells.size(); ++i) cells[i] = rows.Text(i, 0);
  return cells;
}

Result<bool> Site::Finds(const std::string& sql) {
  HELIOS_TRY(const pgclient::Rows rows, Query(sql));
  return rows.row_count() > 0;
}

Result<std::string> Site::ExportSnapshot() {
  return Value("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; SELECT pg_export_snapshot()");
}

Status Site::ImportSnapshot(const std::string& name) {
  return Run("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; SET TRANSACTION SNAPSHOT " +
             pgclient::QuoteText(name));
}

}  // namespace helios::importer
