// A dialect in small, with other rules than PostgreSQL's wherever the binder asks for one.
#include "query/sql/resolve/rules.h"

#include <gtest/gtest.h>

#include "common/base/ascii.h"
#include "common/expr/evaluator.h"
#include "query/sql/resolve/resolver.h"
#include "query/sql/test_catalog.h"

namespace helios::sql {
namespace {

namespace t = type_oid;
using binder::NameKind;
using binder::OperatorQuery;
using binder::TypeRules;
using expr::ExprPtr;

class OtherRules : public binder::Rules {
 public:
  OtherRules() : Rules(WithVariants()) {}

  // TRUE is 1.
  Oid LiteralType(const ast::Constant& literal) const override {
    const bool is_boolean = literal.constant_kind == ast::ConstantKind::kBoolean;
    return is_boolean ? Oid{t::kInt4} : Rules::LiteralType(literal);
  }

  // Numbers become text unasked.
  const expr::Cast* FindCast(Oid source, Oid target) const override {
    static const expr::Cast to_text = {t::kInt4, t::kText, expr::CastContext::kImplicit,
                                       expr::CastMethod::kText, nullptr};
    return source == t::kInt4 && target == t::kText ? &to_text : Rules::FindCast(source, target);
  }

  // Division of integers gives a fraction. It has the name of PostgreSQL's, and another schema.
  Result<const expr::Operator*> FindOperator(const binder::Resolver& resolver,
                                             const OperatorQuery& query) const override {
    if (query.name != "/" || query.left != t::kInt4 || query.right != t::kInt4) {
      return Rules::FindOperator(resolver, query);
    }
    HELIOS_TRY(const expr::Operator* numeric,
               Rules::FindOperator(resolver, {"/", t::kNumeric, t::kNumeric}));
    static const expr::Operator divide = {numeric->oid, "other./",   t::kNumeric,
                                          t::kNumeric,  t::kNumeric, numeric->function,
                                          "",           "",          ""};
    return &divide;
  }

  // Whatever meets text is text.
  Result<Oid> CommonType(const TypeRules& types, std::span<const SqlType> all,
                         std::span<const int> locations,
                         std::string_view construct) const override {
    for (const SqlType& type : all) {
      if (type.oid == t::kText) return Oid{t::kText};
    }
    return Rules::CommonType(types, all, locations, construct);
  }

  // Numbers are conditions.
  Result<ExprPtr> Condition(TypeRules& types, ExprPtr value,
                            std::string_view construct) const override {
    if (value->type.oid != t::kInt4) return Rules::Condition(types, std::move(value), construct);
    return types.Cast(std::move(value), {t::kBool, -1}, -1);
  }

  // Text is read as what the column has.
  Result<ExprPtr> Assign(TypeRules& types, ExprPtr value, SqlType type, std::string_view,
                         int location) const override {
    return types.Cast(std::move(value), type, location);
  }

  bool AllowsUngroupedColumns() const override { return true; }
  bool HavingSeesAliases() const override { return true; }

 private:
  bool IsVariant(NameKind, std::string_view written, std::string_view stored) const override {
    return EqualsIgnoringCase(written, stored);
  }
};

class RulesTest : public ::testing::Test {
 protected:
  RulesTest() {
    catalog_.Execute(R"(
      CREATE TABLE t (a int PRIMARY KEY, b text, c int DEFAULT 7 / 2);
      CREATE TABLE "U" (a int, "B" text, x int);
      CREATE VIEW halves AS SELECT a, a / 2 AS half FROM t WHERE a = 7 / 2;
    )");
  }

  // The types of the statement's columns, or its error, under PostgreSQL's rules and the others.
  std::string UnderPostgreSql(std::string_view sql) {
    return Types(sql, binder::PostgreSqlRules());
  }
  std::string UnderOthers(std::string_view sql) { return Types(sql, others_); }

  std::string Types(std::string_view sql, const binder::Rules& rules) {
    catalog_.rules = &rules;
    const auto plan = catalog_.Plan(sql);
    if (!plan.ok()) return TestCatalog::ErrorText(plan.status());
    std::string text;
    for (const plan::OutputColumn& column : (*plan)->output) {
      text += (text.empty() ? "" : ", ") + FormatType(column.type, &catalog_.lookup());
    }
    return text.empty() ? "no error" : text;
  }

  const OtherRules others_;
  TestCatalog catalog_;
};

TEST_F(RulesTest, LiteralsHaveTheTypesOfTheDialect) {
  EXPECT_EQ(UnderPostgreSql("SELECT true, 1, 1.5, 'x', 3000000000, NULL"),
            "boolean, integer, numeric, text, bigint, text");
  EXPECT_EQ(UnderOthers("SELECT true, 1, 1.5, 'x', 3000000000, NULL"),
            "integer, integer, numeric, text, bigint, text");
}

TEST_F(RulesTest, OperatorsAreThoseOfTheDialect) {
  EXPECT_EQ(UnderPostgreSql("SELECT 7 / 2, a / 2, 7 * 2 FROM t"), "integer, integer, integer");
  EXPECT_EQ(UnderOthers("SELECT 7 / 2, a / 2, 7 * 2 FROM t"), "numeric, numeric, integer");
}

TEST_F(RulesTest, AnOperatorOfAnotherSchemaIsNeverTakenForPostgreSqls) {
  EXPECT_NE(catalog_.Explain("SELECT 1 FROM t WHERE a / 2 > 1").find("(a / 2)"), std::string::npos);
  catalog_.rules = &others_;
  EXPECT_NE(catalog_.Explain("SELECT 1 FROM t WHERE a / 2 > 1").find(" OPERATOR(other./) "),
            std::string::npos);
}

TEST_F(RulesTest, CastsAndCommonTypesAreThoseOfTheDialect) {
  EXPECT_EQ(UnderPostgreSql("SELECT 1 UNION SELECT b FROM t"),
            "42804 23 UNION types integer and text cannot be matched");
  EXPECT_EQ(UnderOthers("SELECT 1 UNION SELECT b FROM t"), "text");
  EXPECT_EQ(UnderPostgreSql("SELECT CASE WHEN a > 1 THEN a ELSE b END FROM t"),
            "42804 29 CASE types text and integer cannot be matched");
  EXPECT_EQ(UnderOthers("SELECT CASE WHEN a > 1 THEN a ELSE b END FROM t"), "text");
  EXPECT_EQ(UnderOthers("VALUES (1), ('x'::text)"), "text");
  EXPECT_EQ(UnderPostgreSql("SELECT lower(a) FROM t"),
            "42883 8 function lower(integer) does not exist");
  EXPECT_EQ(UnderOthers("SELECT lower(a) FROM t"), "text");
}

TEST_F(RulesTest, ConditionsAreWhatTheDialectTakesForOne) {
  EXPECT_EQ(UnderPostgreSql("SELECT a FROM t WHERE a"),
            "42804 23 argument of WHERE must be type boolean, not type integer");
  EXPECT_EQ(UnderOthers("SELECT a FROM t WHERE a"), "integer");
  EXPECT_EQ(UnderOthers("SELECT a FROM t WHERE NOT a AND true OR a > 1"), "integer");
  EXPECT_EQ(UnderOthers("SELECT CASE WHEN t.a THEN 1 END FROM t JOIN \"U\" ON x"), "integer");
  EXPECT_EQ(UnderOthers("DELETE FROM t WHERE a"), "no error");
}

TEST_F(RulesTest, ColumnsTakeWhatTheDialectAssigns) {
  EXPECT_EQ(UnderPostgreSql("UPDATE t SET a = b"),
            "42804 18 column \"a\" is of type integer but expression is of type text");
  EXPECT_EQ(UnderOthers("UPDATE t SET a = b"), "no error");
  EXPECT_EQ(UnderOthers("INSERT INTO t (a) SELECT b FROM t"), "no error");
}

TEST_F(RulesTest, NamesAreComparedByRule) {
  EXPECT_EQ(UnderPostgreSql(R"(SELECT "A" FROM t)"), "42703 8 column \"A\" does not exist");
  EXPECT_EQ(UnderPostgreSql(R"(SELECT a FROM "T")"), "42P01 15 relation \"T\" does not exist");
  EXPECT_EQ(UnderOthers(R"(SELECT "A", "T"."B" FROM "PUBLIC"."T" ORDER BY "C")"), "integer, text");
  EXPECT_EQ(UnderOthers(R"(SELECT b, u.* FROM u)"), "text, integer, text, integer");
  EXPECT_EQ(UnderOthers(R"(SELECT "A" FROM t JOIN u USING ("A"))"), "integer");
  EXPECT_EQ(UnderOthers(R"(WITH q AS (SELECT 1 AS n) SELECT "N" FROM "Q")"), "integer");
  EXPECT_EQ(UnderOthers(R"(WITH RECURSIVE q AS (SELECT 1 AS n UNION ALL SELECT n + 1 FROM "Q")
                           SELECT n FROM q)"),
            "integer");
  EXPECT_EQ(UnderOthers(R"(SELECT a AS n FROM t GROUP BY "N" ORDER BY "N")"), "integer");
  EXPECT_EQ(UnderOthers(R"(INSERT INTO u ("X", b) VALUES (1, 'x') RETURNING "A")"), "integer");
  EXPECT_EQ(UnderOthers(R"(UPDATE u SET b = 'x' WHERE "X" = 1)"), "no error");
  EXPECT_EQ(UnderOthers(R"(SELECT 1 FROM t JOIN "T" ON true)"),
            "42712 0 table name \"T\" specified more than once");
}

TEST_F(RulesTest, AnExactNameComesBeforeItsVariants) {
  catalog_.Execute(R"(CREATE TABLE "Log" (one int); CREATE TABLE "LOG" (two text))");
  EXPECT_EQ(UnderOthers(R"(SELECT * FROM "Log")"), "integer");
  EXPECT_EQ(UnderOthers(R"(SELECT * FROM "LOG")"), "text");
  EXPECT_EQ(UnderOthers("SELECT * FROM log"), "42P09 15 name \"log\" is ambiguous");
}

TEST_F(RulesTest, GroupedQueriesMayNameOtherColumns) {
  EXPECT_EQ(UnderPostgreSql("SELECT x, b, count(*) FROM (SELECT 1 AS x, b FROM t) q GROUP BY x"),
            "42803 11 column \"q.b\" must appear in the GROUP BY clause or be used in an aggregate "
            "function");
  EXPECT_EQ(UnderOthers("SELECT x, b, count(*) FROM (SELECT 1 AS x, b FROM t) q GROUP BY x"),
            "integer, text, bigint");
  EXPECT_EQ(UnderOthers("SELECT b, count(*) FROM t"), "text, bigint");
  EXPECT_EQ(UnderOthers("SELECT c FROM t GROUP BY b HAVING a > 1 ORDER BY a"), "integer");
  EXPECT_EQ(UnderOthers("SELECT (SELECT t.a) FROM t GROUP BY b"), "integer");
}

TEST_F(RulesTest, HavingSeesTheSelectList) {
  EXPECT_EQ(UnderPostgreSql("SELECT b, count(*) AS n FROM t GROUP BY b HAVING n > 1"),
            "42703 50 column \"n\" does not exist");
  EXPECT_EQ(UnderOthers("SELECT b, count(*) AS n FROM t GROUP BY b HAVING n > 1"), "text, bigint");
  // The sum, not the column, which is text.
  EXPECT_EQ(UnderOthers("SELECT sum(c) AS b FROM t GROUP BY c HAVING b + 1 > 1"), "bigint");
  // Inside of a call, and where GROUP BY has the name, the column.
  EXPECT_EQ(UnderOthers("SELECT b AS c FROM t GROUP BY a HAVING sum(c) > 1"), "text");
  EXPECT_EQ(UnderOthers("SELECT b AS c FROM t GROUP BY c HAVING c + 1 > 1"), "text");
  EXPECT_EQ(UnderOthers("SELECT rank() OVER () AS n FROM t GROUP BY b HAVING n > 1"),
            "42P20 53 window functions are not allowed in HAVING");
}

TEST_F(RulesTest, AViewKeepsItsMeaning) {
  EXPECT_EQ(UnderOthers(R"(SELECT half, a / 2, "HALF" / 2 FROM "Halves")"),
            "integer, numeric, numeric");
  // Its condition, too.
  EXPECT_EQ(catalog_.Explain("SELECT a FROM halves").find("OPERATOR"), std::string::npos);
  EXPECT_EQ(UnderOthers("UPDATE halves SET a = 1 WHERE half"), "no error");
}

TEST_F(RulesTest, ADefaultKeepsItsMeaning) {
  catalog_.rules = &others_;
  PlannerContext context = catalog_.Context();
  const auto* table = static_cast<const catalog::Table*>(
      catalog_.snapshot().FindRelation(catalog::kPublicSchema, "t"));
  auto defaults = BindColumnDefaults(*table, context);
  ASSERT_TRUE(defaults.ok());
  expr::EvalContext evaluation;
  const auto value = expr::EvaluateConstant(*(*defaults)[2], evaluation);
  ASSERT_TRUE(value.ok());
  EXPECT_EQ(value->As<int32_t>(), 3);
}

TEST_F(RulesTest, ADefinitionIsBoundAsItsTextWillBe) {
  catalog_.rules = &others_;
  catalog_.Execute("CREATE VIEW thirds AS SELECT a / 3 AS third FROM t");
  EXPECT_EQ(UnderOthers("SELECT third FROM thirds"), "integer");
}

}  // namespace
}  // namespace helios::sql
