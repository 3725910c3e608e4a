#include "query/engine/known_statements.h"

#include <gtest/gtest.h>

namespace helios::compute {
namespace {

// Their plans would go on showing the moment at which they were made.
TEST(KnownStatements, FindsWordsThatMeanAnotherTimeEachDay) {
  EXPECT_TRUE(KnownStatements::HasTimeWord("select date 'today'"));
  EXPECT_TRUE(KnownStatements::HasTimeWord("select 'NOW'::timestamptz"));
  EXPECT_TRUE(KnownStatements::HasTimeWord("select ' tomorrow 10:00'::timestamp"));
  EXPECT_TRUE(KnownStatements::HasTimeWord("select $$yesterday$$::date"));
  EXPECT_FALSE(KnownStatements::HasTimeWord("update t set changed_at = now() where id = $1"));
  EXPECT_FALSE(KnownStatements::HasTimeWord("select known, nowhere, todays from snow"));
  EXPECT_FALSE(KnownStatements::HasTimeWord(""));
}

}  // namespace
}  // namespace helios::compute
