#include "query/session/notification_order.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "common/sys/thread.h"

namespace helios::compute {
namespace {

TEST(NotificationOrder, EarlierCommitsAreToldFirst) {
  NotificationOrder order;
  std::vector<int> told;
  std::optional<NotificationOrder::Commit> first(std::in_place, order);
  sys::Thread other("other", [&] {
    NotificationOrder::Commit(order).Deliver(20, [&told] { told.push_back(20); });
  });
  first->Deliver(10, [&told] { told.push_back(10); });
  first.reset();
  other.Join();
  EXPECT_EQ(told, (std::vector<int>{10, 20}));
}

TEST(NotificationOrder, CommitsThatFailAreNotWaitedFor) {
  NotificationOrder order;
  bool is_told = false;
  std::optional<NotificationOrder::Commit> failed(std::in_place, order);
  sys::Thread other("other", [&] {
    NotificationOrder::Commit(order).Deliver(10, [&is_told] { is_told = true; });
  });
  failed.reset();
  other.Join();
  EXPECT_TRUE(is_told);
}

TEST(NotificationOrder, LaterCommitsAreNotWaitedFor) {
  NotificationOrder order;
  NotificationOrder::Commit(order).Deliver(10, [] {});
  const NotificationOrder::Commit under_way(order);
  bool is_told = false;
  // It wrote nothing, so that it belongs behind what was there when it began.
  NotificationOrder::Commit(order).Deliver(0, [&is_told] { is_told = true; });
  EXPECT_TRUE(is_told);
}

}  // namespace
}  // namespace helios::compute
