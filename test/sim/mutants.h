#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace helios::sim {

// Faults that are built in on purpose: each must be found.
enum class Mutant : uint8_t {
  kNone,
  // --- in a group with copies
  kLyingDisk,     // Votes and acknowledgements leave before they are durable.
  kEagerWitness,  // The witness gets entries before the mirror has them.
  kSlowClock,     // The leader's clock runs at a third of the others': its lease outlives it.
  kLostRecord,    // A follower leaves a record out.
  kHastyAnswer,   // A commit whose outcome is unknown counts as done.
  kMissedCut,     // Entries of a deposed leader stand for others that were cut.
  kUntold,        // Members that were replaced hear nothing of it.
  // --- between groups
  kEarlyDraw,    // A commit draws its timestamp before the last group has prepared.
  kBlindReader,  // Readers ignore prepared writes.
  kLostBranch,   // The record of a decision leaves a participant out.
  kSkippedReads, // A group that was only read does not validate a serializable transaction.
kLeakySwitchover, // A leader serves transactions after it has logged them for its successor.
// --- between compute nodes
  kNoFence,       // A data group commits without asking whether the transaction has its locks.
  kHastyRelease,  // Group 0 releases locks on tables while a data group commits their transaction.
};
inline constexpr std::array<std::string_view, 15> kMutantNames = {
    "none",         "lying-disk", "eager-witness", "slow-clock", "lost-record",
    "hasty-answer", "missed-cut", "untold",        "early-draw", "blind-reader",
    "lost-branch", "skipped-reads", "leaky-switchover",  "no-fence",   "hasty-release"};
inline constexpr Mutant kFirstBetweenGroups = Mutant::kEarlyDraw;

}  // namespace helios::sim
