// RAISE, exception handlers, diagnostics, and where errors say that they happened.
#include <gtest/gtest.h>

#include <string_view>

#include "query/pl/internal/test_host.h"

namespace helios::pl {
namespace {

struct Case {
  std::string_view body;
  std::string_view answer;
};

constexpr Case kRaised[] = {
    {R"(begin raise exception 'a%b%%', null; end)", "P0001 a<NULL>b%\n"},
    {R"(begin raise unique_violation; end)", "23505 unique_violation\n"},
    {R"(begin raise string_data_right_truncation; end)", "22001 string_data_right_truncation\n"},
    {R"(begin raise sqlstate 'ABCDE' using message = 'm' || 1; end)", "ABCDE m1\n"},
    {R"(begin raise exception 'x' using errcode = 'unique_violation'; end)", "23505 x\n"},
    {R"(begin raise exception 'x' using errcode = '22012'; end)", "22012 x\n"},
    {R"(begin raise exception 'x' using errcode = 'foo'; end)",
     "42704 unrecognized exception condition \"foo\"\n"},
    {R"(begin raise using hint = 'h'; end)", "P0001 P0001\n"},
    {R"(begin raise exception 'x' using detail = null; end)",
     "22004 RAISE statement option cannot be null\n"},
    {R"(begin raise exception 'x' using message = 'y'; end)",
     "42601 RAISE option already specified: MESSAGE\n"},
    {R"(begin raise division_by_zero using errcode = '22012'; end)",
     "42601 RAISE option already specified: ERRCODE\n"},
    {R"(begin raise warning 'w'; raise info 'i' using errcode = '22012'; raise warning
        unique_violation; end)",
     "WARNING 01000 w\nINFO 22012 i\nWARNING 23505 unique_violation\n"},
    {R"(begin raise; end)",
     "0Z002 RAISE without parameters cannot be used outside an exception handler\n"},
    {R"(begin assert 1 = 1; assert 1 = 2, 'no'; end)", "P0004 no\n"},
    {R"(begin assert null; end)", "P0004 assertion failed\n"},
};

constexpr Case kHandled[] = {
    {R"(begin perform 1 / 0; exception when division_by_zero then
        raise notice '% %', sqlstate, sqlerrm; end)",
     "22012 division by zero\n"},
    {R"(begin perform 1 / 0; exception when unique_violation then null; end)",
     "22012 division by zero\n"},
    {R"(begin perform 1 / 0; exception when unique_violation or sqlstate '22012' then
        raise notice 'x'; end)",
     "x\n"},
    {R"(begin perform 1 / 0; exception when data_exception then raise notice 'class'; end)",
     "class\n"},
    {R"(begin raise exception 'x'; exception when raise_exception then raise notice 'r'; end)",
     "r\n"},
    {R"(begin raise exception 'x'; exception when others then raise notice 'o'; end)", "o\n"},
    {R"(begin assert false; exception when others then null; end)", "P0004 assertion failed\n"},
    {R"(begin assert false; exception when assert_failure then raise notice 'a'; end)", "a\n"},
    {R"(begin begin perform 1 / 0; exception when others then raise notice 'in'; raise; end;
        exception when others then raise notice 'out %', sqlerrm; end)",
     "in\nout division by zero\n"},
    {R"(begin begin perform 1 / 0; exception when others then perform 2 / 0; end;
        raise notice 'no'; end)",
     "22012 division by zero\n"},
    {R"(declare a int := 1; begin begin a := 2; insert into t values (1); perform 1 / 0;
        exception when others then null; end; perform v from t; raise notice '% %', a, found; end)",
     "2 f\n"},
    {R"(begin for i in 1..3 loop begin if i = 2 then perform 1 / 0; end if; raise notice '%', i;
        exception when others then continue; end; end loop; end)",
     "1\n3\n"},
    {R"(begin for i in 1..3 loop begin exit when i = 2; raise notice '%', i; exception when others
        then null; end; end loop; end)",
     "1\n"},
    {R"(declare a int := 1 / 0; begin null; exception when others then null; end)",
     "22012 division by zero\n"},
    {R"(declare s text; m text; begin perform 1 / 0; exception when others then
        get stacked diagnostics s = returned_sqlstate, m = message_text;
        raise notice '% %', s, m; end)",
     "22012 division by zero\n"},
    {R"(declare s text; begin raise exception 'x' using column = 'c', constraint = 'k', hint = 'h';
        exception when others then get stacked diagnostics s = column_name;
        raise notice '%', s; get stacked diagnostics s = constraint_name; raise notice '%', s;
        get stacked diagnostics s = pg_exception_hint; raise notice '%', s; end)",
     "c\nk\nh\n"},
    {R"(declare s text; begin get stacked diagnostics s = message_text; end)",
     "0Z002 GET STACKED DIAGNOSTICS cannot be used outside an exception handler\n"},
};

constexpr Case kContexts[] = {
    {"declare c text; begin get diagnostics c = pg_context; raise notice '%', c; end",
     "PL/pgSQL function inline_code_block line 1 at GET DIAGNOSTICS\n"},
    {"declare c text; begin\n perform 1 / 0; exception when others then\n"
     "get stacked diagnostics c = pg_exception_context; raise notice '%', c; end",
     "SQL statement \"SELECT 1 / 0\"\nPL/pgSQL function inline_code_block line 2 at PERFORM\n"},
};

TEST(PlErrorsTest, RaiseGivesWhatItSays) {
  for (const Case& one : kRaised) EXPECT_EQ(RunBlock(one.body), one.answer) << one.body;
}

TEST(PlErrorsTest, HandlersCatchWhatTheyName) {
  for (const Case& one : kHandled) EXPECT_EQ(RunBlock(one.body), one.answer) << one.body;
}

TEST(PlErrorsTest, DiagnosticsKnowTheWay) {
  for (const Case& one : kContexts) EXPECT_EQ(RunBlock(one.body), one.answer) << one.body;
}

// The CONTEXT of the error of a DO block.
std::string ContextOf(TestHost& host, std::string_view body) {
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  const auto result = MakeRoutine(host, body, signature)->Run(Call());
  return result.ok() ? "no error" : result.status().info().context;
}

TEST(PlErrorsTest, ErrorsSayWhereTheyHappened) {
  TestHost host;
  EXPECT_EQ(ContextOf(host, "\ndeclare x int;\nbegin\n  x := 'a';\nend"),
            "PL/pgSQL function inline_code_block line 4 at assignment");
  EXPECT_EQ(ContextOf(host, "declare x int;\ny int := 'a'; begin end"),
            "PL/pgSQL function inline_code_block line 2 during statement block local variable "
            "initialization");
  EXPECT_EQ(ContextOf(host, "begin perform 1 / 0; end"),
            "SQL statement \"SELECT 1 / 0\"\n"
            "PL/pgSQL function inline_code_block line 1 at PERFORM");
  EXPECT_EQ(ContextOf(host, "declare r record; begin r.y := 3; end"),
            "PL/pgSQL assignment \"r.y := 3\"\n"
            "PL/pgSQL function inline_code_block line 1 at assignment");
  EXPECT_EQ(ContextOf(host, "declare x int; begin x := foo; end"),
            "PL/pgSQL assignment \"x := foo\"\n"
            "PL/pgSQL function inline_code_block line 1 at assignment");
  EXPECT_EQ(
      ContextOf(host, "begin\nbegin perform 1 / 0;\nexception when others then\nraise; end; end"),
      "SQL statement \"SELECT 1 / 0\"\n"
      "PL/pgSQL function inline_code_block line 2 at PERFORM");
}

TEST(PlErrorsTest, APositionInAQueryIsNotOneOfTheStatement) {
  TestHost host;
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  const auto result = MakeRoutine(host, "begin perform foo; end", signature)->Run(Call());
  ASSERT_FALSE(result.ok());
  EXPECT_EQ(result.status().code(), ErrorCode::kUndefinedColumn);
  EXPECT_EQ(result.status().info().position, 0);
}

TEST(PlErrorsTest, MessagesKnowTheirCallers) {
  TestHost host;
  Signature signature;
  signature.name = "inner";
  signature.description = "inner()";
  signature.result = {type_oid::kInt4};
  const auto inner = MakeRoutine(host, "begin raise notice 'x'; return 1; end", signature);
  host.functions["inner"] = {inner.get(), signature};
  EXPECT_EQ(RunBlock(host, "declare a int; begin a := inner(); perform inner(); end"), "x\nx\n");
  EXPECT_EQ(host.contexts[0],
            "PL/pgSQL function inner() line 1 at RAISE\n"
            "PL/pgSQL function inline_code_block line 1 at assignment");
  EXPECT_EQ(host.contexts[1],
            "PL/pgSQL function inner() line 1 at RAISE\n"
            "SQL statement \"SELECT inner()\"\n"
            "PL/pgSQL function inline_code_block line 1 at PERFORM");
  EXPECT_TRUE(host.call_stack().empty());
}

TEST(PlErrorsTest, CancellationEndsLoopsAndPassesOthers) {
  for (const std::string_view body :
       {"begin loop null; end loop; end", "begin while true loop null; end loop; end",
        "begin for i in 1..2000000000 loop null; end loop; end",
        "begin loop null; end loop; exception when others then raise notice 'caught'; end"}) {
    TestHost host;
    host.steps_left = 100;
    EXPECT_EQ(RunBlock(host, body), "57014 canceling statement due to user request\n") << body;
  }
}

// Goal: large variables count against the statement's memory, for as long as they are there.
TEST(PlErrorsTest, LargeVariablesHaveTheirLimit) {
  TestHost host;  // 16 MiB.
  EXPECT_EQ(RunBlock(host, "declare a text := 'x'; begin loop a := a || a; end loop; end"),
            "53200 out of memory\n");
  EXPECT_EQ(host.memory().used_bytes(), 0u);
  EXPECT_EQ(RunBlock(host, R"(declare a text := 'x'; b text; begin
                              for i in 1..23 loop a := a || a; end loop;
                              b := a; a := null; b := b || b; b := 'y'; a := b; end)"),
            "");
}

TEST(PlErrorsTest, StrictQueriesShowTheirParameters) {
  TestHost host;
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  const auto detail = [&](std::string_view body) {
    const auto result = MakeRoutine(host, body, signature)->Run(Call());
    return result.ok() ? "no error" : result.status().info().detail;
  };
  EXPECT_EQ(detail("#print_strict_params on\ndeclare a int := 3; b text := 'x''y'; c int; begin "
                   "select b into strict c from series(a, 1); end"),
            "parameters: a = '3', b = 'x''y'");
  EXPECT_EQ(detail("#print_strict_params on\ndeclare c int; begin "
                   "execute 'select $2 from series($1, 0)' into strict c using 1, null; end"),
            "parameters: $1 = '1', $2 = NULL");
  EXPECT_EQ(detail("declare c int; begin select v into strict c from series(1, 0); end"), "");
}

}  // namespace
}  // namespace helios::pl
