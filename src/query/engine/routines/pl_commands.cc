// The statements of MySQL's stored programs. In a procedure each is like one of the client: it is
// undone by itself, commits with autocommit, and may answer with rows.
#include "query/engine/routines/no_client.h"
#include "query/engine/routines/pl_host.h"
#include "query/engine/routines/pl_query.h"
#include "query/engine/routines/pl_rows.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/engine/statements/statement_facts.h"
#include "query/session/queries/portal_rows.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/dialect_registry.h"

namespace helios::compute {

Status PlHost::SetUserVariable(const std::string& name, Value value) {
  return session_.state().user_variables().Set(name, std::move(value), text_format());
}

Status PlHost::RunPortal(Portal portal, const std::function<Status(pl::Rows&)>& read) {
  SessionState& state = session_.state();
  const std::shared_ptr<const sql::ast::Statement> statement = portal.prepared->statement;
  const bool has_client = client_ != nullptr && state.frames().routine()->acts_as_client;
  NoClient nobody("a stored program");
  HELIOS_TRY(session_.StartPortal(portal, has_client ? *client_ : nobody));
  if (read != nullptr) {
    StatementFacts facts = FactsOf(*statement, portal, 1);
    PlRows rows(*this, std::move(portal));
    HELIOS_TRY(read(rows));
    if (statement->kind != sql::ast::StatementKind::kCall) state.FinishFacts(&facts);
    return Status::Ok();
  }
  const bool answers = portal.fields.has_value() && !portal.prepared->drops_rows;
  if (answers && !has_client) {
    return sql::psm::Signaled("0A000", 1312,
                              "PROCEDURE can't return a result set in the given context");
  }
  if (answers) HELIOS_TRY(client_->OnFields(*portal.fields));
  HELIOS_TRY(const uint64_t count, PumpRows(session_.runner(), portal, 0, [&](const Chunk& rows) {
               return answers ? client_->OnRows(rows) : Status::Ok();
             }));
  StatementFacts facts = FactsOf(*statement, portal, count);
  state.FinishFacts(&facts);
  facts.more_follow = true;
  return answers ? client_->OnComplete(facts) : Status::Ok();
}

Status PlHost::RunCommand(pl::Query& query, std::span<const Value> values, bool is_watched,
                          const std::function<Status(pl::Rows&)>& read) {
  using sql::ast::StatementKind;
  SessionState& state = session_.state();
  TransactionBlock& block = session_.block();
  Portal portal = static_cast<PlQuery&>(query).MakePortal(values);
  const StatementKind kind = portal.prepared->statement->kind;
  const bool acts_as_client = state.frames().routine()->acts_as_client;
  const bool is_one_step = acts_as_client
                               ? kind != StatementKind::kTransaction && kind != StatementKind::kCall
                               : is_watched;
  state.effects() = {};
  Status status;
  if (is_one_step) {
    SubTransaction part(state, session_.portals());
    status = RunPortal(std::move(portal), read);
    if (!part.is_over()) status.ok() ? part.Release() : part.Undo();
  } else {
    status = RunPortal(std::move(portal), read);
  }
  if (!acts_as_client) return status;

  if (state.has_txn()) block.NoteStatement(kind);
  if (!status.ok()) {
    block.FailStatement(status);
  } else if (block.EndsWithStatement()) {
    status = block.Commit();
  }
  // Expressions between the statements need one.
  block.EnsureTransaction();
  HELIOS_TRY(session_.catalog().Rebase());
  return status;
}

}  // namespace helios::compute
