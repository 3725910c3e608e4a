// Shards move while others read and write (docs/adr/0070-rows-move-by-writes.md).
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/catalog/objects.h"

namespace helios::compute {

class QueryRunner;
class SessionCatalog;
class SessionParts;

// The groups that the table's shards go round, beginning with that of its first shard.
std::vector<uint32_t> GroupsInTurn(SessionCatalog& catalog, const catalog::Table& table);

// The group of each shard. A table without shards is one shard.
std::vector<uint32_t> PlacesOf(const catalog::Table& table);

// Says in which group each shard of the table shall lie. It may be asked several times.
using ChoosePlaces = std::function<Result<std::vector<uint32_t>>(const catalog::Table& table)>;

// Ends a move of the table that is under way. Then it moves the shards to the places that `choose`
// names. Ends and begins transactions of the session. After an error the table can be used, and a
// move may be under way. 42501 for others than the owner. 0A000 if
// the rows cannot move online.
// `is_asked`: the number of shards becomes an option of the table.
Status MoveShards(SessionParts& session, Oid table, const ChoosePlaces& choose,
                  bool is_asked = true);

// --- for builds of indexes, whose entries must lie with their rows

// Ends a move that is under way, as MoveShards does.
Status FinishMove(SessionParts& session, Oid table);
// Takes all rows that a move has left to their new groups, in this transaction, and leaves
// `new_indexes` alone. The move stays under way. Requires: the table is locked against writers.
Status MoveRemainingRows(QueryRunner& runner, const catalog::Table& table,
                         const std::vector<Oid>& new_indexes);

}  // namespace helios::compute
