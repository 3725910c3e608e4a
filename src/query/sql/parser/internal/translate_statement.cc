// Chooses the translation of a statement.
#include <algorithm>

#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

// Statements that are not called as their messages are.
constexpr std::pair<std::string_view, std::string_view> kStatementWords[] = {
    {"AlterOpFamilyStmt", "ALTER OPERATOR FAMILY"},
    {"AlterTSConfigurationStmt", "ALTER TEXT SEARCH CONFIGURATION"},
    {"AlterTSDictionaryStmt", "ALTER TEXT SEARCH DICTIONARY"},
    {"AlterTableSpaceOptionsStmt", "ALTER TABLESPACE"},
    {"CreateAmStmt", "CREATE ACCESS METHOD"},
    {"CreateOpClassStmt", "CREATE OPERATOR CLASS"},
    {"CreateOpFamilyStmt", "CREATE OPERATOR FAMILY"},
    {"CreateTableSpaceStmt", "CREATE TABLESPACE"},
    {"DefineStmt", "CREATE TEXT SEARCH"},
    {"DropTableSpaceStmt", "DROP TABLESPACE"},
    {"RuleStmt", "CREATE RULE"},
    {"SecLabelStmt", "SECURITY LABEL"},
};

// "CreateConversionStmt" -> "CREATE CONVERSION".
std::string StatementWords(std::string_view message_name) {
  const auto* const known = std::ranges::find(
      kStatementWords, message_name, &std::pair<std::string_view, std::string_view>::first);
  if (known != std::end(kStatementWords)) return std::string(known->second);
  if (message_name.ends_with("Stmt")) message_name.remove_suffix(4);
  std::string words;
  for (const char c : message_name) {
    if (c >= 'A' && c <= 'Z' && !words.empty()) words += ' ';
    words += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return words;
}

}  // namespace

StatementPtr Translator::TranslateStatement(const Node* node) {
  switch (pg::CaseOf(node)) {
    case PG_QUERY__NODE__NODE__NOT_SET:
      return nullptr;
    case PG_QUERY__NODE__NODE_SELECT_STMT:
      return Select(*node->select_stmt);
    case PG_QUERY__NODE__NODE_INSERT_STMT:
      return Insert(*node->insert_stmt);
    case PG_QUERY__NODE__NODE_UPDATE_STMT:
      return Update(*node->update_stmt);
    case PG_QUERY__NODE__NODE_DELETE_STMT:
      return Delete(*node->delete_stmt);
    case PG_QUERY__NODE__NODE_MERGE_STMT:
      return Merge(*node->merge_stmt);
    case PG_QUERY__NODE__NODE_COPY_STMT:
      return Copy(*node->copy_stmt);
    case PG_QUERY__NODE__NODE_CREATE_STMT:
      return CreateTable(*node->create_stmt);
    case PG_QUERY__NODE__NODE_CREATE_TABLE_AS_STMT:
      return CreateTableAs(*node->create_table_as_stmt);
    case PG_QUERY__NODE__NODE_INDEX_STMT:
      return CreateIndex(*node->index_stmt);
    case PG_QUERY__NODE__NODE_CREATE_PUBLICATION_STMT:
    case PG_QUERY__NODE__NODE_ALTER_PUBLICATION_STMT:
      return Publication(node);
    case PG_QUERY__NODE__NODE_CREATE_SUBSCRIPTION_STMT:
    case PG_QUERY__NODE__NODE_ALTER_SUBSCRIPTION_STMT:
    case PG_QUERY__NODE__NODE_DROP_SUBSCRIPTION_STMT:
      return Subscription(node);
    default:
      break;
  }
  if (StatementPtr statement = UtilityStatement(node)) return statement;
  if (StatementPtr statement = AlterStatement(node)) return statement;
  if (StatementPtr statement = RelationStatement(node)) return statement;
  if (StatementPtr statement = ObjectStatement(node)) return statement;
  if (StatementPtr statement = DatabaseStatement(node)) return statement;
  if (StatementPtr statement = TypeStatement(node)) return statement;
  if (StatementPtr statement = ForeignStatement(node)) return statement;
  if (StatementPtr statement = AccessStatement(node)) return statement;
  if (StatementPtr statement = MaintenanceStatement(node)) return statement;
  // Every case of the union is a message, whose own descriptor has its name.
  const auto* message = reinterpret_cast<const ProtobufCMessage*>(node->alias);
  Unsupported(StatementWords(pg::Str(message->descriptor->short_name)), -1);
  return nullptr;
}

}  // namespace helios::sql
