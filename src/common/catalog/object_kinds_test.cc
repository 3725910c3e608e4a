#include "common/catalog/object_kinds.h"

#include <gtest/gtest.h>

#include "common/catalog/collation.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/routine.h"
#include "common/catalog/snapshot.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/user_operator.h"

namespace helios::catalog {
namespace {

TEST(ObjectKindsTest, EachKindHasANameAndACatalogThatListsIt) {
  const std::shared_ptr<const Snapshot> snapshot = EmptySnapshot();
  for (const KindTraits& kind : kObjectKinds) {
    EXPECT_FALSE(kind.name.empty());
    const SystemTable* catalog = snapshot->FindSystemTable(kind.catalog);
    ASSERT_NE(catalog, nullptr) << kind.name;
    EXPECT_EQ(catalog->name, kind.catalog_name) << kind.name;
  }
}

TEST(ObjectKindsTest, EverybodyHasNoMoreThanThereIsToHave) {
  for (const KindTraits& kind : kObjectKinds) {
    EXPECT_EQ(kind.public_privileges & ~kind.privileges, 0) << kind.name;
    EXPECT_TRUE(kind.default_acl == 0 || kind.privileges != 0) << kind.name;
  }
}

TEST(ObjectKindsTest, KeysOfAllObjectsOfAKindAreTheirCatalogs) {
  EXPECT_EQ(TraitsOf(ObjectKind::kCollation).catalog, kPgCollation);
  EXPECT_EQ(TraitsOf(ObjectKind::kEventTrigger).catalog, kPgEventTrigger);
  EXPECT_EQ(TraitsOf(ObjectKind::kOperator).catalog, kPgOperator);
  EXPECT_EQ(TraitsOf(ObjectKind::kStatistics).catalog, kPgStatisticExt);
}

template <typename T>
std::shared_ptr<T> Make(Oid oid, std::string name) {
  auto object = std::make_shared<T>();
  object->oid = oid;
  object->name = std::move(name);
  object->schema = kPublicSchema;
  return object;
}

TEST(ObjectKindsTest, RelationsShareTheirNamesAndOtherKindsHaveTheirOwn) {
  Editor editor(EmptySnapshot());
  editor.Put(Make<Table>(20000, "t"));
  editor.Put(Make<Collation>(20001, "c"));
  const Snapshot& snapshot = editor.current();
  EXPECT_EQ(snapshot.FindNamesake(*Make<Sequence>(1, "t"))->oid, 20000u);
  EXPECT_EQ(snapshot.FindNamesake(*Make<StatisticsObject>(1, "t")), nullptr);
  EXPECT_EQ(snapshot.FindNamesake(*Make<Collation>(1, "c"))->oid, 20001u);
  EXPECT_EQ(snapshot.ObjectsIn(kPublicSchema).size(), 2u);
}

TEST(ObjectKindsTest, RoutinesShareANameIfTheirTypesDiffer) {
  Editor editor(EmptySnapshot());
  auto routine = Make<Routine>(20000, "f");
  routine->UpdateSignature();
  editor.Put(routine);
  auto other = Make<Routine>(1, "f");
  other->UpdateSignature();
  EXPECT_EQ(editor.current().FindNamesake(*other), routine.get());
  other->arguments.push_back({"a", {type_oid::kInt4}});
  other->UpdateSignature();
  EXPECT_EQ(editor.current().FindNamesake(*other), nullptr);
}

TEST(ObjectKindsTest, PartsOfATableNameIt) {
  auto statistics = Make<StatisticsObject>(20001, "s");
  statistics->table = 20000;
  EXPECT_EQ(TableOf(*statistics), 20000u);
  EXPECT_EQ(TableOf(*Make<Table>(20000, "t")), kInvalidOid);
  EXPECT_EQ(TableOf(*Make<Sequence>(20002, "q")), kInvalidOid);
}

TEST(ObjectKindsTest, ACopyHasTheKindAndTheFieldsOfItsObject) {
  const auto collation = Make<Collation>(20000, "c");
  collation->locale = "de";
  const std::shared_ptr<Object> copy = CopyOf(*collation);
  ASSERT_EQ(copy->kind(), ObjectKind::kCollation);
  EXPECT_EQ(static_cast<const Collation&>(*copy).locale, "de");
}

}  // namespace
}  // namespace helios::catalog
