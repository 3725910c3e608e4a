#include "query/session/space_places.h"

#include <cstdint>
#include <map>
#include <optional>

#include "common/catalog/objects.h"
#include "common/catalog/shards.h"
#include "common/catalog/type_lookup.h"
#include "query/session/catalog_store.h"
#include "query/session/moved_places.h"
#include "query/sql/stored/shard_key.h"

namespace helios::compute {

namespace {

// Spaces of a table and its indexes that have no place yet.
class Unplaced {
 public:
  // `is_committed`: so are the catalogs. Then the maps of tables whose shards have moved take the
  // place of older ones.
  Unplaced(hidb::DataGroups& groups, bool is_committed)
      : groups_(groups), is_committed_(is_committed) {}

  // `snapshot` has the object.
  void Add(const std::shared_ptr<const catalog::Snapshot>& snapshot,
           const catalog::Object& object) {
    const auto* const index = object.kind() == catalog::ObjectKind::kIndex
                                  ? static_cast<const catalog::Index*>(&object)
                                  : nullptr;
    const catalog::Table* const table =
        snapshot->FindTable(index != nullptr ? index->table : object.oid);
    const hidb::SpaceId space = SpaceOf(object);
    if (table == nullptr || space == 0) return;
    const std::optional<uint32_t> group = catalog::OnlyGroupOf(*table);
    if (!group.has_value()) {
      AddShards(snapshot, *table, index, space);
    } else if (*group != 0 && groups_.Find(space) != *group) {
      Add(space, *group);
    }
  }
  void Add(hidb::SpaceId space, uint32_t group) { by_group_[group].push_back(space); }

  // Returns what got a place.
  std::vector<hidb::SpaceId> Place() {
    std::vector<hidb::SpaceId> placed;
    for (const auto& [group, spaces] : by_group_) {
      groups_.Place(spaces, group);
      placed.insert(placed.end(), spaces.begin(), spaces.end());
    }
    std::vector<hidb::ShardedSpaces> tables;
    for (auto& [rows, parts] : sharded_) {
      if (parts.has_new_rows) placed.push_back(rows);
      placed.insert(placed.end(), parts.spaces.indexes.begin(), parts.spaces.indexes.end());
      tables.push_back(std::move(parts.spaces));
    }
    if (!tables.empty()) groups_.PlaceShards(tables);
    return placed;
  }

 private:
  struct Sharded {
    hidb::ShardedSpaces spaces;
    bool has_new_rows = false;  // Else the table was there, and has new indexes.
  };

  // `index` null: the space has the table's rows.
  void AddShards(const std::shared_ptr<const catalog::Snapshot>& snapshot,
                 const catalog::Table& table, const catalog::Index* index, hidb::SpaceId space) {
    // A materialized view without rows has no entries either.
    if (table.storage_id == 0) return;
    const bool may_be_newer = is_committed_ && table.shard_move.change_count > 0;
    if (!may_be_newer && groups_.GroupsOf(space).size() > 1) return;
    const catalog::CatalogTypeLookup types(snapshot, {});
    Sharded& parts = sharded_[table.storage_id];
    if (parts.spaces.shards == nullptr) {
      parts.spaces.rows = table.storage_id;
      parts.spaces.shards = sql::MakeShardMap(table, types);
    }
    if (index == nullptr) {
      parts.has_new_rows = true;
      return;
    }
    parts.spaces.indexes.push_back(space);
    if (auto values = sql::MakeValueMap(table, *index, *snapshot, types)) {
      parts.spaces.values.emplace(space, std::move(values));
    }
  }

  hidb::DataGroups& groups_;
  const bool is_committed_;
  std::map<uint32_t, std::vector<hidb::SpaceId>> by_group_;
  std::map<hidb::SpaceId, Sharded> sharded_;  // By the space of the rows.
};

// The table if a move of its shards has begun or ended since `before`, else null.
const catalog::Table* AsMoved(const catalog::Snapshot& before, const catalog::Object& object) {
  const catalog::Table* const old = before.FindTable(object.oid);
  if (old == nullptr) return nullptr;
  const auto& table = static_cast<const catalog::Table&>(object);
  const bool has_moved = old->storage_id == table.storage_id &&
                         old->shard_move.change_count != table.shard_move.change_count;
  return has_moved ? &table : nullptr;
}

}  // namespace

void PlaceSpaces(const Catalogs& catalogs, hidb::DataGroups& groups) {
  Unplaced unplaced(groups, /*is_committed=*/true);
  for (const auto& [database, snapshot] : catalogs.databases) {
    for (const auto& [oid, object] : snapshot->objects()) unplaced.Add(snapshot, *object);
  }
  // They are erased group by group.
  for (const auto& [space, left] : catalogs.dropped_spaces) unplaced.Add(space, left.front());
  unplaced.Place();
}

void PlaceMoved(const catalog::Snapshot& before,
                const std::shared_ptr<const catalog::Snapshot>& after, hidb::DataGroups& groups) {
  Unplaced unplaced(groups, /*is_committed=*/true);
  for (const auto& object : DiffSnapshots(before, *after).put) {
    const catalog::Table* const table = AsMoved(before, *object);
    if (table == nullptr) continue;
    unplaced.Add(after, *table);
    for (const Oid index : table->indexes) unplaced.Add(after, *after->FindIndex(index));
  }
  unplaced.Place();
}

NewPlaces::~NewPlaces() {
  if (groups_ == nullptr) return;
  RollbackTo(0);
  Keep();
}

void NewPlaces::Add(const catalog::Snapshot& before,
                    const std::shared_ptr<const catalog::Snapshot>& after,
                    hidb::DataGroups& groups) {
  Unplaced unplaced(groups, /*is_committed=*/false);
  for (const auto& object : DiffSnapshots(before, *after).put) {
    // Its spaces are in use, and keep their places until the commit.
    if (AsMoved(before, *object) == nullptr) unplaced.Add(after, *object);
  }
  const std::vector<hidb::SpaceId> placed = unplaced.Place();
  if (placed.empty()) return;
  groups_ = &groups;
  spaces_.insert(spaces_.end(), placed.begin(), placed.end());
}

void NewPlaces::RollbackTo(size_t count) {
  // Their places stay until the end: the transaction's writes still name them.
  undone_.insert(undone_.end(), spaces_.begin() + static_cast<ptrdiff_t>(count), spaces_.end());
  spaces_.resize(count);
}

void NewPlaces::Keep() {
  if (!undone_.empty()) groups_->Remove(undone_);
  undone_.clear();
  spaces_.clear();
}

}  // namespace helios::compute
