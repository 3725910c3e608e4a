// ALTER TABLE and its kin; DROP, RENAME, OWNER TO, SET SCHEMA, COMMENT, TRUNCATE.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

struct ActionName {
  ::AlterTableType type;
  AlterAction action;
  std::string_view word;
};

constexpr ActionName kActions[] = {
    {AT_AddColumn, AlterAction::kAddColumn, ""},
    {AT_DropColumn, AlterAction::kDropColumn, ""},
    {AT_ColumnDefault, AlterAction::kSetDefault, ""},
    {AT_SetNotNull, AlterAction::kSetNotNull, ""},
    {AT_DropNotNull, AlterAction::kDropNotNull, ""},
    {AT_SetExpression, AlterAction::kSetExpression, ""},
    {AT_DropExpression, AlterAction::kDropExpression, ""},
    {AT_SetStatistics, AlterAction::kSetStatistics, ""},
    {AT_SetOptions, AlterAction::kSetColumnOptions, ""},
    {AT_ResetOptions, AlterAction::kResetColumnOptions, ""},
    {AT_SetStorage, AlterAction::kSetStorage, ""},
    {AT_SetCompression, AlterAction::kSetCompression, ""},
    {AT_AlterColumnType, AlterAction::kAlterType, ""},
    {AT_AddIdentity, AlterAction::kAddIdentity, ""},
    {AT_SetIdentity, AlterAction::kSetIdentity, ""},
    {AT_DropIdentity, AlterAction::kDropIdentity, ""},
    {AT_AddConstraint, AlterAction::kAddConstraint, ""},
    {AT_AlterConstraint, AlterAction::kAlterConstraint, ""},
    {AT_ValidateConstraint, AlterAction::kValidateConstraint, ""},
    {AT_DropConstraint, AlterAction::kDropConstraint, ""},
    {AT_ChangeOwner, AlterAction::kOwnerTo, ""},
    {AT_ClusterOn, AlterAction::kClusterOn, ""},
    {AT_DropCluster, AlterAction::kSetWithoutCluster, ""},
    {AT_SetLogged, AlterAction::kSetLogged, ""},
    {AT_SetUnLogged, AlterAction::kSetUnlogged, ""},
    {AT_SetAccessMethod, AlterAction::kSetAccessMethod, ""},
    {AT_SetTableSpace, AlterAction::kSetTablespace, ""},
    {AT_SetRelOptions, AlterAction::kSetOptions, ""},
    {AT_ReplaceRelOptions, AlterAction::kSetOptions, "replace"},
    {AT_ResetRelOptions, AlterAction::kResetOptions, ""},
    {AT_EnableTrig, AlterAction::kEnableTrigger, ""},
    {AT_EnableAlwaysTrig, AlterAction::kEnableTrigger, "always"},
    {AT_EnableReplicaTrig, AlterAction::kEnableTrigger, "replica"},
    {AT_EnableTrigAll, AlterAction::kEnableTrigger, "all"},
    {AT_EnableTrigUser, AlterAction::kEnableTrigger, "user"},
    {AT_DisableTrig, AlterAction::kDisableTrigger, ""},
    {AT_DisableTrigAll, AlterAction::kDisableTrigger, "all"},
    {AT_DisableTrigUser, AlterAction::kDisableTrigger, "user"},
    {AT_EnableRule, AlterAction::kEnableRule, ""},
    {AT_EnableAlwaysRule, AlterAction::kEnableRule, "always"},
    {AT_EnableReplicaRule, AlterAction::kEnableRule, "replica"},
    {AT_DisableRule, AlterAction::kDisableRule, ""},
    {AT_AddInherit, AlterAction::kInherit, ""},
    {AT_DropInherit, AlterAction::kNoInherit, ""},
    {AT_GenericOptions, AlterAction::kForeignOptions, ""},
    {AT_AlterColumnGenericOptions, AlterAction::kForeignOptions, ""},
    {AT_AddOf, AlterAction::kOf, ""},
    {AT_DropOf, AlterAction::kNotOf, ""},
    {AT_ReplicaIdentity, AlterAction::kReplicaIdentity, ""},
    {AT_EnableRowSecurity, AlterAction::kEnableRowSecurity, ""},
    {AT_DisableRowSecurity, AlterAction::kDisableRowSecurity, ""},
    {AT_ForceRowSecurity, AlterAction::kForceRowSecurity, ""},
    {AT_NoForceRowSecurity, AlterAction::kNoForceRowSecurity, ""},
    {AT_AttachPartition, AlterAction::kAttachPartition, ""},
    {AT_DetachPartition, AlterAction::kDetachPartition, ""},
    {AT_DetachPartitionFinalize, AlterAction::kDetachPartition, "finalize"},
};

std::string_view ReplicaIdentityWord(char letter) {
  if (letter == 'n') return "nothing";
  if (letter == 'f') return "full";
  if (letter == 'i') return "index";
  return "default";
}

bool IsAddOf(AlterAction action) {
  return action == AlterAction::kAddColumn || action == AlterAction::kAddConstraint;
}

}  // namespace

AlterCommand Translator::Command(const ::AlterTableCmd& node) {
  AlterCommand command;
  const ActionName* found = nullptr;
  for (const ActionName& entry : kActions) {
    if (entry.type == node.subtype) found = &entry;
  }
  if (found == nullptr) {
    Unsupported("this form of ALTER TABLE", -1);
    return command;
  }
  command.action = found->action;
  command.word = found->word;
  command.name = pg::Str(node.name);
  command.column_number = node.num;
  (IsAddOf(command.action) ? command.if_not_exists : command.if_exists) = node.missing_ok;
  command.behavior = Behavior(node.behavior);
  if (node.newowner != nullptr) command.owner = std::make_unique<RoleName>(Role(node.newowner));
  CommandDefinition(node, command);
  return command;
}

void Translator::CommandDefinition(const ::AlterTableCmd& node, AlterCommand& command) {
  const Node* def = node.def;
  switch (pg::TagOf(def)) {
    case T_Invalid:
      if (command.action == AlterAction::kSetDefault) command.action = AlterAction::kDropDefault;
      if (command.action == AlterAction::kSetStatistics) command.number = -1;  // DEFAULT

      return;
    case T_ColumnDef:
      command.column = std::make_unique<ColumnDefinition>(Column(*pg::As<::ColumnDef>(def)));
      if (command.action == AlterAction::kAlterType) {
        command.expr = Expression(pg::As<::ColumnDef>(def)->raw_default);
        command.column->name = command.name;
      }
      return;
    case T_Constraint:
      command.constraint = std::make_unique<Constraint>(ConstraintOf(*pg::As<::Constraint>(def)));
      return;
    case T_ATAlterConstraint: {
      const ::ATAlterConstraint& change = *pg::As<::ATAlterConstraint>(def);
      if (change.alterInheritability) Unsupported("ALTER CONSTRAINT ... INHERIT", -1);
      command.changes_enforcement = change.alterEnforceability;
      command.changes_deferral = change.alterDeferrability || !change.alterEnforceability;
      command.constraint = std::make_unique<Constraint>();
      command.constraint->name = pg::Str(change.conname);
      command.constraint->deferrable = change.deferrable;
      command.constraint->not_enforced = !change.is_enforced;
      command.constraint->initially_deferred = change.initdeferred;
      return;
    }
    case T_RangeVar:
      command.relation = Relation(pg::As<::RangeVar>(def));
      return;
    case T_TypeName:
      command.of_type = std::make_unique<TypeName>(Type(pg::As<::TypeName>(def)));
      return;
    case T_PartitionCmd:
      command.relation = Relation(pg::As<::PartitionCmd>(def)->name);
      command.bound = Bound(pg::As<::PartitionCmd>(def)->bound);
      command.concurrently = pg::As<::PartitionCmd>(def)->concurrent;
      return;
    case T_ReplicaIdentityStmt:
      command.word = ReplicaIdentityWord(pg::As<::ReplicaIdentityStmt>(def)->identity_type);
      command.name = pg::Str(pg::As<::ReplicaIdentityStmt>(def)->name);
      return;
    default:
      break;
  }
  switch (command.action) {
    case AlterAction::kSetDefault:
    case AlterAction::kSetExpression:
      command.expr = Expression(def);
      return;
    case AlterAction::kSetStatistics:
      if (pg::TagOf(def) == T_Integer) command.number = pg::As<::Integer>(def)->ival;
      return;
    case AlterAction::kSetStorage:
    case AlterAction::kSetCompression:
      command.word = ConstantText(def);
      return;
    default:
      command.options = Options(pg::ItemsOf(def));
      return;
  }
}

StatementPtr Translator::AlterTable(const ::AlterTableStmt& node) {
  auto alter = std::make_unique<AlterTableStatement>();
  alter->object_type = ObjectTypeOf(node.objtype);
  alter->relation = Relation(node.relation);
  alter->if_exists = node.missing_ok;
  for (const Node* command : Nodes(node.cmds)) {
    if (pg::TagOf(command) != T_AlterTableCmd) continue;
    if (pg::As<::AlterTableCmd>(command)->subtype == AT_DropOids) continue;  // No table has any.
    alter->commands.push_back(Command(*pg::As<::AlterTableCmd>(command)));
  }
  return alter;
}

StatementPtr Translator::Drop(const ::DropStmt& node) {
  auto drop = std::make_unique<DropStatement>();
  drop->object_type = ObjectTypeOf(node.removeType);
  drop->objects = Objects(node.objects);
  drop->if_exists = node.missing_ok;
  drop->concurrently = node.concurrent;
  drop->behavior = Behavior(node.behavior);
  return drop;
}

StatementPtr Translator::Rename(const ::RenameStmt& node) {
  auto rename = std::make_unique<RenameStatement>();
  rename->object_type = ObjectTypeOf(node.renameType);
  if (node.renameType == OBJECT_COLUMN || node.renameType == OBJECT_ATTRIBUTE) {
    rename->relation_type = ObjectTypeOf(node.relationType);
  }
  rename->relation = Relation(node.relation);
  if (node.object != nullptr) {
    rename->object = Object(node.object);
  } else if (node.relation == nullptr) {
    // Databases, roles, tablespaces: the old name stands where parts of relations do.
    rename->object.names.emplace_back(pg::Str(node.subname));
  }
  if (node.relation != nullptr || node.object != nullptr) rename->part = pg::Str(node.subname);
  rename->new_name = pg::Str(node.newname);
  rename->behavior = Behavior(node.behavior);
  rename->if_exists = node.missing_ok;
  return rename;
}

StatementPtr Translator::AlterStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_AlterTableStmt:
      return AlterTable(*pg::As<::AlterTableStmt>(node));
    case T_DropStmt:
      return Drop(*pg::As<::DropStmt>(node));
    case T_RenameStmt:
      return Rename(*pg::As<::RenameStmt>(node));
    case T_AlterOwnerStmt: {
      const ::AlterOwnerStmt& source = *pg::As<::AlterOwnerStmt>(node);
      auto alter = std::make_unique<AlterOwnerStatement>();
      alter->object_type = ObjectTypeOf(source.objectType);
      alter->object = Object(source.object);
      alter->owner = Role(source.newowner);
      return alter;
    }
    case T_AlterObjectSchemaStmt: {
      const ::AlterObjectSchemaStmt& source = *pg::As<::AlterObjectSchemaStmt>(node);
      auto alter = std::make_unique<AlterObjectSchemaStatement>();
      alter->object_type = ObjectTypeOf(source.objectType);
      alter->relation = Relation(source.relation);
      if (source.object != nullptr) alter->object = Object(source.object);
      alter->new_schema = pg::Str(source.newschema);
      alter->if_exists = source.missing_ok;
      return alter;
    }
    case T_CommentStmt: {
      auto comment = std::make_unique<CommentStatement>();
      comment->object_type = ObjectTypeOf(pg::As<::CommentStmt>(node)->objtype);
      comment->object = Object(pg::As<::CommentStmt>(node)->object);
      comment->text = pg::Str(pg::As<::CommentStmt>(node)->comment);
      comment->is_null = comment->text.empty();
      return comment;
    }
    case T_TruncateStmt: {
      auto truncate = std::make_unique<TruncateStatement>();
      for (const Node* relation : Nodes(pg::As<::TruncateStmt>(node)->relations)) {
        truncate->relations.push_back(RelationOf(relation));
      }
      truncate->restart_identity = pg::As<::TruncateStmt>(node)->restart_seqs;
      truncate->behavior = Behavior(pg::As<::TruncateStmt>(node)->behavior);
      return truncate;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
