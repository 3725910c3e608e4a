#include <gtest/gtest.h>

#include "query/sql/ast/util.h"
#include "query/sql/definition/tree.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::definition {
namespace {

struct Stored {
  std::string_view sql;
  std::string_view nodes;
};

// Data directories hold these forms. A change that fails here needs a new version of the format.
constexpr Stored kStored[] = {
#include "query/sql/definition/tree_codec_test.def"
};

TEST(TreeCodec, ReadsAndWritesWhatDirectoriesHold) {
  for (const Stored& stored : kStored) {
    Tree tree;
    tree.root = ParseExpression(stored.sql).value();
    EXPECT_EQ(EncodeTree(tree), stored.nodes);
    const Result<std::vector<Tree>> read = DecodeTrees(stored.nodes);
    ASSERT_TRUE(read.ok()) << stored.sql;
    EXPECT_TRUE(ast::Equal(*read->front().root, *tree.root)) << stored.sql;
  }
}

TEST(TreeCodec, KeepsBindingsAndRanges) {
  constexpr std::string_view kNodes =
      "1{root:ColumnRef#1,2,23{names:['it''s']}"
      " ranges:[{name:'t' columns:[{row_type:7 number:3 name:'a'}] keeps_columns:1}]}";
  const std::vector<Tree> trees = DecodeTrees(kNodes).value();
  EXPECT_EQ(trees[0].root->binding, (ast::Binding{.object = 1, .part = 2, .argument_type = 23}));
  EXPECT_EQ(trees[0].ranges[0].columns[0].number, 3);
  EXPECT_EQ(EncodeTree(trees[0]), kNodes);
}

TEST(TreeCodec, RefusesWhatIsCutOrOfALaterVersion) {
  const std::string_view whole = kStored[0].nodes;
  for (size_t size = 0; size < whole.size(); ++size) {
    EXPECT_TRUE(DecodeTrees(whole.substr(0, size)).status().Is(ErrorCode::kDataCorrupted)) << size;
  }
  EXPECT_TRUE(DecodeTrees("1{root:Default{new:1}}").status().Is(ErrorCode::kDataCorrupted));
  EXPECT_TRUE(DecodeTrees("2{}").status().Is(ErrorCode::kFeatureNotSupported));
}

}  // namespace
}  // namespace helios::sql::definition
