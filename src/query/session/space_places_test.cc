#include "query/session/space_places.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>

#include "common/catalog/databases.h"
#include "common/catalog/objects.h"
#include "query/session/catalog_store.h"
#include "storage/node/node.h"
#include "storage_api/shards.h"

namespace helios::compute {
namespace {

using SnapshotPtr = std::shared_ptr<const catalog::Snapshot>;
using DroppedSpaces = std::map<hidb::SpaceId, std::vector<uint32_t>>;

class FakeGroups final : public hidb::DataGroups {
 public:
  const std::vector<hidb::DataGroup>& List() const override { return list_; }
  void Place(std::span<const hidb::SpaceId> spaces, uint32_t group) override {
    Remove(spaces);
    for (const hidb::SpaceId space : spaces) {
      if (group != 0) places[space] = group;
    }
  }
  void PlaceShards(std::span<const hidb::ShardedSpaces> tables) override {
    for (const hidb::ShardedSpaces& table : tables) {
      shards[table.rows] = table.shards;
      for (const hidb::SpaceId space : table.indexes) shards[space] = table.shards;
    }
  }
  uint32_t Find(hidb::SpaceId space) const override {
    const auto found = places.find(space);
    return found == places.end() ? 0 : found->second;
  }
  std::vector<uint32_t> GroupsOf(hidb::SpaceId space) const override {
    const auto found = shards.find(space);
    return found == shards.end() ? std::vector<uint32_t>{Find(space)} : found->second->Groups();
  }
  void Remove(std::span<const hidb::SpaceId> spaces) override {
    for (const hidb::SpaceId space : spaces) {
      places.erase(space);
      shards.erase(space);
    }
  }
  std::map<hidb::SpaceId, uint32_t> places;
  std::map<hidb::SpaceId, std::shared_ptr<const hidb::ShardMap>> shards;

 private:
  std::vector<hidb::DataGroup> list_ = {{2, "g2"}};
};

std::shared_ptr<catalog::Table> MakeTable(Oid oid, uint32_t group) {
  auto table = std::make_shared<catalog::Table>();
  table->oid = table->storage_id = oid;
  table->name = "t" + std::to_string(oid);
  table->schema = catalog::kPublicSchema;
  table->owner = catalog::kBootstrapRole;
  table->group = group;
  return table;
}

SnapshotPtr With(const SnapshotPtr& base, std::shared_ptr<const catalog::Object> object) {
  catalog::Editor editor(base);
  editor.Put(std::move(object));
  return editor.Finish(base->version() + 1);
}

TEST(NewPlacesTest, APlaceEndsWithItsTransactionUnlessItIsKept) {
  FakeGroups groups;
  const SnapshotPtr empty = catalog::EmptySnapshot();
  const SnapshotPtr first = With(empty, MakeTable(1, 2));
  const SnapshotPtr second = With(first, MakeTable(2, 2));
  {
    NewPlaces places;
    places.Add(*empty, first, groups);
    EXPECT_EQ(groups.Find(1), 2u);
  }
  EXPECT_TRUE(groups.places.empty());
  NewPlaces places;
  places.Add(*empty, first, groups);
  const size_t savepoint = places.count();
  places.Add(*first, second, groups);
  places.RollbackTo(savepoint);
  EXPECT_EQ(groups.Find(2), 2u);  // Until the end: what was written there still names it.
  places.Keep();
  EXPECT_EQ(groups.places, (std::map<hidb::SpaceId, uint32_t>{{1, 2}}));
}

TEST(NewPlacesTest, ATransactionDoesNotTakeThePlaceOfATableThatWasThere) {
  FakeGroups groups;
  const SnapshotPtr before = With(catalog::EmptySnapshot(), MakeTable(1, 2));
  groups.places[1] = 2;
  const auto renamed = MakeTable(1, 2);
  renamed->name = "renamed";
  { NewPlaces().Add(*before, With(before, renamed), groups); }
  EXPECT_EQ(groups.Find(1), 2u);
}

std::shared_ptr<catalog::Table> MakeSpreadTable(Oid oid) {
  std::shared_ptr<catalog::Table> table = MakeTable(oid, 0);
  table->columns = {{.number = 1, .name = "day", .type = {type_oid::kDate}},
                    {.number = 2, .name = "id", .type = {type_oid::kInt8}}};
  table->primary_key = {1, 2};
  table->options["shard_key"] = "2";
  table->shard_groups = {2, 1, 2};
  return table;
}

std::shared_ptr<catalog::Index> MakeIndex(Oid oid, Oid table) {
  auto index = std::make_shared<catalog::Index>();
  index->oid = index->storage_id = oid;
  index->name = "i" + std::to_string(oid);
  index->schema = catalog::kPublicSchema;
  index->owner = catalog::kBootstrapRole;
  index->table = table;
  return index;
}

TEST(NewPlacesTest, ASpreadTableLiesInAllItsGroupsWithItsIndexes) {
  FakeGroups groups;
  const SnapshotPtr empty = catalog::EmptySnapshot();
  const SnapshotPtr first = With(With(empty, MakeSpreadTable(1)), MakeIndex(2, 1));
  const SnapshotPtr second = With(first, MakeIndex(3, 1));
  NewPlaces places;
  places.Add(*empty, first, groups);
  EXPECT_EQ(places.count(), 2u);
  const hidb::ShardMap& map = *groups.shards.at(1);
  EXPECT_EQ(groups.shards.at(2).get(), &map);
  EXPECT_EQ(map.groups, (std::vector<uint32_t>{2, 1, 2}));
  EXPECT_EQ(map.row_key.size(), 2u);
  EXPECT_EQ(map.slot_columns, (std::vector<uint32_t>{1}));

  const size_t savepoint = places.count();
  places.Add(*first, second, groups);
  EXPECT_TRUE(groups.shards.contains(3));
  places.RollbackTo(savepoint);
  places.Keep();
  EXPECT_FALSE(groups.shards.contains(3));
  EXPECT_TRUE(groups.shards.contains(1));
}

class PlacesOfCatalogTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(store_.Load(nullptr).ok()); }

  Status Commit(const SnapshotPtr& before, const SnapshotPtr& after,
                std::vector<hidb::SpaceId> dropped = {}) {
    hidb::CommitRequest request;
    request.txn = node_->BeginTransaction(0);
    request.dropped_spaces = std::move(dropped);
    return store_.Commit(DiffSnapshots(*before, *after), *before, std::move(request)).status();
  }
  // What a server finds that starts now.
  std::map<hidb::SpaceId, uint32_t> PlacesAfterRestart() {
    FakeGroups groups;
    CatalogStore store(*node_, &groups);
    EXPECT_TRUE(store.Load(nullptr).ok());
    return groups.places;
  }

  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  FakeGroups groups_;
  CatalogStore store_{*node_, &groups_};
};

TEST_F(PlacesOfCatalogTest, ATableIsFoundAgainUntilItsGroupHasErasedIt) {
  const SnapshotPtr empty = store_.Current(catalog::kHeliosDatabase);
  ASSERT_TRUE(Commit(empty, With(With(empty, MakeTable(20'000, 2)), MakeTable(20'001, 0))).ok());
  const std::map<hidb::SpaceId, uint32_t> expected = {{20'000, 2}};
  const DroppedSpaces dropped = {{20'000, {2}}};
  EXPECT_EQ(PlacesAfterRestart(), expected);

  const SnapshotPtr full = store_.Current(catalog::kHeliosDatabase);
  groups_.places = expected;
  catalog::Editor editor(full);
  editor.Remove(20'000);
  ASSERT_TRUE(Commit(full, editor.Finish(full->version() + 1), {20'000}).ok());
  EXPECT_EQ(store_.Newest()->dropped_spaces, dropped);
  EXPECT_EQ(PlacesAfterRestart(), expected);

  const std::vector<hidb::SpaceId> erased = {20'000};
  ASSERT_TRUE(store_.ForgetDropped(erased, 2).ok());
  EXPECT_TRUE(store_.Newest()->dropped_spaces.empty());
  EXPECT_TRUE(groups_.places.empty());
  EXPECT_TRUE(PlacesAfterRestart().empty());
}

TEST_F(PlacesOfCatalogTest, ADroppedSpreadTableIsErasedGroupByGroup) {
  const SnapshotPtr empty = store_.Current(catalog::kHeliosDatabase);
  const SnapshotPtr full = With(empty, MakeSpreadTable(20'000));
  ASSERT_TRUE(Commit(empty, full).ok());
  NewPlaces places;
  places.Add(*empty, full, groups_);
  places.Keep();

  const SnapshotPtr current = store_.Current(catalog::kHeliosDatabase);
  catalog::Editor editor(current);
  editor.Remove(20'000);
  ASSERT_TRUE(Commit(current, editor.Finish(current->version() + 1), {20'000}).ok());
  EXPECT_EQ(store_.Newest()->dropped_spaces, (DroppedSpaces{{20'000, {0, 1, 2}}}));

  const std::vector<hidb::SpaceId> erased = {20'000};
  ASSERT_TRUE(store_.ForgetDropped(erased, 0).ok());
  ASSERT_TRUE(store_.ForgetDropped(erased, 1).ok());
  EXPECT_EQ(store_.Newest()->dropped_spaces, (DroppedSpaces{{20'000, {2}}}));
  EXPECT_EQ(PlacesAfterRestart(), (std::map<hidb::SpaceId, uint32_t>{{20'000, 2}}));
  ASSERT_TRUE(store_.ForgetDropped(erased, 2).ok());
  EXPECT_TRUE(groups_.shards.empty());
  EXPECT_TRUE(PlacesAfterRestart().empty());
}

}  // namespace
}  // namespace helios::compute
