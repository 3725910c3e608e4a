// The calls about indexes. Each runs in the transaction of `database` with its role's rights, and
// fails with that transaction's errors.
//
// Thread safety: that of the database.
#pragma once

#include <string>
#include <vector>

#include "protocol/pinecone/database.h"
#include "protocol/pinecone/index.h"

namespace helios::protocol::pinecone {

// Those on which the role has a right, by name.
Result<std::vector<Index>> ListIndexes(Database& database);
// A request without a name gets a random one. 42P07 when the name is taken.
Result<Index> CreateIndex(Database& database, const JsonObject& request);
Result<Index> ConfigureIndex(Database& database, const std::string& name,
                             const JsonObject& request);
// 42501 while the index is protected.
Status DeleteIndex(Database& database, const std::string& name);

}  // namespace helios::protocol::pinecone
