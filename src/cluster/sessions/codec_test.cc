#include "cluster/sessions/codec.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace helios::sessions {
namespace {

struct Sample {
  int32_t small = 0;
  double share = 0;
  std::optional<std::string> name;
  std::vector<std::variant<bool, std::string>> list;
};
auto Fields(Is<Sample> auto& it) { return std::tie(it.small, it.share, it.name, it.list); }

Sample MakeSample() { return {-2, 0.5, "ab", {true, std::string("c")}}; }

TEST(Codec, WritesTheBytesOfTheFormatAndReadsThemBack) {
  using namespace std::string_literals;
  const Sample sample = MakeSample();
  EXPECT_EQ(Encode(sample), "\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01"s + "\0\0\0\0\0\0\xe0\x3f"s +
                                "\1\2ab"s + "\2\0\1\1\1c"s);
  const Sample read = Decode<Sample>(Encode(sample)).value();
  EXPECT_TRUE(Fields(read) == Fields(sample));
}

TEST(Codec, RefusesBytesThatAreCutOffOrGoOn) {
  const std::string bytes = Encode(MakeSample());
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_TRUE(Decode<Sample>(bytes.substr(0, size)).status().Is(ErrorCode::kProtocolViolation));
  }
  EXPECT_FALSE(Decode<Sample>(bytes + '\0').ok());
}

TEST(Codec, RefusesValuesOutsideOfTheirType) {
  using Choice = std::variant<bool, std::string>;
  EXPECT_FALSE(Decode<bool>(Encode(2)).ok());
  EXPECT_FALSE(Decode<int32_t>(Encode(int64_t{1} << 31)).ok());
  EXPECT_FALSE(Decode<Choice>("\2\1").ok());
  EXPECT_FALSE(Decode<std::vector<std::string>>(Encode(uint64_t{1} << 60)).ok());
}

}  // namespace
}  // namespace helios::sessions
