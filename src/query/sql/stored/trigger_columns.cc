#include "query/sql/stored/trigger_columns.h"

#include <algorithm>

#include "common/expr/expr.h"

namespace helios::sql {

void AddGeneratedFrom(const catalog::Table& table, const plan::WriteTarget& target,
                      std::vector<uint32_t>* columns) {
  using catalog::Trigger;
  const size_t named_count = columns->size();
  for (const auto& [column, value] : target.generated) {
    const auto named_end = columns->begin() + static_cast<ptrdiff_t>(named_count);
    if (std::find(columns->begin(), named_end, column) == named_end) continue;
    const bool may_change = std::ranges::any_of(table.triggers, [](const Trigger& trigger) {
      return trigger.Is(Trigger::kBefore) && trigger.Is(Trigger::kEachRow) &&
             trigger.Is(Trigger::kUpdate);
    });
    if (may_change) {
      columns->clear();
      return;
    }
    expr::Walk(*value, [columns](const expr::Expr& part) {
      if (part.kind == expr::ExprKind::kColumn) {
        columns->push_back(expr::As<expr::ColumnExpr>(part).index);
      }
      return true;
    });
  }
}

}  // namespace helios::sql
