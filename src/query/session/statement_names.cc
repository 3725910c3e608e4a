#include "query/session/statement_names.h"

#include "query/session/object_types.h"
#include "query/sql/ast/ast.h"
#include "query/sql/ast/cast.h"
#include "query/sql/ast/collation.h"
#include "query/sql/ast/event_trigger.h"
#include "query/sql/ast/foreign_data.h"
#include "query/sql/ast/publication.h"
#include "query/sql/ast/statistics.h"
#include "query/sql/ast/subscription.h"
#include "query/sql/ast/text_search.h"

namespace helios::compute {

namespace ast = sql::ast;
using ast::StatementKind;

bool IsPlannable(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kSelect:
    case StatementKind::kInsert:
    case StatementKind::kUpdate:
    case StatementKind::kDelete:
    case StatementKind::kMerge:
      return ast::TryAs<ast::SelectStatement>(&statement) == nullptr ||
             ast::As<ast::SelectStatement>(statement).into == nullptr;
    default:
      return false;
  }
}

namespace {

std::string_view TransactionName(const ast::TransactionStatement& statement) {
  switch (statement.transaction) {
    case ast::TransactionKind::kBegin:
      return "BEGIN";
    case ast::TransactionKind::kStart:
      return "START TRANSACTION";
    case ast::TransactionKind::kCommit:
      return "COMMIT";
    case ast::TransactionKind::kRollback:
    case ast::TransactionKind::kRollbackTo:
      return "ROLLBACK";
    case ast::TransactionKind::kSavepoint:
      return "SAVEPOINT";
    case ast::TransactionKind::kRelease:
      return "RELEASE";
    case ast::TransactionKind::kPrepare:
      return "PREPARE TRANSACTION";
    case ast::TransactionKind::kCommitPrepared:
      return "COMMIT PREPARED";
    case ast::TransactionKind::kRollbackPrepared:
      return "ROLLBACK PREPARED";
  }
  return "";
}

// NOLINTNEXTLINE(readability-function-size): a list of the tags that the kind alone decides.
std::string_view FixedName(StatementKind kind) {
  switch (kind) {
    case StatementKind::kSelect:
      return "SELECT";
    case StatementKind::kInsert:
      return "INSERT";
    case StatementKind::kUpdate:
      return "UPDATE";
    case StatementKind::kDelete:
      return "DELETE";
    case StatementKind::kMerge:
      return "MERGE";
    case StatementKind::kCopy:
      return "COPY";
    case StatementKind::kCreateIndex:
      return "CREATE INDEX";
    case StatementKind::kCreateSequence:
      return "CREATE SEQUENCE";
    case StatementKind::kAlterSequence:
      return "ALTER SEQUENCE";
    case StatementKind::kCreateView:
      return "CREATE VIEW";
    case StatementKind::kRefreshView:
      return "REFRESH MATERIALIZED VIEW";
    case StatementKind::kCreateSchema:
      return "CREATE SCHEMA";
    case StatementKind::kCreateType:
      return "CREATE TYPE";
    case StatementKind::kAlterEnum:
      return "ALTER TYPE";
    case StatementKind::kCreateDomain:
      return "CREATE DOMAIN";
    case StatementKind::kAlterDomain:
      return "ALTER DOMAIN";
    case StatementKind::kAlterFunction:
      return "ALTER FUNCTION";
    case StatementKind::kCreateTrigger:
      return "CREATE TRIGGER";
    case StatementKind::kCreateCast:
      return "CREATE CAST";
    case StatementKind::kCreateOperator:
      return "CREATE OPERATOR";
    case StatementKind::kCreateAggregate:
      return "CREATE AGGREGATE";
    case StatementKind::kCreateExtension:
      return "CREATE EXTENSION";
    case StatementKind::kImportForeignSchema:
      return "IMPORT FOREIGN SCHEMA";
    case StatementKind::kCreateDatabase:
      return "CREATE DATABASE";
    case StatementKind::kAlterDatabase:
      return "ALTER DATABASE";
    case StatementKind::kDropDatabase:
      return "DROP DATABASE";
    case StatementKind::kCreateRole:
      return "CREATE ROLE";
    case StatementKind::kAlterRole:
      return "ALTER ROLE";
    case StatementKind::kDropRole:
      return "DROP ROLE";
    case StatementKind::kAlterDefaultPrivileges:
      return "ALTER DEFAULT PRIVILEGES";
    case StatementKind::kComment:
      return "COMMENT";
    case StatementKind::kTruncate:
      return "TRUNCATE TABLE";
    case StatementKind::kPerform:
      return "PERFORM";
    case StatementKind::kShow:
      return "SHOW";
    case StatementKind::kPrepare:
      return "PREPARE";
    case StatementKind::kExecute:
      return "EXECUTE";
    case StatementKind::kDeclareCursor:
      return "DECLARE CURSOR";
    case StatementKind::kListen:
      return "LISTEN";
    case StatementKind::kNotify:
      return "NOTIFY";
    case StatementKind::kUnlisten:
      return "UNLISTEN";
    case StatementKind::kExplain:
      return "EXPLAIN";
    case StatementKind::kReindex:
      return "REINDEX";
    case StatementKind::kCluster:
      return "CLUSTER";
    case StatementKind::kCheckpoint:
      return "CHECKPOINT";
    case StatementKind::kLock:
      return "LOCK TABLE";
    case StatementKind::kDo:
      return "DO";
    case StatementKind::kCall:
      return "CALL";
    case StatementKind::kSetConstraints:
      return "SET CONSTRAINTS";
    case StatementKind::kLoad:
      return "LOAD";
    case StatementKind::kReassignOwned:
      return "REASSIGN OWNED";
    case StatementKind::kDropOwned:
      return "DROP OWNED";
    case StatementKind::kAlterSystem:
      return "ALTER SYSTEM";
    default:
      return "";
  }
}

std::string_view ForeignName(const ast::Statement& statement) {
  if (const auto* const create = ast::TryAs<ast::CreateTableStatement>(&statement)) {
    return create->server.empty() ? "CREATE TABLE" : "CREATE FOREIGN TABLE";
  }
  // In the order of ForeignAction.
  constexpr std::string_view kNames[] = {"CREATE FOREIGN DATA WRAPPER",
                                         "ALTER FOREIGN DATA WRAPPER",
                                         "CREATE SERVER",
                                         "ALTER SERVER",
                                         "CREATE USER MAPPING",
                                         "ALTER USER MAPPING",
                                         "DROP USER MAPPING"};
  return kNames[static_cast<size_t>(ast::As<ast::ForeignDataStatement>(statement).action)];
}

std::string_view SubscriptionName(ast::SubscriptionAction action) {
  if (action == ast::SubscriptionAction::kCreate) return "CREATE SUBSCRIPTION";
  return action == ast::SubscriptionAction::kDrop ? "DROP SUBSCRIPTION" : "ALTER SUBSCRIPTION";
}

std::string_view DiscardName(ast::DiscardTarget target) {
  switch (target) {
    case ast::DiscardTarget::kAll:
      return "DISCARD ALL";
    case ast::DiscardTarget::kPlans:
      return "DISCARD PLANS";
    case ast::DiscardTarget::kSequences:
      return "DISCARD SEQUENCES";
    case ast::DiscardTarget::kTemporary:
      return "DISCARD TEMP";
  }
  return "DISCARD";
}

std::string_view TextSearchName(const ast::TextSearchStatement& statement) {
  if (statement.action != ast::TextSearchAction::kCreate) return AlterNameOf(statement.object_type);
  return statement.object_type == ast::ObjectType::kTextSearchDictionary
             ? "CREATE TEXT SEARCH DICTIONARY"
             : "CREATE TEXT SEARCH CONFIGURATION";
}

}  // namespace

std::string_view StatementName(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kPublication:
      return ast::As<ast::PublicationStatement>(statement).action == ast::PublicationAction::kCreate
                 ? "CREATE PUBLICATION"
                 : "ALTER PUBLICATION";
    case StatementKind::kSubscription:
      return SubscriptionName(ast::As<ast::SubscriptionStatement>(statement).action);
    case StatementKind::kCreateRule:
      return "CREATE RULE";
    case StatementKind::kAlterExtension:
      return "ALTER EXTENSION";
    case StatementKind::kTextSearch:
      return TextSearchName(ast::As<ast::TextSearchStatement>(statement));
    case StatementKind::kCreateStatistics:
      return "CREATE STATISTICS";
    case StatementKind::kAlterStatistics:
      return "ALTER STATISTICS";
    case StatementKind::kSelect:
      if (!IsPlannable(statement)) return "SELECT INTO";
      return "SELECT";
    case StatementKind::kTransaction:
      return TransactionName(ast::As<ast::TransactionStatement>(statement));
    case StatementKind::kAlterSchema:
      return "ALTER SCHEMA";
    case StatementKind::kDerived:
      return ast::As<ast::DerivedStatement>(statement).name;
    case StatementKind::kSeries:
      return StatementName(ast::As<ast::SeriesStatement>(statement).MainPart());
    case StatementKind::kSet: {
      const auto& set = ast::As<ast::SetStatement>(statement);
      const bool reset = set.set == ast::SetKind::kReset || set.set == ast::SetKind::kResetAll;
      return reset ? "RESET" : "SET";
    }
    case StatementKind::kCreateTable:
    case StatementKind::kForeignData:
      return ForeignName(statement);
    case StatementKind::kCreateTableAs:
      return ast::As<ast::CreateTableAsStatement>(statement).materialized_view
                 ? "CREATE MATERIALIZED VIEW"
                 : "CREATE TABLE AS";
    case StatementKind::kAlterTable:
      return AlterNameOf(ast::As<ast::AlterTableStatement>(statement).object_type);
    case StatementKind::kAlterFunction:
      return AlterNameOf(ast::As<ast::AlterFunctionStatement>(statement).object_type);
    case StatementKind::kDrop:
      return DropNameOf(ast::As<ast::DropStatement>(statement).object_type);
    case StatementKind::kRename: {
      const auto& rename = ast::As<ast::RenameStatement>(statement);
      const bool part = rename.object_type == ast::ObjectType::kColumn &&
                        rename.relation_type != ast::ObjectType::kNone;
      return AlterNameOf(part ? rename.relation_type : rename.object_type);
    }
    case StatementKind::kAlterOwner:
      return AlterNameOf(ast::As<ast::AlterOwnerStatement>(statement).object_type);
    case StatementKind::kAlterObjectSchema:
      return AlterNameOf(ast::As<ast::AlterObjectSchemaStatement>(statement).object_type);
    case StatementKind::kCreateFunction:
      return ast::As<ast::CreateFunctionStatement>(statement).procedure ? "CREATE PROCEDURE"
                                                                        : "CREATE FUNCTION";
    case StatementKind::kAlterSetting:
      return ast::As<ast::AlterSettingStatement>(statement).role != nullptr ||
                     ast::As<ast::AlterSettingStatement>(statement).database.empty()
                 ? "ALTER ROLE"
                 : "ALTER DATABASE";
    case StatementKind::kCreatePolicy:
      return ast::As<ast::CreatePolicyStatement>(statement).alter ? "ALTER POLICY"
                                                                  : "CREATE POLICY";
    case StatementKind::kCreateCollation:
      return ast::As<ast::CreateCollationStatement>(statement).refresh_version ? "ALTER COLLATION"
                                                                               : "CREATE COLLATION";
    case StatementKind::kCreateEventTrigger:
      return ast::As<ast::CreateEventTriggerStatement>(statement).enabled != 0
                 ? "ALTER EVENT TRIGGER"
                 : "CREATE EVENT TRIGGER";
    case StatementKind::kGrant:
      return ast::As<ast::GrantStatement>(statement).grant ? "GRANT" : "REVOKE";
    case StatementKind::kGrantRole:
      return ast::As<ast::GrantRoleStatement>(statement).grant ? "GRANT ROLE" : "REVOKE ROLE";
    case StatementKind::kDeallocate:
      return ast::As<ast::DeallocateStatement>(statement).name.empty() ? "DEALLOCATE ALL"
                                                                       : "DEALLOCATE";
    case StatementKind::kFetch:
      return ast::As<ast::FetchStatement>(statement).move ? "MOVE" : "FETCH";
    case StatementKind::kCloseCursor:
      return ast::As<ast::CloseCursorStatement>(statement).name.empty() ? "CLOSE CURSOR ALL"
                                                                        : "CLOSE CURSOR";
    case StatementKind::kVacuum:
      return ast::As<ast::VacuumStatement>(statement).analyze_only ? "ANALYZE" : "VACUUM";
    case StatementKind::kDiscard:
      return DiscardName(ast::As<ast::DiscardStatement>(statement).target);
    default:
      return FixedName(statement.kind);
  }
}

}  // namespace helios::compute
