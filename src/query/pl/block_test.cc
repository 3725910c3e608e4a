// DO blocks, with the messages and the error that PostgreSQL 15 gives for them.
#include <gtest/gtest.h>

#include <string_view>

#include "query/pl/internal/test_host.h"

namespace helios::pl {
namespace {

struct Case {
  std::string_view body;
  std::string_view answer;
};

constexpr Case kVariables[] = {
    {R"(declare a int := 1; b int := a + 1; c text; begin raise notice '% % %', a, b, c; end)",
     "1 2 <NULL>\n"},
    {R"(declare a int; begin a := '12'; a = a * 2; raise notice '%', a; end)", "24\n"},
    {R"(declare a int := 1; begin
          declare a int := a + 1; begin raise notice '%', a; a := 9; end;
          raise notice '%', a; end)",
     "2\n1\n"},
    {R"(<<o>> declare a int := 1; begin
          declare a int := 2; begin raise notice '% %', a, o.a; o.a := 5; end;
          raise notice '%', a; end)",
     "2 1\n5\n"},
    {R"(declare a int := 1; b alias for a; begin b := 3; raise notice '%', a; end)", "3\n"},
    {R"(declare a int; b a%type := '7'; begin raise notice '%', b + 1; end)", "8\n"},
    {R"(declare a varchar(3); begin a := 'abcd'; end)",
     "22001 value too long for type character varying(3)\n"},
    {R"(declare a int := 'x'; begin null; end)",
     "22P02 invalid input syntax for type integer: \"x\"\n"},
    {R"(declare a int not null := 1; begin a := null; end)",
     "22004 null value cannot be assigned to variable \"a\" declared NOT NULL\n"},
    {R"(declare a int[]; begin a := array[1, 2]; a[2] := 7; raise notice '%', a; end)", "{1,7}\n"},
    {R"(declare "A b" int := 1; begin "A b" := "A b" + 1; raise notice '%', "A b"; end)", "2\n"},
    {R"(begin for i in 1..2 loop declare x int; begin raise notice '%', x; x := i; end;
        end loop; end)",
     "<NULL>\n<NULL>\n"},
    {R"(declare next int := 1; begin next := next + 1; raise notice '%', next; end)", "2\n"},
};

constexpr Case kRecords[] = {
    {R"(declare r record; begin select 1 as a, 'x' as b into r; r.a := r.a + 1;
        raise notice '% % %', r.a, r.b, r; end)",
     "2 x (2,x)\n"},
    {R"(declare r record; begin raise notice '%', r.a; end)",
     "55000 record \"r\" is not assigned yet\n"},
    {R"(declare r record; begin r.a := 1; end)", "55000 record \"r\" is not assigned yet\n"},
    {R"(declare r record; begin select 1 as a into r; r.b := 1; end)",
     "42703 record \"r\" has no field \"b\"\n"},
    {R"(declare r record; begin select 1 as a into r; raise notice '%', r.b; end)",
     "42703 record \"r\" has no field \"b\"\n"},
    {R"(declare r record; begin r := row(1, 'a'); raise notice '% %', r, r.f1; r := null;
        raise notice '%', r; end)",
     "(1,a) 1\n<NULL>\n"},
    {R"(declare r record; s record; begin select 1 as a into r; s := r; s.a := 2;
        raise notice '% %', r.a, s.a; end)",
     "1 2\n"},
    {R"(declare r record; begin for i in 1..2 loop
          if i = 1 then select 1 as a into r; else select 'x' as b, 2 as a into r; end if;
          raise notice '%', r.a; end loop; end)",
     "1\n2\n"},
};

constexpr Case kBranches[] = {
    {R"(begin if null then raise notice 'a'; elsif 1 = 2 then raise notice 'b';
        elseif 1 = 1 then raise notice 'c'; else raise notice 'd'; end if; end)",
     "c\n"},
    {R"(begin if 1 = 2 then null; else raise notice 'd'; end if; end)", "d\n"},
    {R"(begin for i in 1..4 loop case i when 1, 2 then raise notice 'low'; when 3 then
        raise notice 'three'; else raise notice 'high'; end case; end loop; end)",
     "low\nlow\nthree\nhigh\n"},
    {R"(declare a int := 5; begin case when a < 3 then null; when a > 3 then raise notice 'x';
        end case; end)",
     "x\n"},
    {R"(begin case 1 when 2 then null; end case; end)", "20000 case not found\n"},
};

constexpr Case kLoops[] = {
    {R"(begin for i in 1..3 loop raise notice '%', i; end loop; raise notice '%', found; end)",
     "1\n2\n3\nt\n"},
    {R"(begin for i in reverse 5..1 by 2 loop raise notice '%', i; end loop; end)", "5\n3\n1\n"},
    {R"(begin for i in 3..1 loop raise notice '%', i; end loop; raise notice '%', found; end)",
     "f\n"},
    {R"(declare i int := 7; begin for i in i..8 loop null; end loop; raise notice '%', i; end)",
     "7\n"},
    {R"(begin for i in 2147483646..2147483647 loop raise notice '%', i; end loop; end)",
     "2147483646\n2147483647\n"},
    {R"(begin for i in 1..null loop null; end loop; end)",
     "22004 upper bound of FOR loop cannot be null\n"},
    {R"(begin for i in 1..3 by 0 loop null; end loop; end)",
     "22023 BY value of FOR loop must be greater than zero\n"},
    {R"(declare a int := 0; begin loop a := a + 1; continue when a < 3; raise notice '%', a;
        exit when a = 4; end loop; end)",
     "3\n4\n"},
    {R"(declare a int := 0; begin while a < 2 loop a := a + 1; raise notice '%', a; end loop; end)",
     "1\n2\n"},
    {R"(begin <<o>> for i in 1..3 loop for j in 1..3 loop continue o when j = 2; exit o when i = 3;
        raise notice '% %', i, j; end loop; end loop o; end)",
     "1 1\n2 1\n"},
    {R"(begin <<b>> begin exit b; raise notice 'no'; end b; raise notice 'yes'; end)", "yes\n"},
    {R"(declare r record; begin for r in select v, v * 2 as w from series(1, 2) loop
        raise notice '% %', r.v, r.w; end loop; raise notice '%', found; end)",
     "1 2\n2 4\nt\n"},
    {R"(declare a int; b int; begin for a, b in select v, v + 1 from series(1, 2) loop
        raise notice '% %', a, b; end loop; end)",
     "1 2\n2 3\n"},
    {R"(declare r record; begin for r in select v as a, 2 as b from series(1, 0) loop null; end loop;
        raise notice '% % %', r, r.a, found; end)",
     "(,) <NULL> f\n"},
    {R"(declare r record; begin for r in execute 'select v from series($1, $2)' using 1, 100 loop
        exit when r.v = 70; end loop; raise notice '%', r.v; end)",
     "70\n"},
    {R"(declare a int; begin foreach a in array array[1, 2, 3] loop continue when a = 2;
        raise notice '%', a; end loop; raise notice '%', found; end)",
     "1\n3\nt\n"},
    {R"(declare a int; begin foreach a in array 5 loop null; end loop; end)",
     "42804 FOREACH expression must yield an array, not type integer\n"},
    {R"(declare a int[]; begin foreach a slice 1 in array array[1, 2] loop raise notice '%', a;
        end loop; end)",
     "{1,2}\n"},
    {R"(declare a int[]; begin foreach a slice 2 in array array[1, 2] loop null; end loop; end)",
     "2202E slice dimension (2) is out of the valid range 0..1\n"},
};

constexpr Case kQueries[] = {
    {R"(declare a int; b int; begin select 1 into a, b; raise notice '% %', a, b;
        select 1, 2, 3 into a, b; raise notice '% %', a, b; end)",
     "1 <NULL>\n1 2\n"},
    {R"(declare a int := 1; begin select v into a from series(1, 0); raise notice '% %', a, found;
        end)",
     "<NULL> f\n"},
    {R"(declare a int; begin select v into strict a from series(1, 0); end)",
     "P0002 query returned no rows\n"},
    {R"(declare a int; begin select v into strict a from series(1, 2); end)",
     "P0003 query returned more than one row\n"},
    {R"(declare a int; n int; begin insert into t values (3), (4); get diagnostics n = row_count;
        raise notice '% %', n, found; delete from t; get diagnostics n = row_count;
        raise notice '%', n; perform v from t; raise notice '%', found; end)",
     "2 t\n2\nf\n"},
    {R"(declare a int; begin insert into t values (3) returning v into a; raise notice '%', a;
        insert into t values (1), (2) returning v into a; end)",
     "3\nP0003 query returned more than one row\n"},
    {R"(begin select 1; end)", "42601 query has no destination for result data\n"},
    {R"(declare a int; begin delete from t into a; end)",
     "42601 INTO used with a command that cannot return data\n"},
    {R"(declare a int; begin execute 'select $1 + $2' into a using 1, 2; raise notice '% %', a,
        found; execute 'select 1'; execute 'delete from t'; end)",
     "3 f\n"},
    {R"(begin execute null; end)", "22004 query string argument of EXECUTE is null\n"},
    {R"(declare a int; begin execute 'select v from series(1, 0)' into strict a; end)",
     "P0002 query returned no rows\n"},
};

constexpr Case kCursors[] = {
    {R"(declare c cursor for select v from series(1, 3); r record; begin open c; fetch c into r;
        raise notice '%', r.v; fetch last from c into r; raise notice '%', r.v;
        fetch prior from c into r; raise notice '%', r.v; fetch absolute 1 from c into r;
        raise notice '%', r.v; fetch relative 5 from c into r; raise notice '% %', r.v, found;
        move backward all from c; raise notice '%', found; close c; end)",
     "1\n3\n2\n1\n<NULL> f\nt\n"},
    {R"(declare c cursor (a int, b int) for select v from series(a, b); begin
        for r in c(b := 2, a := 1) loop raise notice '%', r.v; end loop; raise notice '%', found;
        end)",
     "1\n2\nt\n"},
    {R"(declare c refcursor; a int; begin open c for execute 'select $1 + 1' using 4;
        fetch c into a; raise notice '%', a; close c; close c; end)",
     "5\n34000 cursor \"<unnamed portal 1>\" does not exist\n"},
    {R"(declare c cursor for select 1; begin open c; open c; end)",
     "42P03 cursor \"c\" already in use\n"},
    {R"(declare c refcursor; a int; begin fetch c into a; end)",
     "22004 cursor variable \"c\" is null\n"},
};

class PlBlockTest : public testing::TestWithParam<std::span<const Case>> {};

TEST_P(PlBlockTest, AnswersAsPostgresDoes) {
  for (const Case& one : GetParam()) EXPECT_EQ(RunBlock(one.body), one.answer) << one.body;
}

INSTANTIATE_TEST_SUITE_P(Variables, PlBlockTest, testing::Values(std::span(kVariables)));
INSTANTIATE_TEST_SUITE_P(Records, PlBlockTest, testing::Values(std::span(kRecords)));
INSTANTIATE_TEST_SUITE_P(Branches, PlBlockTest, testing::Values(std::span(kBranches)));
INSTANTIATE_TEST_SUITE_P(Loops, PlBlockTest, testing::Values(std::span(kLoops)));
INSTANTIATE_TEST_SUITE_P(Queries, PlBlockTest, testing::Values(std::span(kQueries)));
INSTANTIATE_TEST_SUITE_P(Cursors, PlBlockTest, testing::Values(std::span(kCursors)));

}  // namespace
}  // namespace helios::pl
