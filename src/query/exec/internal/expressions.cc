#include "query/exec/internal/expressions.h"

#include <algorithm>

#include "common/expr/function.h"
#include "common/types/numeric/scaled.h"
#include "query/exec/chunk_buffer.h"

namespace helios::exec {

namespace plan = sql::plan;

Expression::Expression(const expr::Expr& expression, expr::EvalContext& context, bool takes_scaled)
    : expr_(&expression), takes_scaled_(takes_scaled) {
  if (expression.kind == expr::ExprKind::kColumn) {
    column_ = static_cast<int32_t>(expr::As<expr::ColumnExpr>(expression).index);
  } else {
    evaluator_.emplace(expression, context);
  }
}

Status Expression::Evaluate(const Chunk& input, Vector* out) {
  if (column_ >= 0) {
    HELIOS_CHECK(static_cast<size_t>(column_) < input.column_count());
    *out = input.column(static_cast<size_t>(column_));
    if (!takes_scaled_ && IsScaled(*out)) {
      EncodeNumbers(input.row_count(), out);
      out->SetType(expr_->type);
    }
    return Status::Ok();
  }
  if (input.row_count() > piece_rows_) return EvaluatePieces(input, out);
  Status status =
      takes_scaled_ ? evaluator_->EvaluateNumbers(input, out) : evaluator_->Evaluate(input, out);
  // length(repeat(...)): the answers are small, what they are made of is not.
  const bool is_divisible = status.Is(ErrorCode::kOutOfMemory) && input.row_count() > 1 &&
                            expr_->physical != PhysicalType::kVarlen && IsRepeatable();
  if (!is_divisible) return status;
  piece_rows_ = static_cast<uint32_t>(input.row_count() / 2);
  return EvaluatePieces(input, out);
}

Status Expression::EvaluatePieces(const Chunk& input, Vector* out) {
  Vector all(expr_->type, expr_->physical);
  for (size_t first = 0; first < input.row_count();) {
    const size_t count = std::min<size_t>(piece_rows_, input.row_count() - first);
    Vector piece;
    Status status = evaluator_->Evaluate(SliceRows(input, first, count), &piece);
    if (status.Is(ErrorCode::kOutOfMemory) && count > 1) {
      piece_rows_ = static_cast<uint32_t>(count / 2);
      continue;
    }
    HELIOS_TRY(std::move(status));
    for (size_t row = 0; row < count; ++row) all.CopyFrom(first + row, piece, row);
    first += count;
  }
  piece_rows_ = std::min<uint32_t>(piece_rows_ * 2, kVectorRowsMax);
  *out = std::move(all);
  return Status::Ok();
}

bool Expression::MakesStrings() const {
  return column_ < 0 && expr_->physical == PhysicalType::kVarlen &&
         expr_->kind != expr::ExprKind::kConstant && expr_->kind != expr::ExprKind::kParameter;
}

// What the session does for it (nextval) happens once for each row.
bool Expression::IsRepeatable() const {
  bool is_repeatable = !expr::ContainsSubplan(*expr_);
  expr::Walk(*expr_, [&](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kFunction) {
      const auto& call = expr::As<expr::FunctionExpr>(part);
      is_repeatable &= call.function == nullptr || !call.function->needs_session;
    }
    return is_repeatable;
  });
  return is_repeatable;
}

Expressions::Expressions(const std::vector<expr::ExprPtr>& list, expr::EvalContext& context) {
  list_.reserve(list.size());
  for (const expr::ExprPtr& expression : list) Add(*expression, context);
}

void Expressions::Add(const expr::Expr& expression, expr::EvalContext& context, bool takes_scaled) {
  list_.emplace_back(expression, context, takes_scaled);
}

Status Expressions::Evaluate(const Chunk& input, Chunk* out) {
  Chunk result;
  result.columns().reserve(list_.size());
  for (Expression& expression : list_) {
    Vector column;
    HELIOS_TRY(expression.Evaluate(input, &column));
    result.AddColumn(std::move(column));
  }
  result.SetRowCount(input.row_count());
  *out = std::move(result);
  return Status::Ok();
}

std::vector<const Vector*> ColumnPointers(const Chunk& chunk, size_t first, size_t count) {
  std::vector<const Vector*> pointers(count);
  for (size_t i = 0; i < count; ++i) pointers[i] = &chunk.column(first + i);
  return pointers;
}

Chunk OneRow() {
  Chunk chunk;
  chunk.SetRowCount(1);
  return chunk;
}

void ForEachNode(const plan::Node& node, const std::function<void(const plan::Node&)>& visit) {
  visit(node);
  for (const plan::NodePtr& child : node.children) ForEachNode(*child, visit);
}

}  // namespace helios::exec
