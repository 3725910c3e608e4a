#include "storage/node/segments/filter_steps.h"

#include <algorithm>

#include "common/expr/function.h"
#include "common/types/selection.h"

namespace helios::storage {
namespace {

using expr::ExprKind;

std::vector<uint32_t> ListColumns(const expr::Expr& condition) {
  std::vector<uint32_t> columns;
  expr::Walk(condition, [&columns](const expr::Expr& part) {
    if (part.kind == ExprKind::kColumn) columns.push_back(expr::As<expr::ColumnExpr>(part).index);
    return true;
  });
  std::ranges::sort(columns);
  columns.erase(std::unique(columns.begin(), columns.end()), columns.end());
  return columns;
}

// Of columns and values. It neither fails nor tells anybody what it sees.
bool IsPlainComparison(const expr::Expr& condition) {
  if (condition.kind != ExprKind::kFunction) return false;
  const expr::ScalarFunction& function = *expr::As<expr::FunctionExpr>(condition).function;
  const bool compares_numerics =
      function.oid < kFirstUserOid && function.name.starts_with("numeric_");
  return (function.select != nullptr || compares_numerics) &&
         std::ranges::all_of(condition.children, [](const expr::ExprPtr& side) {
           return side->kind == ExprKind::kColumn || side->kind == ExprKind::kConstant ||
                  side->kind == ExprKind::kParameter;
         });
}

}  // namespace

std::vector<FilterStep> FilterStep::Split(const expr::Expr& filter, uint32_t width,
                                          expr::EvalContext& context) {
  std::vector<const expr::Expr*> conditions;
  expr::Walk(filter, [&conditions](const expr::Expr& part) {
    if (part.kind != ExprKind::kAnd) conditions.push_back(&part);
    return part.kind == ExprKind::kAnd;
  });
  std::vector<FilterStep> steps;
  for (const bool is_plain : {true, false}) {
    for (const expr::Expr* condition : conditions) {
      if (IsPlainComparison(*condition) != is_plain) continue;
      std::vector<uint32_t> columns = ListColumns(*condition);
      auto step = is_plain ? std::ranges::find(steps, columns, &FilterStep::columns_) : steps.end();
      if (step == steps.end()) step = steps.emplace(step);
      if (!is_plain && expr::UsesJsonbColumn(*condition)) {
        std::vector<expr::FieldRead> reads;
        step->over_fields_ = condition->Clone();
        expr::ListFieldReads(step->over_fields_, expr::EachRow::kYes, width, &reads);
        for (expr::FieldRead& read : reads) step->fields_.emplace_back(std::move(read), context);
        condition = step->over_fields_.get();
        columns = ListColumns(*condition);
        std::erase_if(columns, [width](uint32_t column) { return column >= width; });
      }
      step->columns_ = std::move(columns);
      step->conditions_.emplace_back(*condition, context);
    }
  }
  return steps;
}

// Comparing all rows again takes less time than choosing those that are left.
Status FilterStep::Select(const Chunk& rows, Selection* out) {
  if (conditions_.size() == 1) return conditions_[0].Select(rows, out);
  const size_t row_count = rows.row_count();
  uint8_t passes[kVectorRowsMax];
  std::fill_n(passes, row_count, 1);
  std::vector<Vector> results(conditions_.size());
  for (size_t i = 0; i < results.size(); ++i) {
    HELIOS_TRY(conditions_[i].Evaluate(rows, &results[i]));
    const uint8_t* const holds = results[i].Data<uint8_t>();
    if (results[i].kind() == VectorKind::kFlat) {
      for (size_t row = 0; row < row_count; ++row) passes[row] &= holds[row];
    } else {
      for (size_t row = 0; row < row_count; ++row) passes[row] &= holds[results[i].Position(row)];
    }
  }
  out->resize(row_count);
  size_t count = SelectMarked(passes, row_count, out->data());
  for (const Vector& result : results) count = DropNulls(result, out->data(), count);
  out->resize(count);
  return Status::Ok();
}

}  // namespace helios::storage
