#pragma once

#include <memory>
#include <vector>

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Runs sub-selects of expressions. It remembers their answers by the outer values that they read,
// so a sub-select without outer values runs once.
//
// Thread safety: none; expressions with subplans stay on one thread.
class Subplans : public expr::SubplanRunner {
 public:
  explicit Subplans(QueryState& query);
  ~Subplans() override;

  Status Run(const expr::SubplanExpr& expression, std::span<const Vector> arguments,
             size_t row_count, Vector* out) override;

 private:
  struct Subplan;

  Result<Subplan*> Find(uint32_t index);
  Result<Value> Answer(const expr::SubplanExpr& expression, Subplan& subplan);
  Result<Value> Scalar(const expr::SubplanExpr& expression, Subplan& subplan);
  Result<Value> Exists(Subplan& subplan);
  Result<Value> Array(const expr::SubplanExpr& expression, Subplan& subplan);
  // kAny, kAll: `left` holds one constant vector for each left-hand value.
  Result<Value> Compare(const expr::SubplanExpr& expression, Subplan& subplan,
                        std::vector<Vector> left, bool only_rows_with_nulls);

  QueryState& query_;
  std::vector<std::unique_ptr<Subplan>> subplans_;
};

}  // namespace helios::exec
