#include "cdc/subscriber/ddl_replay.h"

#include <algorithm>
#include <map>

#include "common/sys/log.h"
#include "common/types/io.h"
#include "query/ddl/replication/subscriptions.h"
#include "query/engine/events/statement_events.h"
#include "query/engine/routines/no_client.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/ast.h"
#include "query/sql/parser/parser.h"

namespace helios::subscriber {

namespace {

namespace ast = sql::ast;

// The fields of a row by their columns. One that is NULL or absent is empty.
using LoggedCommand = std::map<std::string_view, std::string>;

Status CannotReplay(std::string_view reason) {
  return Error(ErrorCode::kFeatureNotSupported).Message("cannot replay the statement: {}", reason);
}

// The publisher tells only the whole text that the statement came in.
Result<sql::RawStatement> FindLoggedStatement(LoggedCommand& command) {
  if (command["standard_conforming_strings"] != "on" && command["query"].contains('\\')) {
    return CannotReplay("standard_conforming_strings is off");
  }
  HELIOS_TRY(std::vector<sql::RawStatement> statements, sql::Parse(command["query"]));
  std::erase_if(statements, [](const sql::RawStatement& raw) {
    return !compute::FiresEventTriggers(*raw.statement);
  });
  if (const Result<int32_t> number = ParseInt32(command["number"]); number.ok()) {
    if (*number < 1 || *number > std::ssize(statements))
      return CannotReplay("its text is not known");
    statements.resize(*number);
    statements.erase(statements.begin(), statements.end() - 1);
  }
  std::erase_if(statements, [&](const sql::RawStatement& raw) {
    return compute::StatementName(*raw.statement) != command["tag"];
  });
  if (statements.size() != 1) return CannotReplay("its text is not known");
  return std::move(statements[0]);
}

// It runs inside a transaction, and rows come from the publisher alone.
Status AdaptForReplay(ast::Statement& statement) {
  using enum ast::StatementKind;
  if (statement.kind == kCreateIndex) {
    ast::As<ast::CreateIndexStatement>(statement).concurrently = false;
  } else if (statement.kind == kDrop) {
    ast::As<ast::DropStatement>(statement).concurrently = false;
  } else if (statement.kind == kAlterTable) {
    for (ast::AlterCommand& one : ast::As<ast::AlterTableStatement>(statement).commands) {
      one.concurrently = false;
    }
  } else if (statement.kind == kCreateTableAs) {
    ast::As<ast::CreateTableAsStatement>(statement).with_data = false;
  } else if (statement.kind == kSelect) {
    HELIOS_TRY(ast::As<ast::SelectStatement>(statement).limit, sql::ParseExpression("0"));
  }
  return Status::Ok();
}

// By the class of its SQLSTATE: a connection, a conflict, resources, an operator, the system.
bool MayPass(const Status& error) {
  constexpr std::string_view kClasses[] = {"08", "40", "53", "57", "58"};
  return std::ranges::count(kClasses, std::string_view(SqlState(error.code())).substr(0, 2)) > 0 ||
         error.Is(ErrorCode::kLockNotAvailable);
}

bool HasSeveralChanges(const ast::Statement& statement) {
  using enum ast::StatementKind;
  if (statement.kind == kDrop) return ast::As<ast::DropStatement>(statement).objects.size() > 1;
  if (statement.kind == kCreateSchema) {
    return !ast::As<ast::CreateSchemaStatement>(statement).elements.empty();
  }
  return statement.kind == kAlterTable &&
         ast::As<ast::AlterTableStatement>(statement).commands.size() > 1;
}

Status RunLoggedStatement(compute::SessionImpl& session, LoggedCommand& command) {
  HELIOS_TRY(sql::RawStatement raw, FindLoggedStatement(command));
  command["query"] = std::string(raw.text);
  HELIOS_TRY(AdaptForReplay(*raw.statement));
  const catalog::Role* const role = session.catalog().Current()->FindRole(command["role"]);
  if (role == nullptr) return CannotReplay("its role does not exist here");
  if (role->superuser && command["is_superuser"] != "t") {
    return CannotReplay("its role is a superuser here, but not at the publisher");
  }
  compute::SessionState& state = session.state();
  const compute::ActingAs acting(state, role->oid, compute::ActingAs::Kind::kRestricted);
  for (const char* name :
       {"search_path", "timezone", "datestyle", "intervalstyle", "check_function_bodies"}) {
    HELIOS_TRY(state.settings().Set(name, command[name], /*local=*/true, /*is_superuser=*/false));
  }
  // A new column with DEFAULT now() must get the publisher's value.
  HELIOS_TRY(state.txn().start_us, ParseInt64(command["now_us"]));
  const bool has_several = HasSeveralChanges(*raw.statement);
  HELIOS_TRY(const compute::PreparedPtr prepared,
             session.Prepare(std::move(raw.statement), command["query"], {}));
  compute::PortalPtr portal;
  HELIOS_TRY(session.Bind(prepared, {}, &portal));
  compute::NoClient sink("a subscription");
  Status outcome = session.Execute(*portal, 0, sink).status();
  if (outcome.ok() || MayPass(outcome) || !has_several) return outcome;
  // The code of "already exists" would tell the log's reader that all the changes are there.
  return CannotReplay(outcome.info().message);
}

}  // namespace

Status ReplayDdl(const Job& job, WorkerSession& local, const RelationMessage& relation,
                 RowMessage row, TableWriter& log) {
  if (row.new_row.size() != relation.columns.size() || job.subscription->is_binary) {
    return Violation("a row of the DDL log is malformed");
  }
  LoggedCommand command;
  for (size_t i = 0; i < row.new_row.size(); ++i)
    command[relation.columns[i].name] = row.new_row[i].bytes;
  if (!command["table_name"].empty()) {
    ast::RelationName table;
    table.schema = command["table_schema"];
    table.name = command["table_name"];
    return compute::SubscribeEmptyTable(local.session().catalog(), job.subscription->name, table);
  }
  HELIOS_TRY(
      local.Run("SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED; SAVEPOINT ddl"));
  Status outcome = RunLoggedStatement(local.session(), command);
  if (outcome.ok()) return local.Run("RELEASE ddl");
  if (MayPass(outcome)) return outcome;
  HELIOS_TRY(local.Run("ROLLBACK TO ddl; RELEASE ddl"));
  sys::Log(sys::LogLevel::kWarning, "a subscription could not replay a statement",
           {{"subscription", job.subscription->name},
            {"tag", command["tag"]},
            {"error", outcome.info().message}});
  command["sqlstate"] = SqlState(outcome.code());
  command["error"] = outcome.info().message;
  for (size_t i = 0; i < row.new_row.size(); ++i) {
    const std::string& text = command[relation.columns[i].name];
    if (!text.empty()) row.new_row[i] = {Field::Kind::kText, text};
  }
  return log.Apply(row).status();
}

}  // namespace helios::subscriber
