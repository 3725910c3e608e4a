// What a new data directory and a new database begin with.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/catalog/databases.h"

namespace helios::compute {

// The superuser `helios`. Without a password, it can only log in where nobody is asked for one.
std::shared_ptr<const catalog::Role> FirstRole(const std::string& password);
// The database `helios`, which clients of the first release connect to.
std::shared_ptr<const catalog::Database> FirstDatabase();
// template0, template1 and postgres, which clients of PostgreSQL look for.
std::vector<std::shared_ptr<catalog::Database>> StandardDatabases();
// The schemas and extensions of an empty database.
std::vector<std::shared_ptr<const catalog::Object>> FirstObjects();

}  // namespace helios::compute
