#include "query/session/inbox.h"

#include <gtest/gtest.h>

#include <string>

namespace helios::compute {
namespace {

TEST(InboxTest, AClientThatDoesNotReadEndsListening) {
  MemoryTracker memory("test", size_t{1} << 20);
  Inbox inbox(&memory);
  inbox.Apply({{"news", true}});
  const std::vector<Notification> some = {{1, "news", std::string(100'000, 'x')}, {1, "other", ""}};
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(inbox.Add(some).ok());
    EXPECT_EQ(inbox.Take().size(), 1u);
  }
  EXPECT_EQ(memory.used_bytes(), 0u);
  int kept_count = 0;
  while (inbox.Add(some).ok()) ++kept_count;
  EXPECT_GT(kept_count, 5);
  EXPECT_EQ(memory.used_bytes(), 0u);
  EXPECT_TRUE(inbox.channels().empty());
}

}  // namespace
}  // namespace helios::compute
