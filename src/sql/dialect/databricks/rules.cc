#include "base/ascii.h"
#include "sql/dialect/databricks/databricks.h"
#include "sql/dialect/databricks/statements.h"

namespace helios::sql::dialect::databricks {

namespace {

class DatabricksRules final : public binder::Rules {
 public:
  DatabricksRules() : Rules(WithVariants()) {}
  Result<ast::StatementPtr> Rewrite(const ast::Statement& statement,
                                    const PlannerContext& context) const override {
    return RewriteStatement(statement, context);
  }

 private:
  bool IsVariant(binder::NameKind, std::string_view written,
                 std::string_view stored) const override {
    return EqualsIgnoringCase(written, stored);
  }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const DatabricksRules rules;
  return rules;
}

}  // namespace helios::sql::dialect::databricks
