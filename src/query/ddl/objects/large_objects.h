// What statements do with large objects besides their content.
#pragma once

#include <string>
#include <vector>

#include "query/session/session_catalog.h"
#include "query/sql/ast/access.h"

namespace helios::compute {

Status AlterLargeObjectOwner(SessionCatalog& catalog,
                             const sql::ast::AlterOwnerStatement& statement);
Status GrantOnLargeObjects(SessionCatalog& catalog, const sql::ast::GrantStatement& statement);
Status CommentOnLargeObject(SessionCatalog& catalog, const sql::ast::CommentStatement& statement);

// REASSIGN OWNED.
Status ReassignLargeObjects(SessionCatalog& catalog, const std::vector<Oid>& roles, Oid owner);
// DROP OWNED: theirs go, and their rights on others.
Status DropLargeObjectsOf(SessionCatalog& catalog, const std::vector<Oid>& roles);
// What keeps the role from being dropped, a line each; not all when there are many.
Result<std::vector<std::string>> LargeObjectHoldings(SessionCatalog& catalog, Oid role);
// How many objects of another database do so.
Result<size_t> CountLargeObjectHoldings(SessionCatalog& catalog, Oid database, Oid role);

Result<bool> OwnLargeObjects(SessionCatalog& catalog, const std::vector<Oid>& roles);

}  // namespace helios::compute
