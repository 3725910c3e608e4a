#include "common/telemetry/span.h"

#include <gtest/gtest.h>

namespace helios::telemetry {
namespace {

TEST(TraceParent, ItsIdsAndItsFlagAreRead) {
  const auto context = ParseTraceParent("00-000000000000000a00000000000000b0-0000000000000c00-01");
  ASSERT_TRUE(context.has_value());
  EXPECT_EQ(context->trace_high, 0xau);
  EXPECT_EQ(context->trace_low, 0xb0u);
  EXPECT_EQ(context->span_id, 0xc00u);
  EXPECT_TRUE(context->is_sampled);
  EXPECT_FALSE(
      ParseTraceParent("01-000000000000000a00000000000000b0-0000000000000c00-02-more")->is_sampled);
}

TEST(TraceParent, WhatIsNoneIsPassedOver) {
  for (const std::string_view text :
       {"", "00-00000000000000000000000000000000-0000000000000c00-01",
        "00-000000000000000a00000000000000b0-0000000000000000-01",
        "00-000000000000000a0000000000000xb0-0000000000000c00-01",
        "ff-000000000000000a00000000000000b0-0000000000000c00-01",
        "00-000000000000000a00000000000000b0-0000000000000c00-01-more"}) {
    EXPECT_FALSE(ParseTraceParent(text).has_value()) << text;
  }
}

}  // namespace
}  // namespace helios::telemetry
