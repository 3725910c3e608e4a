// What statements make of the options `shards` and `shard_key` (docs/adr/0050-shards-by-key.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"
#include "query/sql/ast/dml.h"

namespace helios::compute {

struct EngineOptions;
class SessionCatalog;

// The option as the catalog stores it. Nothing: it is none of these. 22023 for a bad number.
Result<std::optional<std::string>> ReadShardOption(const std::string& name,
                                                   const std::string& value);
// Whether one of them is among the options.
bool HasShardOptions(const std::vector<sql::ast::Option>& options);
// A new partition has those of the table above it that it does not have itself.
void InheritShardOptions(const catalog::Table& above, catalog::Table* partition);

// Decides in which groups a table lies: those of its shards, or else that which `group` names. Of a
// partitioned table, only the options are checked. 22023 and 0A000 for options that do not fit the
// table, 42501 without the right to a group. Requires: the table has its columns, keys and options.
Status PlaceRows(SessionCatalog& catalog, const catalog::Snapshot& snapshot, catalog::Table* table);
// The same for one that was there. Its places stay unless the statement `asks` for others, or has
// given it another tablespace or another shard key.
Status PlaceRowsAnew(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     const catalog::Table& before, bool asks, catalog::Table* table);
// Whether rows have to be written anew, because they lie elsewhere in the changed table.
bool MovesRows(const catalog::Table& before, const catalog::Table& after);

// False also for a table that lies whole in a group which the cluster has chosen.
bool IsSharded(const catalog::Table& table);

// Whether no statement has said where the table lies, in a cluster that then chooses.
bool IsPlacedByCluster(const EngineOptions& options, const catalog::Table& table);
// Whether the table has shards, and is to keep them whatever becomes of its key.
bool KeepsShards(SessionCatalog& catalog, const catalog::Table& table);
// Whether such a table has outgrown one group (docs/adr/0102-tables-spread-by-size.md).
bool HasOutgrownGroup(SessionCatalog& catalog, const catalog::Table& table);
// The group of each shard of a table that has.
std::vector<uint32_t> UsualPlaces(SessionCatalog& catalog, const catalog::Table& table);

}  // namespace helios::compute
