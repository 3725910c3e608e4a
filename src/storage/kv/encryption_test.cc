#include "storage/kv/encryption.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "common/sys/deadline.h"
#include "common/sys/randomness.h"
#include "common/sys/thread.h"
#include "storage/kv/internal/cipher_file_system.h"
#include "storage/kv/internal/test_support.h"
#include "storage/kv/table_load.h"

namespace helios::kv {
namespace {

using sys::CipherHeader;

// Compression leaves it as it is.
constexpr std::string_view kSecret = "q7Zk2-marker-Xw94p";

std::map<std::string, std::string> FilesBelow(const std::string& directory) {
  std::map<std::string, std::string> files;
  const std::vector<std::string> names = sys::ListDirectory(directory).value();
  for (const std::string& name : names) {
    const std::string path = directory + "/" + name;
    if (const Result<bool> is = sys::IsDirectory(path); is.ok() && *is) {
      files.merge(FilesBelow(path));
    } else if (const Result<std::string> bytes = sys::ReadFile(path); bytes.ok()) {
      files[path] = *bytes;
    }
  }
  return files;
}

size_t CountFilesWithSecret(const std::string& directory) {
  return std::ranges::count_if(FilesBelow(directory), [](const auto& file) {
    return file.second.find(kSecret) != std::string::npos;
  });
}

class EncryptedStoreTest : public RocksDbTest {
 protected:
  // Of keys whose hexadecimal digits are all the same; they are read from `digits_` again.
  std::shared_ptr<Encryption> WithKeys(std::string digits) {
    digits_ = std::move(digits);
    return Encryption::Open([this] {
             std::string text;
             for (const char digit : digits_) text += std::string(64, digit) + "\n";
             return sys::MasterKeys::Parse(text, "the test");
           })
        .value();
  }
  Status OpenWith(std::shared_ptr<Encryption> encryption, DurabilityTracker* durability = nullptr) {
    RocksDbOptions options = Options(directory_.path());
    options.encryption = encryption_ = std::move(encryption);
    options.durability = durability;
    options.companion_directory = companions_.path();
    return Open(options);
  }
  // In a table that was flushed, one that was loaded, and the log.
  void PutSecrets(const std::string& prefix) {
    ASSERT_TRUE(PutOne(*store_, prefix + "flushed", kSecret).ok());
    ASSERT_TRUE(store_->Flush().ok());
    const auto load = dynamic_cast<TableLoader&>(*store_).BeginLoad();
    ASSERT_TRUE(load->BeginFile(Family::kLocal).ok());
    ASSERT_TRUE(load->Put(prefix + "loaded", kSecret).ok());
    ASSERT_TRUE(load->Put(prefix + std::string(kSecret), "in the manifest").ok());
    ASSERT_TRUE(load->Finish().value());
    ASSERT_TRUE(PutOne(*store_, prefix + "logged", kSecret).ok());
  }
  void ExpectSecrets(const std::string& prefix) {
    for (const char* const key : {"flushed", "loaded", "logged"}) {
      EXPECT_EQ(GetOne(*store_, prefix + key), kSecret) << key;
    }
  }
  uint64_t StaleBytes() {
    uint64_t byte_count = 0;
    const std::vector<KeyUsage> usage = encryption_->Usage().value();
    for (const KeyUsage& key : usage) byte_count += key.is_newest ? 0 : key.byte_count;
    return byte_count;
  }
  void AwaitNewestKey() {
    sys::Mutex mutex;
    sys::CondVar never;
    sys::MutexLock lock(mutex);
    const int64_t deadline_us = sys::DeadlineAfter(std::chrono::minutes(1));
    while (StaleBytes() > 0) {
      ASSERT_LT(sys::DeadlineAfter({}), deadline_us);
      never.WaitUntil(lock, sys::DeadlineAfter(std::chrono::milliseconds(5)));
    }
  }
  void TearDown() override { store_.reset(); }

  const sys::TemporaryDirectory companions_;
  std::string digits_;
  std::shared_ptr<Encryption> encryption_;
};

TEST_F(EncryptedStoreTest, APlainStoreIsEncryptedInPlace) {
  ASSERT_TRUE(OpenWith(nullptr).ok());
  PutSecrets("a");
  ASSERT_TRUE(sys::WriteFileAtomically(companions_.path() + "/graph", kSecret).ok());
  EXPECT_GE(CountFilesWithSecret(directory_.path()), 4U);
  ASSERT_TRUE(OpenWith(WithKeys("a")).ok());
  PutSecrets("b");
  AwaitNewestKey();
  EXPECT_EQ(CountFilesWithSecret(directory_.path()) + CountFilesWithSecret(companions_.path()), 0U);
  ASSERT_TRUE(OpenWith(WithKeys("a")).ok());
  ExpectSecrets("a");
  ExpectSecrets("b");
  const auto keys = encryption_->KeysOf(directory_.path());
  EXPECT_EQ(sys::ReadCipherFile(companions_.path() + "/graph", keys.get()).value(), kSecret);
}

TEST_F(EncryptedStoreTest, KeysRotateBesideWritersAndBackups) {
  const sys::TemporaryDirectory backups;
  ASSERT_TRUE(OpenWith(WithKeys("a")).ok());
  PutSecrets("a");
  std::atomic<bool> is_over{false};
  std::atomic<int> written_count{0};
  sys::Thread writer("writer", [&] {
    while (!is_over && PutOne(*store_, std::to_string(written_count), kSecret).ok())
      ++written_count;
    EXPECT_TRUE(is_over);
  });
  for (uint32_t number = 2; number <= 4; ++number) {
    EXPECT_EQ(encryption_->Rotate().value(), number);
    const Result<Backup> taken = store_->TakeBackup({.directory = backups.path()});
    EXPECT_TRUE(taken.ok()) << taken.status().ToString();
    AwaitNewestKey();
  }
  is_over = true;
  writer.Join();
  ASSERT_TRUE(OpenWith(WithKeys("a")).ok());
  ExpectSecrets("a");
  for (int key = 0; key < written_count; ++key) {
    ASSERT_EQ(GetOne(*store_, std::to_string(key)), kSecret);
  }
  store_.reset();
  EXPECT_EQ(CountFilesWithSecret(backups.path()), 0U);
  EXPECT_TRUE(ListBackups(backups.path()).status().Is(ErrorCode::kConfigFileError));
  for (uint32_t number = 1; number <= 3; ++number) {
    store_.reset();
    ASSERT_TRUE(RestoreBackup(backups.path(), number, directory_.path(), encryption_.get()).ok());
    EXPECT_EQ(CountFilesWithSecret(directory_.path()), 0U);
    ASSERT_TRUE(OpenWith(encryption_).ok());
    ExpectSecrets("a");
  }
}

TEST_F(EncryptedStoreTest, WithoutItsKeysAStoreStaysAsItIs) {
  ASSERT_TRUE(OpenWith(WithKeys("a")).ok());
  const std::string master = encryption_->master_keys().fingerprint();
  PutSecrets("a");
  store_.reset();
  auto before = FilesBelow(directory_.path());
  for (const auto& wrong : {WithKeys("b"), std::shared_ptr<Encryption>()}) {
    const Status refused = OpenWith(wrong);
    ASSERT_TRUE(refused.Is(ErrorCode::kConfigFileError));
    EXPECT_NE(refused.info().message.find(master), std::string::npos);
  }
  ASSERT_TRUE(sys::RemoveFile(directory_.path() + "/KEYS").ok());
  before.erase(directory_.path() + "/KEYS");
  EXPECT_TRUE(OpenWith(WithKeys("a")).Is(ErrorCode::kDataCorrupted));
  EXPECT_TRUE(OpenWith(nullptr).Is(ErrorCode::kDataCorrupted));
  EXPECT_TRUE(FilesBelow(directory_.path()) == before);
}

TEST_F(EncryptedStoreTest, ANewMasterKeyBringsANewDataKey) {
  ASSERT_TRUE(OpenWith(WithKeys("a")).ok());
  PutSecrets("a");
  digits_ = "b";
  EXPECT_FALSE(encryption_->Reload().ok());
  digits_ = "ba";
  ASSERT_TRUE(encryption_->Reload().ok());
  ASSERT_TRUE(encryption_->Reload().ok());
  EXPECT_FALSE(OpenWith(WithKeys("a")).ok());
  ASSERT_TRUE(OpenWith(WithKeys("cb")).ok());
  ASSERT_TRUE(OpenWith(WithKeys("c")).ok());
  EXPECT_EQ(encryption_->KeysOf(directory_.path())->newest().number, 3U);
  AwaitNewestKey();
  ExpectSecrets("a");
}

TEST_F(EncryptedStoreTest, APowerFailureLeavesAllThatWasSyncedAndAPrefixOfTheRest) {
  sys::Random random(7);
  for (int round = 0; round < 12; ++round) {
    const auto key_of = [round](uint64_t index) { return fmt::format("{}.{}", round, index); };
    DurabilityTracker durability;
    ASSERT_TRUE(OpenWith(WithKeys("a"), &durability).ok());
    const uint64_t synced_count = round % 4 == 0 ? 0 : random.Below(20);
    constexpr uint64_t kCount = 40;
    for (uint64_t index = 0; index < kCount; ++index) {
      const std::string value(1 + random.Below(9'000), 'v');
      ASSERT_TRUE(PutOne(*store_, key_of(index), value, /*sync=*/index < synced_count).ok());
    }
    store_.reset();
    ASSERT_TRUE(durability.DropUnsynced([&](uint64_t) { return random.Below(8) == 0; }).ok());
    const Status opened = OpenWith(encryption_);
    ASSERT_TRUE(opened.ok()) << round << ": " << opened.ToString();
    uint64_t kept_count = 0;
    while (GetOne(*store_, key_of(kept_count)).starts_with('v')) ++kept_count;
    EXPECT_GE(kept_count, synced_count);
    for (uint64_t index = kept_count; index < kCount; ++index) {
      EXPECT_EQ(GetOne(*store_, key_of(index)), "(none)");
    }
    store_.reset();
  }
}

// Two pictures of a disk, with two contents at one offset under one key, would show their
// difference. Zeros that are filled ahead are no content: they lie there as they are.
TEST_F(EncryptedStoreTest, NoOffsetOfALogEverHoldsTwoCipherTexts) {
  std::map<std::string, std::string> seen;  // By header.
  size_t zero_count = 0;
  const auto look = [&] {
    for (const auto& [path, bytes] : FilesBelow(directory_.path())) {
      if (!path.ends_with(".log") || bytes.size() < CipherHeader::kBytes) continue;
      std::string& known = seen[bytes.substr(0, CipherHeader::kUsedBytes)];
      known.resize(std::max(known.size(), bytes.size()));
      for (size_t at = CipherHeader::kBytes; at < bytes.size(); ++at) {
        zero_count += bytes[at] == '\0' ? 1 : 0;
        if (bytes[at] == '\0') continue;
        ASSERT_TRUE(known[at] == '\0' || known[at] == bytes[at]) << path << " at " << at;
        known[at] = bytes[at];
      }
    }
  };
  for (char round = 'a'; round < 'd'; ++round) {
    DurabilityTracker durability;
    ASSERT_TRUE(OpenWith(WithKeys("a"), &durability).ok());
    for (const bool sync : {true, false, false}) {
      ASSERT_TRUE(PutOne(*store_, "key", std::string(5'000, round), sync).ok());
      look();
    }
    store_.reset();
    ASSERT_TRUE(durability.DropUnsynced().ok());  // The next start cuts this log.
  }
  EXPECT_EQ(seen.size(), 3U);
  EXPECT_GT(zero_count, 1'000'000U);
}

TEST(CipherFileSystemTest, RefusesToUseAKeyStreamTwice) {
  const sys::TemporaryDirectory directory;
  const std::string path = directory.path() + "/000001.log";
  CipherFileSystem files(sys::KeyRing::Make(directory.path()));
  std::unique_ptr<rocksdb::FSWritableFile> file;
  ASSERT_TRUE(files.NewWritableFile(path, {}, &file, nullptr).ok());
  const auto write = [&file](const char* text, uint64_t offset) {
    return file->PositionedAppend(text, offset, {}, nullptr).ok();
  };
  EXPECT_TRUE(write("one ", 0));
  EXPECT_TRUE(write("tw", 4));
  EXPECT_TRUE(write("two", 4));
  EXPECT_FALSE(write("ten", 4));
  EXPECT_FALSE(write("six", 0));
  ASSERT_TRUE(FillWithZeros(*file, std::string(100, '\0'), 7).ok());

  // A backup reads no further than the content.
  std::string content;
  uint64_t byte_count = 0;
  ASSERT_TRUE(rocksdb::ReadFileToString(&files, path, &content).ok());
  ASSERT_TRUE(files.GetFileSize(path, {}, &byte_count, nullptr).ok());
  EXPECT_EQ(content, "one two");
  EXPECT_EQ(byte_count, 7U);

  ASSERT_TRUE(file->Truncate(4, {}, nullptr).ok());
  EXPECT_FALSE(write("ten", 4));
  ASSERT_TRUE(files.ReopenWritableFile(path, {}, &file, nullptr).ok());
  EXPECT_FALSE(file->Append("ten", {}, nullptr).ok());
  EXPECT_FALSE(write("ten", 4));
  EXPECT_FALSE(files.ReuseWritableFile(path + "2", path, {}, &file, nullptr).ok());
}

}  // namespace
}  // namespace helios::kv
