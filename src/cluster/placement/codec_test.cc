#include "cluster/placement/codec.h"

#include <gtest/gtest.h>

#include <string>

#include "cluster/placement/messages.h"

namespace helios::placement {
namespace {

using namespace std::string_literals;

const Map kMap{.version = 7,
               .machines = {{"a:1", "n", "z", MachineState::kDraining}},
               .groups = {{.number = 3, .members = {{"a:1", true}}, .version = 2}}};

// docs/formats/placement.md
TEST(PlacementCodec, TheMapHasItsPublishedBytes) {
  const std::string bytes =
      "\x07\x01\x09\x03"
      "a:1\x01n\x01z\x01"
      "\x01\x0f\x03\x01\x05\x03"
      "a:1\x01\x02\x05\x00\x02\x00\x00\x00"s;
  EXPECT_EQ(Decode<Map>(bytes).value(), kMap);
  // The group is longer by a field at its end, `is_recovering`.
  std::string extended = bytes + '\0';
  ++extended[extended.find('\x0f')];
  EXPECT_EQ(Encode(kMap), extended);
}

TEST(PlacementCodec, ReleasesMayDifferByFieldsAtTheEnd) {
  EXPECT_EQ(Decode<Map>(Encode(kMap) + "\x01x").value(), kMap);
  EXPECT_EQ(Decode<Member>("\x01x").value(), (Member{"x", false}));
}

TEST(PlacementCodec, CutFieldsAndImpossibleNumbersAreRefused) {
  const std::string bytes = Encode(kMap);
  EXPECT_FALSE(Decode<Map>(bytes.substr(0, bytes.size() - 1)).ok());
  EXPECT_FALSE(Decode<Member>("\x01x\x02").ok());
  EXPECT_FALSE(Decode<Map>("\x01\xff\xff\xff\x7f").ok());
}

}  // namespace
}  // namespace helios::placement
