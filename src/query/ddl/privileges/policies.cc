#include "query/ddl/privileges/policies.h"

#include <algorithm>
#include <functional>
#include <set>

#include "common/catalog/policy.h"
#include "common/types/text.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/sql/definition/bind_text.h"
#include "query/sql/definition/load.h"
#include "query/sql/stored/policy.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::Policy;
using Command = Policy::Command;

// The table that a dotted name has in front of its last part.
ast::RelationName TableOf(const ast::NameList& names) {
  ast::RelationName relation;
  relation.location = -1;
  relation.name = names.at(names.size() - 2);
  if (names.size() > 2) relation.schema = names[names.size() - 3];
  return relation;
}

Command CommandOf(std::string_view name) {
  if (name == "select") return Command::kSelect;
  if (name == "insert") return Command::kInsert;
  if (name == "update") return Command::kUpdate;
  return name == "delete" ? Command::kDelete : Command::kAll;
}

Policy* FindPolicy(catalog::Table& table, std::string_view name) {
  const auto found = std::ranges::find(table.policies, name, &Policy::name);
  return found == table.policies.end() ? nullptr : &*found;
}

Status NoPolicy(const catalog::Table& table, std::string_view name) {
  return Error(ErrorCode::kUndefinedObject)
      .Message("policy \"{}\" for table \"{}\" does not exist", name, table.name);
}

Status PolicyExists(const catalog::Table& table, std::string_view name) {
  return Error(ErrorCode::kDuplicateObject)
      .Message("policy \"{}\" for table \"{}\" already exists", name, table.name);
}

// The owner's table, locked and to be changed. `is_named_by_policy`: the message speaks of a
// relation then.
Result<std::shared_ptr<catalog::Table>> TakeTable(SessionCatalog& catalog,
                                                  const ast::RelationName& name,
                                                  bool is_named_by_policy) {
  if (NamesSystemTable(catalog, name)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied: \"{}\" is a system catalog", name.name);
  }
  HELIOS_TRY(const catalog::Object* found, FindRelation(catalog, name));
  Status owned = RequireOwner(catalog, *found);
  if (!owned.ok()) {
    if (is_named_by_policy) {
      owned.mutable_info().message = fmt::format("must be owner of relation {}", found->name);
    }
    return owned;
  }
  if (found->kind() != catalog::ObjectKind::kTable ||
      static_cast<const catalog::Table&>(*found).table_kind == catalog::TableKind::kView ||
      static_cast<const catalog::Table&>(*found).table_kind == catalog::TableKind::kForeign ||
      static_cast<const catalog::Table&>(*found).table_kind ==
          catalog::TableKind::kMaterializedView) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a table", found->name);
  }
  const Oid oid = found->oid;
  HELIOS_TRY(
      catalog.LockRelation(oid, hidb::TableLockMode::kAccessExclusive, std::string(found->name)));
  return std::make_shared<catalog::Table>(*catalog.Current()->FindTable(oid));
}

// A table depends on what its policies name.
void UpdateDependencies(catalog::Table* table) {
  std::set<Oid> all;
  for (const Policy& policy : table->policies) {
    for (const catalog::Definition* condition : {&policy.using_sql, &policy.check_sql}) {
      std::ranges::copy(condition->UsedObjects(), std::inserter(all, all.end()));
    }
  }
  all.erase(table->oid);
  table->depends_on.assign(all.begin(), all.end());
}

void Save(SessionCatalog& catalog, std::shared_ptr<catalog::Table> table) {
  std::ranges::sort(table->policies, {}, &Policy::name);
  DdlEditor editor(catalog);
  editor.Put(std::move(table));
  editor.Save();
}

Status SetRoles(SessionCatalog& catalog, const std::vector<ast::RoleName>& names, Policy* policy) {
  policy->roles.clear();
  for (const ast::RoleName& name : names) {
    if (name.role == ast::RoleKind::kPublic) {
      policy->roles.clear();
      if (names.size() > 1) {
        catalog.state().SendNotice(Notice::Severity::kWarning, "22023",
                                   "ignoring specified roles other than PUBLIC",
                                   "All roles are members of the PUBLIC role.");
      }
      return Status::Ok();
    }
    HELIOS_TRY(const catalog::Role* role, FindRoleByName(catalog, name));
    if (std::ranges::count(policy->roles, role->oid) == 0) policy->roles.push_back(role->oid);
  }
  return Status::Ok();
}

Status SetConditions(SessionCatalog& catalog, const ast::CreatePolicyStatement& statement,
                     const catalog::Table& table, Policy* policy) {
  const auto bind = [&](const ast::ExprPtr& expr, catalog::Definition* condition) -> Status {
    if (expr == nullptr) return Status::Ok();
    sql::PlannerContext context = catalog.MakePlannerContext();
    HELIOS_TRY(*condition, sql::BindPolicy(*expr, table, context));
    return Status::Ok();
  };
  HELIOS_TRY(bind(statement.using_expr, &policy->using_sql));
  return bind(statement.check_expr, &policy->check_sql);
}

// Which of the two conditions a command has.
Status CheckForm(const ast::CreatePolicyStatement& statement, Command command) {
  const auto refuse = [](std::string_view text) {
    return Error(ErrorCode::kSyntaxError).Message("{}", text);
  };
  const bool only_sees = command == Command::kSelect || command == Command::kDelete;
  if (only_sees && statement.check_expr != nullptr) {
    return refuse(statement.alter ? "only USING expression allowed for SELECT, DELETE"
                                  : "WITH CHECK cannot be applied to SELECT or DELETE");
  }
  if (command == Command::kInsert && statement.using_expr != nullptr) {
    return refuse("only WITH CHECK expression allowed for INSERT");
  }
  return Status::Ok();
}

Status AlterPolicy(SessionCatalog& catalog, const ast::CreatePolicyStatement& statement) {
  HELIOS_TRY(std::shared_ptr<catalog::Table> table, TakeTable(catalog, statement.relation, false));
  Policy scratch;
  // As in PostgreSQL, what is wrong with the new parts comes before a policy that is not there.
  HELIOS_TRY(SetRoles(catalog, statement.roles, &scratch));
  HELIOS_TRY(SetConditions(catalog, statement, *table, &scratch));
  Policy* policy = FindPolicy(*table, statement.name);
  if (policy == nullptr) return NoPolicy(*table, statement.name);
  HELIOS_TRY(CheckForm(statement, policy->command));
  if (!statement.roles.empty()) policy->roles = std::move(scratch.roles);
  if (statement.using_expr != nullptr) policy->using_sql = std::move(scratch.using_sql);
  if (statement.check_expr != nullptr) policy->check_sql = std::move(scratch.check_sql);
  UpdateDependencies(table.get());
  Save(catalog, std::move(table));
  return Status::Ok();
}

}  // namespace

Status RunCreatePolicy(SessionCatalog& catalog, const ast::CreatePolicyStatement& statement) {
  if (statement.alter) return AlterPolicy(catalog, statement);
  Policy policy;
  policy.name = statement.name;
  policy.command = CommandOf(statement.command);
  policy.permissive = statement.permissive;
  HELIOS_TRY(CheckForm(statement, policy.command));
  HELIOS_TRY(SetRoles(catalog, statement.roles, &policy));
  HELIOS_TRY(std::shared_ptr<catalog::Table> table, TakeTable(catalog, statement.relation, false));
  HELIOS_TRY(SetConditions(catalog, statement, *table, &policy));
  if (FindPolicy(*table, policy.name) != nullptr) return PolicyExists(*table, policy.name);
  HELIOS_TRY(policy.oid, catalog.NewOid());
  table->policies.push_back(std::move(policy));
  UpdateDependencies(table.get());
  Save(catalog, std::move(table));
  return Status::Ok();
}

Status DropPolicies(SessionCatalog& catalog, const ast::DropStatement& statement) {
  for (const ast::ObjectName& object : statement.objects) {
    const std::string& name = object.names.back();
    const ast::RelationName relation = TableOf(object.names);
    if (statement.if_exists && !NamesSystemTable(catalog, relation)) {
      HELIOS_TRY(const catalog::Object* found, FindRelation(catalog, relation, true));
      if (found == nullptr) continue;
    }
    HELIOS_TRY(std::shared_ptr<catalog::Table> table, TakeTable(catalog, relation, true));
    if (FindPolicy(*table, name) == nullptr) {
      if (!statement.if_exists) return NoPolicy(*table, name);
      catalog.state().SendNotice(SkipNotice(
          "00000",
          fmt::format("policy \"{}\" for relation \"{}\" does not exist", name, table->name)));
      continue;
    }
    ErasePolicy(name, table.get());
    Save(catalog, std::move(table));
  }
  return Status::Ok();
}

Status RenamePolicy(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(std::shared_ptr<catalog::Table> table, TakeTable(catalog, statement.relation, false));
  if (FindPolicy(*table, statement.new_name) != nullptr) {
    return PolicyExists(*table, statement.new_name);
  }
  Policy* policy = FindPolicy(*table, statement.part);
  if (policy == nullptr) return NoPolicy(*table, statement.part);
  policy->name = statement.new_name;
  Save(catalog, std::move(table));
  return Status::Ok();
}

Status CommentOnPolicy(SessionCatalog& catalog, const ast::CommentStatement& statement) {
  const std::string& name = statement.object.names.back();
  HELIOS_TRY(std::shared_ptr<catalog::Table> table,
             TakeTable(catalog, TableOf(statement.object.names), true));
  Policy* policy = FindPolicy(*table, name);
  if (policy == nullptr) return NoPolicy(*table, name);
  policy->comment = statement.is_null ? "" : statement.text;
  Save(catalog, std::move(table));
  return Status::Ok();
}

void SetRowSecurity(ast::AlterAction action, catalog::Table* table) {
  switch (action) {
    case ast::AlterAction::kEnableRowSecurity:
    case ast::AlterAction::kDisableRowSecurity:
      table->has_row_security = action == ast::AlterAction::kEnableRowSecurity;
      return;
    default:
      table->forces_row_security = action == ast::AlterAction::kForceRowSecurity;
  }
}

Status CopyPolicies(SessionCatalog& catalog, const catalog::Table& from, catalog::Table* table) {
  table->has_row_security = from.has_row_security;
  table->forces_row_security = from.forces_row_security;
  table->policies = from.policies;
  // Their names now mean the new table and its columns.
  for (Policy& policy : table->policies) {
    for (catalog::Definition* condition : {&policy.using_sql, &policy.check_sql}) {
      if (condition->empty()) continue;
      HELIOS_TRY(*condition,
                 sql::BindText(condition->text, {catalog::DefinitionPlace::Kind::kPolicy}, *table,
                               catalog.Current()));
    }
  }
  if (!from.policies.empty()) UpdateDependencies(table);
  return Status::Ok();
}

void ErasePolicy(std::string_view name, catalog::Table* table) {
  std::erase_if(table->policies, [name](const Policy& policy) { return policy.name == name; });
  UpdateDependencies(table);
}

void EraseRoles(const std::vector<Oid>& roles, catalog::Table* table) {
  std::erase_if(table->policies, [&roles](Policy& policy) {
    const size_t erased = std::erase_if(
        policy.roles, [&roles](Oid role) { return std::ranges::count(roles, role) > 0; });
    return erased > 0 && policy.roles.empty();  // It would be for everybody.
  });
  UpdateDependencies(table);
}

std::vector<PolicyUse> PoliciesReading(SessionCatalog& catalog, const catalog::Table& table,
                                       int16_t column) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::vector<PolicyUse> found;
  const catalog::Table* own = snapshot->FindTable(table.oid);
  if (own == nullptr || own->FindColumn(column) == nullptr) return found;  // It is new.
  const auto add = [&](const catalog::Table& user) {
    const auto reads = [&](const catalog::Definition& condition) {
      return condition.Uses(table.oid, column) ||
             (&user == own && sql::NamesRowColumn(condition, own->FindColumn(column)->name));
    };
    for (const Policy& policy : user.policies) {
      if (!reads(policy.using_sql) && !reads(policy.check_sql)) continue;
      found.push_back({user.oid, policy.name,
                       fmt::format("policy {} on {}", QuoteIdentifier(policy.name),
                                   DescribeObject(catalog, user))});
    }
  };
  add(*own);
  for (const catalog::Object* user : snapshot->DefinedWith(table.oid)) {
    if (user->kind() != catalog::ObjectKind::kTable || user == own) continue;
    add(static_cast<const catalog::Table&>(*user));
  }
  return found;
}

Status DropPoliciesReading(SessionCatalog& catalog, DdlEditor& editor,
                           const catalog::Column& column, bool cascade, catalog::Table* table) {
  const std::vector<PolicyUse> uses = PoliciesReading(catalog, *table, column.number);
  if (uses.empty()) return Status::Ok();
  if (!cascade) {
    const std::string what = fmt::format("column {} of table {}", column.name, table->name);
    std::string detail;
    for (const PolicyUse& use : uses) {
      detail +=
          fmt::format("{}{} depends on {}", detail.empty() ? "" : "\n", use.description, what);
    }
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop {} because other objects depend on it", what)
        .Detail("{}", detail)
        .Hint("Use DROP ... CASCADE to drop the dependent objects too.");
  }
  for (const PolicyUse& use : uses) {
    if (use.table == table->oid) {
      ErasePolicy(use.policy, table);
      continue;
    }
    auto user = editor.Copy<catalog::Table>(use.table);
    HELIOS_TRY(catalog.LockRelation(use.table, hidb::TableLockMode::kAccessExclusive, user->name));
    ErasePolicy(use.policy, user.get());
    editor.Put(std::move(user));
  }
  catalog.state().SendNotice(CascadeNotice(
      uses.size() == 1 ? uses[0].description : fmt::format("{} other objects", uses.size())));
  return Status::Ok();
}

}  // namespace helios::compute
