// Roles, privileges, policies.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

std::unique_ptr<GrantStatement> Translator::Grant(const ::GrantStmt& node) {
  auto grant = std::make_unique<GrantStatement>();
  grant->grant = node.is_grant;
  if (node.targtype == ACL_TARGET_ALL_IN_SCHEMA) {
    grant->target = GrantTarget::kAllInSchema;
  } else if (node.targtype == ACL_TARGET_DEFAULTS) {
    grant->target = GrantTarget::kDefaults;
  }
  grant->object_type = ObjectTypeOf(node.objtype);
  grant->objects = Objects(node.objects);
  for (const Node* item : Nodes(node.privileges)) {
    if (pg::TagOf(item) != T_AccessPriv) continue;
    Privilege& privilege = grant->privileges.emplace_back();
    privilege.name = pg::Str(pg::As<::AccessPriv>(item)->priv_name);
    privilege.columns = Names(pg::As<::AccessPriv>(item)->cols);
  }
  grant->grantees = Roles(node.grantees);
  grant->grant_option = node.grant_option;
  if (node.grantor != nullptr) grant->granted_by = std::make_unique<RoleName>(Role(node.grantor));
  grant->behavior = Behavior(node.behavior);
  return grant;
}

// NOLINTNEXTLINE(readability-function-size): one case a statement: long, but a list.
StatementPtr Translator::AccessStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_CreateRoleStmt: {
      const ::CreateRoleStmt& source = *pg::As<::CreateRoleStmt>(node);
      auto create = std::make_unique<CreateRoleStatement>();
      if (source.stmt_type == ROLESTMT_USER) {
        create->form = RoleForm::kUser;
      } else if (source.stmt_type == ROLESTMT_GROUP) {
        create->form = RoleForm::kGroup;
      }
      create->name = pg::Str(source.role);
      create->options = Options(source.options);
      return create;
    }
    case T_AlterRoleStmt: {
      auto alter = std::make_unique<AlterRoleStatement>();
      alter->role = Role(pg::As<::AlterRoleStmt>(node)->role);
      alter->options = Options(pg::As<::AlterRoleStmt>(node)->options);
      alter->add_members = pg::As<::AlterRoleStmt>(node)->action >= 0;
      return alter;
    }
    case T_DropRoleStmt: {
      auto drop = std::make_unique<DropRoleStatement>();
      drop->roles = Roles(pg::As<::DropRoleStmt>(node)->roles);
      drop->if_exists = pg::As<::DropRoleStmt>(node)->missing_ok;
      return drop;
    }
    case T_GrantStmt:
      return Grant(*pg::As<::GrantStmt>(node));
    case T_GrantRoleStmt: {
      const ::GrantRoleStmt& source = *pg::As<::GrantRoleStmt>(node);
      auto grant = std::make_unique<GrantRoleStatement>();
      grant->grant = source.is_grant;
      for (const Node* item : Nodes(source.granted_roles)) {
        if (pg::TagOf(item) != T_AccessPriv) continue;
        grant->roles.emplace_back(pg::Str(pg::As<::AccessPriv>(item)->priv_name));
      }
      grant->grantees = Roles(source.grantee_roles);
      grant->options = Options(source.opt);
      if (source.grantor != nullptr) {
        grant->granted_by = std::make_unique<RoleName>(Role(source.grantor));
      }
      grant->behavior = Behavior(source.behavior);
      return grant;
    }
    case T_AlterDefaultPrivilegesStmt: {
      const ::AlterDefaultPrivilegesStmt& source = *pg::As<::AlterDefaultPrivilegesStmt>(node);
      auto alter = std::make_unique<AlterDefaultPrivilegesStatement>();
      for (const Node* item : Nodes(source.options)) {
        if (pg::TagOf(item) != T_DefElem) continue;
        const ::DefElem& option = *pg::As<::DefElem>(item);
        if (pg::Str(option.defname) == "schemas") alter->schemas = Names(pg::ItemsOf(option.arg));
        if (pg::Str(option.defname) == "roles") alter->roles = Roles(pg::ItemsOf(option.arg));
      }
      if (source.action != nullptr) alter->action = Grant(*source.action);
      return alter;
    }
    case T_CreatePolicyStmt: {
      const ::CreatePolicyStmt& source = *pg::As<::CreatePolicyStmt>(node);
      auto create = std::make_unique<CreatePolicyStatement>();
      create->name = pg::Str(source.policy_name);
      create->relation = Relation(source.table);
      create->permissive = source.permissive;
      create->command = pg::Str(source.cmd_name);
      create->roles = Roles(source.roles);
      create->using_expr = Expression(source.qual);
      create->check_expr = Expression(source.with_check);
      return create;
    }
    case T_AlterPolicyStmt: {
      const ::AlterPolicyStmt& source = *pg::As<::AlterPolicyStmt>(node);
      auto alter = std::make_unique<CreatePolicyStatement>();
      alter->alter = true;
      alter->name = pg::Str(source.policy_name);
      alter->relation = Relation(source.table);
      alter->roles = Roles(source.roles);
      alter->using_expr = Expression(source.qual);
      alter->check_expr = Expression(source.with_check);
      return alter;
    }
    case T_ReassignOwnedStmt: {
      auto reassign = std::make_unique<ReassignOwnedStatement>();
      reassign->roles = Roles(pg::As<::ReassignOwnedStmt>(node)->roles);
      reassign->new_owner = Role(pg::As<::ReassignOwnedStmt>(node)->newrole);
      return reassign;
    }
    case T_DropOwnedStmt: {
      auto drop = std::make_unique<DropOwnedStatement>();
      drop->roles = Roles(pg::As<::DropOwnedStmt>(node)->roles);
      drop->behavior = Behavior(pg::As<::DropOwnedStmt>(node)->behavior);
      return drop;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
