#include "dialect/mysql/modes.h"

#include <gtest/gtest.h>

namespace helios::sql::mysql {
namespace {

TEST(MySqlModes, AreReadAndShownByName) {
  EXPECT_EQ(NamesOf(DefaultModes()),
            "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,"
            "ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION");
  EXPECT_EQ(*ReadModes(NamesOf(DefaultModes())), DefaultModes());
  EXPECT_EQ(NamesOf(*ReadModes("ansi_quotes,,STRICT_ALL_TABLES")), "ANSI_QUOTES,STRICT_ALL_TABLES");
  EXPECT_EQ(NamesOf(*ReadModes("4")), "ANSI_QUOTES");
  EXPECT_EQ(*ReadModes(""), Modes());
}

TEST(MySqlModes, StandForOthers) {
  EXPECT_EQ(NamesOf(*ReadModes("ANSI")),
            "REAL_AS_FLOAT,PIPES_AS_CONCAT,ANSI_QUOTES,IGNORE_SPACE,ONLY_FULL_GROUP_BY,ANSI");
}

TEST(MySqlModes, RefuseWhatIsNone) {
  EXPECT_EQ(ReadModes("ANSI_QUOTES,ORACLE").status().info().message,
            "Variable 'sql_mode' can't be set to the value of 'ORACLE'");
  EXPECT_FALSE(ReadModes("16").ok());
}

}  // namespace
}  // namespace helios::sql::mysql
