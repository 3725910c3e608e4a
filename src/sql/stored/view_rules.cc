#include "sql/stored/view_rules.h"

#include "sql/dialect/mysql/rules.h"

namespace helios::sql {

const binder::Rules& RulesOfView(const catalog::Table& view) {
  return view.options.contains(kMySqlQueryOption) ? mysql::RulesOf(Modes())
                                                  : binder::PostgreSqlRules();
}

}  // namespace helios::sql
