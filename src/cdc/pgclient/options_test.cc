#include "cdc/pgclient/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cdc/pgclient/quote.h"

namespace helios::pgclient {
namespace {

TEST(Conninfo, BothFormsAreRead) {
  for (const char* text : {"host=a user=u password='p q'", "postgresql://u:p%20q@a"}) {
    const Result<Options> options = ParseConninfo(text);
    ASSERT_TRUE(options.ok()) << text;
    EXPECT_EQ(FindOption(*options, "host"), "a");
    EXPECT_EQ(FindOption(*options, "password"), "p q");
  }
}

TEST(Conninfo, WhatIsFormattedReadsBack) {
  const Options options = {{"password", "a'b\\c host=d"}};
  EXPECT_EQ(*ParseConninfo(FormatConninfo(options)), options);
}

TEST(Conninfo, AnErrorRepeatsNoPassword) {
  for (const char* text : {"password=top secret", "postgresql://u:secret@[::1/db"}) {
    const Status error = ParseConninfo(text).status();
    EXPECT_TRUE(error.Is(ErrorCode::kSyntaxError));
    EXPECT_THAT(error.ToString(), testing::Not(testing::HasSubstr("secret")));
  }
}

TEST(Quote, QuotesAndBackslashesAreDoubled) {
  EXPECT_EQ(QuoteName("a\"b", "c"), R"("a""b"."c")");
  EXPECT_EQ(QuoteText("a'b"), "'a''b'");
  EXPECT_EQ(QuoteText("a\\'"), R"(E'a\\''')");
  EXPECT_EQ(QuoteReplicationText("a\\'"), R"('a\''')");
}

}  // namespace
}  // namespace helios::pgclient
