#include "protocol/gateway/query_run.h"

#include "common/types/io.h"
#include "protocol/gateway/held_session.h"
#include "protocol/gateway/internal/result_writer.h"
#include "query/sql/ast/util.h"
#include "query/sql/dialect.h"
#include "query/sql/parser/parser.h"

namespace helios::protocol::gateway {
namespace {

// Of each parameter, the first type that a list gives for a value.
std::vector<Oid> DeclaredTypes(std::span<const Parameters> lists) {
  std::vector<Oid> types(lists.front().size(), kInvalidOid);
  for (const Parameters& list : lists) {
    for (size_t index = 0; index < std::min(list.size(), types.size()); ++index) {
      const bool is_open = types[index] == kInvalidOid && list[index].type != type_oid::kUnknown;
      if (is_open) types[index] = list[index].type;
    }
  }
  return types;
}

Result<Value> ValueOf(Oid type, const std::optional<std::string>& text, const TextFormat& format) {
  if (text.has_value()) return ParseTextValue({type}, *text, format);
  Value null = Value::Null({type});
  null.SetPhysical(PhysicalTypeOf(type, format.lookup));
  return null;
}

Result<std::vector<Value>> ValuesOf(compute::Session& session, std::span<const Oid> types,
                                    const Parameters& list) {
  if (list.size() != types.size()) {
    return Error(ErrorCode::kInvalidBindArgument)
        .Message("the statement has {} parameters, and {} are given", types.size(), list.size());
  }
  std::vector<Value> values;
  for (size_t index = 0; index < list.size(); ++index) {
    HELIOS_TRY(Value value, ValueOf(types[index], list[index].text, session.ParameterFormat()));
    values.push_back(std::move(value));
  }
  return values;
}

Result<compute::PreparedPtr> PrepareEither(compute::Session& session, std::string_view text,
                                           const sql::ast::Statement* tree,
                                           std::span<const Oid> types) {
  if (tree == nullptr) return session.Prepare(text, types);
  return session.Prepare(sql::ast::Clone(*tree), std::string(text), types);
}

}  // namespace

compute::Session& QueryRun::session() { return *held_.session_; }

const std::string& QueryRun::database() const { return held_.database_; }

void QueryRun::Keep(ResultPtr result) { query_.results_.push_back(std::move(result)); }

Status QueryRun::ExecuteEach(std::string_view sql, const sql::ast::Statement* tree,
                             std::span<const Parameters> lists, compute::ResultSink& sink) {
  compute::Session& session = *held_.session_;
  HELIOS_TRY(const compute::PreparedPtr prepared,
             PrepareEither(session, sql, tree, DeclaredTypes(lists)));
  compute::PortalPtr portal;
  for (const Parameters& list : lists) {
    Result<std::vector<Value>> values =
        ValuesOf(session, prepared->description.parameter_types, list);
    const Status may_run = values.ok() ? query_.cancellation() : values.status();
    if (!may_run.ok()) {
      session.AbortStatement();
      return may_run;
    }
    HELIOS_TRY(session.Bind(prepared, std::move(values).value(), &portal));
    const auto* fields = session.DescribePortal(*portal);
    if (fields != nullptr && &list == &lists.front()) HELIOS_TRY(sink.OnFields(*fields));
    HELIOS_TRY(session.Execute(*portal, 0, sink));
  }
  return Status::Ok();
}

Status QueryRun::ExecuteAll(std::string_view sql, const sql::ast::Statement* tree,
                            std::span<const Parameters> lists, compute::ResultSink& sink) {
  const auto run = [&] {
    const Status status = ExecuteEach(sql, tree, lists, sink);
    const Status ended = session().EndMessage(sink);
    return status.ok() ? ended : status;
  };
  return lists.size() > 1 ? AllOrNone(run) : run();
}

Status QueryRun::AllOrNone(const std::function<Status()>& work) {
  // A session may end its transaction with each statement, or undo no more than the failing one.
  const bool is_idle = session().transaction_status() == compute::TransactionStatus::kIdle;
  HELIOS_TRY(ExecutePostgreSql(is_idle ? "BEGIN" : "SAVEPOINT helios_all"));
  const Status status = work();
  if (!status.ok()) HELIOS_TRY(ExecutePostgreSql(is_idle ? "ROLLBACK" : "ROLLBACK TO helios_all"));
  if (!is_idle) HELIOS_TRY(ExecutePostgreSql("RELEASE helios_all"));
  const bool commits = held_.policy_.implicit_end != compute::SessionPolicy::ImplicitEnd::kCommit;
  return status.ok() && is_idle && commits ? ExecutePostgreSql("COMMIT").status() : status;
}

Result<ResultPtr> QueryRun::ExecutePostgreSql(std::string_view postgresql) {
  HELIOS_TRY(std::vector<sql::RawStatement> parsed, sql::ParseServerSql(postgresql));
  HELIOS_CHECK(parsed.size() == 1);
  return ExecuteOwn(std::move(parsed[0].statement), postgresql);
}

Result<ResultPtr> QueryRun::ExecuteOwn(sql::ast::StatementPtr statement, std::string_view text,
                                       CopySource copy_source) {
  ResultWriter writer(session(), query_, held_.services_.queries, std::move(copy_source));
  statement->is_of_server = true;
  HELIOS_TRY(session().ExecuteTree(std::move(statement), std::string(text), writer));
  return writer.Finish();
}

Status QueryRun::ExecuteInto(std::string_view sql, std::span<const Parameters> lists,
                             compute::ResultSink& sink) {
  HELIOS_TRY(query_.cancellation());
  return lists.empty() ? session().ExecuteSimple(sql, sink) : ExecuteAll(sql, nullptr, lists, sink);
}

Result<ResultPtr> QueryRun::Execute(std::string_view sql, std::span<const Parameters> lists,
                                    const sql::ast::Statement* tree) {
  ResultWriter writer(session(), query_, held_.services_.queries);
  if (lists.size() == 1 && lists.front().empty()) lists = {};
  const Parameters none;
  HELIOS_TRY(tree == nullptr
                 ? ExecuteInto(sql, lists, writer)
                 : ExecuteAll(sql, tree, lists.empty() ? std::span(&none, 1) : lists, writer));
  return writer.Finish();
}

Result<ResultPtr> QueryRun::Describe(std::string_view sql, std::vector<Oid>* parameter_types,
                                     const sql::ast::Statement* tree) {
  HELIOS_TRY(query_.cancellation());
  ResultWriter writer(session(), query_, held_.services_.queries);
  const Result<compute::PreparedPtr> prepared = PrepareEither(session(), sql, tree, {});
  Status status = prepared.status();
  if (prepared.ok()) {
    const compute::StatementDescription& description = (*prepared)->description;
    if (parameter_types != nullptr) *parameter_types = description.parameter_types;
    if (description.fields.has_value()) status = writer.OnFields(*description.fields);
  }
  const Status ended = session().EndMessage(writer);
  HELIOS_TRY(status.ok() ? ended : status);
  return writer.Finish();
}

Result<ResultPtr> QueryRun::MakeResult(std::span<const std::pair<std::string, Oid>> fields,
                                       std::span<const TextRow> rows,
                                       const compute::StatementFacts& facts) {
  std::vector<compute::FieldDescription> descriptions;
  std::vector<SqlType> types;
  for (const auto& [name, type] : fields) {
    descriptions.push_back({.name = name, .type = {type}, .physical = PhysicalTypeOf(type)});
    types.push_back({type});
  }
  ResultWriter writer(session(), query_, held_.services_.queries);
  HELIOS_TRY(writer.OnFields(descriptions));
  for (size_t first = 0; first < rows.size(); first += kVectorRowsMax) {
    Chunk chunk(types);
    chunk.SetRowCount(std::min(kVectorRowsMax, rows.size() - first));
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      HELIOS_CHECK(rows[first + row].size() == types.size());
      for (size_t index = 0; index < types.size(); ++index) {
        HELIOS_TRY(const Value value, ValueOf(types[index].oid, rows[first + row][index], {}));
        value.Store(&chunk.column(index), row);
      }
    }
    HELIOS_TRY(writer.OnRows(chunk));
  }
  HELIOS_TRY(writer.OnComplete(facts));
  return writer.Finish();
}

Status QueryRun::UseDatabase(std::string database,
                             std::vector<std::pair<std::string, std::string>> settings) {
  if (session().transaction_status() != compute::TransactionStatus::kIdle) {
    return Error(ErrorCode::kActiveSqlTransaction)
        .Message("cannot change the database inside a transaction");
  }
  compute::SessionOptions options = held_.options_;
  options.database = std::move(database);
  options.policy = held_.policy_;
  options.settings.insert(options.settings.end(), settings.begin(), settings.end());
  query_.RunIn(nullptr);
  Status opened = held_.Open(options);
  query_.RunIn(held_.session_.get());
  return opened;
}

void QueryRun::SetPolicy(const compute::SessionPolicy& policy) {
  held_.policy_ = policy;
  session().SetPolicy(policy);
}

}  // namespace helios::protocol::gateway
