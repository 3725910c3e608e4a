// What belongs to the server or to the database as a whole, and so is not in pg_dump's output.
#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// Creates the source's roles that the target lacks, with their passwords, memberships and settings.
// Says what could not be carried over. Returns their quoted names.
Result<std::vector<std::string>> CopyRoles(Site& source, Site& target, Console& console);

// The database's settings. With `has_owners` also its owner, its privileges, and the settings that
// roles have in it.
Status CopyDatabaseProperties(Site& source, Site& target, bool has_owners, Console& console);

// Statements that give `object` the privileges of `acl`, an expression of the type aclitem[] at
// `site`. None if that is NULL.
Result<std::string> GrantStatements(Site& site, const std::string& acl, const std::string& object);

}  // namespace helios::importer
