#pragma once

#include "query/session/queries/portal.h"
#include "query/sql/ast/maintenance.h"

// One function for each statement that changes the schema, with the part of the session that it
// works on. Each takes effect in the session's transaction, or returns the error and leaves the
// transaction to be failed by the caller. Statements about a kind of object that has a header of
// its own are declared there.
namespace helios::compute {

class QueryRunner;
class SessionCatalog;
class SessionParts;

namespace ast = sql::ast;

// --- relations, schemas and types
Status RunCreateTable(QueryRunner& runner, const ast::CreateTableStatement& statement);
Status RunAlterTable(SessionParts& session, const ast::AlterTableStatement& statement,
                     UtilityResult* result);
Status RunCreateIndex(SessionParts& session, const ast::CreateIndexStatement& statement);
Status RunReindex(SessionParts& session, const ast::ReindexStatement& statement);
Status RunCreateSequence(SessionCatalog& catalog, const ast::CreateSequenceStatement& statement);
Status RunAlterSequence(SessionCatalog& catalog, const ast::AlterSequenceStatement& statement);
Status RunCreateView(SessionCatalog& catalog, const ast::CreateViewStatement& statement);
Status RunRefreshView(QueryRunner& runner, const ast::RefreshViewStatement& statement);
Status RunCreateSchema(SessionParts& session, const ast::CreateSchemaStatement& statement,
                       ResultSink& sink);
Status RunAlterSchema(SessionCatalog& catalog, const ast::AlterSchemaStatement& statement);
Status RunCreateType(SessionCatalog& catalog, const ast::CreateTypeStatement& statement);
// ALTER TYPE of a composite's attributes comes as an ALTER TABLE.
Status RunAlterComposite(QueryRunner& runner, const ast::AlterTableStatement& statement);
Status RunAlterEnum(SessionCatalog& catalog, const ast::AlterEnumStatement& statement);
Status RunCreateDomain(SessionCatalog& catalog, const ast::CreateDomainStatement& statement);
Status RunAlterDomain(QueryRunner& runner, const ast::AlterDomainStatement& statement);
// DROP INDEX CONCURRENTLY. False: it is no such statement, or one that RunDrop must lock for.
Result<bool> DropIndexOnline(SessionParts& session, const ast::DropStatement& statement);
Status RunDrop(SessionParts& session, const ast::DropStatement& statement, UtilityResult* result);
Status RunDrop(QueryRunner& runner, const ast::DropStatement& statement, UtilityResult* result);
Status RunRename(SessionCatalog& catalog, const ast::RenameStatement& statement,
                 UtilityResult* result);
Status RunAlterOwner(SessionCatalog& catalog, const ast::AlterOwnerStatement& statement,
                     UtilityResult* result);
Status RunAlterObjectSchema(SessionCatalog& catalog,
                            const ast::AlterObjectSchemaStatement& statement,
                            UtilityResult* result);
Status RunComment(SessionCatalog& catalog, const ast::CommentStatement& statement);
Status RunTruncate(QueryRunner& runner, const ast::TruncateStatement& statement);

// --- routines and triggers
Status RunCreateFunction(SessionParts& session, const ast::CreateFunctionStatement& statement);
Status RunCreateTrigger(SessionCatalog& catalog, const ast::CreateTriggerStatement& statement);
Status RunAlterFunction(SessionParts& session, const ast::AlterFunctionStatement& statement);
// --- roles and privileges (roles.cc, grants.cc)
Status RunCreateRole(SessionCatalog& catalog, const ast::CreateRoleStatement& statement);
Status RunAlterRole(SessionCatalog& catalog, const ast::AlterRoleStatement& statement);
Status RunAlterSetting(QueryRunner& runner, const ast::AlterSettingStatement& statement);
Status RunDropRole(SessionCatalog& catalog, const ast::DropRoleStatement& statement);
Status RunGrant(SessionCatalog& catalog, const ast::GrantStatement& statement,
                UtilityResult* result);
Status RunAlterDefaultPrivileges(SessionCatalog& catalog,
                                 const ast::AlterDefaultPrivilegesStatement& statement);
Status RunGrantRole(SessionCatalog& catalog, const ast::GrantRoleStatement& statement,
                    UtilityResult* result);
Status RunReassignOwned(SessionCatalog& catalog, const ast::ReassignOwnedStatement& statement);
Status RunDropOwned(QueryRunner& runner, const ast::DropOwnedStatement& statement);
// These two commit at once, and begin a new transaction of the session.
Status RunCreateDatabase(SessionParts& session, const ast::CreateDatabaseStatement& statement);
Status RunDropDatabase(SessionParts& session, const ast::DropDatabaseStatement& statement);
Status RunAlterSystem(QueryRunner& runner, const ast::AlterSystemStatement& statement);
Status RunCreateExtension(SessionParts& session, const ast::CreateExtensionStatement& statement,
                          ResultSink& sink);

}  // namespace helios::compute
