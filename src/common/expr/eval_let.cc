// LetExpr. CASE and its like hand slices of the input to their branches. So the body gets one more
// column, with the number of each row, by which a use of a value tells the rows that it needs.
#include <algorithm>
#include <numeric>

#include "common/expr/internal/eval_node.h"
#include "common/expr/let.h"

namespace helios::expr {

namespace {

class LetNode;

// A LetValueExpr in the evaluator's copy of a body. Its child is the column of row numbers.
struct LinkedValueExpr : LetValueExpr {
  LinkedValueExpr(const LetValueExpr& written, LetNode* owner_in)
      : LetValueExpr(written), owner(owner_in) {}
  LetNode* owner;
};

class LetNode : public EvalNode {
 public:
  LetNode(const LetExpr& expr, EvalContext& context)
      : EvalNode(expr, context, WithOwnChildren()), body_(expr.children[0]->Clone()) {
    Walk(*body_, [this](const Expr& node) {
      if (node.kind == ExprKind::kColumn)
        number_column_ = std::max(number_column_, As<ColumnExpr>(node).index + 1);
      return true;
    });
    Link(body_);
    AddChild(*body_);
    for (size_t i = 1; i < expr.children.size(); ++i) AddChild(*expr.children[i]);
  }
  ~LetNode() override { children_.clear(); }

  Status DoEvaluate(const Chunk& input, Vector* out) override {
    Chunk numbered;
    numbered.columns().assign(input.columns().begin(), input.columns().begin() + number_column_);
    Vector& numbers = numbered.columns().emplace_back(SqlType{type_oid::kInt4},
                                                      PhysicalType::kInt32, input.row_count());
    std::iota(numbers.Data<int32_t>(), numbers.Data<int32_t>() + input.row_count(), 0);
    numbered.SetRowCount(input.row_count());
    input_ = &input;
    known_.assign(child_count(), {});
    Status status = child(0).Evaluate(numbered, out);
    known_.clear();
    return status;
  }

  // Child `index` for these rows of the input, which rise.
  Status Read(uint32_t index, const Vector& numbers, size_t row_count, Vector* out) {
    Known& known = known_[index];
    const bool wants_all = row_count == input_->row_count();
    if (wants_all && known.count == 0) {
      HELIOS_TRY(child(index).Evaluate(*input_, &known.values));
      known.count = row_count;
    }
    if (wants_all && known.count == row_count) {
      *out = known.values;
      return Status::Ok();
    }
    auto rows = std::make_shared<Selection>(row_count);
    for (size_t i = 0; i < row_count; ++i)
      (*rows)[i] = static_cast<SelectionIndex>(numbers.At<int32_t>(i));
    if (known.count < input_->row_count()) HELIOS_TRY(Complete(child(index), *rows, &known));
    *out = Vector::Dictionary(known.values, std::move(rows));
    return Status::Ok();
  }

 private:
  struct Known {
    Vector values;
    size_t count = 0;
    std::vector<bool> has_row;  // Empty when all rows came at once.
  };

  void Link(ExprPtr& node) {
    if (node->kind == ExprKind::kLetValue) {
      node = std::make_unique<LinkedValueExpr>(As<LetValueExpr>(*node), this);
      node->children.push_back(
          std::make_unique<ColumnExpr>(number_column_, SqlType{type_oid::kInt4}));
    } else if (node->kind != ExprKind::kLet) {
      for (ExprPtr& below : node->children) Link(below);
    }
  }

  Status Complete(EvalNode& value, const Selection& rows, Known* known) {
    const size_t row_count = input_->row_count();
    known->has_row.resize(row_count);
    auto missing = std::make_shared<Selection>();
    for (const SelectionIndex row : rows) {
      if (!known->has_row[row]) missing->push_back(row);
      known->has_row[row] = true;
    }
    if (missing->empty()) return Status::Ok();
    Vector computed;
    HELIOS_TRY(value.Evaluate(value.SliceFor(*input_, missing), &computed));
    // A new vector, since earlier results still show the old one.
    Vector all(value.expr().type, value.expr().physical, row_count);
    Scatter(known->count == 0 ? Vector::ConstantNull(all.type(), all.physical()) : known->values,
            *AllRows(row_count), &all);
    Scatter(computed, *missing, &all);
    known->values = std::move(all);
    known->count += missing->size();
    return Status::Ok();
  }

  ExprPtr body_;
  uint32_t number_column_ = 0;
  const Chunk* input_ = nullptr;  // While DoEvaluate runs.
  std::vector<Known> known_;      // By child.
};

class LetValueNode : public EvalNode {
 public:
  using EvalNode::EvalNode;

  Status DoEvaluate(const Chunk& input, Vector* out) override {
    const auto* const linked = dynamic_cast<const LinkedValueExpr*>(&expr_);
    if (linked == nullptr) {
      return Error(ErrorCode::kInternal).Message("a shared operand has left its expression");
    }
    Vector numbers;
    HELIOS_TRY(child(0).Evaluate(input, &numbers));
    return linked->owner->Read(linked->index, numbers, input.row_count(), out);
  }
};

}  // namespace

std::unique_ptr<EvalNode> MakeLetNode(const Expr& expr, EvalContext& context) {
  if (expr.kind == ExprKind::kLet) return std::make_unique<LetNode>(As<LetExpr>(expr), context);
  return std::make_unique<LetValueNode>(expr, context);
}

}  // namespace helios::expr
