// Wrappers, servers, user mappings, foreign tables and IMPORT FOREIGN SCHEMA.
#include <memory>

#include "query/sql/ast/foreign_data.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

StatementPtr Translator::ForeignStatement(  // NOLINT(readability-function-size): a list.
    const Node* node) {
  const auto begin = [](ForeignAction action) {
    auto statement = std::make_unique<ForeignDataStatement>();
    statement->action = action;
    return statement;
  };
  const auto wrapper = [&](ForeignAction action, const auto& from) {
    auto statement = begin(action);
    statement->wrapper = pg::Str(from.fdwname);
    statement->functions = Options(from.func_options);
    statement->options = Options(from.options);
    return statement;
  };
  const auto server = [&](ForeignAction action, const auto& from) {
    auto statement = begin(action);
    statement->server = pg::Str(from.servername);
    statement->version = pg::Str(from.version);
    statement->options = Options(from.options);
    return statement;
  };
  const auto mapping = [&](ForeignAction action, const auto& from) {
    auto statement = begin(action);
    statement->server = pg::Str(from.servername);
    statement->user = Role(from.user);
    return statement;
  };
  switch (pg::TagOf(node)) {
    case T_CreateFdwStmt:
      return wrapper(ForeignAction::kCreateWrapper, *pg::As<::CreateFdwStmt>(node));
    case T_AlterFdwStmt:
      return wrapper(ForeignAction::kAlterWrapper, *pg::As<::AlterFdwStmt>(node));
    case T_CreateForeignServerStmt: {
      const auto& from = *pg::As<::CreateForeignServerStmt>(node);
      auto create = server(ForeignAction::kCreateServer, from);
      create->wrapper = pg::Str(from.fdwname);
      create->server_type = pg::Str(from.servertype);
      create->is_conditional = from.if_not_exists;
      return create;
    }
    case T_AlterForeignServerStmt: {
      auto alter = server(ForeignAction::kAlterServer, *pg::As<::AlterForeignServerStmt>(node));
      alter->has_version = pg::As<::AlterForeignServerStmt>(node)->has_version;
      return alter;
    }
    case T_CreateUserMappingStmt: {
      const auto& from = *pg::As<::CreateUserMappingStmt>(node);
      auto create = mapping(ForeignAction::kCreateMapping, from);
      create->is_conditional = from.if_not_exists;
      create->options = Options(from.options);
      return create;
    }
    case T_AlterUserMappingStmt: {
      const auto& from = *pg::As<::AlterUserMappingStmt>(node);
      auto alter = mapping(ForeignAction::kAlterMapping, from);
      alter->options = Options(from.options);
      return alter;
    }
    case T_DropUserMappingStmt: {
      auto drop = mapping(ForeignAction::kDropMapping, *pg::As<::DropUserMappingStmt>(node));
      drop->is_conditional = pg::As<::DropUserMappingStmt>(node)->missing_ok;
      return drop;
    }
    case T_CreateForeignTableStmt: {
      const auto& from = *pg::As<::CreateForeignTableStmt>(node);
      StatementPtr statement = CreateTable(from.base);
      auto& create = As<CreateTableStatement>(*statement);
      create.server = pg::Str(from.servername);
      create.foreign_options = Options(from.options);
      return statement;
    }
    case T_ImportForeignSchemaStmt: {
      const auto& from = *pg::As<::ImportForeignSchemaStmt>(node);
      auto statement = std::make_unique<ImportForeignSchemaStatement>();
      statement->server = pg::Str(from.server_name);
      statement->remote_schema = pg::Str(from.remote_schema);
      statement->local_schema = pg::Str(from.local_schema);
      statement->is_limited = from.list_type == FDW_IMPORT_SCHEMA_LIMIT_TO;
      for (const Node* table : Nodes(from.table_list)) {
        statement->tables.push_back(RelationOf(table).name);
      }
      statement->options = Options(from.options);
      return statement;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
