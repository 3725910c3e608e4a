// Calls of functions that users wrote. The session runs them; to everything else they are functions
// like others.
#pragma once

#include <memory>
#include <span>

#include "common/expr/evaluator.h"
#include "common/expr/expr.h"
#include "common/expr/function.h"

namespace helios::expr {

// What a session that can run routines offers besides. Where an expression is evaluated without
// such a session, calls of routines end in 0A000.
class RoutineServices : public SessionServices {
 public:
  // Row `row` of `arguments` is the call; its value goes to out[out_row].
  virtual Status CallRoutine(FunctionCall& call, std::span<const Vector* const> arguments,
                             size_t row, Vector* out, size_t out_row) = 0;
  // The rows of a function that returns a set, with columns of these types.
  virtual Result<std::unique_ptr<TableFunctionState>> StartRoutine(
      const TableFunction& function, EvalContext& context, std::span<const Vector* const> arguments,
      size_t row, std::span<const SqlType> types) = 0;
};

// The kernel of such a function.
Status CallRoutine(FunctionCall& call, std::span<const Vector* const> arguments, size_t row_count,
                   Vector* out);
// A set-returning one has no `start`: it begins here.
Result<std::unique_ptr<TableFunctionState>> StartRoutine(const TableFunction& function,
                                                         EvalContext& context,
                                                         std::span<const Vector* const> arguments,
                                                         size_t row,
                                                         std::span<const SqlType> types);

// A call that keeps its function: built-in ones live for ever, those of the catalog do not.
struct RoutineCallExpr : FunctionExpr {
  RoutineCallExpr(const ScalarFunction* function_in, SqlType type,
                  std::shared_ptr<const void> owner_in)
      : FunctionExpr(function_in, type), owner(std::move(owner_in)) {}
  ExprPtr Clone() const override { return std::make_unique<RoutineCallExpr>(*this); }

  std::shared_ptr<const void> owner;  // Shared by the clones.
};

inline bool IsRoutine(const ScalarFunction& function) { return function.kernel == CallRoutine; }
// Whether evaluating the expression may run statements. Sub-selects are not looked into.
bool CallsRoutines(const Expr& expr);

}  // namespace helios::expr
