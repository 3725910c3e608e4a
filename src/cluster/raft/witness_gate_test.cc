#include "cluster/raft/witness_gate.h"

#include <gtest/gtest.h>

namespace helios::raft {
namespace {

Message Append(uint64_t last_entry) {
  return {.kind = MessageKind::kAppend, .last_entry = last_entry};
}

TEST(WitnessGate, EntriesWaitForTheOtherCopy) {
  WitnessGate gate;
  gate.SetCopied(5);
  EXPECT_TRUE(gate.Admit(Append(5)));
  EXPECT_FALSE(gate.Admit(Append(6)));
  EXPECT_FALSE(gate.Admit(Append(8)));
  EXPECT_TRUE(gate.Admit({.kind = MessageKind::kOther, .last_entry = 9}));
  EXPECT_TRUE(gate.TakeReleased().empty());
  gate.SetCopied(7);
  ASSERT_EQ(gate.TakeReleased().size(), 1u);
  gate.SetCopied(UINT64_MAX);  // No other copy to wait for.
  ASSERT_EQ(gate.TakeReleased().size(), 1u);
  EXPECT_TRUE(gate.TakeReleased().empty());
  EXPECT_EQ(gate.sent(), 8u);
}

TEST(WitnessGate, ANewTermForgetsWhatWasHeld) {
  WitnessGate gate;
  EXPECT_FALSE(gate.Admit(Append(1)));
  gate.Begin(/*sent=*/4);
  EXPECT_EQ(gate.sent(), 4u);
  gate.SetCopied(UINT64_MAX);
  EXPECT_TRUE(gate.TakeReleased().empty());
}

}  // namespace
}  // namespace helios::raft
