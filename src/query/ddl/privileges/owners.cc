// OWNER TO of what is no relation, REASSIGN OWNED and DROP OWNED.

#include <algorithm>

#include "common/catalog/databases.h"
#include "common/catalog/policy.h"
#include "common/catalog/user_ranges.h"
#include "query/ddl/databases/databases.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/objects/large_objects.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/ddl/replication/publications.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/queries/query_runner.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

// What a statement about a role's objects works on: parts follow their tables.
std::vector<Oid> OwnedBy(const catalog::Snapshot& snapshot, const std::vector<Oid>& roles) {
  std::vector<Oid> owned;
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() == ObjectKind::kRole || object->kind() == ObjectKind::kIndex) continue;
    if (object->kind() == ObjectKind::kSequence &&
        static_cast<const catalog::Sequence&>(*object).owned_by_table != kInvalidOid) {
      continue;
    }
    if (std::find(roles.begin(), roles.end(), object->owner) != roles.end()) owned.push_back(oid);
  }
  return owned;
}

// The roles, if the current one has their privileges and the system does not need their objects.
Result<std::vector<Oid>> RolesToEmpty(SessionCatalog& catalog,
                                      const std::vector<ast::RoleName>& names, const char* what,
                                      const char* bootstrap) {
  std::vector<Oid> roles;
  for (const ast::RoleName& name : names) {
    HELIOS_TRY(const catalog::Role* role, FindRoleByName(catalog, name));
    if (!catalog.state().IsSuperuser() &&
        EffectiveRoles(*catalog.Current(), catalog.role()).count(role->oid) == 0) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("permission denied to {} objects", what);
    }
    if (role->oid == catalog::kBootstrapRole || IsPredefined(role->oid)) {
      return Error(ErrorCode::kDependentObjectsStillExist)
          .Message(
              "cannot {} objects owned by role {} because they are required by the database "
              "system",
              bootstrap, role->name);
    }
    roles.push_back(role->oid);
  }
  return roles;
}

// Whether the session may take the roles out of what others say about the object. Warns where not.
bool MayRevoke(SessionCatalog& catalog, const catalog::Object& object,
               const std::vector<Oid>& roles) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (IsOwner(*snapshot, catalog.role(), object)) return true;
  const auto warn = [&catalog](std::string message) {
    catalog.state().SendNotice(Notice::Severity::kWarning, "01006", std::move(message));
  };
  if (std::ranges::any_of(roles, [&](Oid role) { return AclNames(object.acl, role); })) {
    warn(fmt::format("no privileges could be revoked for \"{}\"", object.name));
  }
  if (object.kind() != ObjectKind::kTable) return false;
  for (const catalog::Policy& policy : static_cast<const catalog::Table&>(object).policies) {
    for (const Oid role : roles) {
      if (std::ranges::count(policy.roles, role) == 0) continue;
      warn(fmt::format("role \"{}\" could not be removed from policy \"{}\" for table \"{}\"",
                       snapshot->FindRole(role)->name, policy.name, object.name));
    }
  }
  return false;
}

bool HasPolicyFor(const catalog::Object& object, Oid role) {
  if (object.kind() != ObjectKind::kTable) return false;
  return std::ranges::any_of(
      static_cast<const catalog::Table&>(object).policies,
      [role](const catalog::Policy& policy) { return std::ranges::count(policy.roles, role) > 0; });
}

// Default privileges are a database's own, but for the record that keeps what is said for all.
bool HoldsDefaults(const catalog::Snapshot& snapshot, const catalog::Object& object) {
  return object.kind() != ObjectKind::kDatabase || object.oid == snapshot.database() ||
         &object == catalog::CommonRecord(snapshot);
}

// What the kind of the object asks of its owner.
Status CheckNewOwner(SessionCatalog& catalog, const catalog::Object& object,
                     const catalog::Role& owner) {
  if (object.kind() == ObjectKind::kPublication)
    return CheckPublicationOwner(catalog, object, owner);
  const auto check = ActionsOf(object.kind()).check_owner;
  return check == nullptr ? Status::Ok() : check(object, owner);
}

// Takes the roles out of every acl and policy that the session may change.
Status RevokeEverything(SessionCatalog& catalog, DdlEditor& editor, const std::vector<Oid>& roles) {
  std::vector<Oid> named;
  for (const auto& [oid, object] : editor.current().objects()) {
    bool found = false;
    for (const Oid role : roles) {
      found |= AclNames(object->acl, role) || HasPolicyFor(*object, role) ||
               (HoldsDefaults(editor.current(), *object) && DefaultsName(*object, role));
      if (object->kind() != ObjectKind::kTable) continue;
      for (const catalog::Column& column : static_cast<const catalog::Table&>(*object).columns) {
        found |= AclNames(column.acl, role);
      }
    }
    if (found) named.push_back(oid);
  }
  for (const Oid oid : named) {
    const bool holds_defaults = HoldsDefaults(editor.current(), *editor.current().Find(oid));
    std::shared_ptr<catalog::Object> copy = editor.CopyObject(oid);
    if (holds_defaults) {
      for (const Oid role : roles) EraseFromDefaults(*copy, role);
    }
    const bool has_policy =
        std::ranges::any_of(roles, [&](Oid role) { return HasPolicyFor(*copy, role); });
    // Whom a policy is for decides what others see: only the table's owner may take a role out.
    if (has_policy) HELIOS_TRY(RequireOwner(catalog, *copy));
    if (!MayRevoke(catalog, *copy, roles)) {
      editor.Put(std::move(copy));
      continue;
    }
    if (has_policy) {
      EraseRoles(roles, static_cast<catalog::Table*>(copy.get()));
    }
    for (const Oid role : roles) {
      EraseRole(&copy->acl, role);
      if (copy->kind() != ObjectKind::kTable) continue;
      for (catalog::Column& column : static_cast<catalog::Table&>(*copy).columns) {
        EraseRole(&column.acl, role);
      }
    }
    editor.Put(std::move(copy));
  }
  return Status::Ok();
}

}  // namespace

Status RunAlterOwner(SessionCatalog& catalog, const ast::AlterOwnerStatement& statement,
                     UtilityResult*) {
  if (statement.object_type == ast::ObjectType::kLargeObject) {
    return AlterLargeObjectOwner(catalog, statement);
  }
  HELIOS_TRY(const catalog::Object* object,
             FindObject(catalog, statement.object_type, statement.object));
  if (object == nullptr || !catalog::TraitsOf(object->kind()).has_owner) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("OWNER TO for this kind of object is not supported");
  }
  HELIOS_TRY(const catalog::Role* owner, FindRoleByName(catalog, statement.owner));
  if (IsUserMultirange(object->oid)) {
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot alter multirange type {}", object->name)
        .Hint("You can alter type {}, which will alter the multirange type as well.",
              catalog::RangeOfPart(*snapshot, *object)->name);
  }
  if (object->owner == owner->oid) return Status::Ok();
  HELIOS_TRY(RequireOwner(catalog, *object));
  HELIOS_TRY(RequireNewOwner(catalog, *object, *owner));
  HELIOS_TRY(CheckNewOwner(catalog, *object, *owner));
  if (object->kind() == ObjectKind::kDatabase) {
    HELIOS_TRY(RequireCreateDatabase(catalog, "permission denied to change owner of database"));
  }
  DdlEditor editor(catalog);
  ChangeOwner(editor, object->oid, owner->oid);
  if (IsUserRange(object->oid)) {
    ChangeOwner(editor, MultirangeOfUserRange(object->oid), owner->oid);
  }
  editor.Save();
  return Status::Ok();
}

Status RunReassignOwned(SessionCatalog& catalog, const ast::ReassignOwnedStatement& statement) {
  HELIOS_TRY(const std::vector<Oid> roles,
             RolesToEmpty(catalog, statement.roles, "reassign", "reassign ownership of"));
  HELIOS_TRY(const catalog::Role* owner, FindRoleByName(catalog, statement.new_owner));
  if (!catalog.state().IsSuperuser() &&
      EffectiveRoles(*catalog.Current(), catalog.role()).count(owner->oid) == 0) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to reassign objects");
  }
  const Oid owner_oid = owner->oid;
  HELIOS_TRY(ReassignLargeObjects(catalog, roles, owner_oid));
  DdlEditor editor(catalog);
  for (const Oid oid : OwnedBy(editor.current(), roles)) {
    // It says who the role is elsewhere: nobody may inherit that.
    if (editor.current().Find(oid)->kind() == ObjectKind::kUserMapping) continue;
    HELIOS_TRY(
        CheckNewOwner(catalog, *editor.current().Find(oid), *editor.current().FindRole(owner_oid)));
    ChangeOwnerWithParts(editor, oid, owner_oid);
  }
  editor.Save();
  return Status::Ok();
}

Status RunDropOwned(QueryRunner& runner, const ast::DropOwnedStatement& statement) {
  HELIOS_TRY(const std::vector<Oid> roles,
             RolesToEmpty(runner.catalog(), statement.roles, "drop", "drop"));
  if (statement.refuses_owners) {
    HELIOS_TRY(const bool has_large_objects, OwnLargeObjects(runner.catalog(), roles));
    const catalog::Snapshot& snapshot = runner.catalog().Glance();
    const auto would_go = [&snapshot](Oid oid) { return snapshot.FindDatabase(oid) == nullptr; };
    if (has_large_objects || std::ranges::any_of(OwnedBy(snapshot, roles), would_go)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("REVOKE ALL PRIVILEGES from a user who owns objects is not supported");
    }
  }
  HELIOS_TRY(DropLargeObjectsOf(runner.catalog(), roles));
  DdlEditor editor(runner.catalog());
  std::vector<Oid> targets = OwnedBy(editor.current(), roles);
  std::erase_if(targets, [&](Oid oid) { return editor.current().FindDatabase(oid) != nullptr; });
  for (const Oid oid : targets) {
    const catalog::Object& object = *editor.current().Find(oid);
    if (object.kind() != ObjectKind::kSubscription) continue;
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("DROP OWNED cannot drop subscription \"{}\"", object.name)
        .Hint("Use DROP SUBSCRIPTION, which also drops its slot on the publisher.");
  }
  if (!targets.empty()) {
    HELIOS_TRY(
        DropObjects(runner, editor, targets, statement.behavior == ast::DropBehavior::kCascade));
  }
  HELIOS_TRY(RevokeEverything(runner.catalog(), editor, roles));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
