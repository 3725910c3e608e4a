#include "query/session/placeholders.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "query/sql/ast/util.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {
namespace {

sql::ast::StatementPtr TreeOfText(std::string_view text) {
  return std::move(sql::Parse(text).value()[0].statement);
}

TEST(PlaceholdersTest, TheTreeIsThatOfTheShownStatement) {
  const std::vector<std::string> texts = {"a", "A b", "'\"\\", "@1", "'@0'", std::string(70, 'x')};
  for (const std::string& text : texts) {
    Placeholders placeholders;
    const std::string name = placeholders.AddName(text);
    const std::string statement = fmt::format("UPDATE {0} SET {0} = {0}.{0} || {1} || '' || '@'",
                                              name, placeholders.AddConstant(text));
    const sql::ast::StatementPtr tree = TreeOfText(statement);
    ASSERT_TRUE(placeholders.FillIn(*tree).ok());
    EXPECT_TRUE(sql::ast::Equal(*tree, *TreeOfText(placeholders.Show(statement)))) << text;
    EXPECT_FALSE(sql::ast::Equal(*tree, *TreeOfText(statement))) << text;
  }
}

TEST(PlaceholdersTest, AZeroByteIsRefused) {
  Placeholders placeholders;
  const std::string statement = "SELECT " + placeholders.AddConstant(std::string(1, '\0'));
  EXPECT_FALSE(placeholders.FillIn(*TreeOfText(statement)).ok());
}

}  // namespace
}  // namespace helios::compute
