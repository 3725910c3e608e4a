// Which transactions each table of a subscription still lacks.
//
// A table is copied at a snapshot of its own, which has all transactions before some LSN. That LSN
// may lie before or behind the position of the stream. So the stream begins at the earliest of all
// positions, and each table takes only the transactions that it lacks. A table is ready once the
// stream has passed both positions. From then on the stream's position counts for it.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "common/catalog/subscription.h"
#include "query/session/subscriptions/positions.h"

namespace helios::subscriber {

// Thread safety: as a value type.
class Progress {
 public:
  explicit Progress(compute::SubscriptionPositions stored);

  // Where the stream has to begin. 0: where the slot stands.
  uint64_t start_lsn() const;
  bool NeedsCopy(const catalog::SubscribedTable& table) const {
    return table.copies && !stored_.contains(table.number);
  }
  bool Lacks(const catalog::SubscribedTable& table, uint64_t commit_lsn) const;

  struct Move {
    uint32_t number = 0;
    compute::SubscriptionPosition from;
    compute::SubscriptionPosition to;
  };
  // What to store when all transactions before `lsn` are applied.
  std::vector<Move> MovesTo(uint64_t lsn) const;
  // Whether these moves make a table ready.
  bool ReadiesTable(uint64_t lsn) const;
  // They are committed.
  void Take(const std::vector<Move>& moves);

 private:
  uint64_t stream_lsn() const { return stored_.at(compute::kStreamPosition).lsn; }

  compute::SubscriptionPositions stored_;
  std::vector<uint32_t> catching_up_;  // Numbers of the tables that are copied, but not ready.
};

}  // namespace helios::subscriber
