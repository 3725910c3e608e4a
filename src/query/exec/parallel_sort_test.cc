#include "query/exec/internal/parallel_sort.h"

#include <gtest/gtest.h>

#include <random>

namespace helios::exec {
namespace {

struct Item {
  int key;
  int place;  // In the input.
  bool operator==(const Item&) const = default;
};

// Goal: the order is std::stable_sort's, for any number of workers, values and equal keys.
TEST(ParallelStableSort, GivesTheOrderOfAStableSort) {
  const auto less = [](const Item& a, const Item& b) { return a.key < b.key; };
  std::mt19937 random(7);
  for (const size_t helper_count : {0, 1, 2, 3, 4, 7}) {
    WorkerPool workers(helper_count);
    for (const size_t count : {0, 1, 2, 5, 8, 1000, 10007}) {
      for (const int key_count : {1, 3, 1000000}) {
        std::vector<Item> items;
        for (size_t i = 0; i < count; ++i) {
          items.push_back(
              {static_cast<int>(random() % static_cast<unsigned>(key_count)), static_cast<int>(i)});
        }
        std::vector<Item> wanted = items;
        std::stable_sort(wanted.begin(), wanted.end(), less);
        ParallelStableSort(workers, &items, less,
                           [&less](auto slice) { std::ranges::stable_sort(slice, less); });
        EXPECT_EQ(items, wanted) << helper_count << " helpers, " << count << " items, " << key_count
                                 << " keys";
      }
    }
  }
}

}  // namespace
}  // namespace helios::exec
