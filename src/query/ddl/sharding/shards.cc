#include "query/ddl/sharding/shards.h"

#include <algorithm>
#include <cstdint>

#include "common/base/hash.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/shards.h"
#include "common/types/io.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/sharding/shard_moves.h"
#include "query/session/known_tablespaces.h"
#include "query/session/session_catalog.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/shard_key.h"

namespace helios::compute {

namespace {

// Of a table that has only a shard key. Up to 16 groups get equal parts, or nearly so.
constexpr uint32_t kUsualShardCount = 48;

// Null: the table does not have it.
const std::string* FindOption(const catalog::Table& table, std::string_view name) {
  const auto found = table.options.find(std::string(name));
  return found == table.options.end() ? nullptr : &found->second;
}

// 0: the table has no shards.
uint32_t ShardCountOf(const catalog::Table& table, const EngineOptions& options) {
  if (const std::string* const written = FindOption(table, sql::kShardsOption)) {
    const Result<int64_t> count = ParseInt64(*written);
    return count.ok() ? static_cast<uint32_t>(*count) : kUsualShardCount;
  }
  if (FindOption(table, sql::kShardKeyOption) != nullptr) return kUsualShardCount;
  const bool is_usual = options.data_groups != nullptr && !table.temporary;
  return is_usual ? options.data_groups->UsualShardCount() : 0;
}

// Tables whose shard keys have the same types begin in the same group, whatever their names are: so
// rows with equal keys lie together. Others begin elsewhere, or one group would have the first
// shard of all tables.
size_t FirstGroup(const catalog::Table& table, const TypeLookup& types, size_t group_count) {
  uint64_t seed = 0;
  for (const int16_t number : sql::ShardKeyOf(table)) {
    const Oid type = sql::plan::WithoutDomains(table.FindColumn(number)->type, types).oid;
    // Integers of all widths have equal slots.
    const PhysicalType physical =
        IsIntegerType(type) ? PhysicalType::kInt64 : PhysicalTypeOf(type, &types);
    seed = HashCombine(seed, static_cast<uint64_t>(physical));
  }
  return seed % group_count;
}

void SpreadShards(SessionCatalog& catalog, uint32_t count, catalog::Table* table) {
  const std::vector<uint32_t> groups = GroupsInTurn(catalog, *table);
  table->group = 0;
  table->shard_groups.clear();
  for (uint32_t shard = 0; shard < count; ++shard) {
    table->shard_groups.push_back(groups[shard % groups.size()]);
  }
}

// For a table without shards that nobody has placed, where group 0 keeps no rows.
Result<uint32_t> ChooseGroup(const EngineOptions& options, Oid database,
                             const catalog::Table& table) {
  const std::vector<uint32_t> groups = options.data_groups->ForNewShards();
  if (groups.empty()) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("there is no data group for table \"{}\"", table.name)
        .Hint("Start a server with --roles storage.");
  }
  // The tables of a database lie together, so that most commits and joins keep to one group.
  return groups[HashCombine(0, database) % groups.size()];
}

}  // namespace

std::vector<uint32_t> GroupsInTurn(SessionCatalog& catalog, const catalog::Table& table) {
  hidb::DataGroups* const data_groups = catalog.state().core().options.data_groups;
  std::vector<uint32_t> groups;
  if (data_groups != nullptr) groups = data_groups->ForNewShards();
  if (groups.empty()) groups = {0};
  const size_t first = FirstGroup(table, catalog.Lookup(), groups.size());
  std::rotate(groups.begin(), groups.begin() + static_cast<ptrdiff_t>(first), groups.end());
  return groups;
}

Result<std::optional<std::string>> ReadShardOption(const std::string& name,
                                                   const std::string& value) {
  // ResolveColumnLists reads it.
  if (name == sql::kShardKeyOption) return std::optional<std::string>(value);
  if (name != sql::kShardsOption) return std::optional<std::string>();
  const Result<int64_t> count = ParseInt64(value);
  if (!count.ok()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for integer option \"{}\": {}", name, value);
  }
  if (*count < 1 || *count > static_cast<int64_t>(catalog::kShardCountMax)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("value {} out of bounds for option \"{}\"", value, name)
        .Detail("Valid values are between \"1\" and \"{}\".", catalog::kShardCountMax);
  }
  return std::optional<std::string>(std::to_string(*count));
}

bool IsSharded(const catalog::Table& table) {
  if (table.shard_groups.empty()) return false;
  return table.shard_groups.size() > 1 || !catalog::OnlyGroupOf(table).has_value() ||
         FindOption(table, sql::kShardsOption) != nullptr ||
         FindOption(table, sql::kShardKeyOption) != nullptr;
}

bool IsPlacedByCluster(const EngineOptions& options, const catalog::Table& table) {
  return options.keeps_tables_in_data_groups && table.storage_id != 0 && !table.temporary &&
         table.group == 0 && ShardCountOf(table, options) == 0;
}

bool KeepsShards(SessionCatalog& catalog, const catalog::Table& table) {
  return !table.shard_groups.empty() && !IsPlacedByCluster(catalog.state().core().options, table);
}

bool HasOutgrownGroup(SessionCatalog& catalog, const catalog::Table& table) {
  SessionState& state = catalog.state();
  const auto rows_max = static_cast<uint64_t>(state.settings().Integer("auto_shard_rows"));
  return rows_max > 0 && IsPlacedByCluster(state.core().options, table) &&
         state.core().options.data_groups->ForNewShards().size() > 1 &&
         state.storage().EstimateRows(table.storage_id) > rows_max;
}

std::vector<uint32_t> UsualPlaces(SessionCatalog& catalog, const catalog::Table& table) {
  catalog::Table spread = table;
  SpreadShards(catalog, kUsualShardCount, &spread);
  return spread.shard_groups;
}

bool HasShardOptions(const std::vector<sql::ast::Option>& options) {
  return std::ranges::any_of(options, [](const sql::ast::Option& option) {
    return option.space.empty() &&
           (option.name == sql::kShardsOption || option.name == sql::kShardKeyOption);
  });
}

void InheritShardOptions(const catalog::Table& above, catalog::Table* partition) {
  if (const std::string* const count = FindOption(above, sql::kShardsOption)) {
    partition->options.emplace(sql::kShardsOption, *count);
  }
  if (FindOption(above, sql::kShardKeyOption) == nullptr) return;
  std::string columns;
  for (const int16_t number : sql::ShardKeyOf(above)) {
    if (!columns.empty()) columns += ' ';
    columns += std::to_string(catalog::ColumnInPartition(above, number, *partition));
  }
  partition->options.emplace(sql::kShardKeyOption, std::move(columns));
}

Status PlaceRows(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                 catalog::Table* table) {
  if (table->table_kind == catalog::TableKind::kForeign) return Status::Ok();
  const EngineOptions& options = catalog.state().core().options;
  // Its columns may all be gone.
  if (sql::ShowShardKey(*table).empty()) table->options.erase(std::string(sql::kShardKeyOption));
  HELIOS_TRY(sql::CheckShardKey(*table, snapshot, catalog.Lookup()));
  const uint32_t count = ShardCountOf(*table, options);
  if (count > 0 && table->temporary) {
    return Error(ErrorCode::kFeatureNotSupported).Message("temporary tables cannot have shards");
  }
  // Partitions have the rows of a partitioned table, and a tablespace that is named has all shards.
  const bool is_spread = count > 0 && table->table_kind != catalog::TableKind::kPartitioned &&
                         TablespaceOf(options, table->group).oid == kDefaultTablespace;
  if (is_spread) {
    SpreadShards(catalog, count, table);
  } else {
    table->shard_groups.clear();
  }
  const bool has_rows = !table->temporary && table->table_kind != catalog::TableKind::kPartitioned;
  if (options.keeps_tables_in_data_groups && options.data_groups != nullptr && has_rows &&
      !catalog::LiesElsewhere(*table)) {
    HELIOS_TRY(const uint32_t group, ChooseGroup(options, snapshot.database(), *table));
    // As its only shard, which names no tablespace.
    table->shard_groups = {group};
  }
  return Status::Ok();
}

Status PlaceRowsAnew(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     const catalog::Table& before, bool asks, catalog::Table* table) {
  const bool is_spread = IsSharded(*table);
  const std::vector<int16_t> key = sql::ShardKeyOf(*table);
  const auto has_its_type = [&](int16_t number) {
    const catalog::Column* const old = before.FindColumn(number);
    return old != nullptr && old->type == table->FindColumn(number)->type;
  };
  const bool has_same_key =
      key == sql::ShardKeyOf(before) && std::ranges::all_of(key, has_its_type);
  // A new key has all rows written anew anyway. That is how a restore loads a large table.
  if (!has_same_key && IsPlacedByCluster(catalog.state().core().options, *table) &&
      HasOutgrownGroup(catalog, before)) {
    table->shard_groups = UsualPlaces(catalog, *table);
    table->shard_move = {};
    return Status::Ok();
  }
  if (asks || table->group != before.group || (is_spread && !has_same_key)) {
    // Where each table has a data group, that says nothing of its shards.
    const EngineOptions& options = catalog.state().core().options;
    if (asks && options.keeps_tables_in_data_groups && table->group == before.group &&
        ShardCountOf(*table, options) > 0) {
      table->group = 0;
    }
    HELIOS_TRY(PlaceRows(catalog, snapshot, table));
    // Then all rows are written anew, whatever has moved before.
    if (table->shard_groups != before.shard_groups || before.shard_move.is_under_way()) {
      table->shard_move = {};
    }
    return Status::Ok();
  }
  return sql::CheckShardKey(*table, snapshot, catalog.Lookup());
}

bool MovesRows(const catalog::Table& before, const catalog::Table& after) {
  if (before.shard_move != after.shard_move) return true;
  const std::optional<uint32_t> group = catalog::OnlyGroupOf(after);
  if (group.has_value() || catalog::OnlyGroupOf(before).has_value()) {
    return group != catalog::OnlyGroupOf(before);
  }
  return before.shard_groups != after.shard_groups ||
         sql::ShardKeyOf(before) != sql::ShardKeyOf(after);
}

}  // namespace helios::compute
