// Shards move while others read and write (docs/adr/0070-rows-move-by-writes.md).
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/catalog/objects.h"

namespace helios::compute {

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
// move may be under way. 42501 for others than the owner, or without the right to a group. 0A000 if
// the rows cannot move online.
Status MoveShards(SessionParts& session, Oid table, const ChoosePlaces& choose);

// For builds of indexes, whose entries must lie with their rows. 55000 while shards move.
Status RequireNoMove(const catalog::Table& table);

}  // namespace helios::compute
