#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "common/expr/evaluator.h"
#include "common/expr/expr.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios::expr {

// Evaluates an expression for one row at a time, in memory that it keeps: interpreters ask for one
// value after the other, and making vectors would take most of the time. It knows constants,
// parameters, functions, AND, OR, NOT and IS NULL.
//
// Thread safety: none. Lifetime: the expression and the context outlive it.
class OneRowEvaluator {
 public:
  // Null: the expression has other parts, and needs an Evaluator.
  static std::unique_ptr<OneRowEvaluator> Make(const Expr& expr, EvalContext& context);

  // The value for the context's parameters.
  Status Evaluate(Value* out);

 private:
  struct Step {
    enum class Kind : uint8_t {
      kConstant,
      kParameter,
      kCall,
      kNot,
      kIsNull,
      kBranch,  // The value of the first argument decides an AND or OR: the others are passed over.
      kJoin,    // AND or OR of arguments that did not decide it.
    };
    Kind kind = Kind::kConstant;
    Vector value;
    const FunctionExpr* call = nullptr;
    size_t parameter = 0;
    bool flag = false;  // kIsNull: negated. kBranch, kJoin: what decides; AND's is false.
    size_t target = 0;  // kBranch: the kJoin.
    std::vector<size_t> arguments;  // Earlier steps.
    std::vector<const Vector*> pointers;
    std::vector<SqlType> types;
    std::shared_ptr<void> state;
  };

  explicit OneRowEvaluator(EvalContext& context) : context_(context) {}
  bool Add(const Expr& expr);
  bool AddCall(const FunctionExpr& call, Step* step);
  bool AddLogic(const Expr& expr, bool decisive, Step* step);
  Status Run();
  Status ReadParameter(Step* step) const;
  Status Call(Step* step);
  // Lets go of results that are too large to be kept until the next call, which may never come.
  void DropLargeResults();

  EvalContext& context_;
  std::vector<Step> steps_;  // Arguments come before their calls.
  bool has_large_result_ = false;
  bool may_run_long_ = false;  // Some value has no fixed width.
};

}  // namespace helios::expr
