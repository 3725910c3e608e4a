#include <algorithm>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {
namespace {

using expr::ExprPtr;

// NULL, which is no bound, where the sum may be too large: clients write "all" as the largest
// number.
ExprPtr Sum(const expr::Expr& left, const expr::Expr& right) {
  const expr::ConstantExpr half(Value::Int8(INT64_MAX / 2));
  auto is_large = std::make_unique<expr::OrExpr>();
  is_large->children.push_back(CallOperator(">", left.Clone(), half.Clone()));
  is_large->children.push_back(CallOperator(">", right.Clone(), half.Clone()));
  auto sum = std::make_unique<expr::CaseExpr>(SqlType{type_oid::kInt8});
  sum->children.push_back(std::move(is_large));
  sum->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Null({type_oid::kInt8})));
  sum->children.push_back(CallOperator("+", left.Clone(), right.Clone()));
  return sum;
}

}  // namespace

std::optional<int64_t> IntegerOf(const expr::Expr& expr) {
  if (expr.kind != expr::ExprKind::kConstant) return std::nullopt;
  const Value& value = expr::As<expr::ConstantExpr>(expr).value;
  if (value.is_null()) return std::nullopt;
  switch (value.type().oid) {
    case type_oid::kInt2:
      return value.As<int16_t>();
    case type_oid::kInt4:
      return value.As<int32_t>();
    case type_oid::kInt8:
      return value.As<int64_t>();
    default:
      return std::nullopt;
  }
}

std::optional<int64_t> IntegerOf(const ExprPtr& expr) {
  return expr == nullptr ? std::nullopt : IntegerOf(*expr);
}

ExprPtr RowsWanted(const plan::LimitNode& limit) {
  if (limit.limit == nullptr || limit.with_ties) return nullptr;
  const bool is_constant = limit.limit->kind == expr::ExprKind::kConstant;
  if (is_constant && !IntegerOf(limit.limit)) return nullptr;
  if (limit.offset == nullptr) return limit.limit->Clone();
  const auto rows = IntegerOf(limit.limit);
  const auto skipped = IntegerOf(limit.offset);
  if (!rows || !skipped) return Sum(*limit.limit, *limit.offset);
  if (*rows < 0 || *skipped < 0 || *rows > INT64_MAX - *skipped) return nullptr;
  return std::make_unique<expr::ConstantExpr>(Value::Int8(*rows + *skipped));
}

std::optional<double> ExpectedRows(const plan::LimitNode& limit) {
  const std::optional<int64_t> rows = IntegerOf(limit.limit);
  if (limit.limit == nullptr || (!rows && limit.limit->kind == expr::ExprKind::kConstant))
    return std::nullopt;
  return std::max(1.0, (rows ? static_cast<double>(*rows) : kUnknownLimitRows) +
                           static_cast<double>(IntegerOf(limit.offset).value_or(0)));
}

}  // namespace helios::sql::optimizer
