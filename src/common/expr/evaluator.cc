#include "common/expr/evaluator.h"

#include <algorithm>
#include <numeric>

#include "common/expr/bounded.h"
#include "common/expr/internal/entry_results.h"
#include "common/expr/internal/eval_node.h"
#include "common/types/numeric/scaled.h"
#include "common/types/selection.h"

namespace helios::expr {

namespace {

void CollectColumns(const Expr& expr, std::vector<uint32_t>* columns) {
  Walk(expr, [columns](const Expr& node) {
    if (node.kind == ExprKind::kColumn) columns->push_back(As<ColumnExpr>(node).index);
    return true;
  });
  std::sort(columns->begin(), columns->end());
  columns->erase(std::unique(columns->begin(), columns->end()), columns->end());
}

// Rows where an argument is NULL are NULL. False: every row is, by a constant.
bool CombineValidity(Arguments arguments, size_t row_count, Vector* out) {
  for (const Vector* argument : arguments) {
    if (argument->validity().AllValid()) continue;
    if (argument->is_constant()) {
      if (argument->IsNull(0)) return false;
      continue;
    }
    if (argument->kind() == VectorKind::kFlat && out->validity().AllValid()) {
      out->validity() = argument->validity();
      continue;
    }
    for (size_t row = 0; row < row_count; ++row) {
      if (argument->IsNull(row)) out->SetNull(row);
    }
  }
  return true;
}

class ConstantNode : public EvalNode {
 public:
  ConstantNode(const ConstantExpr& expr, EvalContext& context)
      : EvalNode(expr, context), vector_(expr.value.ToConstant()) {
    vector_.SetType(expr.type);
  }
  Status DoEvaluate(const Chunk&, Vector* out) override {
    *out = vector_;
    return Status::Ok();
  }

 private:
  Vector vector_;
};

class ColumnNode : public EvalNode {
 public:
  ColumnNode(const ColumnExpr& expr, EvalContext& context)
      : EvalNode(expr, context), index_(expr.index) {}
  Status DoEvaluate(const Chunk& input, Vector* out) override {
    HELIOS_TRY(DoEvaluateNumbers(input, out));
    if (IsScaled(*out)) [[unlikely]] {
      EncodeNumbers(input.row_count(), out);
      out->SetType(expr_.type);
    }
    return Status::Ok();
  }
  Status DoEvaluateNumbers(const Chunk& input, Vector* out) override {
    HELIOS_CHECK(index_ < input.column_count());
    const Vector& column = input.column(index_);
    // Once for each chunk: kernels read what lies there without asking.
    if (column.physical() != expr_.physical && !IsScaled(column)) [[unlikely]] {
      return Error(ErrorCode::kInternal)
          .Message("column {} has another type than the plan expects", index_ + 1);
    }
    *out = column;
    return Status::Ok();
  }

 private:
  uint32_t index_;
};

class ParameterNode : public EvalNode {
 public:
  ParameterNode(const ParameterExpr& expr, EvalContext& context)
      : EvalNode(expr, context), slot_(expr.slot) {}
  Status DoEvaluate(const Chunk&, Vector* out) override {
    if (slot_ >= context_.parameters.size()) {
      return Error(ErrorCode::kUndefinedParameter).Message("there is no parameter ${}", slot_ + 1);
    }
    const Value& value = context_.parameters[slot_];
    if (value.is_null()) {
      *out = Vector::ConstantNull(expr_.type, expr_.physical);
      return Status::Ok();
    }
    *out = value.ToConstant();
    out->SetType(expr_.type);
    return Status::Ok();
  }
  // Variables of routines are parameters, and may be large.
  Status DoBorrow(const Chunk& input, Vector* out) override {
    const bool is_long = slot_ < context_.parameters.size() &&
                         expr_.physical == PhysicalType::kVarlen &&
                         !context_.parameters[slot_].is_null();
    if (!is_long) return DoEvaluate(input, out);
    *out = ShowInPlace(context_.parameters[slot_], expr_);
    return Status::Ok();
  }

 private:
  uint32_t slot_;
};

// The only child that is not a constant; -1: there are several, or none.
int32_t OnlyVaryingChild(const Expr& expr) {
  int32_t varying = -1;
  for (size_t i = 0; i < expr.children.size(); ++i) {
    if (expr.children[i]->kind == ExprKind::kConstant) continue;
    if (varying >= 0) return -1;
    varying = static_cast<int32_t>(i);
  }
  return varying;
}

// Where all rows show entries of one dictionary, the function is called once for each entry.
class FunctionNode : public EvalNode {
 public:
  FunctionNode(const FunctionExpr& expr, EvalContext& context)
      : EvalNode(expr, context),
        caller_(*expr.function, expr.type, expr.physical, TypesOf(expr.children), context, &expr),
        varying_child_(expr.function->volatility == Volatility::kImmutable ? OnlyVaryingChild(expr)
                                                                           : -1) {}

  Status DoEvaluate(const Chunk& input, Vector* out) override {
    HELIOS_TRY(BorrowChildren(input, &values_));
    if (KnowsEntries()) {
      *out = entry_results_.Show(Varying());
      return Status::Ok();
    }
    return caller_.Call(ArgumentList(values_), input.row_count(), out);
  }

  Status DoSelect(const Chunk& input, Selection* out) override {
    const ScalarFunction& function = caller_.function();
    if (function.select == nullptr) return EvalNode::DoSelect(input, out);
    HELIOS_TRY(BorrowChildren(input, &values_));
    out->clear();
    bool all_constant = true;
    for (const Vector& value : values_) {
      if (!value.is_constant()) {
        all_constant = false;
      } else if (value.IsNull(0)) {
        return Status::Ok();
      }
    }
    const ArgumentList arguments(values_);
    if (all_constant) {
      Vector result;
      HELIOS_TRY(caller_.Call(arguments, input.row_count(), &result));
      SelectTrue(result, input.row_count(), out);
    } else if (KnowsEntries()) {
      SelectTrue(entry_results_.Show(Varying()), input.row_count(), out);
    } else {
      function.select(arguments, input.row_count(), out);
    }
    return Status::Ok();
  }

  void DoForget() override {
    values_.clear();
    entry_results_.Forget();
    caller_.Forget();
  }

 private:
  const Vector& Varying() const { return values_[static_cast<size_t>(varying_child_)]; }

  // Whether entry_results_ has what this chunk's rows show: calls the function if not.
  bool KnowsEntries() {
    if (varying_child_ < 0) return false;
    return entry_results_.AreKnown(
        Varying(), [&](Vector entries, uint32_t entry_count, Vector* results) {
          std::vector<Vector> arguments = values_;
          arguments[static_cast<size_t>(varying_child_)] = std::move(entries);
          // An entry that no row shows may fail: then it is done by row.
          return caller_.Call(ArgumentList(arguments), entry_count, results).ok();
        });
  }

  FunctionCaller caller_;
  const int32_t varying_child_;
  std::vector<Vector> values_;
  EntryResults entry_results_;
};

// Stands where the stack ends: its expression cannot be evaluated.
class TooDeepNode : public EvalNode {
 public:
  TooDeepNode(const Expr& expr, EvalContext& context)
      : EvalNode(expr, context, WithoutChildren()) {}
  Status DoEvaluate(const Chunk&, Vector*) override { return StackDepthExceeded(); }
};

}  // namespace

Vector ShowInPlace(const Value& value, const Expr& expr) {
  Vector constant(expr.type, expr.physical, /*row_count_max=*/1);
  if (value.is_null()) {
    constant.SetNull(0);
  } else if (expr.physical == PhysicalType::kVarlen) {
    constant.Set(0, StringRef(value.bytes()));
  } else {
    value.Store(&constant, 0);
  }
  constant.MakeConstant();
  return constant;
}

std::vector<SqlType> TypesOf(const std::vector<ExprPtr>& children) {
  std::vector<SqlType> types;
  types.reserve(children.size());
  for (const ExprPtr& child : children) types.push_back(child->type);
  return types;
}

EvalNode::EvalNode(const Expr& expr, EvalContext& context) : expr_(expr), context_(context) {
  for (const ExprPtr& child : expr.children) AddChild(*child);
}

void EvalNode::AddChild(const Expr& child) {
  const bool may_slice = expr_.kind != ExprKind::kFunction && expr_.kind != ExprKind::kCast;
  EvalNode& node = *children_.emplace_back(Make(child, context_));
  if (may_slice && node.has_children_) CollectColumns(child, &node.used_columns_);
}

Status EvalNode::DoSelect(const Chunk& input, Selection* out) {
  Vector result;
  HELIOS_TRY(Evaluate(input, &result));
  SelectTrue(result, input.row_count(), out);
  return Status::Ok();
}

Chunk EvalNode::SliceFor(const Chunk& input, std::shared_ptr<const Selection> rows) const {
  Chunk slice;
  const size_t width = used_columns_.empty() ? 0 : used_columns_.back() + 1;
  slice.columns().resize(width);
  for (const uint32_t index : used_columns_) {
    slice.column(index) = Vector::Dictionary(input.column(index), rows);
  }
  slice.SetRowCount(rows->size());
  return slice;
}

Status EvalNode::EvaluateChildren(const Chunk& input, std::vector<Vector>* values) {
  values->resize(children_.size());
  for (size_t i = 0; i < children_.size(); ++i) {
    HELIOS_TRY(children_[i]->Evaluate(input, &(*values)[i]));
  }
  return Status::Ok();
}

Status EvalNode::BorrowChildren(const Chunk& input, std::vector<Vector>* values) {
  values->resize(children_.size());
  for (size_t i = 0; i < children_.size(); ++i) {
    HELIOS_TRY(children_[i]->Borrow(input, &(*values)[i]));
  }
  return Status::Ok();
}

Status EvalContext::CheckMemory(size_t bytes) const {
  if (memory == nullptr) return Status::Ok();
  HELIOS_TRY(memory->Reserve(bytes));
  memory->Release(bytes);
  return Status::Ok();
}

void AdoptString(std::string value, Vector* out, size_t row) {
  // One that grew may have much room to spare, which the vector would keep.
  if (value.capacity() > value.size() + value.size() / 4) {
    out->SetString(row, value);
    return;
  }
  const auto adopted = std::make_shared<const std::string>(std::move(value));
  out->Data<StringRef>()[row] = StringRef(*adopted);
  out->ReferenceHeap(adopted);
}

Status FunctionCaller::Call(Arguments arguments, size_t row_count, Vector* out) {
  bool all_constant = function_.volatility != Volatility::kVolatile;
  for (const Vector* argument : arguments) all_constant &= argument->is_constant();
  const size_t computed_count = all_constant ? 1 : row_count;
  Vector result(result_, physical_, computed_count);
  if (function_.strict && !CombineValidity(arguments, computed_count, &result)) {
    *out = Vector::ConstantNull(result_, physical_);
    return Status::Ok();
  }
  FunctionCall call{context_, argument_types_, result_, state_, &function_, site_};
  HELIOS_TRY(function_.kernel(call, arguments, computed_count, &result));
  if (all_constant) result.MakeConstant();
  *out = std::move(result);
  return Status::Ok();
}

void SelectTrue(const Vector& vector, size_t row_count, Selection* out) {
  out->clear();
  if (vector.is_constant()) {
    if (!IsTrue(vector, 0)) return;
    out->resize(row_count);
    for (size_t row = 0; row < row_count; ++row) {
      (*out)[row] = static_cast<SelectionIndex>(row);
    }
    return;
  }
  out->resize(row_count);
  const uint8_t* marks = vector.Data<uint8_t>();
  uint8_t gathered[kVectorRowsMax];
  if (vector.kind() == VectorKind::kDictionary) {
    const SelectionIndex* positions = vector.selection()->data();
    for (size_t row = 0; row < row_count; ++row) gathered[row] = marks[positions[row]];
    marks = gathered;
  }
  out->resize(DropNulls(vector, out->data(), SelectMarked(marks, row_count, out->data())));
}

namespace {

template <size_t kWidth>
void ScatterValues(const Vector& from, const Selection& rows, char* target) {
  const char* const source = from.RawData();
  const auto copy = [&](const auto& position_of) {
    size_t i = 0;
    for (const SelectionIndex row : rows) {
      std::memcpy(target + row * kWidth, source + position_of(i++) * kWidth, kWidth);
    }
  };
  if (from.is_constant()) return copy([](size_t) { return size_t{0}; });
  if (from.kind() == VectorKind::kFlat) return copy([](size_t i) { return i; });
  copy([positions = from.selection()->data()](size_t i) { return size_t{positions[i]}; });
}

}  // namespace

void Scatter(const Vector& from, const Selection& rows, Vector* out) {
  HELIOS_CHECK(from.physical() == out->physical());
  switch (PhysicalWidth(out->physical())) {
    case 1:
      ScatterValues<1>(from, rows, out->RawData());
      break;
    case 2:
      ScatterValues<2>(from, rows, out->RawData());
      break;
    case 4:
      ScatterValues<4>(from, rows, out->RawData());
      break;
    case 8:
      ScatterValues<8>(from, rows, out->RawData());
      break;
    default:
      ScatterValues<16>(from, rows, out->RawData());
  }
  if (!from.validity().AllValid() || !out->validity().AllValid()) {
    for (size_t i = 0; i < rows.size(); ++i) out->validity().Set(rows[i], !from.IsNull(i));
  }
  if (out->physical() == PhysicalType::kVarlen) out->ReferenceHeaps(from);
}

std::shared_ptr<const Selection> AllRows(size_t row_count) {
  static const auto* const all = [] {
    auto* const rows = new Selection(kVectorRowsMax);
    std::iota(rows->begin(), rows->end(), 0);
    return rows;
  }();
  return std::make_shared<const Selection>(all->data(), all->data() + row_count);
}

std::unique_ptr<EvalNode> EvalNode::Make(const Expr& expr, EvalContext& context) {
  if (StackIsLow()) return std::make_unique<TooDeepNode>(expr, context);
  switch (expr.kind) {
    case ExprKind::kConstant:
      return std::make_unique<ConstantNode>(As<ConstantExpr>(expr), context);
    case ExprKind::kColumn:
      return std::make_unique<ColumnNode>(As<ColumnExpr>(expr), context);
    case ExprKind::kParameter:
      return std::make_unique<ParameterNode>(As<ParameterExpr>(expr), context);
    case ExprKind::kFunction: {
      const auto& function = As<FunctionExpr>(expr);
      std::unique_ptr<EvalNode> node = MakeNumberNode(function, context);
      return node != nullptr ? std::move(node) : std::make_unique<FunctionNode>(function, context);
    }
    case ExprKind::kAnd:
    case ExprKind::kOr:
    case ExprKind::kNot:
    case ExprKind::kIsNull:
    case ExprKind::kIsBool:
    case ExprKind::kIsDistinct:
    case ExprKind::kCase:
    case ExprKind::kCoalesce:
    case ExprKind::kMinMax:
    case ExprKind::kNullIf:
      return MakeLogicNode(expr, context);
    case ExprKind::kInList:
    case ExprKind::kScalarArrayOp:
      return MakeMembershipNode(expr, context);
    case ExprKind::kCast:
      return MakeCastNode(As<CastExpr>(expr), context);
    case ExprKind::kArray:
    case ExprKind::kRow:
    case ExprKind::kFieldSelect:
    case ExprKind::kSubscript:
    case ExprKind::kSubplan:
      return MakeCompositeNode(expr, context);
    case ExprKind::kLet:
    case ExprKind::kLetValue:
      return MakeLetNode(expr, context);
  }
  HELIOS_CHECK(false && "every kind is listed above");
  return nullptr;
}

struct Evaluator::Node {
  std::unique_ptr<EvalNode> root;
};

Evaluator::Evaluator(const Expr& expr, EvalContext& context)
    : root_(std::make_unique<Node>(Node{EvalNode::Make(expr, context)})) {}
Evaluator::~Evaluator() = default;
Evaluator::Evaluator(Evaluator&&) noexcept = default;
Evaluator& Evaluator::operator=(Evaluator&&) noexcept = default;

const Expr& Evaluator::expr() const { return root_->root->expr(); }

Status Evaluator::Evaluate(const Chunk& input, Vector* out) {
  if (input.row_count() == 0) {
    *out = Vector::ConstantNull(expr().type, expr().physical);
    return Status::Ok();
  }
  EvalNode& root = *root_->root;
  return RunBounded(LimitsOf(root.context()), [&] { return root.Evaluate(input, out); });
}

Status Evaluator::EvaluateNumbers(const Chunk& input, Vector* out) {
  if (input.row_count() == 0) return Evaluate(input, out);
  EvalNode& root = *root_->root;
  return RunBounded(LimitsOf(root.context()), [&] { return root.EvaluateNumbers(input, out); });
}

Status Evaluator::Select(const Chunk& input, Selection* out) {
  out->clear();
  if (input.row_count() == 0) return Status::Ok();
  EvalNode& root = *root_->root;
  return RunBounded(LimitsOf(root.context()), [&] { return root.Select(input, out); });
}

void Evaluator::Forget() { root_->root->Forget(); }

Result<Value> EvaluateConstant(const Expr& expr, EvalContext& context) {
  Evaluator evaluator(expr, context);
  Chunk input;
  input.SetRowCount(1);
  Vector result;
  HELIOS_TRY(evaluator.Evaluate(input, &result));
  Value value = Value::FromVector(result, 0);
  value.SetType(expr.type);
  return value;
}

}  // namespace helios::expr
