#include "cluster/router/internal/deadlock_search.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace helios::router {

void WaitGraph::Add(const std::vector<hidb::LockState>& waits) {
  for (const hidb::LockState& wait : waits) {
    for (const hidb::LockParty& blocker : wait.blockers) {
      blockers_[wait.who.txn.value()].insert(blocker.txn.value());
    }
  }
}

void WaitGraph::Intersect(const WaitGraph& other) {
  for (auto& [txn, blockers] : blockers_) {
    const auto theirs = other.blockers_.find(txn);
    std::set<uint64_t> common;
    if (theirs != other.blockers_.end()) {
      std::ranges::set_intersection(blockers, theirs->second, std::inserter(common, common.end()));
    }
    blockers = std::move(common);
  }
}

// Depth-first search. The path has those whose blockers are being followed.
std::optional<TxnId> WaitGraph::FindVictim() const {
  using Blockers = std::set<uint64_t>;
  struct Step {
    uint64_t txn;
    const Blockers* blockers;
    Blockers::const_iterator next;
  };
  std::set<uint64_t> seen;
  for (const auto& [first, first_blockers] : blockers_) {
    if (!seen.insert(first).second) continue;
    std::vector<Step> path = {{first, &first_blockers, first_blockers.begin()}};
    while (!path.empty()) {
      Step& step = path.back();
      if (step.next == step.blockers->end()) {
        path.pop_back();
        continue;
      }
      const uint64_t blocker = *step.next++;
      const auto begin = std::ranges::find(path, blocker, &Step::txn);
      if (begin != path.end()) {
        return TxnId(std::ranges::max_element(begin, path.end(), {}, &Step::txn)->txn);
      }
      const auto waits = blockers_.find(blocker);
      if (waits == blockers_.end() || !seen.insert(blocker).second) continue;
      path.push_back({blocker, &waits->second, waits->second.begin()});
    }
  }
  return std::nullopt;
}

}  // namespace helios::router
