#include "common/sys/cipher.h"

#include <gtest/gtest.h>

#include "common/sys/cipher_file.h"
#include "common/sys/command_output.h"
#include "common/sys/crypto.h"
#include "common/sys/key_ring.h"
#include "common/sys/master_keys.h"
#include "common/sys/memory_file.h"
#include "common/sys/testing/temporary_directory.h"

namespace helios::sys {
namespace {

// Of keys whose hexadecimal digits are all the same.
std::unique_ptr<MasterKeys> MastersOf(std::string_view digits) {
  std::string text;
  for (const char digit : digits) text += std::string(64, digit) + "\n";
  return MasterKeys::Parse(text, "the test").value();
}

bool Tells(const Status& error, std::string_view part) {
  return error.info().message.find(part) != std::string::npos;
}

// Test cases 13 and 14 of McGrew and Viega's specification of GCM. Its first block of text has the
// counter 2.
TEST(CipherTest, IsAes256) {
  const CipherKey key(std::string(32, '\0'));
  std::string block(16, '\0');
  std::string sealed;
  key.SealOnce(block, "", &sealed);
  EXPECT_EQ(HexEncode(sealed), "cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919");
  sealed.clear();
  key.SealOnce("", "", &sealed);
  EXPECT_EQ(HexEncode(sealed), "530f8afbc74536b9a963b4f1c4cb738b");
  key.ApplyStream(32, block.data(), block.size(), block.data());
  EXPECT_EQ(HexEncode(block), "cea7403d4d606b6e074ec5d3baf39d18");
}

TEST(CipherTest, AStreamIsTheSameFromAnyOffset) {
  const CipherKey key = CipherKey::Random();
  for (const uint64_t begin : {uint64_t{0}, (uint64_t{1} << 36) - 48}) {
    std::string whole(100, 'x');
    key.ApplyStream(begin, whole.data(), whole.size(), whole.data());
    for (size_t at = 0; at < whole.size(); ++at) {
      std::string rest = whole.substr(at);
      key.ApplyStream(begin + at, rest.data(), rest.size(), rest.data());
      ASSERT_EQ(rest, std::string(whole.size() - at, 'x'));
    }
  }
}

TEST(MasterKeysTest, ASealNoticesEveryChange) {
  const auto keys = MastersOf("a");
  const std::string sealed = keys->Seal("the text", "name");
  EXPECT_EQ(sealed.size(), 8 + MasterKeys::kSealBytes);
  EXPECT_NE(sealed, keys->Seal("the text", "name"));
  EXPECT_EQ(keys->Open(sealed, "name").value(), "the text");
  EXPECT_TRUE(keys->Open(sealed, "other").status().Is(ErrorCode::kDataCorrupted));
  for (size_t at = 0; at < sealed.size(); ++at) {
    std::string changed = sealed;
    changed[at] = static_cast<char>(changed[at] ^ 1);
    EXPECT_FALSE(keys->Open(changed, "name").ok()) << at;
    EXPECT_FALSE(keys->Open(sealed.substr(0, at), "name").ok()) << at;
  }
}

TEST(MasterKeysTest, EarlierKeysOpenAndAMissingOneIsNamed) {
  const auto keys = MastersOf("a");
  const std::string first = keys->fingerprint();
  const std::string sealed = keys->Seal("text", "name");
  EXPECT_TRUE(Tells(MastersOf("b")->Open(sealed, "name").status(), first));
  EXPECT_TRUE(Tells(keys->Replace(*MastersOf("b")), first));
  ASSERT_TRUE(keys->Replace(*MastersOf("ba")).ok());
  EXPECT_EQ(keys->Open(sealed, "name").value(), "text");
  EXPECT_EQ(MastersOf("b")->Open(keys->Seal("new", "name"), "name").value(), "new");
}

TEST(MasterKeysTest, ReadsHexAndBase64AndShowsNoBadLine) {
  const std::string text = "# since May\n\n " + Base64Encode(std::string(32, '\xaa')) + "\r\n";
  EXPECT_EQ(MasterKeys::Parse(text, "it").value()->fingerprint(), MastersOf("A")->fingerprint());
  for (const std::string& bad : {std::string(63, 'a'), std::string(63, 'a') + "g",
                                 std::string(66, 'a'), "-" + std::string(63, '1')}) {
    EXPECT_EQ(MasterKeys::Parse("\n" + bad, "it").status().info().message,
              "line 2 of it is no key");
  }
  EXPECT_FALSE(MasterKeys::Parse("# nothing\n", "it").ok());
}

TEST(CipherFileTest, NeedsTheRingThatHasWrittenIt) {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/file";
  const auto masters = MastersOf("a");
  const auto ring = KeyRing::Make(directory.path());
  const std::string text(700'000, 'x');
  ASSERT_TRUE(WriteCipherFile(path, ring.get(), text).ok());
  ASSERT_TRUE(ring->Rotate(*masters).ok());
  const std::string stored = ReadFile(path).value();
  EXPECT_EQ(stored.size(), CipherHeader::kBytes + text.size());
  EXPECT_EQ(stored.find("xxxxxxxx"), std::string::npos);

  const auto loaded = KeyRing::Load(directory.path(), masters.get()).value();
  EXPECT_EQ(loaded->newest().number, 2U);
  EXPECT_EQ(ReadCipherFile(path, loaded.get()).value(), text);
  EXPECT_FALSE(ReadCipherFile(path, nullptr).ok());
  EXPECT_FALSE(ReadCipherFile(path, KeyRing::Make("").get()).ok());
  EXPECT_TRUE(Tells(KeyRing::Load(directory.path(), nullptr).status(), masters->fingerprint()));
}

TEST(CipherFileTest, ADamagedHeaderIsNeverTakenForAPlainFile) {
  const std::string header = CipherHeader::Make(*KeyRing::Make("")).Encode();
  for (size_t at = 0; at < CipherHeader::kUsedBytes; ++at) {
    std::string changed = header;
    changed[at] = static_cast<char>(changed[at] ^ 0x10);
    EXPECT_TRUE(CipherHeader::Decode(changed, "").status().Is(ErrorCode::kDataCorrupted)) << at;
    EXPECT_EQ(CipherHeader::Decode(header.substr(0, at), "").value().has_value(), at > 0);
  }
}

TEST(CommandOutputTest, GivesTheOutputOrTheReason) {
  constexpr int64_t kMinuteUs = 60'000'000;
  const auto run = [](const std::string& command, int64_t timeout_us) {
    const Result<std::string> output = ReadCommandOutput(command, "it", timeout_us);
    return output.ok() ? *output : output.status().info().message;
  };
  EXPECT_EQ(run("echo one; echo secret >&2; cat", kMinuteUs), "one\n");
  EXPECT_EQ(run("echo one; exit 3", kMinuteUs), "it failed with status 3");
  EXPECT_EQ(run("yes", kMinuteUs), "it prints more than 64 kB");
  EXPECT_EQ(run("echo one; sleep 600", 20'000), "it did not end within 20 ms");
}

TEST(MemoryFileTest, IsReadByItsPath) {
  EXPECT_EQ(ReadFile(MemoryFile::Create("bytes").value()->path()).value(), "bytes");
}

}  // namespace
}  // namespace helios::sys
