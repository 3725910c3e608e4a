#include "storage/node/segments/zone_filter.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/types/compare.h"

namespace helios::storage {

ZoneFilter::ZoneFilter(const expr::Expr& filter, expr::EvalContext* context) {
  Add(filter, context);
  for (const Condition& condition : conditions_) columns_.push_back(condition.column);
  std::ranges::sort(columns_);
  columns_.erase(std::unique(columns_.begin(), columns_.end()), columns_.end());
}

void ZoneFilter::Add(const expr::Expr& conjunct, expr::EvalContext* context) {
  if (conjunct.kind == expr::ExprKind::kAnd) {
    for (const expr::ExprPtr& part : conjunct.children) Add(*part, context);
    return;
  }
  if (conjunct.kind != expr::ExprKind::kFunction || conjunct.children.size() != 2) return;
  const std::string_view name = expr::As<expr::FunctionExpr>(conjunct).operator_name;
  struct Named {
    std::string_view name;
    Comparison comparison;
    Comparison turned;  // With the sides exchanged.
  };
  static constexpr Named kComparisons[] = {
      {"=", Comparison::kEqual, Comparison::kEqual},
      {"<", Comparison::kBelow, Comparison::kAbove},
      {"<=", Comparison::kNotAbove, Comparison::kNotBelow},
      {">", Comparison::kAbove, Comparison::kBelow},
      {">=", Comparison::kNotBelow, Comparison::kNotAbove},
  };
  const auto* const found = std::ranges::find(kComparisons, name, &Named::name);
  if (found == std::end(kComparisons)) return;
  const bool is_turned = conjunct.children[1]->kind == expr::ExprKind::kColumn;
  const expr::Expr& column = *conjunct.children[is_turned ? 1 : 0];
  const expr::Expr& constant = *conjunct.children[is_turned ? 0 : 1];
  if (column.kind != expr::ExprKind::kColumn || column.type.oid != constant.type.oid) return;
  const bool is_parameter = constant.kind == expr::ExprKind::kParameter && context != nullptr;
  if (constant.kind != expr::ExprKind::kConstant && !is_parameter) return;
  if (CompareFunctionOf(column.type.oid, column.physical) == nullptr) return;
  expr::EvalContext no_context;
  const Result<Value> value =
      expr::EvaluateConstant(constant, context != nullptr ? *context : no_context);
  if (!value.ok() || value->is_null() || value->physical() != column.physical) return;
  conditions_.push_back({expr::As<expr::ColumnExpr>(column).index,
                         is_turned ? found->turned : found->comparison, value->ToConstant()});
}

bool ZoneFilter::MayPass(uint32_t column, const column::ZoneMap& zone) const {
  for (const Condition& condition : conditions_) {
    if (condition.column != column) continue;
    if (zone.null_count == zone.row_count) return false;  // No comparison with NULL is true.
    // How a bound compares with the constant; nothing where there is no bound.
    const auto compare = [&](const Value& bound) -> std::optional<int> {
      if (bound.is_null() || bound.physical() != condition.constant.physical()) return std::nullopt;
      Vector side = bound.ToConstant();
      side.SetType(condition.constant.type());
      return CompareRows(side, 0, condition.constant, 0);
    };
    const std::optional<int> min = compare(zone.min);
    const std::optional<int> max = compare(zone.max);
    const bool is_refuted = [&] {
      switch (condition.comparison) {
        case Comparison::kEqual:
          return (min && *min > 0) || (max && *max < 0);
        case Comparison::kBelow:
          return min && *min >= 0;
        case Comparison::kNotAbove:
          return min && *min > 0;
        case Comparison::kAbove:
          return max && *max <= 0;
        case Comparison::kNotBelow:
          return max && *max < 0;
      }
      return false;
    }();
    if (is_refuted) return false;
  }
  return true;
}

}  // namespace helios::storage
