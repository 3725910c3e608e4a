#include "dialect/mysql/errors/errors.h"

#include <gtest/gtest.h>

#include "dialect/mysql/parser/statement_text.h"

namespace helios::sql::mysql {
namespace {

constexpr ErrorContext kShop{.statement = "select nothing from t where a = 1 order by x",
                             .database = "shop",
                             .account = "'u'@'%'"};

// "1146 42S02 Table 'shop.t' doesn't exist"
std::string Heard(Status status, const ErrorContext& context = kShop) {
  const WireError error = DescribeError(status.info(), context);
  return fmt::format("{} {} {}", error.number, error.sqlstate, error.message);
}

TEST(Errors, HaveMySqlsNumbersAndWords) {
  EXPECT_EQ(Heard(Error(ErrorCode::kUndefinedTable).Message("relation \"t\" does not exist")),
            "1146 42S02 Table 'shop.t' doesn't exist");
  EXPECT_EQ(Heard(Error(ErrorCode::kUndefinedTable).Message("relation \"s.t\" does not exist")),
            "1146 42S02 Table 's.t' doesn't exist");
  EXPECT_EQ(Heard(Error(ErrorCode::kUndefinedTable).Message("table \"t\" does not exist")),
            "1051 42S02 Unknown table 't'");
  EXPECT_EQ(Heard(Error(ErrorCode::kNotNullViolation)
                      .Message("null value in column \"a\" of relation \"t\" violates not-null "
                               "constraint")),
            "1048 23000 Column 'a' cannot be null");
  EXPECT_EQ(
      Heard(
          Error(ErrorCode::kInsufficientPrivilege).Message("permission denied for table secrets")),
      "1142 42000 SELECT command denied to user 'u'@'%' for table 'secrets'");
  EXPECT_EQ(Heard(Error(ErrorCode::kWriteConflict).Message("anything")),
            "1213 40001 Deadlock found when trying to get lock; try restarting transaction");
  EXPECT_EQ(
      Heard(Error(ErrorCode::kLockNotAvailable).Message("canceling statement due to lock timeout")),
      "1205 HY000 Lock wait timeout exceeded; try restarting transaction");
  EXPECT_EQ(Heard(Error(ErrorCode::kUndefinedTable).Message("relation \"t\" does not exist"),
                  {.account = "'app'@'%'"}),
            "1046 3D000 No database selected");
  EXPECT_EQ(Heard(Error(ErrorCode::kUndefinedObject).Message("Unknown system variable 'x'")),
            "1193 HY000 Unknown system variable 'x'");
  EXPECT_EQ(Heard(Error(ErrorCode::kUndefinedParameter).Message("there is no parameter $65536")),
            "1390 HY000 Prepared statement contains too many placeholders");
  // What MySQL has no words for keeps ours.
  EXPECT_EQ(Heard(Error(ErrorCode::kFeatureNotSupported).Message("no such thing")),
            "1235 42000 no such thing");
}

TEST(Errors, UnknownColumnsAreNamedWithTheirClause) {
  const auto heard = [](int position) {
    return Heard(Error(ErrorCode::kUndefinedColumn)
                     .Message("column \"x\" does not exist")
                     .Position(position));
  };
  EXPECT_EQ(heard(8), "1054 42S22 Unknown column 'x' in 'field list'");
  EXPECT_EQ(heard(29), "1054 42S22 Unknown column 'x' in 'where clause'");
  EXPECT_EQ(heard(44), "1054 42S22 Unknown column 'x' in 'order clause'");
}

TEST(Errors, DuplicatesNameTheValueAndTheKey) {
  const auto heard = [](std::string_view detail, std::string_view constraint) {
    return Heard(Error(ErrorCode::kUniqueViolation)
                     .Message("duplicate key value violates unique constraint \"{}\"", constraint)
                     .Detail("{}", detail)
                     .Table("t")
                     .Constraint(constraint));
  };
  EXPECT_EQ(heard("Key (a)=(4) already exists.", "t_pkey"),
            "1062 23000 Duplicate entry '4' for key 't.PRIMARY'");
  EXPECT_EQ(heard("Key (a, b)=(4, x) already exists.", "t_b"),
            "1062 23000 Duplicate entry '4-x' for key 't.t_b'");
  EXPECT_EQ(heard("", "t_b"), "1062 23000 Duplicate entry '' for key 't.t_b'");
}

TEST(Errors, ForeignKeysFailForParentsAndForChildren) {
  EXPECT_EQ(Heard(Error(ErrorCode::kForeignKeyViolation)
                      .Message("insert or update on table \"c\" violates foreign key constraint "
                               "\"c_a_fkey\"")
                      .Detail("Key (a)=(7) is not present in table \"p\".")),
            "1452 23000 Cannot add or update a child row: a foreign key constraint fails "
            "(`shop`.`c`, CONSTRAINT `c_a_fkey` FOREIGN KEY (`a`) REFERENCES `p`)");
  EXPECT_EQ(Heard(Error(ErrorCode::kForeignKeyViolation)
                      .Message("update or delete on table \"p\" violates foreign key constraint "
                               "\"c_a_fkey\" on table \"c\"")
                      .Detail("Key (a)=(1) is still referenced from table \"c\".")),
            "1451 23000 Cannot delete or update a parent row: a foreign key constraint fails "
            "(`shop`.`c`, CONSTRAINT `c_a_fkey` FOREIGN KEY REFERENCES `p` (`a`))");
}

TEST(Errors, SyntaxErrorsQuoteTheTextFromWhereTheyAre) {
  const auto heard = [](std::string_view statement, int position) {
    return Heard(Error(ErrorCode::kSyntaxError).Message("syntax error").Position(position),
                 {.statement = statement});
  };
  constexpr std::string_view kWords =
      "1064 42000 You have an error in your SQL syntax; check the manual that corresponds to your "
      "MySQL server version for the right syntax to use near ";
  EXPECT_EQ(heard("select 1 fro t", 14), std::string(kWords) + "'t' at line 1");
  EXPECT_EQ(heard("select\n'ü', from t", 13), std::string(kWords) + "'from t' at line 2");
  EXPECT_EQ(heard("select", 100), std::string(kWords) + "'' at line 1");
  EXPECT_EQ(heard("!" + std::string(200, 'x'), 1),
            std::string(kWords) + "'!" + std::string(79, 'x') + "' at line 1");
}

TEST(Errors, NoticesOfWhatWasSkippedAreWarnings) {
  ErrorInfo notice;
  notice.message = "relation \"t\" already exists, skipping";
  WireError heard = DescribeNotice(notice);
  EXPECT_EQ(heard.number, 1050);
  EXPECT_EQ(heard.message, "Table 't' already exists");
  notice.message = "something else";
  heard = DescribeNotice(notice);
  EXPECT_EQ(heard.number, 1105);
  EXPECT_EQ(heard.message, "something else");
}

TEST(StatementText, QuotedPiecesAndCommentsAreNoWords) {
  EXPECT_EQ(FirstWord("/* select */ -- drop\n # x\n (Insert into t"), "INSERT");
  EXPECT_EQ(FirstWord("/* never ends"), "");
  EXPECT_EQ(FirstWord("'never ends\\"), "");
  const std::string_view text = "select 'where', (select a from t where b) , c";
  EXPECT_EQ(ClauseAt(text, 25), "field list");
  EXPECT_EQ(ClauseAt(text, 40), "where clause");
  EXPECT_EQ(ClauseAt(text, 45), "field list");
  EXPECT_EQ(ClauseAt(text, 0), "field list");
}

}  // namespace
}  // namespace helios::sql::mysql
