// CREATE PUBLICATION and ALTER PUBLICATION, and what other statements need of publications.
#pragma once

#include <vector>

#include "common/catalog/objects.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/publication.h"

namespace helios::compute {

Status RunPublication(SessionCatalog& catalog, const sql::ast::PublicationStatement& statement);

// 42501 unless the role could have made the publication itself, or a superuser gives it away.
Status CheckPublicationOwner(SessionCatalog& catalog, const catalog::Object& object,
                             const catalog::Role& owner);

// A publication, a table or a schema goes: so do its entries in publications, without a word.
void RemovePublished(DdlEditor& editor, Oid oid);

// The entries of publications whose column list or row filter has the column.
std::vector<const catalog::Object*> PublishersOf(const catalog::Snapshot& snapshot, Oid table,
                                                 const catalog::Column& column);

}  // namespace helios::compute
