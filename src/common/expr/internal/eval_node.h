#pragma once

#include <array>
#include <memory>
#include <span>
#include <vector>

#include "common/base/stack.h"
#include "common/expr/evaluator.h"
#include "common/expr/expr.h"
#include "common/expr/function.h"
#include "common/expr/kernel/kernel.h"
#include "common/types/selection.h"

namespace helios::expr {

// The evaluation side of one expression node.
//
// Thread safety: none. Lifetime: the expression and the context outlive it.
class EvalNode {
 public:
  EvalNode(const Expr& expr, EvalContext& context);
  virtual ~EvalNode() = default;
  EvalNode(const EvalNode&) = delete;
  EvalNode& operator=(const EvalNode&) = delete;

  // Where the stack ends, a node that answers 54001 stands for the rest of the expression.
  static std::unique_ptr<EvalNode> Make(const Expr& expr, EvalContext& context);

  // Requires: input.row_count() > 0.
  Status Evaluate(const Chunk& input, Vector* out) {
    HELIOS_TRY(CheckStack());
    return DoEvaluate(input, out);
  }
  // The same for somebody who is done with the values at once: parameters stay where they are.
  Status Borrow(const Chunk& input, Vector* out) {
    HELIOS_TRY(CheckStack());
    return DoBorrow(input, out);
  }
  // As Evaluate, but numerics may come in scaled form (common/types/numeric/scaled.h).
  Status EvaluateNumbers(const Chunk& input, Vector* out) {
    HELIOS_TRY(CheckStack());
    return DoEvaluateNumbers(input, out);
  }
  // Rows where a boolean expression is true. Requires: input.row_count() > 0.
  Status Select(const Chunk& input, Selection* out) {
    HELIOS_TRY(CheckStack());
    return DoSelect(input, out);
  }

  // Evaluator::Forget, for this node and all below it.
  void Forget() {
    DoForget();
    for (const std::unique_ptr<EvalNode>& child : children_) child->Forget();
  }

  const Expr& expr() const { return expr_; }
  EvalContext& context() { return context_; }

  // The chosen rows of the columns that this node reads; other columns are left empty. Requires:
  // the node above is no function or cast, for those need all rows of their arguments.
  Chunk SliceFor(const Chunk& input, std::shared_ptr<const Selection> rows) const;

 protected:
  struct WithoutChildren {};
  EvalNode(const Expr& expr, EvalContext& context, WithoutChildren)
      : expr_(expr), context_(context), has_children_(false) {}
  // For a node that calls AddChild itself.
  struct WithOwnChildren {};
  EvalNode(const Expr& expr, EvalContext& context, WithOwnChildren)
      : expr_(expr), context_(context) {}
  void AddChild(const Expr& child);

  virtual Status DoEvaluate(const Chunk& input, Vector* out) = 0;
  virtual Status DoBorrow(const Chunk& input, Vector* out) { return DoEvaluate(input, out); }
  virtual Status DoEvaluateNumbers(const Chunk& input, Vector* out) {
    return DoEvaluate(input, out);
  }
  virtual Status DoSelect(const Chunk& input, Selection* out);
  // For nodes that keep something between chunks, or have nodes that are not children.
  virtual void DoForget() {}

  EvalNode& child(size_t index) { return *children_[index]; }
  size_t child_count() const { return children_.size(); }
  // A flat vector of this node's type with room for the rows of the input.
  Vector NewResult(const Chunk& input) const {
    return Vector(expr_.type, expr_.physical, input.row_count());
  }
  Status EvaluateChildren(const Chunk& input, std::vector<Vector>* values);
  Status BorrowChildren(const Chunk& input, std::vector<Vector>* values);

  const Expr& expr_;
  EvalContext& context_;
  std::vector<std::unique_ptr<EvalNode>> children_;

 private:
  const bool has_children_ = true;      // Nodes for them, if the expression has any.
  std::vector<uint32_t> used_columns_;  // For SliceFor.
};

// A node that computes each row from one operand, and a constant from a constant one.
class UnaryNode : public EvalNode {
 public:
  using EvalNode::EvalNode;

 protected:
  Status DoEvaluate(const Chunk& input, Vector* out) override {
    Vector operand;
    HELIOS_TRY(child(0).Evaluate(input, &operand));
    Vector result = NewResult(input);
    HELIOS_TRY(Compute(operand, operand.is_constant() ? 1 : input.row_count(), &result));
    if (operand.is_constant()) result.MakeConstant();
    *out = std::move(result);
    return Status::Ok();
  }
  // Fills the first rows of the result.
  virtual Status Compute(const Vector& operand, size_t row_count, Vector* result) = 0;
};

// One call of a function on evaluated arguments: strictness, constants, call-site state.
class FunctionCaller {
 public:
  FunctionCaller(const ScalarFunction& function, SqlType result, PhysicalType physical,
                 std::vector<SqlType> argument_types, EvalContext& context,
                 const Expr* site = nullptr)
      : function_(function),
        result_(result),
        physical_(physical),
        argument_types_(std::move(argument_types)),
        context_(context),
        site_(site) {}

  const ScalarFunction& function() const { return function_; }
  Status Call(Arguments arguments, size_t row_count, Vector* out);
  void Forget() { state_.reset(); }

 private:
  const ScalarFunction& function_;
  SqlType result_;
  PhysicalType physical_;
  std::vector<SqlType> argument_types_;
  EvalContext& context_;
  const Expr* site_;
  std::shared_ptr<void> state_;
};

// Pointers to vectors, as kernels take them. Those of most functions are few.
class ArgumentList {
 public:
  explicit ArgumentList(std::span<const Vector> vectors) : count_(vectors.size()) {
    if (count_ > few_.size()) many_.resize(count_);
    const Vector** const pointers = many_.empty() ? few_.data() : many_.data();
    for (size_t i = 0; i < count_; ++i) pointers[i] = &vectors[i];
  }
  operator Arguments() const {  // NOLINT: conversion is the purpose.
    return {many_.empty() ? few_.data() : many_.data(), count_};
  }

 private:
  const size_t count_;
  std::array<const Vector*, 4> few_{};
  std::vector<const Vector*> many_;
};

// A boolean's three states per row.
inline bool IsTrue(const Vector& vector, size_t row) {
  return !vector.IsNull(row) && vector.At<uint8_t>(row) != 0;
}
inline bool IsFalse(const Vector& vector, size_t row) {
  return !vector.IsNull(row) && vector.At<uint8_t>(row) == 0;
}
void SelectTrue(const Vector& vector, size_t row_count, Selection* out);
// Row i of `from` becomes row rows[i] of `out` (flat), sharing strings.
void Scatter(const Vector& from, const Selection& rows, Vector* out);
std::shared_ptr<const Selection> AllRows(size_t row_count);

// A constant that shows a value of the expression's type where it lies.
Vector ShowInPlace(const Value& value, const Expr& expr);

std::vector<SqlType> TypesOf(const std::vector<ExprPtr>& children);

// For functions and casts that work on scaled numerics; null: this one does not.
std::unique_ptr<EvalNode> MakeNumberNode(const FunctionExpr& expr, EvalContext& context);
std::unique_ptr<EvalNode> MakeNumberCastNode(const CastExpr& expr, EvalContext& context);
std::unique_ptr<EvalNode> MakeLogicNode(const Expr& expr, EvalContext& context);
std::unique_ptr<EvalNode> MakeLetNode(const Expr& expr, EvalContext& context);
std::unique_ptr<EvalNode> MakeMembershipNode(const Expr& expr, EvalContext& context);
std::unique_ptr<EvalNode> MakeCastNode(const CastExpr& expr, EvalContext& context);
std::unique_ptr<EvalNode> MakeCompositeNode(const Expr& expr, EvalContext& context);

}  // namespace helios::expr
