#include "storage_api/row_filters.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace helios::hidb {
namespace {

constexpr SqlType kInt4{type_oid::kInt4};

Vector Numbers(const std::vector<int32_t>& numbers) {
  Vector vector(kInt4);
  for (size_t row = 0; row < numbers.size(); ++row) vector.Set(row, numbers[row]);
  return vector;
}

std::vector<uint64_t> HashesOf(const std::vector<int32_t>& numbers) {
  std::vector<uint64_t> hashes(numbers.size());
  for (size_t i = 0; i < numbers.size(); ++i) {
    HashVector(Numbers({numbers[i]}), 1, &hashes[i], /*combine=*/false);
  }
  return hashes;
}

TEST(KeyFilterTest, KeepsAllRowsWithAKeyAndFewOthers) {
  for (const int32_t key_count : {10, 50'000}) {
    std::vector<int32_t> keys;
    for (int32_t i = 0; i < key_count; ++i) keys.push_back(3 * i);
    KeySummary summary{.columns = {0}};
    AddHashes(HashesOf(keys), &summary);
    EXPECT_EQ(summary.bloom.empty(), key_count == 10);
    KeyFilter filter(summary);
    std::vector<int32_t> probes;
    for (int32_t i = 0; i < 2000; ++i) probes.push_back(i);
    Vector column = Numbers(probes);
    column.SetNull(0);
    Selection kept;
    filter.Select({&column, 1}, probes.size(), &kept);
    size_t wrong_count = 0;
    for (int32_t i = 1; i < 2000; ++i) {
      const bool is_key = i % 3 == 0 && i / 3 < key_count;
      const bool is_kept = std::ranges::binary_search(kept, static_cast<SelectionIndex>(i));
      EXPECT_TRUE(is_kept || !is_key) << i;
      wrong_count += is_kept && !is_key ? 1 : 0;
    }
    EXPECT_LT(wrong_count, 100u);
    EXPECT_FALSE(std::ranges::binary_search(kept, SelectionIndex{0})) << "NULL is no key";
  }
}

TEST(KeyFilterTest, GivesUpWhereMostRowsHaveAKey) {
  KeySummary summary{.columns = {0}};
  AddHashes(HashesOf({1}), &summary);
  KeyFilter filter(summary);
  const Vector column = Numbers(std::vector<int32_t>(kVectorRowsMax, 1));
  Selection kept;
  for (int i = 0; i < 4; ++i) {
    ASSERT_FALSE(filter.columns().empty());
    filter.Select({&column, 1}, kVectorRowsMax, &kept);
  }
  EXPECT_TRUE(filter.columns().empty());
}

TEST(KeyFilterTest, BoundsRuleOutRanges) {
  KeyFilter filter({.columns = {0}, .least = Value::Int4(10), .greatest = Value::Int4(20)});
  const auto may_select = [&](Value least, Value greatest) {
    return filter.MaySelect(least, greatest, /*has_nulls=*/true);
  };
  EXPECT_FALSE(may_select(Value::Int4(1), Value::Int4(9)));
  EXPECT_TRUE(may_select(Value::Int4(1), Value::Int4(10)));
  EXPECT_TRUE(may_select(Value::Int4(20), Value::Int4(30)));
  EXPECT_FALSE(may_select(Value::Int4(21), Value::Int4(30)));
  EXPECT_TRUE(may_select(Value::Null(kInt4), Value::Null(kInt4)));
}

TEST(FirstRowsFilterTest, LosesNoneOfTheFirstRows) {
  constexpr uint32_t kSeed = 7;
  constexpr uint32_t kChunks = 8;
  SCOPED_TRACE(testing::Message() << "seed " << kSeed);
  std::mt19937 random(kSeed);
  for (const uint64_t wanted : {1, 10, 1000}) {
    for (const SortOrder order : {SortOrder{}, SortOrder{true, true}, SortOrder{false, true}}) {
      FirstRowsFilter filter(0, order);
      filter.Start(wanted);
      Vector all(kInt4, PhysicalType::kInt32, kChunks * kVectorRowsMax);
      std::vector<uint32_t> rows;
      std::vector<uint32_t> passed;
      for (uint32_t chunk = 0; chunk < kChunks; ++chunk) {
        Vector column(kInt4);
        for (uint32_t row = 0; row < kVectorRowsMax; ++row) {
          const size_t place = chunk * kVectorRowsMax + row;
          column.Set(row, static_cast<int32_t>(random() % 100'000));
          if (random() % 1000 == 0) column.SetNull(row);
          all.CopyFrom(place, column, row);
          rows.push_back(static_cast<uint32_t>(place));
        }
        Selection kept;
        filter.Select({&column, 1}, kVectorRowsMax, &kept);
        for (const SelectionIndex row : kept) passed.push_back(chunk * kVectorRowsMax + row);
      }
      const auto first = [&](std::vector<uint32_t> of) {
        std::ranges::stable_sort(of, [&](uint32_t left, uint32_t right) {
          return CompareRowsForSort(all, left, all, right, order) < 0;
        });
        of.resize(wanted);
        return of;
      };
      EXPECT_LT(passed.size(), rows.size() / 2);
      EXPECT_EQ(first(passed), first(rows));
    }
  }
}

TEST(FirstRowsFilterTest, RangesBehindTheLastRowAreOfNoUse) {
  FirstRowsFilter filter(0, {.descending = true});
  filter.Start(2);
  const Vector column = Numbers({5, 9, 7, 1});
  Selection kept;
  EXPECT_TRUE(filter.MaySelect(Value::Int4(0), Value::Int4(1), false));
  filter.Select({&column, 1}, 4, &kept);
  EXPECT_EQ(kept, (Selection{0, 1, 2, 3}));
  EXPECT_FALSE(filter.MaySelect(Value::Int4(0), Value::Int4(6), false));
  EXPECT_TRUE(filter.MaySelect(Value::Int4(0), Value::Int4(7), false));
}

}  // namespace
}  // namespace helios::hidb
