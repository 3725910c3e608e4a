#include "session/space_places.h"

#include <cstdint>
#include <map>
#include <optional>

#include "catalog/objects.h"
#include "catalog/shards.h"
#include "catalog/type_lookup.h"
#include "session/catalog_store.h"
#include "sql/stored/shard_key.h"

namespace helios::compute {

namespace {

// Spaces of a table and its indexes that have no place yet.
class Unplaced {
 public:
  explicit Unplaced(hidb::DataGroups& groups) : groups_(groups) {}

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
    if (table.storage_id == 0 || groups_.GroupsOf(space).size() > 1) return;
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
  std::map<uint32_t, std::vector<hidb::SpaceId>> by_group_;
  std::map<hidb::SpaceId, Sharded> sharded_;  // By the space of the rows.
};

}  // namespace

void PlaceSpaces(const Catalogs& catalogs, hidb::DataGroups& groups) {
  Unplaced unplaced(groups);
  for (const auto& [database, snapshot] : catalogs.databases) {
    for (const auto& [oid, object] : snapshot->objects()) unplaced.Add(snapshot, *object);
  }
  // They are erased group by group.
  for (const auto& [space, left] : catalogs.dropped_spaces) unplaced.Add(space, left.front());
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
  Unplaced unplaced(groups);
  for (const auto& object : DiffSnapshots(before, *after).put) unplaced.Add(after, *object);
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
