#include "query/files/internal/value_kind.h"

#include <gtest/gtest.h>

#include "common/types/fast_parse.h"
#include "query/files/internal/date_format.h"
#include "query/files/internal/paths.h"

namespace helios::files {
namespace {

TEST(ValueKind, IsThatOfTheTypeThatKeepsTheText) {
  const std::pair<std::string_view, ValueKind> cases[] = {
      {"0", ValueKind::kInteger},
      {"-17", ValueKind::kInteger},
      {"9007199254740992", ValueKind::kInteger},
      {"-9007199254740993", ValueKind::kLongInteger},
      {"9223372036854775807", ValueKind::kLongInteger},
      {"9223372036854775808", ValueKind::kNumeric},
      {"9223372036854775809", ValueKind::kLongNumeric},
      {"0.50", ValueKind::kNumeric},
      {".5", ValueKind::kNumeric},
      {"1.5e-3", ValueKind::kFloat},
      {"1e+20", ValueKind::kFloat},
      {"-inf", ValueKind::kFloat},
      {"NaN", ValueKind::kFloat},
      {"true", ValueKind::kBool},
      {"2024-02-29", ValueKind::kDate},
      {"2024/2/9", ValueKind::kDate},
      {"23:59:59", ValueKind::kTime},
      {"2024-02-29 12:30", ValueKind::kTimestamp},
      {"2024-02-29T12:30:00.123", ValueKind::kTimestamp},
      {"2024-02-29T12:30:00Z", ValueKind::kTimestamptz},
      {"2024-02-29 12:30:00 +0130", ValueKind::kTimestamptz},
      {"6BA7B810-9dad-11d1-80b4-00c04fd430c8", ValueKind::kUuid},
      // Each would come back as another text.
      {"007", ValueKind::kText},
      {"+4930", ValueKind::kText},
      {"12E4", ValueKind::kText},
      {"1,5", ValueKind::kText},
      {"1.2.3", ValueKind::kText},
      {"-", ValueKind::kText},
      {".", ValueKind::kText},
      {" 1", ValueKind::kText},
      {"t", ValueKind::kText},
      {"2023-02-29", ValueKind::kText},
      {"25:00:00", ValueKind::kText},
      {"12:30", ValueKind::kText},
      {"01/02/2024", ValueKind::kText},
      {"2024-02-29 12:30 in Rome", ValueKind::kText},
      {"", ValueKind::kText},
  };
  for (const auto& [text, kind] : cases) EXPECT_EQ(KindOf(text), kind) << text;
}

TEST(ValueKind, OfAColumnTakesAllItsValues) {
  EXPECT_EQ(Merge(ValueKind::kNone, ValueKind::kDate), ValueKind::kDate);
  EXPECT_EQ(Merge(ValueKind::kFloat, ValueKind::kInteger), ValueKind::kFloat);
  EXPECT_EQ(Merge(ValueKind::kInteger, ValueKind::kLongInteger), ValueKind::kLongInteger);
  EXPECT_EQ(Merge(ValueKind::kLongInteger, ValueKind::kNumeric), ValueKind::kLongNumeric);
  // Double precision would change the long ones.
  EXPECT_EQ(Merge(ValueKind::kLongNumeric, ValueKind::kFloat), ValueKind::kLongFloat);
  EXPECT_EQ(TypeOf(ValueKind::kLongFloat).oid, type_oid::kNumeric);
  EXPECT_FALSE(Takes(ValueKind::kFloat, ValueKind::kLongInteger));
  EXPECT_TRUE(Takes(ValueKind::kNumeric, ValueKind::kFloat));
  EXPECT_FALSE(Takes(ValueKind::kInteger, ValueKind::kNumeric));
  EXPECT_EQ(Merge(ValueKind::kDate, ValueKind::kTimestamp), ValueKind::kTimestamp);
  EXPECT_EQ(Merge(ValueKind::kTimestamptz, ValueKind::kTimestamp), ValueKind::kText);
  EXPECT_EQ(Merge(ValueKind::kInteger, ValueKind::kBool), ValueKind::kText);
}

TEST(FastParse, KnowsTheUsualSpellingsAlone) {
  int64_t number = 0;
  int32_t scale = 0;
  EXPECT_TRUE(ParsePlainInteger("-120", &number) && number == -120);
  EXPECT_TRUE(ParsePlainDecimal("-0.050", &number, &scale) && number == -50 && scale == 3);
  EXPECT_TRUE(ParsePlainDecimal("12.", &number, &scale) && number == 12 && scale == 0);
  for (const std::string_view text : {"", "-", "01", "1 ", "1e5", "1234567890123456789"}) {
    EXPECT_FALSE(ParsePlainInteger(text, &number)) << text;
    EXPECT_FALSE(ParsePlainDecimal(text, &number, &scale)) << text;
  }
  EXPECT_FALSE(ParsePlainDecimal("1.2.3", &number, &scale));
  EXPECT_FALSE(ParsePlainDecimal(".", &number, &scale));
  int32_t date = 0;
  EXPECT_TRUE(ParsePlainDate("2000-03-01", &date) && date == 60);
  EXPECT_FALSE(ParsePlainDate("2100-02-29", &date));
  EXPECT_TRUE(ParsePlainTimestamp("2000-01-01T00:00:01.5", &number) && number == 1'500'000);
  EXPECT_FALSE(ParsePlainTimestamp("2000-01-01 24:00:00", &number));
}

TEST(DateFormat, ReadsDatesInItsOrder) {
  const Result<DateFormat> format = DateFormat::Make("%d-%b-%y");
  ASSERT_TRUE(format.ok());
  EXPECT_EQ(format->Parse("1-Mar-00"), 60);
  EXPECT_EQ(format->Parse("31-Feb-00"), std::nullopt);
  EXPECT_EQ(format->Parse("1-Mar-00 "), std::nullopt);
  EXPECT_FALSE(DateFormat::Make("%d/%m").ok());
  EXPECT_FALSE(DateFormat::Make("%d/%m/%Y %H").ok());
}

TEST(Paths, MatchPatterns) {
  EXPECT_TRUE(MatchesPattern("part-10.csv", "part-*.csv"));
  EXPECT_TRUE(MatchesPattern("abcbc", "a*bc"));
  EXPECT_TRUE(MatchesPattern("a1", "a[0-9]"));
  EXPECT_TRUE(MatchesPattern("ax", "a[!0-9]"));
  EXPECT_TRUE(MatchesPattern("a[", "a["));
  EXPECT_FALSE(MatchesPattern("a", "a?"));
  EXPECT_FALSE(MatchesPattern("a.csv.gz", "*.csv"));
}

}  // namespace
}  // namespace helios::files
