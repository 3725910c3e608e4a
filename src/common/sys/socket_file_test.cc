#include "common/sys/socket_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>

#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"

namespace helios::sys {
namespace {

// Above the highest that Linux gives out.
constexpr int kNoProcess = 1 << 30;

class SocketFileTest : public testing::Test {
 protected:
  Result<std::unique_ptr<SocketFile>> Listen() {
    return SocketFile::Listen(path_, 0777, &sockets_);
  }
  void LeaveLock(const std::string& text) { ASSERT_TRUE(WriteFileAtomically(lock_, text).ok()); }
  std::string LockText() const { return ReadFile(lock_).value(); }

  TemporaryDirectory directory_;
  const std::string path_ = directory_.path() + "/.s.PGSQL.5432";
  const std::string lock_ = path_ + ".lock";
  std::vector<ListeningSocket> sockets_;
};

TEST_F(SocketFileTest, HoldsTheNameAndLeavesNothing) {
  auto held = Listen();
  ASSERT_TRUE(held.ok()) << held.status().ToString();
  EXPECT_TRUE(LockText().starts_with(fmt::format("{}\n", getpid())));
  EXPECT_FALSE(Listen().ok());
  EXPECT_EQ(sockets_.size(), 1u);
  EXPECT_TRUE(std::filesystem::is_socket(path_));
  held->reset();
  EXPECT_TRUE(ListDirectory(directory_.path())->empty());
}

// As of a PostgreSQL that has not made its socket yet.
TEST_F(SocketFileTest, TheLockOfALivingProcessStays) {
  const std::string text = fmt::format("{}\n/data\n1700000000\n5432\n/tmp\n", getppid());
  LeaveLock(text);
  EXPECT_FALSE(Listen().ok());
  EXPECT_EQ(LockText(), text);
  EXPECT_FALSE(PathExists(path_));
}

TEST_F(SocketFileTest, ALivingSocketStaysWhateverItsLockSays) {
  const auto other = ListenUnix(path_, 0777);
  ASSERT_TRUE(other.ok());
  EXPECT_FALSE(Listen().ok());
  EXPECT_FALSE(PathExists(lock_));
  const std::string text = fmt::format("{}\n", kNoProcess);
  LeaveLock(text);
  EXPECT_FALSE(Listen().ok());
  EXPECT_EQ(LockText(), text);
  EXPECT_TRUE(std::filesystem::is_socket(path_));
}

TEST_F(SocketFileTest, WhatDeadServersLeaveIsReplaced) {
  // The second is of a HeliosDB whose id another process has by now.
  for (const std::string& text : {fmt::format("{}\n/data\n1700000000\n5432\n/tmp\n", kNoProcess),
                                  fmt::format("{}\nheliosdb\n", getppid())}) {
    ASSERT_TRUE(ListenUnix(path_, 0777).ok());
    LeaveLock(text);
    const auto held = Listen();
    ASSERT_TRUE(held.ok()) << held.status().ToString();
    EXPECT_EQ(LockText(), fmt::format("{}\nheliosdb\n", getpid()));
  }
}

TEST_F(SocketFileTest, AnEmptyLockIsTakenOnlyWhenItIsOld) {
  using std::chrono::hours;
  LeaveLock("");
  const auto made = std::filesystem::last_write_time(lock_);
  std::filesystem::last_write_time(lock_, made + hours(1));
  EXPECT_FALSE(Listen().ok());
  std::filesystem::last_write_time(lock_, made - hours(1));
  EXPECT_TRUE(Listen().ok());
}

TEST_F(SocketFileTest, NothingIsWrittenThroughALink) {
  const std::string target = directory_.path() + "/target";
  const std::string text = fmt::format("{}\n", kNoProcess);
  ASSERT_TRUE(WriteFileAtomically(target, text).ok());
  std::filesystem::create_symlink(target, lock_);
  EXPECT_FALSE(Listen().ok());
  std::filesystem::remove(lock_);
  std::filesystem::create_hard_link(target, lock_);
  EXPECT_FALSE(Listen().ok());
  EXPECT_EQ(*ReadFile(target), text);
}

}  // namespace
}  // namespace helios::sys
