#include "common/base/compression.h"

#include <gtest/gtest.h>
#include <zstd.h>

namespace helios {
namespace {

std::string Compressed(const std::string& plain) {
  std::string packed(ZSTD_compressBound(plain.size()), '\0');
  packed.resize(ZSTD_compress(packed.data(), packed.size(), plain.data(), plain.size(), 1));
  return packed;
}

TEST(DecompressZstd, GivesBackWhatWasCompressed) {
  const std::string large(3'000'000, 'x');
  for (const std::string& plain : {std::string("a,b\n1,2\n"), large}) {
    const auto got = DecompressZstd(Compressed(plain));
    ASSERT_TRUE(got.ok());
    EXPECT_EQ(*got, plain);
  }
}

TEST(DecompressZstd, RefusesWhatIsDamaged) {
  const std::string packed = Compressed(std::string(100'000, 'x') + "end");
  EXPECT_FALSE(DecompressZstd(packed.substr(0, packed.size() - 2)).ok());
  EXPECT_FALSE(DecompressZstd("no such format").ok());
  EXPECT_FALSE(DecompressZstd("").ok());
}

TEST(CompressBlock, ComesBackWithItsLengthAndNotWithAnother) {
  const std::string plain = std::string(100'000, 'x') + "end";
  for (const auto method : {BlockCompression::kZlib, BlockCompression::kZstd}) {
    const std::string packed = CompressBlock(method, 1, plain);
    EXPECT_LT(packed.size(), 1'000u);
    const auto got = DecompressBlock(method, packed, plain.size());
    ASSERT_TRUE(got.ok());
    EXPECT_EQ(*got, plain);
    EXPECT_FALSE(DecompressBlock(method, packed, plain.size() - 1).ok());
    EXPECT_FALSE(DecompressBlock(method, packed, plain.size() + 1).ok());
    EXPECT_FALSE(DecompressBlock(method, packed.substr(1), plain.size()).ok());
    EXPECT_FALSE(DecompressBlock(method, "", plain.size()).ok());
  }
}

}  // namespace
}  // namespace helios
