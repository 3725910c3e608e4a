#include <gtest/gtest.h>

#include "common/sys/files.h"
#include "dialect/snowflake/statements/picker.h"
#include "protocol/snowflake/internal/text_of_string.h"

namespace helios::protocol::snowflake {
namespace {

constexpr Oid kAnn = 20000, kBob = 20001, kCat = 20002;

// Rows as "a|b;c|NULL;", and an error's message behind them.
std::string RowsOfText(std::string_view options, std::string_view text) {
  Parser parser = ParserOf(options);
  const Result<FileFormat> format = MakeFileFormat(ReadOptions(parser));
  if (!format.ok()) return format.status().info().message;
  const auto rows = ReadTextRows(std::make_unique<TextOfString>(text), *format).value();
  std::string shown;
  for (Picker::Cells row;;) {
    const Result<bool> has_row = rows->Next(&row);
    if (!has_row.ok()) return shown + has_row.status().info().message;
    if (!*has_row) return shown;
    for (const auto& cell : row)
      shown += cell.value_or("NULL") + (&cell == &row.back() ? ";" : "|");
  }
}

TEST(SnowflakeCsv, ByDefaultQuotesMeanNothingAndBackslashesEscape) {
  EXPECT_EQ(RowsOfText("", "\"a,b\"\r\n\\N,,x\\,y\\\\\n\nend\\"),
            "\"a|b\";NULL|NULL|x,y\\;NULL;end\\;");
}

TEST(SnowflakeCsv, OptionsChangeTheReading) {
  const std::string quoted = "field_optionally_enclosed_by = '\"' ";
  EXPECT_EQ(RowsOfText(quoted + "trim_space = true", " \"a \" , b ,\"\""), "a |b|;");
  EXPECT_EQ(RowsOfText(quoted + "escape = '^'", "\"a^\"\""), "a\";");
  EXPECT_EQ(RowsOfText("record_delimiter = '<>' field_delimiter = none", "a,b<>c"), "a,b;c;");
  EXPECT_EQ(RowsOfText("skip_header = 1, skip_blank_lines = true", "h\n\n1\n\n"), "1;");
  EXPECT_EQ(RowsOfText("null_if = () empty_field_as_null = false", "\\N,"), "\\N|;");
  EXPECT_EQ(RowsOfText("escape = 'ab'", ""), "invalid value [ab] for parameter 'ESCAPE'");
}

TEST(SnowflakeCsv, BrokenQuotesAreErrors) {
  const std::string quoted = "field_optionally_enclosed_by = '\"'";
  EXPECT_EQ(RowsOfText(quoted, "a\n\"b"), "a;a quote is not closed");
  EXPECT_EQ(RowsOfText(quoted, "\"a\"b"), "a field goes on behind its closing quote");
}

TEST(SnowflakeJson, ValuesFollowEachOther) {
  EXPECT_EQ(RowsOfText("type = json", "{\"a\":\"}\\\"\"}{}\n[1] 2"),
            "{\"a\": \"}\\\"\"};{};[1];2;");
  EXPECT_EQ(RowsOfText("type = json strip_outer_array = true", "[1,[2]] [3"),
            "1;[2];3;the outer array is not closed");
  EXPECT_EQ(RowsOfText("type = json", "{\"a\""), "invalid input syntax for type json");
}

TEST(SnowflakeCopy, AListOfPlainValuesNeedsNoQuery) {
  const Selection plain =
      ReadSelection(TokensOf("$1:\"a b\", t.$1:c, $1"), FileFormat::Type::kParquet);
  ASSERT_EQ(plain.picks.size(), 3);
  EXPECT_TRUE(plain.list.empty());
  EXPECT_EQ(plain.picks[0].field + plain.picks[1].field, "a bc");
  EXPECT_EQ(plain.picks[2].kind, Pick::Kind::kWholeRow);
  const Selection cast = ReadSelection(TokensOf("$1:a.b::int, '$1'"), FileFormat::Type::kParquet);
  std::string list;
  for (const Token& token : cast.list) list += token.text.empty() ? token.value : token.text;
  EXPECT_EQ(list, "C1:b::int,'$1'");
}

class SnowflakeStages : public testing::Test {
 protected:
  ~SnowflakeStages() override { EXPECT_TRUE(sys::RemoveTree(directory_).ok()); }

  uint64_t StageOf(const StageStore::Owner& owner, bool is_temporary = false) {
    const StageObject stage{.database = "d", .schema = "s", .is_temporary = is_temporary};
    EXPECT_TRUE(store_.Create(owner, stage, StageStore::IfExists::kKeep).ok());
    return store_.Find(owner, stage).value_or(stage).id;
  }
  Status PutBytes(Oid user, const char* name, size_t byte_count) {
    return store_.PutFile(user, StageOf({user, 1}), name, std::string(byte_count, 'x'), true);
  }

  const std::string directory_ = sys::CreateTemporaryDirectory("stages").value();
  const sys::ManualClock clock_;
  StageStore store_{directory_, 100, clock_};
};

TEST_F(SnowflakeStages, AUserHasHalfOfTheRoom) {
  EXPECT_TRUE(PutBytes(kAnn, "a", 40).ok());
  EXPECT_TRUE(PutBytes(kAnn, "b", 11).Is(ErrorCode::kConfigurationLimitExceeded));
  EXPECT_TRUE(PutBytes(kAnn, "a", 50).ok());
  EXPECT_TRUE(PutBytes(kBob, "a", 50).ok());
  EXPECT_TRUE(PutBytes(kCat, "a", 1).Is(ErrorCode::kConfigurationLimitExceeded));
  EXPECT_EQ(sys::ListDirectory(directory_)->size(), 2);
  store_.DropIn("d", "s");
  EXPECT_TRUE(sys::ListDirectory(directory_)->empty());
  EXPECT_TRUE(PutBytes(kCat, "a", 50).ok());
}

TEST_F(SnowflakeStages, ATemporaryStageHidesAnotherInItsSessionAlone) {
  const uint64_t lasting = StageOf({kAnn, 1});
  const uint64_t temporary = StageOf({kAnn, 2}, true);
  EXPECT_NE(temporary, lasting);
  EXPECT_EQ(StageOf({kAnn, 3}), lasting);
  EXPECT_TRUE(store_.PutFile(kBob, lasting, "a", "", true).Is(ErrorCode::kUndefinedObject));
  store_.DropOfSession({kAnn, 2});
  EXPECT_TRUE(store_.PutFile(kAnn, temporary, "a", "", true).Is(ErrorCode::kUndefinedObject));
}

}  // namespace
}  // namespace helios::protocol::snowflake
