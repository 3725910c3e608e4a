#include "backup/full/placements.h"

#include <optional>
#include <string>
#include <utility>

#include "common/catalog/objects.h"
#include "common/catalog/shards.h"
#include "query/session/catalog_records.h"
#include "query/session/large_objects/spaces.h"
#include "query/session/subscriptions/positions.h"
#include "query/sql/stored/shard_key.h"

namespace helios::backup {
namespace {

// While shards move, a row lies in the group of either map.
std::set<uint32_t> GroupsWithRows(const catalog::Table& table) {
  if (table.shard_groups.empty()) return {table.group};
  std::set<uint32_t> groups(table.shard_groups.begin(), table.shard_groups.end());
  groups.insert(table.shard_move.next_groups.begin(), table.shard_move.next_groups.end());
  return groups;
}

catalog::Table AfterMerges(catalog::Table table, const Merges& merges) {
  catalog::ShardMove& move = table.shard_move;
  table.group = TargetOf(merges, table.group);
  for (uint32_t& group : table.shard_groups) group = TargetOf(merges, group);
  for (uint32_t& group : move.next_groups) group = TargetOf(merges, group);
  if (move.past_groups.empty()) return table;
  // No snapshot is older than the backup, so no other group has had rows.
  const std::set<uint32_t> groups = GroupsWithRows(table);
  move.past_groups.assign(groups.begin(), groups.end());
  if (groups.size() > 1) return table;
  if (move.is_under_way()) table.shard_groups = move.next_groups;
  move = {};
  return table;
}

class PlacementFinder {
 public:
  PlacementFinder(const std::vector<hidb::CatalogRecord>& catalog, const Merges& merges)
      : merges_(merges) {
    for (const hidb::CatalogRecord& record : catalog) records_[record.key] = record.value;
  }

  Placements Find(const compute::Catalogs& catalogs) {
    found_.spaces[compute::kSubscriptionSpace] = {.has_rows = true, .groups = {0}};
    for (const auto& [database, snapshot] : catalogs.databases) {
      const auto large_objects = compute::LargeObjectSpaces::Of(database);
      for (const hidb::SpaceId space : {large_objects.objects, large_objects.pages}) {
        found_.spaces[space] = {.has_rows = true, .groups = {0}};
      }
      for (const auto& [oid, object] : snapshot->objects()) Add(*snapshot, *object);
    }
    // No group gets them, so none has to erase them.
    for (const auto& [space, groups] : catalogs.dropped_spaces) {
      records_.erase(compute::RemovalOfDropped(space).key);
    }
    for (auto& [key, value] : records_) found_.first.catalog.push_back({key, std::move(value)});
    return std::move(found_);
  }

 private:
  void Add(const catalog::Snapshot& snapshot, const catalog::Object& object) {
    if (object.kind() == catalog::ObjectKind::kTable) {
      AddTable(snapshot.database(), static_cast<const catalog::Table&>(object));
    } else if (object.kind() == catalog::ObjectKind::kSequence) {
      found_.first.sequences.insert(static_cast<const catalog::Sequence&>(object).storage_id);
    } else if (object.kind() == catalog::ObjectKind::kIndex) {
      const auto& index = static_cast<const catalog::Index&>(object);
      const catalog::Table* const table = snapshot.FindTable(index.table);
      if (index.storage_id == 0 || table == nullptr) return;
      found_.spaces[index.storage_id] = {.groups = GroupsWithRows(*table)};
    }
  }

  void AddTable(Oid database, const catalog::Table& table) {
    const catalog::Table merged = AfterMerges(table, merges_);
    if (merged.group != table.group || merged.shard_groups != table.shard_groups ||
        merged.shard_move != table.shard_move) {
      hidb::CatalogRecord record = compute::RecordOf(database, merged);
      records_[record.key] = std::move(record.value);
    }
    if (table.storage_id == 0) return;
    storage::MergedSpace& space = found_.spaces[table.storage_id];
    space = {.has_rows = true, .groups = GroupsWithRows(table)};
    space.ids_have_slots = table.primary_key.empty() && !sql::ShardKeyOf(table).empty() &&
                           !catalog::OnlyGroupOf(table).has_value();
    for (const catalog::Column& column : table.columns) {
      if (column.dropped) space.dropped_columns.insert(static_cast<uint16_t>(column.number));
    }
    // Group 0 gives the row ids of a table that lies in several groups.
    if (GroupsWithRows(merged).size() > 1) found_.first.sequences.insert(table.storage_id);
  }

  const Merges& merges_;
  std::map<std::string, std::optional<std::string>> records_;
  Placements found_;
};

}  // namespace

std::set<uint32_t> Placements::Groups() const {
  std::set<uint32_t> groups = {0};
  for (const auto& [space, placed] : spaces)
    groups.insert(placed.groups.begin(), placed.groups.end());
  return groups;
}

Result<Placements> FindPlacements(const std::vector<hidb::CatalogRecord>& catalog,
                                  const Merges& merges) {
  HELIOS_TRY(const compute::Catalogs catalogs, compute::DecodeCatalogs(catalog, /*version=*/1));
  return PlacementFinder(catalog, merges).Find(catalogs);
}

Result<Merges> MergesIntoOne(const std::vector<hidb::CatalogRecord>& catalog) {
  HELIOS_TRY(const compute::Catalogs catalogs, compute::DecodeCatalogs(catalog, /*version=*/1));
  Merges merges;
  for (const auto& [database, snapshot] : catalogs.databases) {
    for (const auto& [oid, object] : snapshot->objects()) {
      if (object->kind() != catalog::ObjectKind::kTable) continue;
      // Also of partitioned tables, which only say where new partitions go.
      for (const uint32_t group : GroupsWithRows(static_cast<const catalog::Table&>(*object))) {
        if (group != 0) merges[group] = 0;
      }
    }
  }
  return merges;
}

}  // namespace helios::backup
