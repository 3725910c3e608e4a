#pragma once

#include <cstdint>
#include <memory>

#include "common/base/status.h"
#include "common/expr/evaluator.h"
#include "common/expr/expr.h"
#include "common/types/value.h"

namespace helios::expr {

// What an assignment computes where it adds to a variable or changes a part of it: `a[i] := x`,
// `a := a || x`, `s := s || x`. The variable is a parameter. Its bytes are changed where they lie,
// because copying them would take a time that grows with each step of a loop.
//
// Thread safety: none. Lifetime: the expression and the context outlive it.
class InPlaceChange {
 public:
  // Null: the expression does something else than change parameter `slot`.
  static std::unique_ptr<InPlaceChange> Make(const Expr& expr, uint32_t slot, EvalContext& context);
  ~InPlaceChange();

  // Changes `variable`, which is the parameter, and returns true. Or it has to be made anew: then
  // the value goes to `*out`. After an error the variable is as it was.
  Result<bool> Apply(Value* variable, Value* out);

 private:
  enum class Kind : uint8_t { kSetElement, kAppendElement, kAppendText };
  struct Call;

  InPlaceChange(Kind kind, const FunctionExpr& expr, EvalContext& context);
  // Whether it could be done.
  bool Change(Value* variable) const;

  const Kind kind_;
  const std::unique_ptr<Call> call_;
};

}  // namespace helios::expr
