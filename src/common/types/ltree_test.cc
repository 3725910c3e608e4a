// The types of the extension ltree, against what PostgreSQL 15 answers.
#include "common/types/ltree.h"

#include <gtest/gtest.h>

#include <tuple>

namespace helios {
namespace {

// The value as text, or the error with its detail.
std::string Parsed(Oid type, std::string_view text) {
  const Result<std::string> value = ParseTreeType(type, text);
  if (value.ok()) return *value;
  const ErrorInfo& error = value.status().info();
  return error.detail.empty() ? error.message : error.message + ": " + error.detail;
}

TEST(LtreeTest, TextsReadAndPrintAsInPostgres) {
  const std::string longest(1000, 'x');
  const std::vector<std::tuple<Oid, std::string, std::string>> cases = {
      {type_oid::kLtree, "a.B_1.é", "a.B_1.é"},
      {type_oid::kLtree, "", ""},
      {type_oid::kLtree, longest, longest},
      {type_oid::kLtree, "a..b", "ltree syntax error at character 3"},
      {type_oid::kLtree, "é.b!", "ltree syntax error at character 4"},
      {type_oid::kLtree, "a.", "ltree syntax error: Unexpected end of input."},
      {type_oid::kLtree, longest + "x",
       "label string is too long: Label length is 1001, must be at most 1000, at character 1002."},
      {type_oid::kLquery, "a*@%{2,}.*{0,}.!b|c{1,1}.*{,3}.d{,}", "a%@*{2,}.*.!b|c{1}.*{,3}.d{,}"},
      {type_oid::kLquery, "!*",
       "lquery syntax error at character 2: Empty labels are not allowed."},
      {type_oid::kLquery, "a||b", "lquery syntax error at character 3"},
      {type_oid::kLquery, "a{", "lquery syntax error: Unexpected end of input."},
      {type_oid::kLquery, "a{3,2}",
       "lquery syntax error: Low limit (3) is greater than high limit (2), at character 5."},
      {type_oid::kLquery, "a{1,70000}",
       "lquery syntax error: High limit (70000) exceeds the maximum allowed (65535), at character "
       "5."},
      {type_oid::kLtxtquery, "a|b|c", "( a | b ) | c"},
      {type_oid::kLtxtquery, "!a & !(b|c) & (d)", "!a & !( b | c ) & d"},
      {type_oid::kLtxtquery, "!!a*%", "!( !a%* )"},
      {type_oid::kLtxtquery, "a b", "syntax error"},
      {type_oid::kLtxtquery, "(a", "syntax error"},
      {type_oid::kLtxtquery, "a &", "operand syntax error"},
      {type_oid::kLtxtquery, "a*b", "modifiers syntax error"},
      {type_oid::kLtxtquery, longest + "x", "operand is too long"},
  };
  for (const auto& [type, text, shown] : cases) EXPECT_EQ(Parsed(type, text), shown) << text;
}

// A value of a query is its text: it must say the same when it is read again.
TEST(LtreeTest, TextsOfQueriesStayAsTheyAre) {
  for (const std::string_view text : {"a%@*{2,}.*.!b|c{1}.*{,3}", "*{4}"}) {
    EXPECT_EQ(Parsed(type_oid::kLquery, text), text);
  }
  for (const std::string_view text : {"( a | b ) | c", "a | ( b | c )", "!( !a & b ) & c"}) {
    EXPECT_EQ(Parsed(type_oid::kLtxtquery, text), text);
  }
}

TEST(LtreeTest, ManyParenthesesNeedNoStack) {
  constexpr size_t kCount = 100'000;
  const std::string text = std::string(kCount, '(') + "a" + std::string(kCount, ')');
  EXPECT_EQ(Parsed(type_oid::kLtxtquery, text), "a");
  EXPECT_EQ(Parsed(type_oid::kLtxtquery, std::string(2 * kCount, '!') + "a").size(),
            (2 * kCount - 1) * std::string_view("!(  )").size() + 2);
}

TEST(LtreeTest, PartsOfPathsAreWholeLabels) {
  EXPECT_EQ(LtreeLevels(""), 0u);
  EXPECT_EQ(LtreeLevels("a.b.c"), 3u);
  EXPECT_EQ(LtreePart("a.bb.c", 0, 2), "a.bb");
  EXPECT_EQ(LtreePart("a.bb.c", 1, 3), "bb.c");
  EXPECT_EQ(LtreePart("a.bb.c", 3, 3), "");
  EXPECT_TRUE(IsLtreeBelow("a.b", "a.b"));
  EXPECT_TRUE(IsLtreeBelow("a.b", ""));
  EXPECT_FALSE(IsLtreeBelow("a.bc", "a.b"));
}

// Indexes rely on it: what lies below a path is a range of texts.
TEST(LtreeTest, PathsBelowAnotherAreARange) {
  const std::string_view paths[] = {"",      "0",    "A.b",    "a",    "a.B", "a.b",
                                    "a.b.c", "a.b_", "a.b0.c", "a.bé", "a_b", "é"};
  for (const std::string_view path : paths) {
    for (const std::string_view above : paths) {
      EXPECT_EQ(path >= above && path < LtreeEnd(above), IsLtreeBelow(path, above))
          << path << " below " << above;
    }
  }
}

TEST(LtreeTest, QueriesFindWhatPostgresFinds) {
  const std::vector<std::tuple<std::string_view, std::string_view, bool>> patterns = {
      {"a.b.c.d.e", "A@.b.c.d.e", true},
      {"a.b.c.d.e", "a.*{1,3}.e", true},
      {"a.b.c.d.e", "a.*{,2}.e", false},
      {"a.b.c.d.e", "*.!d.*", true},
      {"a.b.c.d.e", "*.!e", false},
      {"a.b.c.d.e", "a{1}.!a{4}", true},
      {"a.b.c.d.e", "*.d.*.c.*", false},
      {"a.b.c.d.e", "a|b|c|d|e{5}", true},
      {"aa.ab.ba", "a*{2}.*", true},
      {"aa.ab.ba", "a*{3}", false},
      {"", "*", true},
      {"", "a{0}", true},
      {"", "*{1,}", false},
      {"a_b_c", "c_a%", true},
      {"abc_d", "a%", false},
      {"abc_d", "a%*", true},
      {"Éa", "é@*", true},
  };
  for (const auto& [path, query, matches] : patterns) {
    EXPECT_EQ(MatchesLquery(ParseLquery(query).value(), path), matches) << path << " ~ " << query;
  }
  const std::vector<std::pair<std::string_view, bool>> searches = {
      {"europe@", true},  {"Brit%", false},
      {"brit%@*", true},  {"Paris | !(London & Rome)", true},
      {"!London", false}, {"(Paris | London) & Europe", true},
  };
  for (const auto& [query, matches] : searches) {
    EXPECT_EQ(MatchesLtxtquery(ParseLtxtquery(query).value(), "Europe.Great_Britain.London"),
              matches)
        << query;
  }
}

TEST(LtreeTest, PatternsTellWhatLiesAboveTheirPaths) {
  const std::vector<std::pair<std::string_view, std::string_view>> cases = {
      {"a.b.*", "a.b"}, {"a.b", "a.b"}, {"a.b*.c", "a"}, {"a.!b.c", "a"},
      {"*.a", ""},      {"a{2}", ""},   {"a|b.c", ""},   {"a@.b", ""},
  };
  for (const auto& [query, path] : cases) {
    EXPECT_EQ(LqueryAncestor(ParseLquery(query).value()), path) << query;
  }
}

}  // namespace
}  // namespace helios
