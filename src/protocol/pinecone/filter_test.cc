#include "protocol/pinecone/filter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/pinecone/text_query.h"

namespace helios::protocol::pinecone {
namespace {

using ::testing::HasSubstr;

// The condition, or the error's message.
std::string ConditionOf(std::string_view filter, Parameters* parameters = nullptr) {
  const Index index = *Index::FromComment("i", R"({"pinecone":{"dimension":2}})");
  Parameters unused;
  const Result<std::string> condition =
      FilterCondition(index, filter, parameters != nullptr ? parameters : &unused);
  return condition.ok() ? *condition : condition.status().info().message;
}

TEST(FilterTest, AnEmptyFilterIsNoCondition) {
  EXPECT_EQ(ConditionOf(""), "");
  EXPECT_EQ(ConditionOf("{ }"), "");
}

TEST(FilterTest, ValuesBecomeParameters) {
  Parameters parameters;
  const std::string condition =
      ConditionOf(R"({"a": "x'", "$or": [{"b": 5.0}, {"c": {"$ne": true}}]})", &parameters);
  EXPECT_EQ(parameters.placeholders().Show(condition),
            "(metadata -> 'a' ? $1 AND (CASE WHEN jsonb_typeof(metadata -> 'b') = 'number' THEN "
            "(metadata -> 'b')::numeric END = $2::numeric OR (metadata -> 'c' = $3) IS NOT TRUE))");
  ASSERT_EQ(parameters.values().size(), 3);
  EXPECT_EQ(parameters.values()[0].bytes(), "x'");
  EXPECT_EQ(parameters.values()[1].bytes(), "5");
}

TEST(FilterTest, ListsOfAnyLengthShareAStatement) {
  EXPECT_EQ(ConditionOf(R"({"a": {"$in": ["x"]}})"), ConditionOf(R"({"a": {"$in": ["y", "z"]}})"));
  EXPECT_EQ(ConditionOf(R"({"a": {"$nin": []}})"), "(false) IS NOT TRUE");
}

TEST(FilterTest, NamesOfFieldsStayOutOfTheText) {
  EXPECT_EQ(ConditionOf(R"({"'\\": {"$exists": true}})"), "metadata ? '@0'");
}

TEST(FilterTest, MalformedFiltersAreRefused) {
  EXPECT_THAT(ConditionOf("[]"), HasSubstr("must be an object"));
  EXPECT_THAT(ConditionOf(R"({"$not": {}})"), HasSubstr("not a valid operator"));
  EXPECT_THAT(ConditionOf(R"({"$and": {}})"), HasSubstr("takes a list"));
  EXPECT_THAT(ConditionOf(R"({"a": null})"), HasSubstr("not null"));
  EXPECT_THAT(ConditionOf(R"({"a": {}})"), HasSubstr("no operator"));
  EXPECT_THAT(ConditionOf(R"({"a": {"$gt": 1e999}})"), HasSubstr("64-bit float"));
  EXPECT_THAT(ConditionOf(R"({"a": {"$match_all": "x"}})"), HasSubstr("full-text search"));
}

TEST(FilterTest, DepthIsBounded) {
  std::string filter = "{}";
  for (int level = 0; level < 40; ++level) filter = fmt::format(R"({{"$and": [{}]}})", filter);
  EXPECT_THAT(ConditionOf(filter), HasSubstr("at most 32 levels"));
}

std::string Shown(const TextClause& clause) {
  std::string shown = clause.need == TextClause::Need::kRequired    ? "+"
                      : clause.need == TextClause::Need::kForbidden ? "-"
                                                                    : "";
  if (!clause.field.empty()) shown += clause.field + ':';
  shown += clause.is_phrase ? '"' + clause.text + '"' : clause.text;
  for (const TextClause& part : clause.parts) shown += '<' + Shown(part) + '>';
  return clause.boost == 1 ? shown : fmt::format("{}^{}", shown, clause.boost);
}

TEST(QueryStringTest, OperatorsSayWhatIsNeeded) {
  EXPECT_EQ(Shown(*ParseQueryString("a OR b AND NOT c ANDES")), "<a><+b><-c><ANDES>");
  EXPECT_EQ(Shown(*ParseQueryString(R"(t:(+a "b c")^2.5 -x\:y)")), R"(<t:<+a><"b c">^2.5><-x:y>)");
}

TEST(QueryStringTest, WhatIsMalformedOrMissingIsRefused) {
  for (const char* query : {"", "(a", "a)", "()", "a AND", "\"a", "a^", "a::b", "t:"}) {
    EXPECT_TRUE(ParseQueryString(query).status().Is(ErrorCode::kInvalidParameterValue)) << query;
  }
  for (const char* query : {"a*", "a~2", "[a TO b]", "/a/"}) {
    EXPECT_TRUE(ParseQueryString(query).status().Is(ErrorCode::kFeatureNotSupported)) << query;
  }
  EXPECT_FALSE(ParseQueryString(std::string(5000, '(')).ok());
}

}  // namespace
}  // namespace helios::protocol::pinecone
