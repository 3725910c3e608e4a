#include "common/sys/export_file.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"

namespace helios::sys {
namespace {

uint32_t ModeOf(const std::string& path) {
  struct stat status = {};
  EXPECT_EQ(stat(path.c_str(), &status), 0);
  return status.st_mode & 0777;
}

Status Export(const std::string& path, std::string_view bytes) {
  HELIOS_TRY(const auto file, ExportFile::Open(path));
  HELIOS_TRY(file->Append(bytes));
  return file->Close();
}

TEST(ExportFile, EverybodyMayReadANewFile) {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/a";
  const mode_t before = umask(077);
  ASSERT_TRUE(Export(path, "a long text").ok());
  umask(before);
  EXPECT_EQ(ModeOf(path), 0644);
  // An old one is emptied, and keeps its permissions.
  ASSERT_EQ(chmod(path.c_str(), 0600), 0);
  ASSERT_TRUE(Export(path, "new").ok());
  EXPECT_EQ(ModeOf(path), 0600);
  EXPECT_EQ(ReadFile(path).value(), "new");
  EXPECT_TRUE(Export(directory.path(), "x").Is(ErrorCode::kWrongObjectType));
}

}  // namespace
}  // namespace helios::sys
