#include "sql/dialect/snowflake/snowflake.h"
#include "sql/dialect/snowflake/statements.h"

namespace helios::sql::dialect::snowflake {

namespace {

class SnowflakeRules final : public binder::Rules {
 public:
  Result<ast::StatementPtr> Rewrite(const ast::Statement& statement,
                                    const PlannerContext& context) const override {
    return RewriteStatement(statement, context);
  }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const SnowflakeRules rules;
  return rules;
}

}  // namespace helios::sql::dialect::snowflake
