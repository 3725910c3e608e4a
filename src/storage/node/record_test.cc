#include "storage/node/record.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/base/codec.h"
#include "common/base/crc32c.h"

namespace helios::storage {
namespace {

std::string Encoded() {
  RecordBatch batch;
  batch.Put(kv::Family::kRows, "key", std::string("value\0x", 7));
  batch.Delete(kv::Family::kLocal, "gone");
  batch.DeleteRange(kv::Family::kToast, "a", "b");
  batch.SetFreesSpace();
  return batch.Encode({.timestamp = 7, .complete = 5, .watermark = 3});
}

TEST(Record, ComesBackAsItWas) {
  const std::string bytes = Encoded();
  const auto record = Record::Decode(bytes);
  ASSERT_TRUE(record.ok()) << record.status().ToString();
  EXPECT_EQ(record->timestamp(), 7u);
  EXPECT_EQ(record->complete(), 5u);
  EXPECT_EQ(record->watermark(), 3u);
  EXPECT_TRUE(record->frees_space());
  std::vector<std::string> seen;
  ASSERT_TRUE(record
                  ->ForEach([&](const Operation& operation) {
                    seen.push_back(std::to_string(static_cast<int>(operation.kind)) +
                                   std::string(kv::FamilyName(operation.family)) + ":" +
                                   std::string(operation.key) + ":" + std::string(operation.value));
                  })
                  .ok());
  EXPECT_EQ(seen, (std::vector<std::string>{"0rows:key:" + std::string("value\0x", 7),
                                            "1local:gone:", "2toast:a:b"}));
}

TEST(Record, IsCompressedWhereThatPays) {
  const std::string value(100'000, 'x');
  RecordBatch batch;
  batch.Put(kv::Family::kRows, "key", "short");
  EXPECT_EQ(batch.EncodePacked({}), batch.Encode({}));
  batch.Put(kv::Family::kRows, "long", value);
  const std::string bytes = batch.EncodePacked({.timestamp = 7});
  EXPECT_LT(bytes.size(), value.size() / 10);
  EXPECT_EQ(Record::PlainBytesOf(bytes), batch.byte_count());
  const Record record = Record::Decode(bytes).value();
  EXPECT_EQ(record.timestamp(), 7u);
  std::vector<std::string> values;
  ASSERT_TRUE(
      record.ForEach([&](const Operation& operation) { values.emplace_back(operation.value); })
          .ok());
  EXPECT_EQ(values, (std::vector<std::string>{"short", value}));
}

// With a checksum that fits: the length must not be believed.
TEST(Record, AWrongPlainLengthIsSeen) {
  constexpr size_t kLengthAt = 26;
  RecordBatch batch;
  batch.Put(kv::Family::kRows, "long", std::string(1000, 'x'));
  for (const uint32_t length : {0u, 999u, 2000u, UINT32_MAX}) {
    std::string bytes = batch.EncodePacked({});
    std::string wrong;
    AppendLittleEndian<uint32_t>(&wrong, length);
    bytes.replace(kLengthAt, wrong.size(), wrong);
    bytes.resize(bytes.size() - sizeof(uint32_t));
    AppendLittleEndian<uint32_t>(&bytes, Crc32c(bytes));
    EXPECT_FALSE(Record::Decode(bytes).ok()) << length;
  }
}

TEST(Record, DamageIsSeen) {
  const std::string bytes = Encoded();
  for (size_t at = 0; at < bytes.size(); ++at) {
    std::string damaged = bytes;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x10);
    EXPECT_FALSE(Record::Decode(damaged).ok()) << at;
    EXPECT_FALSE(Record::Decode(bytes.substr(0, at)).ok()) << at;
  }
}

}  // namespace
}  // namespace helios::storage
