#pragma once

#include <memory>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/row_index.h"

namespace helios::exec {

// `values IN (sub-select)` by a hash index of the sub-select's rows, a chunk of values at a time.
//
// Thread safety: none.
class HashedIn {
 public:
  enum class Answer : uint8_t {
    kTrue,
    kFalse,
    kNull,
    kAskRowsWithNulls,  // No other row can be equal: compare the values with rows_with_nulls().
    kAskAllRows,
  };

  // `rows`: all that `body` gives. Null: the test is not made of equalities, or memory is short.
  static Result<std::unique_ptr<HashedIn>> Make(QueryState& query, const expr::SubplanExpr& test,
                                                const plan::Node& body, ChunkBuffer& rows);

  // `values`: the left-hand sides.
  Result<std::vector<Answer>> Find(const Chunk& values);
  ChunkBuffer& rows_with_nulls() { return rows_with_nulls_; }

 private:
  HashedIn(QueryState& query, const expr::SubplanExpr& test, const plan::Node& body);
  bool SplitComparison(size_t value_count);
  Result<bool> Build(ChunkBuffer& rows);
  Answer AnswerWithoutMatch() const;

  QueryState& query_;
  const expr::ExprPtr comparison_;  // Over the values, then the columns of a row.
  std::vector<expr::ExprPtr> value_keys_;
  std::vector<expr::ExprPtr> row_keys_;
  Expressions value_evaluators_;
  expr::Evaluator comparison_evaluator_;
  RowIndex index_;
  ChunkBuffer rows_with_nulls_;
};

}  // namespace helios::exec
