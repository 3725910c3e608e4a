// ALTER TABLE ... REPLICA IDENTITY.
#pragma once

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// 42704, 42809 and 0A000 for an index whose keys cannot stand for a row.
Status SetReplicaIdentity(const catalog::Snapshot& snapshot, const sql::ast::AlterCommand& command,
                          catalog::Table* table);

// 42P16 if the column has to stay NOT NULL, because the replica identity's index has it.
Status CheckNotInIdentityIndex(const catalog::Snapshot& snapshot, const catalog::Table& table,
                               const catalog::Column& column);

}  // namespace helios::compute
