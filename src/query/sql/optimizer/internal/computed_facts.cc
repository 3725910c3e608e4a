// What ANALYZE knows of expressions, by way of statistics objects that are on them.

#include <algorithm>

#include "common/catalog/statistics_object.h"
#include "common/expr/guarded_calls.h"
#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/hidden_values.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql::optimizer {
namespace {

// Stored expressions name columns by their position among the live ones.
uint32_t PositionOf(const catalog::Table& table, int16_t number) {
  return static_cast<uint32_t>(
      std::ranges::count_if(table.columns, [number](const catalog::Column& column) {
        return !column.dropped && column.number < number;
      }));
}

}  // namespace

std::optional<ColumnFacts> Estimator::FactsOfComputed(const expr::Expr& expr) {
  if (expr.kind == expr::ExprKind::kColumn || context_.planner.format == nullptr) {
    return std::nullopt;
  }
  plan::IdSet used;
  plan::CollectIds(expr, context_.plan.subplans, &used);
  if (used.empty()) return std::nullopt;
  const Oid oid = context_.columns[*used.begin()].table;
  const catalog::Table* const table = context_.planner.snapshot->FindTable(oid);
  if (table == nullptr) return std::nullopt;
  const auto objects = catalog::StatisticsOf(*context_.planner.snapshot, oid);
  if (objects.empty()) return std::nullopt;
  plan::IdMap ids;
  for (const uint32_t id : used) {
    const plan::ColumnRecord& record = context_.columns[id];
    if (record.table != oid) return std::nullopt;
    ids[PositionOf(*table, record.column_number)] = id;
  }
  for (const catalog::StatisticsObject* object : objects) {
    for (size_t i = 0; i < object->facts.expressions.size(); ++i) {
      const catalog::StatisticsObject::Expression& expression = object->expressions[i];
      const auto bound = binder::BoundStatistics(*table, *object, expression, context_.planner);
      if (!bound.ok()) continue;
      plan::IdSet positions;
      plan::CollectIds(**bound, {}, &positions);
      const bool has_all = std::ranges::all_of(
          positions, [&ids](uint32_t position) { return ids.contains(position); });
      if (!has_all) continue;
      const expr::ExprPtr meant = expr::WithoutGuard(**bound).Clone();
      plan::RenameIds(*meant, ids, context_.plan.subplans);
      if (!expr::Equal(*meant, expr)) continue;
      constexpr int16_t kAllColumns = 0;
      if (!MayApply(kInvalidOid, *table, kAllColumns, context_)) return std::nullopt;
      return ColumnFacts(object->facts.expressions[i], expression.type, *context_.planner.format);
    }
  }
  return std::nullopt;
}

}  // namespace helios::sql::optimizer
