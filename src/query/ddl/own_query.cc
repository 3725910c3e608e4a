#include "query/ddl/own_query.h"

#include "query/session/access/schema_usage.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/parser/parser.h"
#include "query/sql/planner.h"

namespace helios::compute {

Result<Chunk> RunOwnQuery(QueryRunner& runner, const std::string& text, Oid reader) {
  HELIOS_TRY(std::vector<sql::RawStatement> statements, sql::Parse(text));
  HELIOS_CHECK(statements.size() == 1);
  return RunOwnQuery(runner, *statements[0].statement, reader);
}

Result<Chunk> RunOwnQuery(QueryRunner& runner, const sql::ast::Statement& query, Oid reader) {
  sql::PlannerContext context = runner.catalog().MakePlannerContext();
  context.role = reader;
  context.variables = &sql::NamesOfStoredText();
  HELIOS_TRY(const QueryRunner::PlanPtr plan, runner.MakePlan(query, context));
  HELIOS_TRY(CheckCalls(runner.catalog(), plan->privileges));
  HELIOS_TRY(const std::unique_ptr<RowSource> rows, runner.Start(plan, {}));
  Chunk first;
  HELIOS_TRY(rows->Next(&first));
  if (first.row_count() == 0) return first;
  // They are to outlive the query.
  const std::shared_ptr<KeptRows> kept = runner.MakeKeptRows(rows->memory());
  HELIOS_TRY(kept->rows().Append(first));
  exec::ChunkBuffer::Cursor start;
  HELIOS_TRY(kept->rows().Read(&start, &first));
  return first;
}

}  // namespace helios::compute
