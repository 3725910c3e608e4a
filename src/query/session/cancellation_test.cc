#include "query/session/cancellation.h"

#include <gtest/gtest.h>

namespace helios::compute {
namespace {

TEST(Cancellation, ForgetsRequestsWithTheirStatement) {
  Cancellation cancellation;
  cancellation.Cancel();
  EXPECT_FALSE(cancellation.flag().load());
  cancellation.Begin();
  cancellation.Cancel();
  EXPECT_TRUE(cancellation.flag().load());
  cancellation.Begin();
  EXPECT_FALSE(cancellation.flag().load());
}

TEST(Cancellation, NothingTakesBackTheEndOfTheSession) {
  Cancellation cancellation;
  cancellation.Begin();
  cancellation.Terminate();
  cancellation.Cancel();
  cancellation.CancelByTimeout();
  cancellation.Begin();
  EXPECT_TRUE(cancellation.ends_session());
  EXPECT_TRUE(cancellation.flag().load());
}

}  // namespace
}  // namespace helios::compute
