// Sessions of a dialect that reads as PostgreSQL, and divides integers into fractions.
#include "query/sql/dialect.h"

#include <gtest/gtest.h>

#include "dialect/pg/library.h"
#include "query/engine/session_impl.h"
#include "query/engine/test_client.h"
#include "query/sql/resolve/resolver.h"
#include "storage/node/node.h"

namespace helios::compute::test {
namespace {

class Fractions : public sql::binder::Rules {
 public:
  Result<const expr::Operator*> FindOperator(
      const sql::binder::Resolver& resolver,
      const sql::binder::OperatorQuery& query) const override {
    const bool divides = query.name == "/" && query.left == type_oid::kInt4;
    if (!divides) return Rules::FindOperator(resolver, query);
    return Rules::FindOperator(resolver, {"/", type_oid::kNumeric, type_oid::kNumeric});
  }
};

constexpr sql::Modes kWholeNumbers{1};

class FractionDialect : public sql::Dialect {
 public:
  Result<std::unique_ptr<sql::StatementSource>> Open(
      std::string_view text, sql::Modes, const sql::StatementSource::Visit& visit) const override {
    return sql::PostgreSql().Open(text, {}, visit);
  }
  std::optional<sql::NormalizedStatement> Normalize(std::string_view text,
                                                    sql::Modes) const override {
    return sql::PostgreSql().Normalize(text, {});
  }
  std::vector<std::string> FindCutNames(std::string_view text, sql::Modes) const override {
    return sql::PostgreSql().FindCutNames(text, {});
  }
  const sql::binder::Rules& rules(sql::Modes modes) const override {
    return modes == kWholeNumbers ? sql::binder::PostgreSqlRules() : rules_;
  }

 private:
  const Fractions rules_{};
};

constexpr char kHalf[] = "3.5000000000000000";

class DialectTest : public ::testing::Test {
 protected:
  DialectTest() {
    plain_.Sql("create table t (a int primary key); insert into t values (7)");
    plain_.Sql("create view halves as select a / 2 as half from t");
  }

  const FractionDialect dialect_;
  std::unique_ptr<storage::Node> node_ =
      storage::OpenNode({.background_maintenance = false}).value();
  std::unique_ptr<Engine> engine_ =
      CreateEngine({.storage = node_.get(), .library = &PostgreSqlLibrary()}).value();
  TestClient plain_{*engine_};
  TestClient client_{*engine_, "helios", "helios", &dialect_};
};

TEST_F(DialectTest, DecidesWhatItsClientsSay) {
  EXPECT_EQ(plain_.Sql("select a / 2 from t"), Rows{"3"});
  EXPECT_EQ(client_.Sql("select a / 2 from t"), Rows{kHalf});
  client_.Prepare("half", "select a / 2 from t");
  EXPECT_EQ(client_.Run("half"), Rows{kHalf});
  EXPECT_EQ(client_.Sql("prepare other as select a / 2 from t; execute other"), Rows{kHalf});
  EXPECT_EQ(client_.Sql("create table c as select 7 / 2 as q; select q from c"), Rows{kHalf});
}

TEST_F(DialectTest, LeavesStoredTextAsItIs) {
  EXPECT_EQ(client_.Sql("select half from halves"), Rows{"3"});
  plain_.Sql(
      "create function inlined(int) returns int language sql immutable as 'select $1 / 2';"
      "create function called(int) returns int language sql as 'select 0; select $1 / 2';"
      "create function planned(int) returns text language plpgsql as"
      " 'begin return $1 / 2; end'");
  EXPECT_EQ(client_.Sql("select inlined(a), called(a), planned(a) from t"), Rows{"3|3|3"});
}

TEST_F(DialectTest, KeepsPlansForTheModesThatTheyWereMadeIn) {
  SessionState& state = static_cast<SessionImpl&>(client_.session()).state();
  for (int i = 0; i < 3; ++i) {
    state.set_modes({});
    EXPECT_EQ(client_.Sql("select a / 2 from t where a = 7"), Rows{kHalf});
    EXPECT_EQ(client_.Prepare("", "select a / 2 from t where a = 7"), Rows{});
    EXPECT_EQ(client_.Run(""), Rows{kHalf});
    state.set_modes(kWholeNumbers);
    EXPECT_EQ(client_.Sql("select a / 2 from t where a = 7"), Rows{"3"});
    EXPECT_EQ(client_.Prepare("", "select a / 2 from t where a = 7"), Rows{});
    EXPECT_EQ(client_.Run(""), Rows{"3"});
  }
}

}  // namespace
}  // namespace helios::compute::test
