#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/access.h"

// Changes of acls: what GRANT, REVOKE and ALTER DEFAULT PRIVILEGES share.
namespace helios::compute {

namespace ast = sql::ast;

constexpr catalog::PrivilegeMask Mask(catalog::Privilege privilege) {
  return static_cast<catalog::PrivilegeMask>(privilege);
}

// Who gets or loses privileges, and how.
struct AclRequest {
  bool grant = true;
  bool grant_option = false;
  bool cascade = false;
  std::vector<Oid> grantees;  // kInvalidOid: PUBLIC.
};
Result<AclRequest> ReadAclRequest(SessionCatalog& catalog, const ast::GrantStatement& statement);

// How messages call a kind of object in a GRANT, and the privileges that it may have; 0: any.
struct GrantKind {
  std::string word;
  catalog::PrivilegeMask allowed;
};
GrantKind GrantKindOf(ast::ObjectType type);
// GRANT ON TABLE takes sequences too.
catalog::PrivilegeMask PrivilegesOnTables();
// 0LP01 when the privilege is none of `allowed`; ALL is all of them.
Result<catalog::PrivilegeMask> ParsePrivilege(const ast::Privilege& privilege,
                                              catalog::PrivilegeMask allowed,
                                              std::string_view what);

// The entry for the two roles, added where there is none.
catalog::AclEntry& EntryOf(catalog::Acl& acl, Oid grantee, Oid grantor);
catalog::PrivilegeMask GrantableBy(const catalog::Acl& acl, Oid role);
// Does what the request says as `grantor`. 2BP01 when others have what is revoked from its grantee.
Status ChangeAcl(catalog::Acl& acl, Oid owner, Oid grantor, catalog::PrivilegeMask privileges,
                 const AclRequest& request);
// What objects of a kind begin with, by the letter of DefaultPrivileges::object_type.
catalog::Acl UsualAcl(char object_type, Oid owner);
// PostgreSQL's order where it does not keep that of the grants.
void SortAcl(catalog::Acl* acl);
bool SameAcl(catalog::Acl a, catalog::Acl b);

}  // namespace helios::compute
