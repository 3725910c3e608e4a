#include "query/exec/internal/short_keys.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/sys/randomness.h"

namespace helios::exec {
namespace {

std::vector<std::string> Sorted(ShortKeys& keys) {
  keys.Sort();
  std::vector<std::string> sorted;
  char key[ShortKeys::kBytesMax];
  for (size_t i = 0; i < keys.size(); ++i) {
    keys.Read(i, key);
    sorted.emplace_back(key, keys.key_bytes());
  }
  return sorted;
}

TEST(ShortKeys, SortAsTheirBytes) {
  sys::Random random(3);
  for (const size_t key_bytes : {1, 8, 14, 24, 32}) {
    // Alike at their beginnings, and in more than one part.
    for (const size_t count : {0, 1, 100, 20'000}) {
      for (const uint64_t spread : {1, 256}) {
        MemoryTracker tracker("test", 0);
        ShortKeys keys(&tracker, size_t{16} << 20);
        std::vector<std::string> expected;
        for (size_t i = 0; i < count; ++i) {
          std::string key;
          while (key.size() < key_bytes) {
            key.push_back(static_cast<char>(random.Below(key.size() < 3 ? spread : 256)));
          }
          ASSERT_TRUE(keys.Add(key));
          expected.push_back(std::move(key));
        }
        std::ranges::sort(expected);
        ASSERT_EQ(Sorted(keys), expected);
      }
    }
  }
}

TEST(ShortKeys, RefuseWhatIsNotLikeTheOthersOrDoesNotFit) {
  MemoryTracker tracker("test", 0);
  ShortKeys keys(&tracker, size_t{64} << 10);
  EXPECT_FALSE(keys.Add(std::string(ShortKeys::kBytesMax + 1, 'a')));
  EXPECT_TRUE(keys.Add("12345678"));
  EXPECT_FALSE(keys.Add("1234567"));
  size_t count = 1;
  while (keys.Add("abcdefgh")) ++count;
  EXPECT_EQ(count, size_t{8} << 10);
  EXPECT_EQ(keys.size(), count);
  EXPECT_EQ(Sorted(keys).front(), "12345678");
  keys.Clear();
  EXPECT_EQ(keys.size(), 0);
  EXPECT_EQ(tracker.used_bytes(), 0);
}

}  // namespace
}  // namespace helios::exec
