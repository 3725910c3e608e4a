#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "common/base/status.h"
#include "storage/node/node.h"

namespace helios::sim {

// The work that clients do in a simulation, straight on a storage node: money goes from account to
// account, and numbered entries are added, one with each transfer.
inline constexpr int kAccountCount = 6;
inline constexpr int64_t kAccountStart = 100;

// Makes the accounts.
Status OpenLedger(storage::Node& node, const std::atomic<bool>& canceled);
// Moves one from an account to another and adds the entry `number`, in one transaction.
Status Transfer(storage::Node& node, int from, int to, uint64_t number,
                const std::atomic<bool>& canceled);
// Adds an entry alone, by a record of its own in the log: nobody waits for anybody else, so many
// may be under way.
Status AddEntry(storage::Node& node, uint64_t number);

struct LedgerState {
  int account_count = 0;
  int64_t sum = 0;
  int64_t sum_by_key = 0;  // The same, of rows that are looked up one by one.
  std::set<uint64_t> entries;
  bool operator==(const LedgerState&) const = default;
};
// As one snapshot shows it.
Result<LedgerState> ReadLedger(storage::Node& node);

}  // namespace helios::sim
