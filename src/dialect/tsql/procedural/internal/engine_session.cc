#include "dialect/tsql/procedural/internal/engine_session.h"

#include "dialect/common/parser/queries.h"
#include "query/sql/ast/utility.h"
#include "query/sql/parser/parser.h"

namespace helios::tsql {

Status EngineSession::Run(const compute::PreparedPtr& prepared, Row parameters, RowSink& sink,
                          const Bound& bound) {
  compute::PortalPtr portal;
  Status status = session().Bind(prepared, std::move(parameters), &portal);
  if (status.ok()) {
    if (bound) bound(session().DescribePortal(*portal));
    const Result<compute::ExecuteOutcome> outcome =
        session().Execute(*portal, sink.row_limit(), sink);
    if (!outcome.ok()) status = outcome.status();
  }
  portal = nullptr;
  Status ended = EndStatement();
  return status.ok() ? std::move(ended) : std::move(status);
}

Status EngineSession::Run(ast::StatementPtr statement, std::string_view text, RowSink& sink) {
  HELIOS_TRY(const compute::PreparedPtr prepared,
             session().Prepare(std::move(statement), std::string(text), {}));
  return Run(prepared, {}, sink);
}

Status EngineSession::EndStatement() {
  RowSink nothing;
  return session().EndMessage(nothing);
}

Status EngineSession::Execute(std::string_view statement) {
  RowSink nothing;
  return session().ExecuteSimple(statement, nothing);
}

Status EngineSession::ExecuteAll(const std::string& statements, std::string_view text) {
  HELIOS_TRY(std::vector<sql::RawStatement> parts, sql::Parse(statements));
  RowSink nothing;
  if (parts.empty()) return Status::Ok();
  if (auto* const routine = ast::TryAs<ast::CreateFunctionStatement>(parts[0].statement.get())) {
    routine->may_change_signature = routine->or_replace;
  }
  if (parts.size() == 1) return Run(std::move(parts[0].statement), text, nothing);
  auto series = std::make_unique<ast::SeriesStatement>();
  for (sql::RawStatement& part : parts) series->parts.push_back(std::move(part.statement));
  return Run(std::move(series), text, nothing);
}

Result<std::vector<Row>> EngineSession::Query(const std::string& query) {
  constexpr size_t kKeptQueriesMax = 32;
  if (!queries_.contains(query)) {
    HELIOS_TRY(std::vector<sql::RawStatement> parts, sql::Parse(query));
    HELIOS_CHECK(parts.size() == 1);
    std::unique_ptr<ast::SelectStatement> outer =
        sql::dialect::SelectFrom(std::unique_ptr<ast::SelectStatement>(
            &ast::As<ast::SelectStatement>(*parts[0].statement.release())));
    ast::As<ast::FromSubquery>(*outer->from[0]).of_server = true;
    HELIOS_TRY(compute::PreparedPtr prepared, session().Prepare(std::move(outer), query, {}));
    if (queries_.size() >= kKeptQueriesMax) queries_.clear();
    queries_.emplace(query, std::move(prepared));
  }
  std::vector<Row> rows;
  RowSink sink(Collect(&rows));
  HELIOS_TRY(Run(queries_.at(query), {}, sink));
  return rows;
}

}  // namespace helios::tsql
