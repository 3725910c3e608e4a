#pragma once

#include <cstdint>
#include <string>

#include "common/base/status.h"
#include "common/catalog/objects.h"

// TABLESPACE in statements. A tablespace is a data group, or `pg_default`: the group that runs SQL.
// The errors below are 42704 for one that does not exist, 22023 for one that is not for tables,
// 42501 without the right to it, and 0A000 for what cannot lie there.
namespace helios::compute {

class SessionCatalog;

// Where a new table lies: as TABLESPACE `name` says, or else the table that it is a partition of
// (`parent`, or null), or else default_tablespace. Requires: `table` says whether it is temporary
// or partitioned.
Result<uint32_t> GroupOfNewTable(SessionCatalog& catalog, const std::string& name,
                                 const catalog::Table& table, const catalog::Table* parent);
// Where ALTER TABLE ... SET TABLESPACE moves the table.
Result<uint32_t> GroupToMoveTo(SessionCatalog& catalog, const std::string& name,
                               const catalog::Table& table);

// Whether TABLESPACE `name` may stand behind a new index of the table. Empty: it did not. Indexes
// lie where their table does.
Status CheckNewIndexTablespace(SessionCatalog& catalog, const std::string& name,
                               const catalog::Table& table);
// The same for ALTER INDEX ... SET TABLESPACE.
Status CheckIndexTablespace(SessionCatalog& catalog, const std::string& name,
                            const catalog::Table& table);
// REINDEX (TABLESPACE ...) would move the index.
Status RefuseReindexTablespace(SessionCatalog& catalog, const std::string& name);
// Whether the user may place something in the group.
Status RequireGroup(SessionCatalog& catalog, uint32_t group);

// Whether TABLESPACE `name` may stand behind a database.
Status CheckDatabaseTablespace(SessionCatalog& catalog, const std::string& name);

}  // namespace helios::compute
