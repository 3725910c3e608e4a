// Values as rows, columns and parameters have them.

#include <gtest/gtest.h>

#include "common/sys/crypto.h"
#include "common/types/integer_range.h"
#include "common/types/io.h"
#include "dialect/mysql/parser/own_statements.h"
#include "protocol/mysql/parameters.h"
#include "protocol/mysql/row_encoder.h"
#include "protocol/mysql/value_text.h"

namespace helios::protocol::mysql {
namespace {

template <size_t kSize>
std::string Bytes(const char (&literal)[kSize]) {
  return std::string(literal, kSize - 1);
}

compute::FieldDescription Field(SqlType type) {
  return {.name = "c", .type = type, .physical = PhysicalTypeOf(type.oid)};
}

// The row that has the value alone, which `text` is in PostgreSQL's way.
std::string Row(RowKind kind, SqlType type, std::string_view text, const TextFormat& format = {}) {
  const Value value = ParseTextValue(type, text, format).value();
  Chunk rows;
  rows.AddColumn(value.ToConstant());
  rows.SetRowCount(1);
  const std::vector<compute::FieldDescription> fields = {Field(type)};
  std::string out;
  EXPECT_TRUE(RowEncoder(kind, fields).AppendRow(rows, 0, format, nullptr, &out).ok());
  return out;
}
// Without the length in front.
std::string TextOf(SqlType type, std::string_view text, const TextFormat& format = {}) {
  const std::string row = Row(RowKind::kText, type, text, format);
  EXPECT_EQ(static_cast<size_t>(row[0]), row.size() - 1);
  return row.substr(1);
}
// Without the packet's first byte and the bits of NULLs.
std::string BinaryOf(SqlType type, std::string_view text) {
  const std::string row = Row(RowKind::kBinary, type, text);
  EXPECT_EQ(row.substr(0, 2), Bytes("\0\0"));
  return sys::HexEncode(std::string_view(row).substr(2));
}

TEST(Rows, TextsAreMySqls) {
  using namespace type_oid;  // NOLINT: many of them.
  EXPECT_EQ(TextOf({kBool}, "t"), "1");
  EXPECT_EQ(TextOf({kInt8}, "-9223372036854775808"), "-9223372036854775808");
  EXPECT_EQ(TextOf({kNumeric}, "1.50"), "1.50");
  EXPECT_EQ(TextOf({kBpchar, 9}, "ab"), "ab");
  EXPECT_EQ(TextOf({kBytea}, "\\x0102"), "\1\2");
  EXPECT_EQ(TextOf({kBit, 10}, "1000000001"), Bytes("\2\1"));
  EXPECT_EQ(TextOf({kDate}, "2024-02-29"), "2024-02-29");
  EXPECT_EQ(TextOf({kDate}, "-infinity"), "0000-00-00");
  EXPECT_EQ(TextOf({kTimestamp}, "2024-01-02 03:04:05"), "2024-01-02 03:04:05");
  EXPECT_EQ(TextOf({kTimestamp}, "2024-01-02 03:04:05.5"), "2024-01-02 03:04:05.500000");
  EXPECT_EQ(TextOf({kTimestamp, 3}, "2024-01-02 03:04:05"), "2024-01-02 03:04:05.000");
  EXPECT_EQ(TextOf({kTimestamptz}, "2024-01-02 00:00:00+00", {.zone = &TimeZone::Fixed(-3600)}),
            "2024-01-01 23:00:00");
  EXPECT_EQ(TextOf({kTime}, "03:04:05"), "03:04:05");
  EXPECT_EQ(TextOf({kInterval}, "-300 hours"), "-300:00:00");
  EXPECT_EQ(TextOf({kInterval}, "2 days 00:00:01.25"), "48:00:01.250000");
}

TEST(Rows, NumbersHaveNoMoreDigitsThanTheyNeed) {
  const std::pair<double, std::string_view> cases[] = {{0, "0"},
                                                       {-0.5, "-0.5"},
                                                       {0.1, "0.1"},
                                                       {100, "100"},
                                                       {1e14, "100000000000000"},
                                                       {1e15, "1e15"},
                                                       {1.5e20, "1.5e20"},
                                                       {0.00001, "0.00001"},
                                                       {1.25e-20, "1.25e-20"},
                                                       {123456.789, "123456.789"}};
  for (const auto& [number, text] : cases) {
    std::string out;
    AppendDouble(number, &out);
    EXPECT_EQ(out, text);
  }
  std::string out;
  AppendFloat(3.14159274F, &out);
  EXPECT_EQ(out, "3.14159");
}

TEST(Rows, BinaryValues) {
  using namespace type_oid;  // NOLINT: many of them.
  EXPECT_EQ(BinaryOf({kBool}, "t"), "0100000000000000");
  EXPECT_EQ(BinaryOf({kInt2}, "-2"), "feff");
  EXPECT_EQ(BinaryOf({kInt8}, "5"), "0500000000000000");
  // TINYINT UNSIGNED, INT UNSIGNED, YEAR
  EXPECT_EQ(BinaryOf(FindIntegerRange("tinyint_unsigned")->type, "255"), "ff");
  EXPECT_EQ(BinaryOf(FindIntegerRange("int_unsigned")->type, "4294967295"), "ffffffff");
  EXPECT_EQ(BinaryOf(FindIntegerRange("year")->type, "2024"), "e807");
  EXPECT_EQ(BinaryOf({kFloat4}, "1"), "0000803f");
  EXPECT_EQ(BinaryOf({kFloat8}, "1"), "000000000000f03f");
  EXPECT_EQ(BinaryOf({kNumeric}, "1.5"), "03312e35");
  EXPECT_EQ(BinaryOf({kDate}, "2024-02-29"), "04e807021d");
  EXPECT_EQ(BinaryOf({kTimestamp}, "2024-02-29 00:00:00"), "04e807021d");
  EXPECT_EQ(BinaryOf({kTimestamp}, "2024-02-29 01:02:03"), "07e807021d010203");
  EXPECT_EQ(BinaryOf({kTimestamp}, "2024-02-29 00:00:00.000001"), "0be807021d00000001000000");
  EXPECT_EQ(BinaryOf({kTimestamp}, "-infinity"), "00");
  EXPECT_EQ(BinaryOf({kTime}, "00:00:00"), "00");
  EXPECT_EQ(BinaryOf({kInterval}, "-25 hours"), "080101000000010000");
  EXPECT_EQ(BinaryOf({kTime}, "01:02:03.5"), "0c000000000001020320a10700");
}

TEST(Rows, NullsAreMarked) {
  Chunk rows;
  std::vector<compute::FieldDescription> fields;
  for (int i = 0; i < 8; ++i) {
    rows.AddColumn(Vector::ConstantNull({type_oid::kInt4}));
    fields.push_back(Field({type_oid::kInt4}));
  }
  rows.SetRowCount(1);
  std::string out;
  ASSERT_TRUE(RowEncoder(RowKind::kText, fields).AppendRow(rows, 0, {}, nullptr, &out).ok());
  EXPECT_EQ(out, std::string(8, '\xfb'));
  out.clear();
  ASSERT_TRUE(RowEncoder(RowKind::kBinary, fields).AppendRow(rows, 0, {}, nullptr, &out).ok());
  EXPECT_EQ(out, Bytes("\0\xfc\x03"));
}

TEST(Columns, HaveMySqlsTypesLengthsAndFlags) {
  using namespace type_oid;  // NOLINT: many of them.
  const auto defined = [](SqlType type, const std::optional<compute::FieldOrigin>& origin = {}) {
    compute::FieldDescription field = Field(type);
    if (origin.has_value()) field.table = 1;
    const ColumnDefinition column = DefineColumn(field, origin, {});
    return fmt::format("{} {} {} {} {}", column.type, column.length, column.flags, column.decimals,
                       column.collation);
  };
  EXPECT_EQ(defined({kBool}), "8 1 32896 0 63");
  EXPECT_EQ(defined({kBool}, {{.table = "t"}}), "1 1 32768 0 63");
  EXPECT_EQ(defined({kInt4}), "3 11 32896 0 63");
  EXPECT_EQ(defined({kInt8}), "8 20 32896 0 63");
  EXPECT_EQ(defined(FindIntegerRange("bool")->type), "1 1 32896 0 63");
  EXPECT_EQ(defined(FindIntegerRange("int_unsigned")->type), "3 10 32928 0 63");
  for (const IntegerRange& range : IntegerRanges()) {
    EXPECT_FALSE(defined(range.type) == defined({range.type.oid})) << range.name;
  }
  EXPECT_EQ(defined({kNumeric, MakeTypmod(kNumeric, {10, 2}).value()}), "246 12 32896 2 63");
  EXPECT_EQ(defined({kVarchar, 14}), "253 40 0 31 255");
  EXPECT_EQ(defined({kText}), "253 65532 0 31 255");
  EXPECT_EQ(defined({kText}, {{.table = "t", .column = "c"}}), "252 4294967295 16 31 255");
  EXPECT_EQ(defined({kBytea}), "252 4294967295 144 0 63");
  EXPECT_EQ(defined({kTimestamp, 3}), "12 23 128 3 63");
  EXPECT_EQ(defined({kJsonb}), "245 4294967295 144 31 63");
  // NOT NULL, PRI_KEY, AUTO_INCREMENT
  EXPECT_EQ(
      defined({kInt4}, {{.is_not_null = true, .is_in_primary_key = true, .is_identity = true}}),
      "3 11 33283 0 63");
}

// What a value of the client becomes where the statement likes `type`: its text, or "-" if it has
// to stay what it is.
std::string Converted(ParameterType type, std::string_view bytes, SqlType wanted) {
  const WireValue value = ReadValue(type, &bytes).value();
  EXPECT_TRUE(bytes.empty());
  const auto converted = ConvertTo(wanted, value, {}, nullptr);
  return converted.has_value() ? FormatTextValue(*converted, {}).value() : "-";
}

TEST(Parameters, BecomeWhatTheStatementLikesUnlessTheyWouldChange) {
  using namespace type_oid;  // NOLINT: many of them.
  constexpr ParameterType kTiny{1}, kUnsignedTiny{1, true}, kLongLong{8, true}, kVarString{253},
      kDatetime{12}, kDuration{11};
  EXPECT_EQ(Converted(kTiny, "\xff", {kInt4}), "-1");
  EXPECT_EQ(Converted(kUnsignedTiny, "\xff", {kInt4}), "255");
  EXPECT_EQ(Converted(kUnsignedTiny, "\xff", {kNumeric}), "255");
  // MySQL compares texts and numbers as numbers.
  EXPECT_EQ(Converted(kTiny, "\5", {kText}), "-");
  EXPECT_EQ(Converted(kLongLong, std::string(8, '\xff'), {kInt8}), "-");
  EXPECT_EQ(Converted(kLongLong, std::string(8, '\xff'), {kNumeric}), "18446744073709551615");
  EXPECT_EQ(Converted(kVarString, "\0025x", {kText}), "5x");
  EXPECT_EQ(Converted(kVarString, "\00215", {kInt4}), "15");
  EXPECT_EQ(Converted(kVarString, "\0025x", {kInt4}), "-");
  EXPECT_EQ(Converted(kVarString, "\1\xff", {kBytea}), "\\xff");
  EXPECT_EQ(Converted(kVarString, "\1\xff", {kText}), "-");
  EXPECT_EQ(Converted(kVarString, "\0102024-1-5", {kDate}), "2024-01-05");
  EXPECT_EQ(Converted(kDatetime, Bytes("\7\xe8\7\2\x1d\1\2\3"), {kTimestamp}),
            "2024-02-29 01:02:03");
  EXPECT_EQ(Converted(kDuration, Bytes("\x08\1\1\0\0\0\1\0\0"), {kInterval}), "-25:00:00");
}

TEST(OwnStatements, AreFewAndShort) {
  const auto show = sql::mysql::FindShowConditions("show warnings limit 2, 5;");
  ASSERT_TRUE(show.has_value());
  EXPECT_EQ(show->offset, 2u);
  EXPECT_EQ(show->limit, 5u);
  EXPECT_TRUE(sql::mysql::FindShowConditions("SHOW COUNT(*) ERRORS")->counts);
  for (const char* const other : {"show tables", "show warnings limit", "show warnings limit x",
                                  "show count(*)", "select 1", "show warnings; select 1", ""}) {
    EXPECT_FALSE(sql::mysql::FindShowConditions(other).has_value()) << other;
  }
  EXPECT_EQ(sql::mysql::LocalFileOf("load data local infile 'a\\'b.csv' into table t"), "a'b.csv");
  EXPECT_EQ(sql::mysql::LocalFileOf("LOAD DATA LOW_PRIORITY LOCAL INFILE \"x\" INTO TABLE t"), "x");
  EXPECT_EQ(sql::mysql::LocalFileOf("load data infile 'x' into table t"), "");
  const std::string_view two =
      "load data local infile 'a' into table t; load data local infile 'b'";
  EXPECT_EQ(sql::mysql::LocalFileOf(two, 1), "b");
  EXPECT_EQ(sql::mysql::LocalFileOf(two, 2), "");
}

}  // namespace
}  // namespace helios::protocol::mysql
