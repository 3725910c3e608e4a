#include "common/types/record_field.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/types/record.h"
#include "common/types/text_format.h"

namespace helios {
namespace {

constexpr SqlType kInt = {type_oid::kInt4};
constexpr SqlType kText = {type_oid::kText};

std::string Show(std::string_view record) {
  std::string text;
  EXPECT_TRUE(FormatRecordText(record, TextFormat(), &text).ok());
  return text;
}

TEST(RecordFieldTest, ValuesComeBackAsTheyWere) {
  const std::vector<Value> fields = {Value::Int4(7), Value::Null(kText), Value::Text("a long text"),
                                     Value::Bool(true), Value::Int8(-1)};
  const std::string record = EncodeRecord(fields, "");
  EXPECT_EQ(Show(record), "(7,,\"a long text\",t,-1)");
  for (size_t i = 0; i < fields.size(); ++i) {
    const Value field = RecordField(record, i, fields[i].type(), fields[i].physical());
    EXPECT_TRUE(field.SameAs(fields[i])) << i;
  }
  // A row that was stored before its table got another column.
  EXPECT_TRUE(RecordField(record, 5, kInt, PhysicalType::kInt32).is_null());
}

TEST(RecordFieldTest, AReplacedFieldLeavesTheOthersAndTheirNames) {
  const std::vector<Value> fields = {Value::Int4(1), Value::Text("x"), Value::Null(kInt)};
  const std::vector<std::string> names = {"a", "b", "c"};
  std::string record = EncodeRecord(fields, EncodeFieldNames(names));
  record = ReplaceRecordField(record, 0, Value::Null(kInt));
  record = ReplaceRecordField(record, 1, Value::Text("much longer than before"));
  record = ReplaceRecordField(record, 2, Value::Int4(3));
  EXPECT_EQ(Show(record), "(,\"much longer than before\",3)");
  const std::vector<std::string_view> kept = RecordReader(record).FieldNames();
  EXPECT_EQ(std::vector<std::string>(kept.begin(), kept.end()), names);
}

}  // namespace
}  // namespace helios
