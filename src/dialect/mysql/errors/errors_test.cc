#include "dialect/mysql/errors/errors.h"

#include <gtest/gtest.h>

#include "common/base/error_reasons.h"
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

// An error whose message says nothing that a dialect could use.
Status Failure(ErrorCode code, ErrorReason reason, std::vector<std::string> subjects = {}) {
  return Status({.code = code, .message = "?", .reason = reason, .subjects = std::move(subjects)});
}

TEST(Errors, HaveMySqlsNumbersAndWords) {
  const auto no_table = [](std::string name) {
    return Failure(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation, {std::move(name)});
  };
  EXPECT_EQ(Heard(no_table("t")), "1146 42S02 Table 'shop.t' doesn't exist");
  EXPECT_EQ(Heard(no_table("s.t")), "1146 42S02 Table 's.t' doesn't exist");
  EXPECT_EQ(Heard(no_table("t"), {.account = "'app'@'%'"}), "1046 3D000 No database selected");
  EXPECT_EQ(Heard(Failure(ErrorCode::kUndefinedTable, ErrorReason::kNothingToDrop, {"t"})),
            "1051 42S02 Unknown table 't'");
  EXPECT_EQ(Heard(Failure(ErrorCode::kNotNullViolation, ErrorReason::kNullInNewRow, {"a", "t"})),
            "1048 23000 Column 'a' cannot be null");
  EXPECT_EQ(
      Heard(Failure(ErrorCode::kInsufficientPrivilege, ErrorReason::kTableDenied, {"secrets"})),
      "1142 42000 SELECT command denied to user 'u'@'%' for table 'secrets'");
  EXPECT_EQ(
      Heard(Failure(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction, {"f(s.t)"})),
      "1305 42000 FUNCTION shop.f does not exist");
  EXPECT_EQ(Heard(Failure(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting, {"mysql.x"})),
            "1193 HY000 Unknown system variable 'x'");
}

TEST(Errors, WithoutAKnownReasonTheCodeDecides) {
  EXPECT_EQ(Heard(Error(ErrorCode::kWriteConflict).Message("anything")),
            "1213 40001 Deadlock found when trying to get lock; try restarting transaction");
  EXPECT_EQ(Heard(Error(ErrorCode::kLockNotAvailable).Message("anything")),
            "1205 HY000 Lock wait timeout exceeded; try restarting transaction");
  EXPECT_EQ(Heard(Failure(ErrorCode::kUndefinedTable, static_cast<ErrorReason>(UINT16_MAX))),
            "1146 42S02 ?");
  // What MySQL has no words for keeps ours.
  EXPECT_EQ(Heard(Error(ErrorCode::kFeatureNotSupported).Message("no such thing")),
            "1235 42000 no such thing");
}

TEST(Errors, ARewordedMessageKeepsItsNumber) {
  constexpr ErrorCode kCode = ErrorCode::kDuplicateColumn;
  constexpr ErrorReason kReason = ErrorReason::kColumnListedTwice;
  constexpr std::string_view kHeard = "1110 42000 Column 'a' specified twice";
  EXPECT_EQ(Heard(Error(kCode, kReason).Message("column \"{}\" specified more than once", "a")),
            kHeard);
  EXPECT_EQ(Heard(Error(kCode, kReason).Message("the list repeats {}", "a")), kHeard);
  EXPECT_EQ(Heard(Error(kCode).Message("column \"a\" specified more than once")),
            "1060 42S21 column \"a\" specified more than once");
}

TEST(Errors, SomeNamesHaveNumbersOfTheirOwn) {
  const auto taken = [](std::string name) {
    return Heard(
        Failure(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateRelation, {std::move(name)}));
  };
  EXPECT_EQ(taken("t"), "1050 42S01 Table 't' already exists");
  EXPECT_EQ(taken("t.k"), "1050 42S01 Table 't.k' already exists");
  EXPECT_EQ(Heard(Failure(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateLocalIndex, {"k"})),
            "1061 42000 Duplicate key name 'k'");
  EXPECT_EQ(
      Heard(Failure(ErrorCode::kUndefinedParameter, ErrorReason::kUnknownParameter, {"65536"})),
      "1390 HY000 Prepared statement contains too many placeholders");
}

TEST(Errors, UnknownColumnsAreNamedWithTheirClause) {
  const auto heard = [](int position) {
    return Heard(Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
                     .Message("column \"{}\" does not exist", "x")
                     .Position(position));
  };
  EXPECT_EQ(heard(8), "1054 42S22 Unknown column 'x' in 'field list'");
  EXPECT_EQ(heard(29), "1054 42S22 Unknown column 'x' in 'where clause'");
  EXPECT_EQ(heard(44), "1054 42S22 Unknown column 'x' in 'order clause'");
}

TEST(Errors, DuplicatesNameTheValueAndTheKey) {
  const auto heard = [](const std::vector<std::string>& subjects) {
    Status error = Failure(ErrorCode::kUniqueViolation, ErrorReason::kDuplicateKey, subjects);
    error.mutable_info().table = "t";
    error.mutable_info().constraint = subjects[0];
    return Heard(std::move(error));
  };
  EXPECT_EQ(heard({"t_pkey", "4"}), "1062 23000 Duplicate entry '4' for key 't.PRIMARY'");
  EXPECT_EQ(heard({"t_b", "4", "x, y"}), "1062 23000 Duplicate entry '4-x, y' for key 't.t_b'");
  EXPECT_EQ(heard({"t_b"}), "1062 23000 Duplicate entry '' for key 't.t_b'");
}

TEST(Errors, ForeignKeysFailForParentsAndForChildren) {
  EXPECT_EQ(Heard(Failure(ErrorCode::kForeignKeyViolation, ErrorReason::kParentRowMissing,
                          {"c", "c_a_fkey", "p", "a", "b"})),
            "1452 23000 Cannot add or update a child row: a foreign key constraint fails "
            "(`shop`.`c`, CONSTRAINT `c_a_fkey` FOREIGN KEY (`a`, `b`) REFERENCES `p`)");
  EXPECT_EQ(Heard(Failure(ErrorCode::kForeignKeyViolation, ErrorReason::kChildRowsLeft,
                          {"p", "c_a_fkey", "c", "a"})),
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
  notice.reason = ErrorReason::kDuplicateRelation;
  notice.subjects = {"t"};
  WireError heard = DescribeNotice(notice);
  EXPECT_EQ(heard.number, 1050);
  EXPECT_EQ(heard.message, "Table 't' already exists");
  notice = {.message = "something else"};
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
