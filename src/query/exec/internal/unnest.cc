#include "query/exec/internal/unnest.h"

#include <algorithm>

#include "common/expr/any_thread.h"
#include "common/expr/function.h"
#include "common/types/array.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/pieces.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::exec {

namespace {

bool IsArrayUnnest(const expr::TableFunction* function,
                   const std::vector<expr::ExprPtr>& arguments) {
  return function != nullptr && function->oid < kFirstUserOid && function->name == "unnest" &&
         function->arguments == std::vector{type_oid::kAnyArray} &&
         expr::IsForAnyThread(*arguments[0]);
}

// The argument of the lateral function, over the columns of the left side.
expr::ExprPtr ArrayOf(const plan::ApplyNode& apply) {
  const auto& functions = static_cast<const plan::TableFunctionNode&>(*apply.children[1]);
  return expr::Rewrite(functions.calls[0].arguments[0]->Clone(),
                       [&apply](expr::ExprPtr part) -> expr::ExprPtr {
                         for (const auto& [slot, index] : apply.slots) {
                           if (part->kind != expr::ExprKind::kParameter ||
                               expr::As<expr::ParameterExpr>(*part).slot != slot)
                             continue;
                           auto column = std::make_unique<expr::ColumnExpr>(index, part->type);
                           column->physical = part->physical;
                           return column;
                         }
                         return part;
                       });
}

class Unnest : public UnaryOperator {
 public:
  Unnest(QueryState& query, const plan::Node& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)) {
    if (node.kind == plan::NodeKind::kApply) {
      lateral_ = ArrayOf(static_cast<const plan::ApplyNode&>(node));
      expressions_.Add(*lateral_, query.eval);
      array_column_ = node.children[0]->types.size();
      return;
    }
    for (const plan::ProjectSetNode::Item& item :
         static_cast<const plan::ProjectSetNode&>(node).items) {
      if (item.scalar == nullptr) array_column_ = expressions_.size();
      expressions_.Add(item.scalar != nullptr ? *item.scalar : *item.arguments[0], query.eval);
    }
  }

 protected:
  Status DoOpen() override {
    input_ = values_ = Chunk();
    next_input_ = row_ = element_ = 0;
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    for (*out = Chunk(); out->row_count() == 0;) {
      if (row_ == values_.row_count()) HELIOS_TRY(EvaluatePiece());
      if (values_.row_count() == 0) break;
      HELIOS_TRY(TakeElements(out));
    }
    return Status::Ok();
  }

 private:
  // Leaves no values at the end.
  Status EvaluatePiece() {
    row_ = 0;
    values_ = Chunk();
    if (next_input_ == input_.row_count()) {
      HELIOS_TRY(child_->Next(&input_));
      next_input_ = 0;
    }
    const size_t count = std::min(size_.rows(), input_.row_count() - next_input_);
    if (count == 0) return Status::Ok();
    const Chunk rows = count == input_.row_count() ? input_ : SliceRows(input_, next_input_, count);
    next_input_ += count;
    HELIOS_TRY(expressions_.Evaluate(rows, &values_));
    size_.Note(count, values_.ApproximateBytes());
    if (lateral_ != nullptr)
      values_.columns().insert(values_.columns().begin(), rows.columns().begin(),
                               rows.columns().end());
    return Status::Ok();
  }

  Status TakeElements(Chunk* out) {
    const Vector& arrays = values_.column(array_column_);
    Vector elements(node_.types[array_column_], PhysicalOf(node_, array_column_));
    Vector ordinals({type_oid::kInt8});
    SelectionIndex rows[kVectorRowsMax];
    size_t count = 0;
    for (; row_ < values_.row_count(); ++row_, element_ = 0) {
      if (arrays.IsNull(row_)) continue;
      const ArrayReader array(arrays.View(row_));
      HELIOS_TRY(array.CheckElements(elements.physical()));
      for (; element_ < array.size() && count < query_.vector_rows; ++count) {
        array.Load(element_++, &elements, count);
        ordinals.Data<int64_t>()[count] = element_;
        rows[count] = static_cast<SelectionIndex>(row_);
      }
      if (element_ < array.size()) break;
    }
    if (count == 0) return Status::Ok();
    *out = values_;
    out->Slice(std::make_shared<Selection>(rows, rows + count));
    out->column(array_column_) = std::move(elements);
    if (out->column_count() < node_.types.size()) out->AddColumn(std::move(ordinals));
    return Status::Ok();
  }

  expr::ExprPtr lateral_;
  Expressions expressions_;
  size_t array_column_ = 0;
  PieceSize size_;
  Chunk input_;
  size_t next_input_ = 0;
  Chunk values_;  // As the output, with arrays in place of their elements.
  size_t row_ = 0;
  uint32_t element_ = 0;
};

}  // namespace

bool IsUnnest(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kProjectSet) {
    const auto& items = static_cast<const plan::ProjectSetNode&>(node).items;
    return std::ranges::count_if(items, [](const auto& item) { return item.scalar == nullptr; }) ==
               1 &&
           std::ranges::all_of(items, [](const auto& item) {
             return item.scalar != nullptr ? expr::IsForAnyThread(*item.scalar)
                                           : item.column_types.size() == 1 &&
                                                 IsArrayUnnest(item.function, item.arguments);
           });
  }
  if (node.kind != plan::NodeKind::kApply ||
      node.children[1]->kind != plan::NodeKind::kTableFunction)
    return false;
  const auto& apply = static_cast<const plan::ApplyNode&>(node);
  const auto& calls = static_cast<const plan::TableFunctionNode&>(*node.children[1]).calls;
  return apply.join_type == plan::JoinType::kInner && apply.condition == nullptr &&
         calls.size() == 1 && !calls[0].expand_record &&
         IsArrayUnnest(calls[0].function, calls[0].arguments);
}

OperatorPtr MakeUnnest(QueryState& query, const plan::Node& node, OperatorPtr child) {
  return std::make_unique<Unnest>(query, node, std::move(child));
}

}  // namespace helios::exec
