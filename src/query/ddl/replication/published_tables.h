// One table of a publication: its row filter and its column list.
#pragma once

#include <memory>

#include "common/catalog/publication.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/publication.h"

namespace helios::compute {

// What the publication is to have of the table, with all but its OID. 22023 for a table that cannot
// be published so, 0A000 for a filter that is not allowed, 42703, 42P10 and 42710 for columns.
Result<std::shared_ptr<catalog::PublishedTable>> MakePublishedTable(
    SessionCatalog& catalog, const catalog::Publication& publication, const catalog::Table& table,
    const sql::ast::PublicationMember& member);

}  // namespace helios::compute
