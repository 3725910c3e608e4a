#include "storage/kv/internal/memtable_keys.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <compare>
#include <random>
#include <string>
#include <vector>

#include "common/base/codec.h"

namespace helios::kv {
namespace {

struct Key {
  std::string bytes;
  uint64_t write = 0;

  std::string Internal() const {
    std::string internal = bytes;
    AppendLittleEndian<uint64_t>(&internal, write << 8 | 1);
    return internal;
  }
  std::string Entry() const {
    const std::string internal = Internal();
    std::string entry;
    AppendVarint(&entry, internal.size());
    return entry + internal + "value";
  }
};

int Sign(std::strong_ordering order) { return order < 0 ? -1 : order > 0 ? 1 : 0; }

// Keys that begin with one another, differ in any byte, and are longer than one byte of length can
// say.
TEST(MemtableOrder, IsThatOfBytesAndThenTheNewestFirst) {
  std::mt19937 random(7);
  std::vector<Key> keys;
  for (const size_t size : {0, 1, 7, 8, 9, 15, 16, 17, 30, 119, 120, 127, 300}) {
    const std::string same(size, 'k');
    for (const uint64_t write : {1, 2, 255, 256, 1 << 20}) keys.push_back({same, write});
    for (int i = 0; i < 8 && size > 0; ++i) {
      std::string other = same;
      other[random() % size] = static_cast<char>(random());
      keys.push_back({other, 5});
    }
  }
  const auto sign = [](int order) { return order < 0 ? -1 : order > 0 ? 1 : 0; };
  const auto& order = MemtableOrder();
  for (const Key& a : keys) {
    const std::string entry_a = a.Entry();
    EXPECT_EQ(order.decode_key(entry_a.data()).ToString(), a.Internal());
    for (const Key& b : keys) {
      const std::string entry_b = b.Entry();
      const auto by_bytes = a.bytes.compare(b.bytes) <=> 0;
      const int expected = by_bytes != 0 ? Sign(by_bytes) : Sign(b.write <=> a.write);
      ASSERT_EQ(sign(order(entry_a.data(), entry_b.data())), expected) << a.bytes << " " << b.bytes;
      ASSERT_EQ(sign(order(entry_a.data(), rocksdb::Slice(b.Internal()))), expected);
    }
  }
}

}  // namespace
}  // namespace helios::kv
