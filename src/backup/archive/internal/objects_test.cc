#include "backup/archive/internal/objects.h"

#include <gtest/gtest.h>

#include "backup/archive/internal/object_store.h"
#include "backup/archive/times.h"
#include "storage/node/archiving/archive_state.h"

namespace helios::archive {
namespace {

TEST(ArchiveObjectsTest, EveryChangedByteAndEveryCutIsFound) {
  const std::string bytes = Wrap(7, "log/1", "the body");
  ASSERT_EQ(*Unwrap(7, "log/1", bytes), "the body");
  for (size_t at = 0; at < bytes.size(); ++at) {
    std::string changed = bytes;
    changed[at] ^= 1;
    EXPECT_FALSE(Unwrap(7, "log/1", changed).ok()) << at;
    EXPECT_FALSE(Unwrap(7, "log/1", bytes.substr(0, at)).ok()) << at;
  }
}

TEST(ArchiveObjectsTest, AnObjectOfAnotherNameOrArchiveIsRefused) {
  const std::string bytes = Wrap(7, "log/1", "the body");
  EXPECT_TRUE(Unwrap(7, "log/2", bytes).status().Is(ErrorCode::kDataCorrupted));
  EXPECT_TRUE(Unwrap(8, "log/1", bytes).status().Is(ErrorCode::kDataCorrupted));
}

TEST(ArchiveObjectsTest, TheRecordsOfALogObjectMustLeadToItsChain) {
  std::string entries;
  AppendEntry(100, "a record", &entries);
  const Progress end{.number = 1, .position = 5, .chain = storage::ChainAfter(3, 100, "a record")};
  const Result<LogObject> object = DecodeLog(EncodeLog(end, 3, entries));
  ASSERT_TRUE(object.ok());
  EXPECT_EQ(object->position_before(), 4u);
  EXPECT_EQ(object->entries[0].record, "a record");
  EXPECT_FALSE(DecodeLog(EncodeLog(end, 4, entries)).ok());
  EXPECT_FALSE(DecodeLog(EncodeLog(end, 3, "")).ok());
}

TEST(ArchiveTimesTest, AMomentNeedsItsZone) {
  EXPECT_EQ(FormatMoment(*ParseMoment("2026-03-01T10:13:59.5+01:00")), "2026-03-01 09:13:59.5+00");
  EXPECT_TRUE(ParseMoment("2026-03-01 09:13:59").status().Is(ErrorCode::kInvalidDatetimeFormat));
  EXPECT_FALSE(ParseMoment("soon").ok());
}

}  // namespace
}  // namespace helios::archive
