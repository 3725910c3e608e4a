#pragma once

#include <string>
#include <string_view>

#include "query/session/queries/portal.h"
#include "query/sql/ast/maintenance.h"

// One function for each kind of statement that is not planned, with the part of the session that it
// works on. Each takes effect in the session's transaction, or returns the error and leaves the
// transaction to be failed by the caller. The tag is the statement's own unless it is set in the
// result.
namespace helios::compute {

class Portals;
class QueryRunner;
class SessionCatalog;
class SessionImpl;

namespace ast = sql::ast;

// --- transactions, settings, prepared statements (session.cc)
Status RunTransaction(SessionImpl& session, const ast::TransactionStatement& statement,
                      UtilityResult* result);
Status RunSet(SessionImpl& session, const ast::SetStatement& statement, UtilityResult* result);
Status RunShow(SessionImpl& session, const ast::ShowStatement& statement, UtilityResult* result);
Status RunPrepare(SessionImpl& session, const ast::PrepareStatement& statement,
                  const std::string& text);
Status RunDeallocate(SessionImpl& session, const ast::DeallocateStatement& statement,
                     UtilityResult* result);
Status RunDiscard(SessionImpl& session, const ast::DiscardStatement& statement,
                  UtilityResult* result);
Status RunListen(SessionCatalog& catalog, const ast::ListenStatement& statement);
Status RunNotify(SessionCatalog& catalog, const ast::NotifyStatement& statement);
// pg_notify too. 22023 for a bad channel or payload.
Status QueueNotify(SessionCatalog& catalog, std::string channel, std::string payload);
Status RunUnlisten(SessionCatalog& catalog, const ast::UnlistenStatement& statement);
Status RunLock(SessionImpl& session, const ast::LockStatement& statement);
Status RunSetConstraints(SessionImpl& session, const ast::SetConstraintsStatement& statement);
Status RunVacuum(SessionImpl& session, const ast::VacuumStatement& statement,
                 UtilityResult* result);

// --- queries inside other statements (query.cc)
Status RunExplain(SessionImpl& session, const ast::ExplainStatement& statement,
                  const Portal& portal, UtilityResult* result);
Status RunSeries(SessionImpl& session, const ast::SeriesStatement& statement, const Portal& whole,
                 ResultSink& sink, UtilityResult* result);
Status RunExecute(SessionImpl& session, const ast::ExecuteStatement& statement, ResultSink& sink,
                  UtilityResult* result);
Status RunCreateTableAs(SessionImpl& session, const ast::CreateTableAsStatement& statement,
                        const Portal& portal, UtilityResult* result);

Status RunSelectInto(QueryRunner& runner, const ast::SelectStatement& statement,
                     const Portal& portal, UtilityResult* result);
// The arguments of EXECUTE as values of the prepared statement's parameter types.
Result<std::vector<Value>> EvaluateArguments(QueryRunner& runner,
                                             const ast::ExecuteStatement& statement,
                                             const PreparedStatement& prepared);

// --- variables of the session (user_variables.cc)

Status RunPerform(QueryRunner& runner, const ast::PerformStatement& statement, const Portal& portal,
                  UtilityResult* result);
// EXECUTE … USING: gives the portal the variables' values, and a statement for their types.
Status BindUserVariables(SessionImpl& session, const ast::ExecuteStatement& statement,
                         Portal* portal);

// --- cursors (cursor.cc)
Status RunDeclareCursor(SessionImpl& session, const ast::DeclareCursorStatement& statement,
                        const Portal& portal);
Status RunFetch(SessionImpl& session, const ast::FetchStatement& statement, UtilityResult* result);
Status RunCloseCursor(Portals& portals, const ast::CloseCursorStatement& statement);

// --- COPY (copy/)
Status RunCopy(QueryRunner& runner, const ast::CopyStatement& statement, ResultSink& sink,
               UtilityResult* result);

// --- functions and procedures (routines/)
Status RunCall(SessionImpl& session, const ast::CallStatement& statement, const Portal& portal,
               ResultSink& sink, UtilityResult* result);
Status RunDo(SessionImpl& session, const ast::DoStatement& statement);
Status RunDerived(SessionImpl& session, const ast::DerivedStatement& statement, ResultSink& sink);
// What clients are told of a CALL before it runs. `declared`: the types of its parameters.
Result<StatementDescription> DescribeCall(SessionImpl& session, const ast::CallStatement& statement,
                                          const std::vector<Oid>& declared);

}  // namespace helios::compute
