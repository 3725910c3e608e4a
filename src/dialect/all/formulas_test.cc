#include "dialect/common/functions/formulas.h"

#include <gtest/gtest.h>

#include "dialect/databricks/parser/query_readers.h"
#include "dialect/snowflake/parser/query_readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {
namespace {

void CheckFormula(const Formulas& formulas, const Formula& formula) {
  std::string text(formula.row.text);
  std::erase_if(text, [&](char c) { return (c == '{' || c == '}') && formula.row.is_macro; });
  const Result<ast::ExprPtr> tree = formulas.Read(text, -1);
  ASSERT_TRUE(tree.ok()) << text << ": " << tree.status().ToString();
  ast::WalkExprs(**tree, [&](ast::Expr& part) {
    if (const auto* const parameter = ast::TryAs<ast::Parameter>(&part)) {
      EXPECT_LE(static_cast<size_t>(parameter->number), formula.parameters.size()) << text;
    }
    const auto* const call = ast::TryAs<ast::FunctionCall>(&part);
    if (call != nullptr && call->name[0] == formulas.schema()) {
      const auto takes_it = [call](const Formula* other) {
        return !other->row.is_macro && other->Takes(call->args.size());
      };
      EXPECT_TRUE(std::ranges::any_of(formulas.Named(call->name[1]), takes_it)) << text;
    }
    return ast::WalkStep::kDescend;
  });
}

TEST(Formulas, EachTextIsReadAndNamesOnlyWhatIsThere) {
  for (const Formulas* const formulas : {&snowflake::FormulasOf(), &databricks::FormulasOf()}) {
    for (const std::unique_ptr<Formula>& formula : formulas->all()) {
      if (!formula->row.text.empty()) CheckFormula(*formulas, *formula);
    }
  }
}

}  // namespace
}  // namespace helios::sql::dialect::warehouse
