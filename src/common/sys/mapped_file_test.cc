#include "common/sys/mapped_file.h"

#include <gtest/gtest.h>

#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"

namespace helios::sys {
namespace {

constexpr size_t kPiece = 64 << 10;

std::string_view ViewOf(const MappedFile& file, uint64_t offset, size_t count) {
  return {file.At(offset), count};
}

TEST(MappedFile, KeepsAddressesWhileItGrows) {
  auto file = MappedFile::Open("", kPiece);
  ASSERT_TRUE(file.ok());
  ASSERT_TRUE((*file)->Write(0, "first").ok());
  const char* const first = (*file)->At(0);
  ASSERT_TRUE((*file)->Write(10 * kPiece + 7, "last").ok());
  EXPECT_EQ((*file)->At(0), first);
  EXPECT_EQ(ViewOf(**file, 0, 5), "first");
  EXPECT_EQ(ViewOf(**file, 10 * kPiece + 7, 4), "last");
  EXPECT_EQ((*file)->size(), 11 * kPiece);
}

TEST(MappedFile, HasWhatWasWrittenWhenItIsOpenedAgain) {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/rows";
  {
    auto file = MappedFile::Open(path, kPiece);
    ASSERT_TRUE(file.ok());
    ASSERT_TRUE((*file)->Write(3 * kPiece, "kept").ok());
    EXPECT_EQ(ViewOf(**file, 3 * kPiece, 4), "kept");
    ASSERT_TRUE((*file)->Sync().ok());
  }
  auto file = MappedFile::Open(path, kPiece);
  ASSERT_TRUE(file.ok());
  EXPECT_EQ((*file)->size(), 4 * kPiece);
  EXPECT_EQ(ViewOf(**file, 3 * kPiece, 4), "kept");
}

TEST(MappedFile, NamesAFileThatCannotBeOpened) {
  const TemporaryDirectory directory;
  const auto file = MappedFile::Open(directory.path() + "/missing/rows", kPiece);
  ASSERT_FALSE(file.ok());
  EXPECT_NE(file.status().ToString().find("/missing/rows"), std::string::npos);
}

}  // namespace
}  // namespace helios::sys
