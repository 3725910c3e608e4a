#include "dialect/tsql/procedural/internal/engine_session.h"

#include "query/sql/ast/utility.h"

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

Status EngineSession::Execute(ast::StatementPtr statement, std::string_view text) {
  RowSink nothing;
  return Run(std::move(statement), text, nothing);
}

Status EngineSession::ReadCatalog(ast::Derivation::Steps read) {
  auto statement = sql::MakeDerived("SHOW", std::move(read));
  statement->only_reads = true;
  return Execute(std::move(statement), "(catalog lookup)");
}

}  // namespace helios::tsql
