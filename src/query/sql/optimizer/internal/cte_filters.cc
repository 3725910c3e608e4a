#include "query/sql/optimizer/internal/cte_filters.h"

#include <algorithm>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {

using expr::ExprPtr;

void CteFilters::AddReader(const plan::CteScanNode& scan, const std::vector<ExprPtr>& conjuncts) {
  Filters& filters = readers_[scan.cte].emplace_back();
  for (const ExprPtr& conjunct : conjuncts) {
    plan::IdSet used;
    plan::CollectIds(*conjunct, context_.plan.subplans, &used);
    if (used.size() != 1 || expr::ContainsVolatile(*conjunct) || expr::ContainsSubplan(*conjunct)) {
      continue;
    }
    const auto column = std::find(scan.ids.begin(), scan.ids.end(), *used.begin());
    if (column == scan.ids.end()) continue;  // An outer one.
    filters[static_cast<size_t>(column - scan.ids.begin())].push_back(conjunct->Clone());
  }
}

std::vector<ExprPtr> CteFilters::FiltersOf(const plan::WithCteNode& with, size_t index) {
  std::vector<ExprPtr> result;
  const std::vector<Filters>& readers = readers_[with.cte_indexes[index]];
  const plan::Node& body = *with.children[index + 1];
  if (readers.empty() || with.materialize[index] || with.always_run[index] || HasEffects(body)) {
    return result;
  }
  for (const auto& [position, unused] : readers[0]) {
    std::vector<ExprPtr> arms;
    for (const Filters& reader : readers) {
      const auto found = reader.find(position);
      if (found == reader.end()) break;
      const auto column = body.ids[position];
      std::vector<ExprPtr> copies;
      for (const ExprPtr& conjunct : found->second) {
        copies.push_back(expr::Rewrite(conjunct->Clone(), [&](ExprPtr expr) -> ExprPtr {
          if (expr->kind != expr::ExprKind::kColumn) return expr;
          return ColumnOf(context_, column);
        }));
      }
      ExprPtr arm = plan::JoinAnd(std::move(copies));
      const bool is_new = std::none_of(arms.begin(), arms.end(), [&](const ExprPtr& other) {
        return expr::Equal(*other, *arm);
      });
      if (is_new) arms.push_back(std::move(arm));
      if (&reader == &readers.back()) result.push_back(JoinOr(std::move(arms)));
    }
  }
  return result;
}

}  // namespace helios::sql::optimizer
