// Several statements that a client has sent as one.

#include "query/engine/session_impl.h"
#include "query/engine/statements/handlers.h"
#include "query/engine/statements/statement_facts.h"
#include "query/session/notices.h"
#include "query/sql/ast/util.h"
#include "query/sql/psm.h"

namespace helios::compute {

namespace {

Status CommitOpen(SessionImpl& session) {
  if (session.block().status() != TransactionStatus::kInTransaction) return Status::Ok();
  return session.block().End(/*commit=*/true, /*chain=*/false);
}

// The rows outlive the part's plan and its transaction.
Status TakeRows(Portal& portal, UtilityResult* result) {
  std::vector<Chunk> chunks;
  do {
    HELIOS_TRY(portal.rows->Next(&chunks.emplace_back()));
  } while (chunks.back().row_count() > 0);
  chunks.pop_back();
  result->fields = portal.fields;
  result->rows = std::make_unique<ChunkListSource>(std::move(chunks));
  return Status::Ok();
}

// Whether the error is what IF EXISTS passes over, of a statement that has no such words itself.
bool LacksItsObject(const ast::Statement& part, const Status& error) {
  using enum ErrorCode;
  const bool lacks_container = error.Is(kInvalidSchemaName) || error.Is(kInvalidCatalogName);
  if (part.kind == ast::StatementKind::kComment) {
    return lacks_container || error.Is(kUndefinedTable) || error.Is(kUndefinedColumn) ||
           error.Is(kUndefinedObject) || error.Is(kUndefinedFunction);
  }
  return lacks_container &&
         (part.kind == ast::StatementKind::kAlterOwner || part.kind == ast::StatementKind::kRename);
}

}  // namespace

Status RunSeries(SessionImpl& session, const ast::SeriesStatement& statement, const Portal& whole,
                 ResultSink& sink, UtilityResult* result) {
  if (statement.commits) {
    HELIOS_TRY(CommitOpen(session));
    session.block().EnsureTransaction();
    HELIOS_TRY(session.catalog().Rebase());
  }
  const uint64_t deferred_mark = session.deferred_definitions().Mark();
  for (size_t i = 0; i < statement.parts.size(); ++i) {
    const std::shared_ptr<const catalog::Snapshot> before = session.catalog().Current();
    const ast::StatementPtr& part = statement.parts[i];
    Portal portal;
    portal.prepared = std::make_shared<PreparedStatement>();
    portal.prepared->statement = ast::Clone(*part);
    portal.prepared->rules = &session.state().rules();
    // The rows of CREATE TABLE AS may come by an INSERT behind it.
    const bool has_query = statement.MainPart().kind == ast::StatementKind::kCreateTableAs &&
                           (i == statement.main || part->kind == ast::StatementKind::kInsert);
    if (i == statement.main || has_query) {
      portal.parameters = whole.parameters;
      portal.prepared->declared_types = whole.prepared->description.parameter_types;
    }
    if (has_query && whole.prepared->variables != nullptr) {
      portal.prepared->variables = whole.prepared->variables;
      portal.prepared->declared_types = whole.prepared->declared_types;
    }
    Status status = session.StartPortal(portal, sink);
    const bool is_duplicate =
        status.Is(ErrorCode::kDuplicateFunction) || status.Is(ErrorCode::kDuplicateObject) ||
        status.Is(ErrorCode::kDuplicateTable) || status.Is(ErrorCode::kDuplicateDatabase);
    if (is_duplicate && statement.skips_duplicate) {
      Notice notice = SkipNotice("42710", status);
      if (sql::psm::SignaledNumber(status.info()) != 0) notice.info.detail = status.info().detail;
      session.state().SendNotice(std::move(notice));
      break;
    }
    if (statement.may_end_early && i == statement.main && LacksItsObject(*part, status)) break;
    if (!status.ok()) session.deferred_definitions().RollbackTo(deferred_mark);
    HELIOS_TRY(std::move(status));
    const StatementFacts facts = FactsOf(*part, portal, 0);
    if (i != statement.main) continue;
    result->facts = facts;
    if (portal.rows != nullptr && portal.fields.has_value()) HELIOS_TRY(TakeRows(portal, result));
    if (statement.may_end_early && session.catalog().Current() == before) break;
  }
  return statement.commits ? CommitOpen(session) : Status::Ok();
}

}  // namespace helios::compute
