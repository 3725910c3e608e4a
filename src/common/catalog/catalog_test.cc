#include <gtest/gtest.h>

#include "common/catalog/derived_data.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/names.h"
#include "common/catalog/partition.h"
#include "common/catalog/routine.h"
#include "common/catalog/shards.h"
#include "common/catalog/snapshot.h"
#include "common/catalog/type_lookup.h"

namespace helios::catalog {
namespace {

std::shared_ptr<Table> MakeTable(Oid oid, std::string name) {
  auto table = std::make_shared<Table>();
  table->oid = oid;
  table->name = std::move(name);
  table->schema = kPublicSchema;
  table->owner = kBootstrapRole;
  table->storage_id = oid;
  Column column;
  column.number = 1;
  column.name = "a";
  column.type = {type_oid::kVarchar, 14};
  column.not_null = true;
  column.default_sql.text = "'x'::character varying";
  table->columns = {column};
  Constraint check;
  check.oid = oid + 1;
  check.name = "positive";
  check.columns = {1};
  check.check_sql.text = "(a <> ''::text)";
  table->constraints = {check};
  table->comments[1] = "the only column";
  return table;
}

std::shared_ptr<Schema> MakePublic() {
  auto schema = std::make_shared<Schema>();
  schema->oid = kPublicSchema;
  schema->name = "public";
  schema->owner = kBootstrapRole;
  return schema;
}

TEST(ObjectCodecTest, EveryFieldOfATableComesBack) {
  const std::string bytes = EncodeObject(*MakeTable(20000, "t"));
  Result<std::shared_ptr<const Object>> decoded = DecodeObject(bytes);
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& table = static_cast<const Table&>(**decoded);
  EXPECT_EQ(table.name, "t");
  ASSERT_EQ(table.columns.size(), 1u);
  EXPECT_EQ(table.columns[0].type.typmod, 14);
  EXPECT_TRUE(table.columns[0].not_null);
  EXPECT_EQ(table.constraints[0].check_sql.text, "(a <> ''::text)");
  EXPECT_EQ(table.comments.at(1), "the only column");
  EXPECT_EQ(EncodeObject(table), bytes);
}

TEST(ObjectCodecTest, TablesInDataGroupsListTheirShards) {
  const std::shared_ptr<Table> table = MakeTable(20000, "t");
  EXPECT_EQ(EncodeObject(*table).find("shards"), std::string::npos);
  table->group = 2;
  const std::string bytes = EncodeObject(*table);
  EXPECT_NE(bytes.find(R"("shards":[{"group":2,"space":20000}])"), std::string::npos) << bytes;
  const auto decoded = DecodeObject(bytes);
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& read = static_cast<const Table&>(**decoded);
  EXPECT_EQ(read.group, 2u);
  EXPECT_EQ(read.storage_id, 20000u);
  EXPECT_EQ(EncodeObject(read), bytes);
}

TEST(ObjectCodecTest, TablesOverSeveralGroupsListEachShard) {
  const std::shared_ptr<Table> table = MakeTable(20000, "t");
  const std::vector<std::vector<uint32_t>> lists = {{2, 0, 2}, {0, 0}, {1}};
  for (const std::vector<uint32_t>& groups : lists) {
    table->shard_groups = groups;
    const auto decoded = DecodeObject(EncodeObject(*table));
    ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
    const auto& read = static_cast<const Table&>(**decoded);
    EXPECT_EQ(read.shard_groups, groups);
    EXPECT_EQ(read.group, 0u);
    EXPECT_EQ(read.storage_id, 20000u);
  }
}

TEST(ObjectCodecTest, ShardsWithoutACommonSpaceAreDamaged) {
  const std::string begin = R"({"kind":"table","oid":20000,"name":"t",)";
  const auto is_damaged = [&begin](const std::string& rest) {
    return DecodeObject(begin + rest).status().Is(ErrorCode::kDataCorrupted);
  };
  const std::string first = R"("shards":[{"group":1,"space":20000},)";
  EXPECT_TRUE(is_damaged(R"("spread":true,)" + first + R"({"group":2,"space":20001}]})"));
  EXPECT_TRUE(is_damaged(first + R"({"group":2,"space":20000}]})"));
  EXPECT_FALSE(is_damaged(R"("spread":true,)" + first + R"({"group":2,"space":20000}]})"));
}

TEST(ShardsTest, ATableLiesInOneGroupIfAllItsShardsDo) {
  Table table;
  EXPECT_EQ(OnlyGroupOf(table), 0u);
  table.group = 2;
  EXPECT_EQ(OnlyGroupOf(table), 2u);
  table.group = 0;
  table.shard_groups = {1, 1};
  EXPECT_EQ(OnlyGroupOf(table), 1u);
  EXPECT_TRUE(LiesElsewhere(table));
  table.shard_groups = {0, 1};
  EXPECT_EQ(OnlyGroupOf(table), std::nullopt);
  EXPECT_TRUE(LiesElsewhere(table));
  table.shard_groups = {0, 0};
  EXPECT_FALSE(LiesElsewhere(table));
}

TEST(ObjectCodecTest, PartitionsComeBack) {
  const std::shared_ptr<Table> table = MakeTable(20000, "t");
  table->table_kind = TableKind::kPartitioned;
  table->partition_key = PartitionKey();
  table->partition_key->strategy = PartitionKey::Strategy::kList;
  table->partition_key->parts = {{1, {}, {type_oid::kVarchar, 14}, kInvalidOid},
                                 {0, {"lower(a)"}, {type_oid::kText}, 100}};
  table->partitions = {20010, 20020};
  table->partition_of = 20030;
  table->partition_bound = PartitionBound();
  PartitionBound& bound = *table->partition_bound;
  bound.is_default = true;
  bound.lower = {{PartitionBound::Value::Kind::kMinimum, ""}};
  bound.upper = {{PartitionBound::Value::Kind::kValue, "x"}};
  bound.list = {{PartitionBound::Value::Kind::kNull, ""}};
  bound.modulus = 8;
  bound.remainder = 3;
  const std::string bytes = EncodeObject(*table);
  const auto decoded = DecodeObject(bytes);
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& read = static_cast<const Table&>(**decoded);
  EXPECT_EQ(read.partition_key->parts[1].expression_sql.text, "lower(a)");
  EXPECT_EQ(read.partitions, table->partitions);
  EXPECT_EQ(read.partition_of, 20030u);
  EXPECT_EQ(read.partition_bound->upper[0].text, "x");
  EXPECT_EQ(read.partition_bound->remainder, 3);
  EXPECT_EQ(EncodeObject(read), bytes);
}

TEST(ObjectCodecTest, SchemasKeepTheirDefaultPrivileges) {
  const std::shared_ptr<Schema> schema = MakePublic();
  schema->default_privileges = {{20000, 'r', {{20010, 20000, 2, 0}}}};
  const auto decoded = DecodeObject(EncodeObject(*schema));
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& defaults = static_cast<const Schema&>(**decoded).default_privileges;
  ASSERT_EQ(defaults.size(), 1u);
  EXPECT_EQ(defaults[0].role, 20000u);
  EXPECT_EQ(defaults[0].acl.at(0).grantee, 20010u);
}

TEST(ObjectCodecTest, InvertedIndexesComeBack) {
  Index index;
  index.oid = 20010;
  index.name = "t_a";
  index.method = "gin";
  index.keys = {{.column = 1, .opclass = "jsonb_path_ops"}};
  const auto decoded = DecodeObject(EncodeObject(index));
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& back = static_cast<const Index&>(**decoded);
  EXPECT_EQ(back.method, "gin");
  EXPECT_EQ(back.keys.at(0).opclass, "jsonb_path_ops");
}

TEST(ObjectCodecTest, OldGinIndexesAreTheBtreesThatTheyHold) {
  const auto decoded = DecodeObject(
      R"({"kind":"index","oid":20010,"name":"t_a","schema":2200,"table":20000,"method":"gin",)"
      R"("keys":[{"column":1,"opclass":"jsonb_path_ops"}]})");
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& index = static_cast<const Index&>(**decoded);
  EXPECT_EQ(index.method, "btree");
  EXPECT_EQ(index.keys.at(0).opclass, "");
}

TEST(ObjectCodecTest, AnIndexOfAnUnknownMethodIsRefused) {
  const auto decoded = DecodeObject(
      R"({"kind":"index","oid":20010,"name":"t_a","schema":2200,"table":20000,"method":"new"})");
  EXPECT_EQ(decoded.status().code(), ErrorCode::kDataCorrupted);
}

TEST(ObjectCodecTest, EventTriggersComeBack) {
  EventTrigger trigger;
  trigger.oid = 20010;
  trigger.name = "watch";
  trigger.event = "sql_drop";
  trigger.tags = {"DROP TABLE", "DROP VIEW"};
  trigger.function = 20020;
  trigger.enabled = 'A';
  const auto decoded = DecodeObject(EncodeObject(trigger));
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& back = static_cast<const EventTrigger&>(**decoded);
  EXPECT_EQ(back.event, "sql_drop");
  EXPECT_EQ(back.tags, trigger.tags);
  EXPECT_EQ(back.function, 20020u);
  EXPECT_EQ(back.enabled, 'A');
  Editor editor(EmptySnapshot());
  editor.Put(*decoded);
  EXPECT_EQ(FindEventTrigger(editor.current(), "watch")->oid, 20010u);
  EXPECT_EQ(editor.current().UsersOf(20020).size(), 1u);
  editor.Remove(20010);
  EXPECT_TRUE(EventTriggers(editor.current()).empty());
}

TEST(ObjectCodecTest, AggregatesComeBackWithTheirSteps) {
  Routine routine;
  routine.oid = 20000;
  routine.name = "product";
  routine.routine_kind = Routine::RoutineKind::kAggregate;
  Aggregate& aggregate = routine.aggregate.emplace();
  aggregate.plain.transition = 141;
  aggregate.plain.state = type_oid::kInt4;
  aggregate.plain.initial = "";
  aggregate.moving.final_modify = 'w';
  aggregate.inverse = 20001;
  const std::string bytes = EncodeObject(routine);
  const auto decoded = DecodeObject(bytes);
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& read = static_cast<const Routine&>(**decoded);
  ASSERT_TRUE(read.aggregate.has_value());
  EXPECT_EQ(read.aggregate->plain.initial, "");
  EXPECT_EQ(read.aggregate->moving.initial, std::nullopt);
  EXPECT_EQ(read.aggregate->Functions(), (std::vector<Oid>{141, 20001}));
  EXPECT_EQ(EncodeObject(read), bytes);
}

TEST(ObjectCodecTest, MalformedRecordsAreErrors) {
  for (const char* bytes : {"", "7", "{}", "{\"kind\":\"table\"}", "{\"kind\":\"what\",\"oid\":1}",
                            "{\"kind\":\"table\",\"oid\":\"x\",\"name\":\"t\"}"}) {
    EXPECT_TRUE(DecodeObject(bytes).status().Is(ErrorCode::kDataCorrupted)) << bytes;
  }
}

TEST(SnapshotTest, EditsLeaveTheBaseAlone) {
  Editor editor(EmptySnapshot());
  editor.Put(MakePublic());
  editor.Put(MakeTable(20000, "t"));
  const auto first = editor.Finish(1);
  editor.Put(MakeTable(20000, "renamed"));
  editor.Put(MakeTable(20010, "other"));
  editor.Remove(20010);
  const auto second = editor.Finish(2);
  EXPECT_NE(first->FindRelation(kPublicSchema, "t"), nullptr);
  EXPECT_EQ(second->FindRelation(kPublicSchema, "t"), nullptr);
  EXPECT_EQ(second->FindRelation(kPublicSchema, "renamed")->oid, 20000u);
  EXPECT_EQ(second->FindRelation(kPublicSchema, "other"), nullptr);
  EXPECT_EQ(second->version(), 2u);
}

TEST(SnapshotTest, ObjectsAreFoundByWhatTheyUse) {
  Editor editor(EmptySnapshot());
  editor.Put(MakePublic());
  editor.Put(MakeTable(20000, "t"));
  auto index = std::make_shared<Index>();
  index->oid = 20010;
  index->name = "t_a";
  index->schema = kPublicSchema;
  index->table = 20000;
  editor.Put(index);
  const auto oids = [](const std::vector<const Object*>& objects) {
    std::vector<Oid> list;
    for (const Object* object : objects) list.push_back(object->oid);
    return list;
  };
  const auto snapshot = editor.Finish(1);
  EXPECT_EQ(oids(snapshot->UsersOf(20000)), std::vector<Oid>{20010});
  EXPECT_EQ(oids(snapshot->UsersOf(20001)), std::vector<Oid>{20000});  // Its constraint.
  EXPECT_EQ(oids(snapshot->ObjectsIn(kPublicSchema)), (std::vector<Oid>{20000, 20010}));
  EXPECT_EQ(oids(snapshot->Named("t_a")), std::vector<Oid>{20010});
  editor.Remove(20010);
  EXPECT_TRUE(editor.current().UsersOf(20000).empty());
}

TEST(SnapshotTest, DerivedDataStaysWithItsSnapshot) {
  struct Note : DerivedData::Item {};
  Editor editor(EmptySnapshot());
  editor.Put(MakeTable(20000, "t"));
  const std::shared_ptr<const Snapshot> first = editor.Finish(1);
  const Table* table = first->FindTable(20000);
  DerivedOf(first)->Keep(table, std::make_shared<Note>());
  EXPECT_NE(DerivedOf(first)->Find(table), nullptr);
  const std::shared_ptr<const Snapshot> second = Editor(first).Finish(2);
  EXPECT_EQ(second->FindTable(20000), table);
  EXPECT_EQ(DerivedOf(second)->Find(table), nullptr);
}

TEST(SnapshotTest, SystemTablesAreFoundByNameAndOid) {
  const auto snapshot = EmptySnapshot();
  const SystemTable* pg_class = snapshot->FindSystemTable(kPgCatalogSchema, "pg_class");
  ASSERT_NE(pg_class, nullptr);
  EXPECT_EQ(pg_class->oid, 1259u);
  EXPECT_EQ(snapshot->FindSystemTable(1259), pg_class);
  EXPECT_NE(snapshot->FindSystemTable(kInformationSchema, "columns"), nullptr);
}

TEST(TypeLookupTest, ResolvesAndPrintsNames) {
  Editor editor(EmptySnapshot());
  editor.Put(MakePublic());
  editor.Put(MakeTable(20000, "t"));
  editor.Put(MakeTable(20010, "Mixed Case"));
  auto mood = std::make_shared<UserType>();
  mood->oid = 20020;
  mood->array_oid = 20021;
  mood->name = "mood";
  mood->schema = kPublicSchema;
  mood->labels = {{100, 1, "sad"}, {200, 2, "happy"}};
  editor.Put(mood);
  const CatalogTypeLookup lookup(editor.Finish(1), {kPublicSchema});
  EXPECT_EQ(lookup.ResolveName(type_oid::kRegclass, "T").value(), 20000u);
  EXPECT_EQ(lookup.ResolveName(type_oid::kRegclass, "public.\"Mixed Case\"").value(), 20010u);
  EXPECT_EQ(lookup.ResolveName(type_oid::kRegclass, "pg_class").value(), 1259u);
  EXPECT_TRUE(
      lookup.ResolveName(type_oid::kRegclass, "nope").status().Is(ErrorCode::kUndefinedTable));
  EXPECT_EQ(lookup.ResolveName(type_oid::kRegtype, "mood[]").value(), 20021u);
  EXPECT_EQ(lookup.ResolveName(type_oid::kRegtype, "public._mood").value(), 20021u);
  EXPECT_FALSE(lookup.ResolveName(type_oid::kRegtype, "_mood[]").ok());
  EXPECT_EQ(lookup.ResolveName(type_oid::kRegtype, "integer").value(), type_oid::kInt4);
  EXPECT_EQ(lookup.NameOf(type_oid::kRegclass, 20010).value(), "\"Mixed Case\"");
  EXPECT_EQ(lookup.EnumKey(20020, "happy").value(), 200);
  EXPECT_EQ(lookup.EnumLabel(20020, 100).value(), "sad");
  EXPECT_FALSE(lookup.EnumKey(20020, "angry").has_value());
  EXPECT_EQ(lookup.FindUserType(20021)->element, 20020u);
}

TEST(NamesTest, QualifiedNamesSplitAndQuote) {
  EXPECT_EQ(ParseQualifiedName(" Public . \"A\"\"b\" ").value(),
            (std::vector<std::string>{"public", "A\"b"}));
  EXPECT_EQ(ParseQualifiedName("My-Table.1a").value(),
            (std::vector<std::string>{"my-table", "1a"}));
  for (const char* bad : {"", "a.", ".a", "\"a", "a b", "\"\""}) {
    EXPECT_FALSE(ParseQualifiedName(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace helios::catalog
