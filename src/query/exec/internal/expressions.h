#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "common/base/status.h"
#include "common/expr/evaluator.h"
#include "common/types/vector.h"
#include "query/sql/plan/node_base.h"

namespace helios::exec {

// One expression, with plain columns passed through without evaluation.
class Expression {
 public:
  // `takes_scaled`: numerics may come in scaled form (common/types/numeric/scaled.h).
  Expression(const expr::Expr& expression, expr::EvalContext& context, bool takes_scaled = false);

  // `out` shares data with `input` or with the evaluator: valid until the next call.
  Status Evaluate(const Chunk& input, Vector* out);
  void TakeScaled() { takes_scaled_ = true; }
  const expr::Expr& expr() const { return *expr_; }
  // Whether it makes strings, which may be longer than what they are made of.
  bool MakesStrings() const;
  // Whether the rows may be evaluated a second time, in smaller pieces.
  bool IsRepeatable() const;
  // As expr::Evaluator::Forget.
  void Forget() {
    if (evaluator_.has_value()) evaluator_->Forget();
    piece_rows_ = kVectorRowsMax;
  }

 private:
  Status EvaluatePieces(const Chunk& input, Vector* out);

  const expr::Expr* expr_;
  int32_t column_ = -1;
  bool takes_scaled_;
  // Rows evaluated together: fewer when the steps between take too much memory.
  uint32_t piece_rows_ = kVectorRowsMax;
  std::optional<expr::Evaluator> evaluator_;
};

// Several expressions over the same input.
class Expressions {
 public:
  Expressions() = default;
  Expressions(const std::vector<expr::ExprPtr>& list, expr::EvalContext& context);
  void Add(const expr::Expr& expression, expr::EvalContext& context, bool takes_scaled = false);

  size_t size() const { return list_.size(); }
  // Replaces `out` by one column an expression, with the input's row count.
  Status Evaluate(const Chunk& input, Chunk* out);
  Expression& operator[](size_t index) { return list_[index]; }
  void Forget() {
    for (Expression& expression : list_) expression.Forget();
  }
  const std::vector<Expression>& list() const { return list_; }

 private:
  std::vector<Expression> list_;
};

// Pointers to a chunk's columns [first, first + count), as kernels take them.
std::vector<const Vector*> ColumnPointers(const Chunk& chunk, size_t first, size_t count);
inline std::vector<const Vector*> ColumnPointers(const Chunk& chunk) {
  return ColumnPointers(chunk, 0, chunk.column_count());
}

// A chunk of one row without columns, for expressions that read none.
Chunk OneRow();

// Calls `visit` for this node and every node below it, parents first.
void ForEachNode(const sql::plan::Node& node,
                 const std::function<void(const sql::plan::Node&)>& visit);

}  // namespace helios::exec
