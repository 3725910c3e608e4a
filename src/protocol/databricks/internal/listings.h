// The calls that list catalogs, schemas, tables and so on, with the columns that JDBC's
// DatabaseMetaData gives them.
#pragma once

#include "protocol/databricks/internal/thrift.h"
#include "protocol/databricks/internal/warehouse.h"

namespace helios::protocol::databricks {

// "GetTables" and the like.
bool IsListing(std::string_view call);
// Gives a query with the rows that the caller may see, in all catalogs that the request matches.
// Requires: IsListing(call).
Result<gateway::QueryPtr> StartListing(const Caller& caller, gateway::HeldSession& session,
                                       std::string_view call, const ThriftValue& request);

}  // namespace helios::protocol::databricks
