#pragma once

#include <string>
#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/access.h"

// What statements about roles, owners and privileges share.
namespace helios::compute {

// Makes each of `members` a member of `group`, or with `admin` one who may add others. 42501 unless
// the current role may, 0LP01 for a circle. A notice for who is one already.
Status AddMembers(SessionCatalog& catalog, DdlEditor& editor, Oid group,
                  const std::vector<Oid>& members, bool admin);
// Takes them out, or with `admin_only` their right to add others.
Status RemoveMembers(SessionCatalog& catalog, DdlEditor& editor, Oid group,
                     const std::vector<Oid>& members, bool admin_only);

// GRANT and REVOKE of one group that name options of the membership.
Status ChangeMemberships(SessionCatalog& catalog, DdlEditor& editor, Oid group,
                         const std::vector<Oid>& members,
                         const sql::ast::GrantRoleStatement& statement);
// Takes the group out of all that the role's record says of memberships.
void ForgetGroup(Oid group, catalog::Role* role);

// Whether CREATEROLE lets the current role change this one. At version 18 it needs ADMIN OPTION
// too.
bool MayManageRole(SessionCatalog& catalog, Oid role);

// 42501 unless the current role may give that role a password, and so any other way to log in.
Status RequireMaySetPassword(SessionCatalog& catalog, const catalog::Role& role);

// 42501 unless the current role may give the object to `owner`: it is a member of that role, which
// may make objects in the schema.
Status RequireNewOwner(SessionCatalog& catalog, const catalog::Object& object,
                       const catalog::Role& owner);
// Another owner, in the acls too.
void SetOwner(catalog::Object& object, Oid owner);
// The same for an object of the editor's.
void ChangeOwner(DdlEditor& editor, Oid object, Oid owner);
// The table with its indexes and sequences, or another object alone.
void ChangeOwnerWithParts(DdlEditor& editor, Oid object, Oid owner);

// The acl of the object, or of a table's column, names the role.
bool AclNames(const std::optional<catalog::Acl>& acl, Oid role);
// The default privileges that a schema or database holds, or null.
const std::vector<catalog::DefaultPrivileges>* DefaultsOf(const catalog::Object& object);
// Whether they are the role's or name it, and their end.
bool DefaultsName(const catalog::Object& object, Oid role);
void EraseFromDefaults(catalog::Object& object, Oid role);
// Takes every privilege from and by the role out of the acl.
void EraseRole(std::optional<catalog::Acl>* acl, Oid role);

// 42501 if the object is part of a database of MySQL, which the current role owns by GRANT ALL
// without GRANT OPTION.
Status RequireGrantOption(SessionCatalog& catalog, const catalog::Object& object);

}  // namespace helios::compute
