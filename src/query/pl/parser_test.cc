#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "common/base/error_codes.h"
#include "query/pl/program.h"

namespace helios::pl {
namespace {

// The error of a body as `42601 12 message`, with its position, or the texts of its queries.
std::string Describe(std::string_view body, const Signature& signature) {
  const auto program = Parse(body, signature);
  if (!program.ok()) {
    const ErrorInfo& info = program.status().info();
    return fmt::format("{} {} {}", SqlState(info.code), info.position, info.message);
  }
  std::string texts;
  for (const QueryText& query : (*program)->queries()) {
    texts += fmt::format("[{}]", query.text);
  }
  return texts;
}

std::string DescribeBlock(std::string_view body) {
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  return Describe(body, signature);
}

std::string DescribeFunction(std::string_view body, Oid result, bool returns_set = false) {
  Signature signature;
  signature.name = "f";
  signature.result = {result};
  signature.returns_set = returns_set;
  return Describe(body, signature);
}

TEST(PlParserTest, SqlEndsWhereTheLanguageGoesOn) {
  EXPECT_EQ(DescribeBlock("begin if a > (1) then x(); end if; end"), "[a > (1)][x()]");
  EXPECT_EQ(DescribeBlock("declare i int; begin i := case when true then 1 else 2 end; end"),
            "[case when true then 1 else 2 end]");
  EXPECT_EQ(DescribeBlock("begin if case when a then b end then null; end if; end"),
            "[case when a then b end]");
  EXPECT_EQ(DescribeBlock("begin for i in 1..r.loop loop null; end loop; end"), "[1][r.loop]");
  EXPECT_EQ(DescribeBlock("begin for i in reverse 9 .. 1 by 2 loop exit when f(i); end loop; end"),
            "[9][1][2][f(i)]");
  EXPECT_EQ(DescribeBlock("begin perform f(';', $$;$$, E'\\';', \";\") -- ;\n ; end"),
            "[SELECT f(';', $$;$$, E'\\';', \";\")]");
  EXPECT_EQ(DescribeBlock("begin /* ; /* ; */ */ delete from t; end;"), "[delete from t]");
}

TEST(PlParserTest, IntoLeavesBlanksInItsStatement) {
  EXPECT_EQ(DescribeBlock("declare a int; b int; begin select 1, 2 into strict a, b from t; end"),
            "[select 1, 2                  from t]");
  EXPECT_EQ(DescribeBlock("declare a int; begin insert into t values (1) returning v into a; end"),
            "[insert into t values (1) returning v]");
}

TEST(PlParserTest, QueriesKnowWhereTheyBegin) {
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  const std::string_view body = "begin raise notice 'ä%', 1+1; perform x; end";
  const auto program = Parse(body, signature);
  ASSERT_TRUE(program.ok());
  const std::span<const QueryText> queries = (*program)->queries();
  ASSERT_EQ(queries.size(), 2u);
  EXPECT_EQ(queries[0].location, 25);
  // SELECT stands for PERFORM, one letter later.
  EXPECT_EQ(queries[1].location, 31);
  EXPECT_EQ(queries[1].text, "SELECT x");
}

struct Case {
  std::string_view body;
  std::string_view error;
};

// As PostgreSQL 15 answers. Positions count characters of the body.
constexpr Case kErrors[] = {
    {"begin if x then null; end", "42601 26 syntax error at end of input"},
    {"begin x := 1; end", "42601 7 \"x\" is not a known variable"},
    {"begin select 1 into x; end", "42601 21 \"x\" is not a known variable"},
    {"declare a int; a int; begin end", "42601 16 duplicate declaration at or near \"a\""},
    {"declare a constant int := 1; begin a := 2; end",
     "22005 36 variable \"a\" is declared CONSTANT"},
    {"declare a int not null; begin end",
     "22004 15 variable \"a\" must have a default value, since it's declared NOT NULL"},
    {"begin exit; end", "42601 7 EXIT cannot be used outside a loop, unless it has a label"},
    {"begin continue; end", "42601 7 CONTINUE cannot be used outside a loop"},
    {"<<b>> begin continue b; end", "42601 22 block label \"b\" cannot be used in CONTINUE"},
    {"begin loop exit foo; end loop; end",
     "42601 17 there is no label \"foo\" attached to any block or loop enclosing this statement"},
    {"begin loop null; end loop foo; end",
     "42601 27 end label \"foo\" specified for unlabeled block"},
    {"begin <<a>> loop null; end loop b; end",
     "42601 33 end label \"b\" differs from block's label \"a\""},
    {"declare <<a>> begin end", "42601 9 block label must be placed before DECLARE, not after"},
    {"begin raise notice '%'; end", "42601 0 too few parameters specified for RAISE"},
    {"begin raise notice 'x', 1; end", "42601 0 too many parameters specified for RAISE"},
    {"begin raise foo; end", "42704 0 unrecognized exception condition \"foo\""},
    {"begin raise sqlstate '123'; end", "42601 22 invalid SQLSTATE code at or near \"'123'\""},
    {"begin exception when foo then null; end", "42704 0 unrecognized exception condition \"foo\""},
    {"begin return 1; end", "42804 14 RETURN cannot have a parameter in function returning void"},
    {"begin for i in 1..3 null; end loop; end",
     "42601 25 missing \"LOOP\" at end of SQL expression"},
    {"begin for x in select 1 loop null; end loop; end",
     "42601 11 loop variable of loop over rows must be a record variable or list of scalar "
     "variables"},
    {"declare x int; begin x := (1; end", "42601 29 mismatched parentheses at or near \";\""},
    {"declare x int; begin x := ; end", "42601 27 missing expression at or near \";\""},
    {"declare c refcursor; begin for r in c loop null; end loop; end",
     "42601 37 cursor FOR loop must use a bound cursor variable"},
    {"declare x int; begin open x for select 1; end",
     "42804 27 variable \"x\" must be of type cursor or refcursor"},
    {"declare c cursor (a int) for select a; begin open c; end",
     "42601 52 cursor \"c\" has arguments"},
    {"declare c cursor (a int) for select a; begin open c(1, 2); end",
     "42601 54 too many arguments for cursor \"c\""},
    {"declare c refcursor; x int; begin fetch all from c into x; end",
     "0A000 35 FETCH statement cannot return multiple rows"},
    {"declare r record; x int; begin select 1 into r, x; end",
     "42601 47 record variable cannot be part of multiple-item INTO list"},
    {"declare c cursor (a int, b int) for select a; begin open c(1); end",
     "42601 61 not enough arguments for cursor \"c\""},
    {"declare c cursor (a int, b int) for select a; begin open c(1, z := 3); end",
     "42601 63 cursor \"c\" has no argument named \"z\""},
    {"declare c cursor (a int, b int) for select a; begin open c(1, a := 3); end",
     "42601 63 value for parameter \"a\" of cursor \"c\" specified more than once"},
    {"declare c cursor for select 1; begin open c(1); end",
     "42601 44 cursor \"c\" has no arguments"},
    {"declare r record; x int; begin select 1 into x, r; end",
     "42601 49 \"r\" is not a scalar variable"},
    {"declare x int; begin get diagnostics x = message_text; end",
     "42601 22 diagnostics item MESSAGE_TEXT is not allowed in GET CURRENT DIAGNOSTICS"},
    {"begin null; end; x", "42601 18 syntax error at or near \"x\""},
    {"", "42601 1 syntax error at end of input"},
};

TEST(PlParserTest, ErrorsAreThoseOfPostgres) {
  for (const Case& one : kErrors) EXPECT_EQ(DescribeBlock(one.body), one.error) << one.body;
}

TEST(PlParserTest, LexicalErrorsEndTheBody) {
  EXPECT_EQ(DescribeBlock("begin raise notice 'x; end"),
            "42601 20 unterminated quoted string at or near \"'x; end\"");
  EXPECT_EQ(DescribeBlock("begin /* null; end"),
            "42601 7 unterminated /* comment at or near \"/* null; end\"");
  EXPECT_EQ(DescribeBlock("begin \"\" := 1; end"),
            "42601 7 zero-length delimited identifier at or near \"\"\" := 1; end\"");
}

TEST(PlParserTest, ReturnFitsTheFunction) {
  EXPECT_EQ(DescribeFunction("begin return; end", type_oid::kInt4),
            "42601 13 missing expression at or near \";\"");
  EXPECT_EQ(DescribeFunction("begin return next 1; end", type_oid::kInt4),
            "42804 19 cannot use RETURN NEXT in a non-SETOF function");
  EXPECT_EQ(DescribeFunction("begin return 1; end", type_oid::kInt4, true),
            "42804 14 RETURN cannot have a parameter in function returning set");
  EXPECT_EQ(DescribeFunction("begin return query select 1; return; end", type_oid::kInt4, true),
            "[select 1]");
}

TEST(PlParserTest, DeepNestingIsRefused) {
  std::string body;
  for (int i = 0; i < 100000; ++i) body += "begin ";
  EXPECT_EQ(DescribeBlock(body), "54001 6007 stack depth limit exceeded");
  body.clear();
  for (int i = 0; i < 100000; ++i) body += "if a then ";
  EXPECT_TRUE(DescribeBlock("begin " + body).starts_with("54001 "));
}

TEST(PlParserTest, WhatIsNotSupportedIsSaid) {
  EXPECT_EQ(DescribeBlock("#option dump\nbegin end"), "0A000 2 \"#option dump\" is not supported");
  EXPECT_EQ(DescribeBlock("declare U&\"x\" int; begin end"),
            "0A000 9 names with Unicode escapes are not supported in PL/pgSQL");
}

}  // namespace
}  // namespace helios::pl
