// Functions, procedures and triggers.
#include "query/pl/routine.h"

#include <gtest/gtest.h>

#include <string_view>

#include "common/types/record_field.h"
#include "query/pl/internal/test_host.h"

namespace helios::pl {
namespace {

constexpr SqlType kInt = {type_oid::kInt4};
constexpr SqlType kText = {type_oid::kText};

Signature Function(std::string_view name, std::vector<Argument> arguments, SqlType result) {
  Signature signature;
  signature.name = name;
  signature.description = std::string(name) + "()";
  signature.arguments = std::move(arguments);
  signature.result = result;
  return signature;
}

TEST(PlRoutineTest, ArgumentsHaveNamesAndNumbers) {
  TestHost host;
  const std::vector<Argument> arguments = {{"a", kInt}, {"", kInt}};
  const std::vector<Value> values = {Value::Int4(4), Value::Int4(3)};
  EXPECT_EQ(RunFunction(host, "begin return a * 10 + $2; end", kInt, arguments, values), "43");
  EXPECT_EQ(RunFunction(host, "begin return f.a + $1; end", kInt, arguments, values), "8");
  EXPECT_EQ(RunFunction(host, "begin $2 := a; a := 1; return $2 + a; end", kInt, arguments, values),
            "5");
  EXPECT_EQ(
      RunFunction(host, "declare b alias for $1; begin return b; end", kInt, arguments, values),
      "4");
}

TEST(PlRoutineTest, TheResultIsOfTheDeclaredType) {
  TestHost host;
  EXPECT_EQ(RunFunction(host, "begin return '12'; end", kInt), "12");
  EXPECT_EQ(RunFunction(host, "begin return 12; end", kText), "12");
  EXPECT_EQ(RunFunction(host, "begin return 'x'; end", kInt),
            "22P02 invalid input syntax for type integer: \"x\"");
  EXPECT_EQ(RunFunction(host, "begin if false then return 1; end if; end", kInt),
            "2F005 control reached end of function without RETURN");
  EXPECT_EQ(RunFunction(host, "begin return; end", {type_oid::kVoid}), "NULL");
  EXPECT_EQ(RunFunction(host,
                        "begin for i in 1..9 loop begin return i; exception when others then "
                        "null; end; end loop; end",
                        kInt),
            "1");
}

TEST(PlRoutineTest, OutputArgumentsAreTheResult) {
  TestHost host;
  const std::vector<Argument> one = {{"a", kInt}, {"b", kInt, ArgumentMode::kOut}};
  EXPECT_EQ(RunFunction(host, "begin b := a + 1; end", kInt, one, {Value::Int4(1)}), "2");
  const std::vector<Argument> two = {{"a", kInt, ArgumentMode::kInOut},
                                     {"b", kText, ArgumentMode::kOut}};
  EXPECT_EQ(RunFunction(host, "begin a := a + 1; b := 'x'; return; end", {type_oid::kRecord}, two,
                        {Value::Int4(1)}),
            "(2,x)");
}

TEST(PlRoutineTest, ARoutineMayCallItself) {
  TestHost host;
  const Signature signature = Function("fac", {{"n", kInt}}, kInt);
  const auto routine = MakeRoutine(
      host, "begin if n < 2 then return 1; end if; return n * fac(n - 1); end", signature);
  host.functions["fac"] = {routine.get(), signature};
  EXPECT_EQ(RunBlock(host, "begin raise notice '%', fac(10); end"), "3628800\n");
}

TEST(PlRoutineTest, EndlessRecursionIsAnError) {
  TestHost host;
  const Signature signature = Function("g", {{"n", kInt}}, kInt);
  const auto routine = MakeRoutine(host, "begin return g(n); end", signature);
  host.functions["g"] = {routine.get(), signature};
  const Value argument = Value::Int4(1);
  Call call;
  call.arguments = std::span(&argument, 1);
  const auto result = routine->Run(call);
  ASSERT_FALSE(result.ok());
  EXPECT_EQ(result.status().code(), ErrorCode::kStatementTooComplex);
  EXPECT_TRUE(host.call_stack().empty());
}

// Prepared queries stay with the routine; one is prepared again when a record changes its shape.
TEST(PlRoutineTest, QueriesArePreparedOnce) {
  TestHost host;
  EXPECT_EQ(RunBlock(host,
                     "declare s int := 0; begin for i in 1..1000 loop s := s + i; end loop; "
                     "raise notice '%', s; end"),
            "500500\n");
  EXPECT_EQ(host.prepared_count, 1);
  host.prepared_count = 0;
  EXPECT_EQ(RunBlock(host,
                     "declare r record; begin for i in 1..4 loop "
                     "if i < 3 then r := row(i); else r := row('x', i); end if; "
                     "raise notice '%', r.f1 || ''; end loop; end"),
            "1\n2\nx\nx\n");
  // Two rows, the condition, and the parameter of RAISE for each shape.
  EXPECT_EQ(host.prepared_count, 5);
}

TEST(PlRoutineTest, AStalePlanIsMadeAnew) {
  TestHost host;
  host.goes_stale = true;
  EXPECT_EQ(RunBlock(host, "begin raise notice '%', 1 + 1; end"), "2\n");
  EXPECT_EQ(host.prepared_count, 2);
}

// Collects rows as `1,x;2,y;`.
class Collector : public RowSink {
 public:
  explicit Collector(TestHost& host) : host_(host) {}
  Status Add(const Chunk& rows) override {
    ++chunk_count;
    row_count += rows.row_count();
    for (size_t row = 0; row < rows.row_count() && row < 10; ++row) {
      for (const Vector& column : rows.columns()) {
        text += Show(Value::FromVector(column, row), host_) + ",";
      }
      text.back() = ';';
    }
    return Status::Ok();
  }

  std::string text;
  size_t row_count = 0;
  size_t chunk_count = 0;

 private:
  TestHost& host_;
};

std::string RunSet(std::string_view body, std::vector<Argument> arguments, SqlType result,
                   RowShapePtr shape = nullptr) {
  TestHost host;
  Signature signature = Function("f", std::move(arguments), result);
  signature.returns_set = true;
  Collector rows(host);
  Call call;
  call.rows = &rows;
  call.result_shape = std::move(shape);
  const auto answer = MakeRoutine(host, body, signature)->Run(call);
  if (answer.ok()) return rows.text;
  const ErrorInfo& info = answer.status().info();
  return fmt::format("{} {} {}", SqlState(info.code), info.message, info.detail);
}

TEST(PlRoutineTest, SetsAreHandedOverInOrder) {
  EXPECT_EQ(RunSet("begin return next 1; return query select v from series(2, 3); return next '4'; "
                   "return; return next 5; end",
                   {}, kInt),
            "1;2;3;4;");
  const std::vector<Argument> table = {{"a", kInt, ArgumentMode::kTable},
                                       {"b", kText, ArgumentMode::kTable}};
  EXPECT_EQ(RunSet("begin a := 1; b := 'x'; return next; b := null; return next; end", table,
                   {type_oid::kRecord}),
            "1,x;1,NULL;");
  EXPECT_EQ(RunSet("begin return query execute 'select $1, $2' using 1, 'y'; end", table,
                   {type_oid::kRecord}),
            "1,y;");
  EXPECT_EQ(RunSet("begin return query select 1; end", table, {type_oid::kRecord}),
            "42804 structure of query does not match function result type Number of returned "
            "columns (1) does not match expected column count (2).");
  EXPECT_EQ(RunSet("begin return query select 1, 2; end", table, {type_oid::kRecord}),
            "42804 structure of query does not match function result type Returned type integer "
            "does not match expected type text in column 2.");
}

TEST(PlRoutineTest, ASetOfRecordsTakesTheCallersColumns) {
  const auto shape = std::make_shared<RowShape>(RowShape{{"a", "b"}, {kInt, kText}});
  EXPECT_EQ(RunSet("declare r record; begin select 1 as x, 'y' as y into r; return next r; end", {},
                   {type_oid::kRecord}, shape),
            "1,y;");
  EXPECT_EQ(RunSet("declare r record; begin return next r; end", {}, {type_oid::kRecord}, shape),
            "55000 record \"r\" is not assigned yet The tuple structure of a not-yet-assigned "
            "record is indeterminate.");
  EXPECT_EQ(RunSet("declare r record; begin select 1 as x into r; return next r; end", {},
                   {type_oid::kRecord}, shape),
            "42804 wrong record type supplied in RETURN NEXT Number of returned columns (1) does "
            "not match expected column count (2).");
}

TEST(PlRoutineTest, LargeSetsComeInPieces) {
  TestHost host;
  Signature signature = Function("f", {}, kInt);
  signature.returns_set = true;
  Collector rows(host);
  Call call;
  call.rows = &rows;
  const auto result =
      MakeRoutine(host, "begin for i in 1..5000 loop return next i; end loop; end", signature)
          ->Run(call);
  ASSERT_TRUE(result.ok());
  EXPECT_EQ(rows.row_count, 5000u);
  EXPECT_EQ(rows.chunk_count, 3u);
}

TEST(PlRoutineTest, CompositeVariablesConvertTheirFields) {
  TestHost host;
  host.types["pair"] = std::make_shared<RowShape>(RowShape{{"a", "b"}, {kInt, kText}});
  EXPECT_EQ(RunBlock(host,
                     "declare p pair; begin p.a := '5'; raise notice '%', p; "
                     "select 'x' as q, 7 as w into p; end"),
            "(5,)\n22P02 invalid input syntax for type integer: \"x\"\n");
  EXPECT_EQ(RunBlock(host,
                     "declare p pair%ROWTYPE; q pair; begin p := row('3', 4); q := p; "
                     "q.b := q.b || p.a; raise notice '% %', p, q; p := null; "
                     "raise notice '% %', p, p.a; end"),
            "(3,4) (3,43)\n<NULL> <NULL>\n");
}

TEST(PlRoutineTest, ACompositeTypeMayChangeBetweenCalls) {
  TestHost host;
  host.types["pair"] = std::make_shared<RowShape>(RowShape{{"a", "b"}, {kInt, kText}});
  Signature signature = Function("f", {{"p", *host.ResolveType("pair")}}, kText);
  const auto routine = MakeRoutine(host, "begin return p.b; end", signature);
  const std::vector<Value> fields = {Value::Int4(1), Value::Text("x"), Value::Text("y")};
  const Value row = Value::Bytes(*host.ResolveType("pair"), EncodeRecord(fields, ""));
  Call call;
  call.arguments = std::span(&row, 1);
  EXPECT_EQ(Show(*routine->Run(call), host), "x");
  host.types["pair"] = std::make_shared<RowShape>(RowShape{{"a", "c", "b"}, {kInt, kText, kText}});
  EXPECT_EQ(Show(*routine->Run(call), host), "y");
}

TEST(PlRoutineTest, FieldsMayBeComposite) {
  TestHost host;
  host.types["a_pair"] = std::make_shared<RowShape>(RowShape{{"a", "b"}, {kInt, kText}});
  host.types["b_nest"] =
      std::make_shared<RowShape>(RowShape{{"p", "n"}, {*host.ResolveType("a_pair"), kInt}});
  EXPECT_EQ(RunBlock(host,
                     "declare d b_nest; begin d := row(row('1', 2), 3); raise notice '%', d; "
                     "d.p := row(4, 'x'); raise notice '%', d; d.p := null; "
                     "raise notice '%', d; end"),
            "(\"(1,2)\",3)\n(\"(4,x)\",3)\n(,3)\n");
}

TEST(PlRoutineTest, DomainsCheckEachValue) {
  TestHost host;
  host.types["pair"] = std::make_shared<RowShape>(RowShape{{"a", "b"}, {kInt, kText}});
  host.domains["number"] = kInt;
  host.domains["some_pair"] = *host.ResolveType("pair");
  const std::string refused = "23502 domain does not allow null values\n";
  EXPECT_EQ(RunBlock(host, "declare n number := 1; begin n := null; end"), refused);
  EXPECT_EQ(RunBlock(host, "declare n number; begin end"), refused);
  EXPECT_EQ(RunBlock(host, "declare p some_pair; begin end"), refused);
  EXPECT_EQ(RunBlock(host,
                     "declare p some_pair := row(1, 'x'); begin p.a := p.a + 1; "
                     "raise notice '%', p; p := null; end"),
            "(2,x)\n" + refused);
}

TEST(PlRoutineTest, ProceduresGiveTheirOutputsToTheCaller) {
  TestHost host;
  Signature signature = Function("p", {{"a", kInt}, {"b", kInt, ArgumentMode::kInOut}}, {});
  signature.kind = RoutineKind::kProcedure;
  const auto routine =
      MakeRoutine(host, "begin b := a + b; commit; rollback and chain; end", signature);
  host.functions["p"] = {routine.get(), signature};
  EXPECT_EQ(RunBlock(host,
                     "declare x int := 1; begin call p(2, x); call p(10, x); "
                     "raise notice '%', x; end"),
            "13\n");
  EXPECT_EQ(host.transactions, (std::vector<std::string>{"COMMIT", "ROLLBACK AND CHAIN", "COMMIT",
                                                         "ROLLBACK AND CHAIN"}));
}

class PlTriggerTest : public testing::Test {
 protected:
  PlTriggerTest() {
    event_.name = "touch";
    event_.when = "BEFORE";
    event_.level = "ROW";
    event_.operation = "UPDATE";
    event_.table = 77;
    event_.table_name = "item";
    event_.table_schema = "public";
    event_.arguments = {"x", "y"};
    host_.types["item"] = event_.shape =
        std::make_shared<RowShape>(RowShape{{"id", "note"}, {kInt, kText}});
  }

  std::string Run(std::string_view body, bool has_new = true) {
    Signature signature = Function("touch", {}, {type_oid::kTrigger});
    signature.kind = RoutineKind::kTrigger;
    const SqlType row = *host_.ResolveType("item");
    const auto make = [&](int32_t id, std::string note) {
      const std::vector<Value> fields = {Value::Int4(id), Value::Text(std::move(note))};
      return Value::Bytes(row, EncodeRecord(fields, ""));
    };
    Call call;
    call.event = &event_;
    call.old_row = make(1, "old");
    if (has_new) call.new_row = make(2, "new");
    const auto result = MakeRoutine(host_, body, signature)->Run(call);
    if (!result.ok()) {
      return fmt::format("{} {}", SqlState(result.status().code()), result.status().info().message);
    }
    return result->is_null() ? "NULL" : Show(*result, host_);
  }

  TestHost host_;
  TriggerEvent event_;
};

TEST_F(PlTriggerTest, ChangesTheNewRow) {
  EXPECT_EQ(Run("begin new.note := old.note || new.id; return new; end"), "(2,old2)");
  EXPECT_EQ(Run("begin NEW.id = '9'; return NEW; end"), "(9,new)");
  EXPECT_EQ(Run("begin return old; end"), "(1,old)");
  EXPECT_EQ(Run("begin return null; end"), "NULL");
  EXPECT_EQ(Run("begin end"), "2F005 control reached end of trigger procedure without RETURN");
  EXPECT_EQ(Run("begin return row(1); end"),
            "42804 returned row structure does not match the structure of the triggering table");
  EXPECT_EQ(Run("begin if new.id is null then return old; end if; return new; end", false),
            "(1,old)");
  EXPECT_EQ(Run("begin return new; end", false), "NULL");
  event_.level = "STATEMENT";
  EXPECT_EQ(Run("begin if new.id is null and old.id is null then return null; end if; end"),
            "NULL");
}

TEST_F(PlTriggerTest, KnowsItsEvent) {
  EXPECT_EQ(Run("begin raise exception '% % % % % % % % %', tg_name, tg_when, tg_level, tg_op, "
                "tg_relid, tg_relname, tg_table_name, tg_table_schema, tg_nargs; end"),
            "P0001 touch BEFORE ROW UPDATE 77 item item public 2");
  EXPECT_EQ(Run("begin raise exception '%', tg_argv; end"), "P0001 [0:1]={x,y}");
}

}  // namespace
}  // namespace helios::pl
