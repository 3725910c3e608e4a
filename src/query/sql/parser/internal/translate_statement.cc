// Chooses the translation of a statement.
#include <algorithm>

#include "common/catalog/field_options.h"
#include "query/sql/ast/object.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

// The statements of the grammar that have no tree here.
constexpr std::pair<::NodeTag, std::string_view> kMissingStatements[] = {
    {T_AlterObjectDependsStmt, "ALTER ... DEPENDS ON EXTENSION"},
    {T_AlterOpFamilyStmt, "ALTER OPERATOR FAMILY"},
    {T_AlterOperatorStmt, "ALTER OPERATOR"},
    {T_AlterTableMoveAllStmt, "ALTER ... ALL IN TABLESPACE"},
    {T_AlterTableSpaceOptionsStmt, "ALTER TABLESPACE"},
    {T_AlterTypeStmt, "ALTER TYPE"},
    {T_CreateAmStmt, "CREATE ACCESS METHOD"},
    {T_CreateConversionStmt, "CREATE CONVERSION"},
    {T_CreateOpClassStmt, "CREATE OPERATOR CLASS"},
    {T_CreateOpFamilyStmt, "CREATE OPERATOR FAMILY"},
    {T_CreatePLangStmt, "CREATE LANGUAGE"},
    {T_CreateTableSpaceStmt, "CREATE TABLESPACE"},
    {T_CreateTransformStmt, "CREATE TRANSFORM"},
    {T_DefineStmt, "CREATE TEXT SEARCH PARSER or TEMPLATE"},
    {T_DropTableSpaceStmt, "DROP TABLESPACE"},
    {T_SecLabelStmt, "SECURITY LABEL"},
};

// The one label that there is: how pg_dump writes a schema's default collation. Null: another one.
StatementPtr SchemaLabel(const ::SecLabelStmt& label) {
  if (label.objtype != OBJECT_SCHEMA || label.provider == nullptr ||
      std::string_view(label.provider) != catalog::kDefaultCollationOption) {
    return nullptr;
  }
  auto alter = std::make_unique<AlterSchemaStatement>();
  alter->name = pg::As<::String>(label.object)->sval;
  if (label.label != nullptr) alter->default_collation = label.label;
  return alter;
}

}  // namespace

StatementPtr Translator::TranslateStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_Invalid:
      return nullptr;
    case T_SelectStmt:
      return Select(*pg::As<::SelectStmt>(node));
    case T_InsertStmt:
      return Insert(*pg::As<::InsertStmt>(node));
    case T_UpdateStmt:
      return Update(*pg::As<::UpdateStmt>(node));
    case T_DeleteStmt:
      return Delete(*pg::As<::DeleteStmt>(node));
    case T_MergeStmt:
      return Merge(*pg::As<::MergeStmt>(node));
    case T_CopyStmt:
      return Copy(*pg::As<::CopyStmt>(node));
    case T_CreateStmt:
      return CreateTable(*pg::As<::CreateStmt>(node));
    case T_CreateTableAsStmt:
      return CreateTableAs(*pg::As<::CreateTableAsStmt>(node));
    case T_IndexStmt:
      return CreateIndex(*pg::As<::IndexStmt>(node));
    case T_CreatePublicationStmt:
    case T_AlterPublicationStmt:
      return Publication(node);
    case T_CreateSubscriptionStmt:
    case T_AlterSubscriptionStmt:
    case T_DropSubscriptionStmt:
      return Subscription(node);
    case T_SecLabelStmt:
      if (StatementPtr statement = SchemaLabel(*pg::As<::SecLabelStmt>(node))) return statement;
      break;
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
  if (StatementPtr statement = ExtendingStatement(node)) return statement;
  if (StatementPtr statement = AccessStatement(node)) return statement;
  if (StatementPtr statement = MaintenanceStatement(node)) return statement;
  const auto* missing = std::ranges::find(kMissingStatements, node->type,
                                          &std::pair<::NodeTag, std::string_view>::first);
  Unsupported(missing != std::end(kMissingStatements) ? missing->second : "this statement", -1);
  return nullptr;
}

}  // namespace helios::sql
