#include "protocol/databricks/internal/warehouse.h"

#include <fmt/format.h>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/databricks/databricks.h"
#include "dialect/databricks/parser/own_statements.h"

namespace helios::protocol::databricks {
namespace {

namespace grammar = sql::dialect::databricks;
using gateway::QueryRun;
using gateway::ResultPtr;

compute::SessionPolicy PolicyOf(bool autocommits) {
  using End = compute::SessionPolicy::ImplicitEnd;
  return {.implicit_end = autocommits ? End::kStatement : End::kCommit,
          .takes_several_statements = false,
          .results_may_change = true};
}

constexpr const char* kIsolation = "default_transaction_isolation";
const char* IsolationOf(bool autocommits) {
  return autocommits ? "read committed" : "repeatable read";
}

// Arrow's readers know the names of the tz database, and no rules of POSIX.
std::string ArrowZoneOf(const compute::Session& session) {
  std::string zone = session.GetSetting("TimeZone");
  return zone.contains('/') && !zone.contains(',') ? zone : NativeTypes().zone;
}

Result<ResultPtr> UseSchema(QueryRun& run, std::string_view schema) {
  return run.Execute("USE SCHEMA", {}, sql::dialect::databricks::MakeUseSchema(schema).get());
}

// Names match in any case, and catalogs that Databricks' dialect makes are in lower case.
template <typename Open>
auto InCatalog(const std::string& name, const Open& open) {
  auto opened = open(name);
  if (opened.status().Is(ErrorCode::kInvalidCatalogName) && AsciiLower(name) != name) {
    return open(AsciiLower(name));
  }
  return opened;
}

Result<ResultPtr> UseCatalog(QueryRun& run, SessionNote& note, const std::string& catalog,
                             std::string_view schema) {
  if (!EqualsIgnoringCase(catalog, run.database())) {
    const std::vector<std::pair<std::string, std::string>> kept = {
        {"TimeZone", run.session().GetSetting("TimeZone")},
        {kIsolation, run.session().GetSetting(kIsolation)}};
    HELIOS_TRY(InCatalog(catalog, [&](const std::string& name) -> Result<bool> {
      HELIOS_TRY(run.UseDatabase(name, kept));
      return true;
    }));
    const std::lock_guard lock(note.mutex);
    note.catalog = run.database();
  }
  return UseSchema(run, schema);
}

Result<ResultPtr> SetAutocommit(QueryRun& run, SessionNote& note, std::optional<bool> wanted) {
  const std::lock_guard lock(note.mutex);
  if (wanted.has_value() && *wanted != note.autocommits) {
    if (run.session().transaction_status() != compute::TransactionStatus::kIdle) {
      return Error(ErrorCode::kActiveSqlTransaction)
          .Message("cannot change AUTOCOMMIT inside a transaction");
    }
    // Databricks' transactions read one snapshot. A single statement waits for rows instead of
    // failing. The setting is made while each statement commits, so that it opens no transaction.
    run.SetPolicy(PolicyOf(true));
    const Status isolated =
        run.ExecutePostgreSql(fmt::format("SET {} = '{}'", kIsolation, IsolationOf(*wanted)))
            .status();
    if (isolated.ok()) note.autocommits = *wanted;
    run.SetPolicy(PolicyOf(note.autocommits));
    HELIOS_TRY(isolated);
  }
  const std::pair<std::string, Oid> fields[] = {{"value", type_oid::kText}};
  const QueryRun::TextRow rows[] = {{note.autocommits ? "true" : "false"}};
  return run.MakeResult(fields, rows);
}

// The statements that change what a session cannot change by itself. None: it is another one.
std::optional<Result<ResultPtr>> RunOwnStatement(QueryRun& run, SessionNote& note,
                                                 std::string_view sql) {
  const grammar::OwnStatement own = grammar::ReadOwnStatement(sql);
  if (const auto* const use = std::get_if<grammar::UseCatalog>(&own)) {
    return UseCatalog(run, note, use->catalog, use->schema);
  }
  if (const auto* const set = std::get_if<grammar::SetAutocommit>(&own)) {
    return SetAutocommit(run, note, set->is_on);
  }
  return std::nullopt;
}

Result<ResultPtr> RunStatement(QueryRun& run, SessionNote& note, const StatementRequest& request) {
  if (auto own = RunOwnStatement(run, note, request.sql)) return std::move(*own);
  HELIOS_TRY(const gateway::Parameters parameters, BindParameters(request.sql, request.parameters));
  HELIOS_TRY(const ResultPtr result, run.Execute(request.sql, {&parameters, 1}));
  const compute::StatementFacts& facts = result->facts();
  using Kind = sql::ast::StatementKind;
  const bool is_write = facts.kind == Kind::kInsert || facts.kind == Kind::kUpdate ||
                        facts.kind == Kind::kDelete || facts.kind == Kind::kMerge;
  if (!result->columns().empty() || !is_write || !facts.affected_rows.has_value()) return result;
  std::vector<std::pair<std::string, Oid>> fields = {{"num_affected_rows", type_oid::kInt8}};
  if (facts.kind == Kind::kInsert) {
    fields.emplace_back("num_inserted_rows", type_oid::kInt8);
  }
  const QueryRun::TextRow counts(fields.size(), std::to_string(*facts.affected_rows));
  return run.MakeResult(fields, {&counts, 1}, facts);
}

// Those that drivers send about the wire, or as labels.
bool IsForDriver(std::string_view setting) {
  return setting.starts_with("spark.thriftserver.") ||
         setting.starts_with("spark.sql.thriftserver.") ||
         EqualsIgnoringCase(setting, "query_tags");
}

}  // namespace

Status RunNow(gateway::Gateway& gateway, gateway::HeldSession& session, gateway::Work work) {
  HELIOS_TRY(const gateway::QueryPtr query, session.Start(std::move(work), {}));
  while (!query->Wait(sys::kMicrosPerSecond)) {
  }
  gateway.queries().Forget(*query);
  return query->status();
}

Result<gateway::SessionPtr> OpenSession(const Caller& caller, const SessionRequest& request) {
  compute::SessionOptions options = gateway::SessionOptionsOf(caller.request);
  options.dialect = &sql::Databricks();
  options.policy = PolicyOf(true);
  options.settings = {{"TimeZone", "UTC"}, {"application_name", "databricks"}};
  // It holds where USE SCHEMA fails: tools name the schema that they are about to make.
  if (!request.schema.empty()) {
    options.settings.emplace_back("search_path", QuoteIdentifier(AsciiLower(request.schema)));
  }
  const auto note = std::make_shared<SessionNote>();
  const auto open = [&](const std::string& catalog) {
    options.database = note->catalog = catalog;
    return caller.gateway.OpenSession(caller.identity, options, note);
  };
  HELIOS_TRY(gateway::SessionPtr session,
             InCatalog(request.catalog.empty() ? "helios" : request.catalog, open));
  const Status prepared = RunNow(caller.gateway, *session, [&](QueryRun& run) -> Status {
    if (!request.schema.empty()) {
      const Status used = UseSchema(run, request.schema).status();
      if (!used.Is(ErrorCode::kInvalidSchemaName)) HELIOS_TRY(used);
    }
    for (const auto& [name, value] : request.settings) {
      if (IsForDriver(name)) continue;
      HELIOS_TRY(RunStatement(run, *note, {.sql = fmt::format("SET {} = {}", name, value)}));
    }
    return Status::Ok();
  });
  if (prepared.ok()) return session;
  session->Close(prepared);
  return prepared;
}

Result<gateway::SessionPtr> FindSession(const Caller& caller, std::string_view key) {
  HELIOS_TRY(gateway::SessionPtr session, caller.gateway.FindSession(key));
  if (session->note<SessionNote>() == nullptr || session->identity().role != caller.identity.role) {
    return Error(ErrorCode::kConnectionFailure).Message("the session is another one's");
  }
  return session;
}

void CloseSession(gateway::HeldSession& session) {
  session.CloseWhenIdle(Error(ErrorCode::kConnectionFailure).Message("the session is closed"));
}

gateway::QueryPtr FindOperation(const Caller& caller, std::string_view id) {
  gateway::QueryPtr query = caller.gateway.queries().Find(id, caller.identity.role);
  return query != nullptr && query->note<Operation>() != nullptr ? query : nullptr;
}

Result<gateway::QueryPtr> StartStatement(gateway::HeldSession& session, StatementRequest request) {
  gateway::HeldSession::QueryOptions options{.timeout_us = request.timeout_us,
                                             .note = request.operation,
                                             .text_bytes = request.sql.size()};
  // The session outlives its work.
  auto work = [note = session.note<SessionNote>(),
               request = std::move(request)](QueryRun& run) -> Status {
    HELIOS_TRY(ResultPtr result, RunStatement(run, *note, request));
    request.operation->native.zone = ArrowZoneOf(run.session());
    run.Keep(std::move(result));
    return Status::Ok();
  };
  return session.Start(std::move(work), std::move(options));
}

}  // namespace helios::protocol::databricks
