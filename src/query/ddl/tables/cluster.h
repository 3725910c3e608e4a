// CLUSTER, and ALTER TABLE ... CLUSTER ON.
//
// A table with a primary key has its rows in the order of that key and keeps it, so CLUSTER only
// notes the index. The rows of other tables lie as they came, and are written anew in the order of
// the index.
#pragma once

#include <string>
#include <string_view>

#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/maintenance.h"

namespace helios::compute {

class SessionParts;

Status RunCluster(SessionParts& session, const sql::ast::ClusterStatement& statement);

// The OID of the index that a table was last clustered by is among its options. Users do not see it
// there.
inline constexpr std::string_view kClusteredOption = "clustered_index";
// kInvalidOid: there is none.
Oid ClusteredIndex(const catalog::Table& table);

// Notes the index of this name, or with an empty name that there is none any more.
Status SetClusteredIndex(const catalog::Snapshot& snapshot, const std::string& index,
                         catalog::Table* table);

}  // namespace helios::compute
