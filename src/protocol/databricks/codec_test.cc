#include <gtest/gtest.h>

#include "dialect/databricks/errors/errors.h"
#include "protocol/databricks/internal/arrow_rows.h"
#include "protocol/databricks/internal/parameters.h"
#include "protocol/databricks/internal/thrift.h"

namespace helios::protocol::databricks {
namespace {

using namespace std::string_literals;

const std::string kHead = "\x80\x01\x00\x01\0\0\0\x02Go\0\0\0\x07"s;

TEST(Thrift, ACallIsReadByFieldIds) {
  const std::string bytes = kHead + "\x0c\0\x01"s + "\x0b\0\x02\0\0\0\x02hi"s +
                            "\x0f\x05\x08\x08\0\0\0\x02\0\0\0\x01\xff\xff\xff\xff"s + "\0\0"s;
  const ThriftCall call = ReadThriftCall(bytes).value();
  EXPECT_EQ(call.name, "Go");
  EXPECT_EQ(call.sequence, 7);
  EXPECT_EQ(call.arguments[1][2].text, "hi");
  ASSERT_EQ(call.arguments[1][1288].items.size(), 2U);
  EXPECT_EQ(call.arguments[1][1288].items[1].number, -1);
  EXPECT_FALSE(call.arguments[9][9].is_present());
  for (size_t length = 0; length < bytes.size(); ++length) {
    EXPECT_FALSE(ReadThriftCall(bytes.substr(0, length)).ok()) << length;
  }
}

TEST(Thrift, DepthAndNumberOfValuesAreBounded) {
  std::string deep = kHead;
  for (int level = 0; level < 1000; ++level) deep += "\x0c\0\x01"s;
  EXPECT_FALSE(ReadThriftCall(deep + std::string(1001, '\0')).ok());
  const std::string two_million_structs = "\x0f\0\x01\x0c\x00\x20\x00\x00"s;
  EXPECT_FALSE(ReadThriftCall(kHead + two_million_structs + std::string(0x200001, '\0')).ok());
}

TEST(Thrift, AReplyRepeatsNameAndSequence) {
  ThriftWriter out;
  out.BeginMessage(ThriftWriter::MessageKind::kReply, {.name = "Go", .sequence = 7});
  out.Int32(1281, 5);
  out.End();
  EXPECT_EQ(std::move(out).Take(),
            "\x80\x01\x00\x02\0\0\0\x02Go\0\0\0\x07\x08\x05\x01\0\0\0\x05\0"s);
}

TEST(SparkTypes, AreReadAndWritten) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"decimal(12, 3)", "DECIMAL(12,3)"},
      {"map<string,array<long>>", "MAP<STRING, ARRAY<BIGINT>>"},
      {"struct<`a b`:int not null,c:struct<d:date>>", "STRUCT<a b: INT, c: STRUCT<d: DATE>>"},
      {"varchar(10)", "STRING"},
      {"map<int>", "VARIANT"}};
  for (const auto& [text, written] : cases)
    EXPECT_EQ(FormatSparkType(ReadSparkType(text)), written);
}

TEST(ArrowRowsTest, AValueOfAnotherTypeThanDeclaredIsAnError) {
  const gateway::Column columns[] = {
      {.type = gateway::WireType::kJson, .declared_type = "map<string,int>"}};
  const auto encode = [&](const std::string& json) {
    const gateway::Page page{1,
                             {{.offsets = {0, static_cast<int32_t>(json.size())}, .values = json}}};
    std::string bytes;
    return ArrowRows(columns, {}).AppendBatch(page, &bytes);
  };
  EXPECT_TRUE(encode(R"({"a": 1, "b": null})").ok());
  EXPECT_FALSE(encode(R"({"a": "x"})").ok());
  EXPECT_FALSE(encode("[1]").ok());
}

TEST(SparkParameters, ArraysTakeTheWidestIntegerAndMapsBecomeJson) {
  const SparkParameter given[] = {
      {.type = "ARRAY",
       .parts = {{.type = "BIGINT", .value = "5000000000"},
                 {.type = "INT", .value = "1"},
                 {.type = "VOID"}}},
      {.type = "MAP",
       .parts = {{.type = "INT", .value = "1"}, {.type = "BOOLEAN", .value = "True"}}}};
  const gateway::Parameters bound = BindParameters("SELECT ?, ?", given).value();
  EXPECT_EQ(bound[0].type, type_oid::kInt8Array);
  EXPECT_EQ(bound[0].text, R"({"5000000000","1",NULL})");
  EXPECT_EQ(bound[1].text, R"({"1":true})");
}

TEST(SparkErrors, HaveAClassAndTheSqlState) {
  EXPECT_EQ(sql::dialect::databricks::DescribeError(
                Error(ErrorCode::kUndefinedTable).Message("no t").Hint("Make it.")),
            "[TABLE_OR_VIEW_NOT_FOUND] no t. Make it. SQLSTATE: 42P01");
}

}  // namespace
}  // namespace helios::protocol::databricks
