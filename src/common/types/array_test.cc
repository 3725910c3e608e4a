// Arrays as they lie in rows.
#include "common/types/array.h"

#include <gtest/gtest.h>

#include "common/types/array_edit.h"
#include "common/types/compare.h"

namespace helios {
namespace {

constexpr Oid kDomain = 16400;

std::string ArrayOf(Oid element_type, const std::vector<std::string>& elements) {
  ArrayBuilder builder(element_type, PhysicalType::kVarlen);
  for (const std::string& element : elements) builder.AddBytes(element);
  return builder.Finish();
}

// Goal: arrays that name a domain as their elements' type compare like those that name the type
// below it; nothing that lies on a disk stops the process.
TEST(Array, ElementsOfADomainCompareByTheirBytes) {
  const std::string old_a = ArrayOf(kDomain, {"a", "a longer one than fits inside"});
  const std::string old_b = ArrayOf(kDomain, {"b"});
  const std::string new_a = ArrayOf(type_oid::kText, {"a", "a longer one than fits inside"});
  const std::string new_b = ArrayOf(type_oid::kText, {"b"});
  EXPECT_LT(CompareArrays(old_a, old_b), 0);
  EXPECT_GT(CompareArrays(old_b, old_a), 0);
  EXPECT_EQ(CompareArrays(old_a, old_a), 0);
  EXPECT_EQ(CompareArrays(old_a, new_a), 0);
  EXPECT_LT(CompareArrays(new_a, old_b), 0);
  EXPECT_GT(CompareArrays(old_b, new_a), 0);
  EXPECT_EQ(HashArray(old_a), HashArray(new_a));
  EXPECT_EQ(HashArray(old_b), HashArray(new_b));
}

// One that has the values of `elements`; an empty one is NULL.
Vector ColumnOf(Oid type, const std::vector<std::string>& elements) {
  Vector column({type});
  for (size_t i = 0; i < elements.size(); ++i) {
    if (elements[i].empty()) {
      column.SetNull(i);
    } else if (column.physical() == PhysicalType::kVarlen) {
      column.SetString(i, elements[i]);
    } else {
      column.Set<int32_t>(i, std::stoi(elements[i]));
    }
  }
  return column;
}

std::string Build(Oid type, const std::vector<std::string>& elements) {
  const Vector column = ColumnOf(type, elements);
  ArrayBuilder builder(type);
  for (size_t i = 0; i < elements.size(); ++i) builder.AddFrom(column, i);
  return builder.Finish();
}

// Goal: an array that was changed where it lies has the bytes of one that was built so.
TEST(ArrayEdit, AChangedArrayIsTheOneThatWouldBeBuilt) {
  const std::vector<std::string> values = {"1", "23456", "", "7", "8901234567"};
  for (const Oid type : {type_oid::kInt4, type_oid::kText}) {
    const std::vector<std::string> all(values.begin(),
                                       values.end() - (type == type_oid::kInt4 ? 1 : 0));
    const Vector column = ColumnOf(type, all);
    uint64_t random = 1;
    std::vector<std::string> elements = {"1"};
    std::string array = Build(type, elements);
    size_t edit_count = 0;
    for (int i = 0; i < 2000; ++i) {
      random = random * 6364136223846793005u + 1442695040888963407u;
      const size_t value = (random >> 33) % all.size();
      const size_t at = (random >> 40) % (std::min<size_t>(elements.size(), 40) + 1);
      const int32_t subscripts[] = {static_cast<int32_t>(at) + 1};
      if (at == elements.size()) elements.emplace_back();
      elements[at] = all[value];
      if (EditArrayElement(subscripts, column, value, &array)) {
        ++edit_count;
      } else {
        array = Build(type, elements);
      }
      ASSERT_EQ(array, Build(type, elements)) << type << ' ' << i;
    }
    EXPECT_GT(edit_count, 1500u);
  }
}

TEST(ArrayEdit, WhatItCannotDoChangesNothing) {
  const Vector column = ColumnOf(type_oid::kInt4, {"5", ""});
  std::string array = Build(type_oid::kInt4, {"1", "2"});
  const std::string before = array;
  const int32_t outside[] = {4};
  const int32_t two[] = {1, 1};
  const int32_t first[] = {1};
  EXPECT_FALSE(EditArrayElement(outside, column, 0, &array));
  EXPECT_FALSE(EditArrayElement(two, column, 0, &array));
  EXPECT_FALSE(EditArrayElement(first, column, 1, &array));
  EXPECT_EQ(array, before);
}

}  // namespace
}  // namespace helios
