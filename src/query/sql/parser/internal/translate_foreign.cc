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
    statement->functions = Options(HELIOS_PG_LIST(from, func_options));
    statement->options = Options(HELIOS_PG_LIST(from, options));
    return statement;
  };
  const auto server = [&](ForeignAction action, const auto& from) {
    auto statement = begin(action);
    statement->server = pg::Str(from.servername);
    statement->version = pg::Str(from.version);
    statement->options = Options(HELIOS_PG_LIST(from, options));
    return statement;
  };
  const auto mapping = [&](ForeignAction action, const auto& from) {
    auto statement = begin(action);
    statement->server = pg::Str(from.servername);
    statement->user = Role(from.user);
    return statement;
  };
  switch (pg::CaseOf(node)) {
    case PG_QUERY__NODE__NODE_CREATE_FDW_STMT:
      return wrapper(ForeignAction::kCreateWrapper, *node->create_fdw_stmt);
    case PG_QUERY__NODE__NODE_ALTER_FDW_STMT:
      return wrapper(ForeignAction::kAlterWrapper, *node->alter_fdw_stmt);
    case PG_QUERY__NODE__NODE_CREATE_FOREIGN_SERVER_STMT: {
      const auto& from = *node->create_foreign_server_stmt;
      auto create = server(ForeignAction::kCreateServer, from);
      create->wrapper = pg::Str(from.fdwname);
      create->server_type = pg::Str(from.servertype);
      create->is_conditional = from.if_not_exists;
      return create;
    }
    case PG_QUERY__NODE__NODE_ALTER_FOREIGN_SERVER_STMT: {
      auto alter = server(ForeignAction::kAlterServer, *node->alter_foreign_server_stmt);
      alter->has_version = node->alter_foreign_server_stmt->has_version;
      return alter;
    }
    case PG_QUERY__NODE__NODE_CREATE_USER_MAPPING_STMT: {
      const auto& from = *node->create_user_mapping_stmt;
      auto create = mapping(ForeignAction::kCreateMapping, from);
      create->is_conditional = from.if_not_exists;
      create->options = Options(HELIOS_PG_LIST(from, options));
      return create;
    }
    case PG_QUERY__NODE__NODE_ALTER_USER_MAPPING_STMT: {
      const auto& from = *node->alter_user_mapping_stmt;
      auto alter = mapping(ForeignAction::kAlterMapping, from);
      alter->options = Options(HELIOS_PG_LIST(from, options));
      return alter;
    }
    case PG_QUERY__NODE__NODE_DROP_USER_MAPPING_STMT: {
      auto drop = mapping(ForeignAction::kDropMapping, *node->drop_user_mapping_stmt);
      drop->is_conditional = node->drop_user_mapping_stmt->missing_ok;
      return drop;
    }
    case PG_QUERY__NODE__NODE_CREATE_FOREIGN_TABLE_STMT: {
      const auto& from = *node->create_foreign_table_stmt;
      StatementPtr statement = CreateTable(*from.base_stmt);
      auto& create = As<CreateTableStatement>(*statement);
      create.server = pg::Str(from.servername);
      create.foreign_options = Options(HELIOS_PG_LIST(from, options));
      return statement;
    }
    case PG_QUERY__NODE__NODE_IMPORT_FOREIGN_SCHEMA_STMT: {
      const auto& from = *node->import_foreign_schema_stmt;
      auto statement = std::make_unique<ImportForeignSchemaStatement>();
      statement->server = pg::Str(from.server_name);
      statement->remote_schema = pg::Str(from.remote_schema);
      statement->local_schema = pg::Str(from.local_schema);
      statement->is_limited =
          from.list_type == PG_QUERY__IMPORT_FOREIGN_SCHEMA_TYPE__FDW_IMPORT_SCHEMA_LIMIT_TO;
      for (const Node* table : HELIOS_PG_LIST(from, table_list)) {
        statement->tables.push_back(RelationOf(table).name);
      }
      statement->options = Options(HELIOS_PG_LIST(from, options));
      return statement;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
