// CREATE CAST, DROP CAST and what other statements need of casts.
#pragma once

#include <string>

#include "query/ddl/objects/object_identity.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/cast.h"

namespace helios::compute {

Status RunCreateCast(SessionCatalog& catalog, const sql::ast::CreateCastStatement& statement);
Status DropCasts(SessionCatalog& catalog, const sql::ast::DropStatement& statement);

// "cast from integer to mood"
std::string DescribeCast(SessionCatalog& catalog, Oid source, Oid target);
// Of a cast of the server too.
ObjectIdentity IdentifyCast(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid source,
                            Oid target);

}  // namespace helios::compute
