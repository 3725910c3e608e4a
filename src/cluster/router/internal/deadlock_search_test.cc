#include "cluster/router/internal/deadlock_search.h"

#include <gtest/gtest.h>

namespace helios::router {
namespace {

hidb::LockState Wait(uint64_t txn, std::initializer_list<uint64_t> blockers) {
  hidb::LockState state;
  state.who.txn = TxnId(txn);
  for (const uint64_t blocker : blockers) state.blockers.push_back({TxnId(blocker)});
  return state;
}

TEST(WaitGraphTest, FindsTheYoungestOfACycleOverGroups) {
  WaitGraph graph;
  graph.Add({Wait(1, {2}), Wait(9, {1})});
  EXPECT_EQ(graph.FindVictim(), std::nullopt);
  graph.Add({Wait(2, {7, 3}), Wait(3, {1})});
  EXPECT_EQ(graph.FindVictim(), TxnId(3));
}

TEST(WaitGraphTest, ForgetsWaitsThatHaveEnded) {
  WaitGraph graph;
  graph.Add({Wait(1, {2}), Wait(2, {1, 4})});
  WaitGraph later;
  later.Add({Wait(1, {2}), Wait(2, {4})});
  graph.Intersect(later);
  EXPECT_EQ(graph.FindVictim(), std::nullopt);
}

}  // namespace
}  // namespace helios::router
