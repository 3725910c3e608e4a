#include "common/catalog/shared_index.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace helios::catalog {
namespace {

struct First {
  int operator()(const std::pair<int, int>& entry) const { return entry.first; }
};
using Index = SharedIndex<std::pair<int, int>, First>;

std::map<int, int> Contents(const Index& index) { return {index.begin(), index.end()}; }

// Goal: an index and all copies of it hold what a map holds that is edited in the same way.
TEST(SharedIndexTest, BehavesAsAMapAndLeavesCopiesAlone) {
  std::mt19937 random(7);
  Index index;
  std::map<int, int> model;
  std::vector<std::pair<Index, std::map<int, int>>> copies;
  for (int step = 0; step < 20000; ++step) {
    const int key = static_cast<int>(random() % 3000);
    // More is removed than added in every other half.
    if (random() % 3 == static_cast<unsigned>(step / 5000 % 2)) {
      index.Erase(key);
      model.erase(key);
    } else if (step / 5000 % 2 == 0 || random() % 2 == 0) {
      index.Put({key, step});
      model[key] = step;
    }
    if (step % 1500 == 0) copies.emplace_back(index, model);
  }
  copies.emplace_back(index, model);
  for (const auto& [copy, expected] : copies) {
    EXPECT_EQ(copy.size(), expected.size());
    EXPECT_EQ(Contents(copy), expected);
    for (int key = -1; key <= 3000; key += 17) {
      const auto at = copy.lower_bound(key);
      const auto wanted = expected.lower_bound(key);
      ASSERT_EQ(at == copy.end(), wanted == expected.end());
      if (at != copy.end()) {
        EXPECT_EQ(at->first, wanted->first);
      }
      EXPECT_EQ(copy.find(key) != copy.end(), expected.contains(key));
    }
  }
  // What Compare tells makes the last copy from any other.
  for (const auto& [before, expected] : copies) {
    std::map<int, int> made = expected;
    Index::Compare(before, index, [&](const auto* old_entry, const auto* new_entry) {
      if (new_entry == nullptr) {
        made.erase(old_entry->first);
      } else {
        EXPECT_FALSE(old_entry != nullptr && *old_entry == *new_entry);
        made[new_entry->first] = new_entry->second;
      }
    });
    EXPECT_EQ(made, model);
  }
}

}  // namespace
}  // namespace helios::catalog
