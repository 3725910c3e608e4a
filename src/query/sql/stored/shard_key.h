#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"
#include "common/types/type_lookup.h"
#include "storage_api/layout.h"
#include "storage_api/shards.h"

namespace helios::sql {

// Options of a table that is spread over groups (docs/adr/0050-shards-by-key.md): how many shards
// it has, and the columns that decide in which one a row lies. Users write a list of names. The
// catalog has their numbers, so that it holds whatever names they get.
inline constexpr std::string_view kShardsOption = "shards";
inline constexpr std::string_view kShardKeyOption = "shard_key";

// What the catalog stores for the text of a user. 22023 when it is no list of different columns of
// the table.
Result<std::string> ReadShardKey(std::string_view text, const catalog::Table& table);
// Whether rows can be spread by the option. 22023 for types without keys, 0A000 for texts whose
// bytes do not say which are equal, and for columns that the primary key lacks.
Status CheckShardKey(const catalog::Table& table, const catalog::Snapshot& snapshot,
                     const TypeLookup& types);

// The columns by which rows are spread, in order: those of the option, or else the primary key.
// Empty: rows go by their row ids.
std::vector<int16_t> ShardKeyOf(const catalog::Table& table);
// As users write the option. Empty: the table has none, or its columns are gone.
std::string ShowShardKey(const catalog::Table& table);

// Null: all rows lie in one group.
std::shared_ptr<const hidb::ShardMap> MakeShardMap(const catalog::Table& table,
                                                   const TypeLookup& types);

// Of a unique index that has the whole shard key among its parts: leads from the encoded parts to
// the shard, as if they were a row key. Null: rows with equal parts may lie in any shard.
std::shared_ptr<const hidb::ShardMap> MakeValueMap(const catalog::Table& table,
                                                   const catalog::Index& index,
                                                   const catalog::Snapshot& snapshot,
                                                   const TypeLookup& types);

}  // namespace helios::sql
