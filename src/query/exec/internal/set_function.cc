#include "query/exec/internal/set_function.h"

#include <algorithm>
#include <mutex>
#include <optional>

#include "common/expr/any_thread.h"
#include "common/expr/bounded.h"
#include "common/expr/function.h"
#include "common/types/array.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/function_rows.h"
#include "query/exec/internal/pieces.h"
#include "query/sql/plan/estimate_node.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/source_nodes.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {

namespace {

// A chunk ends once the function has made so many bytes of strings.
constexpr size_t kMadeBytesMax = size_t{4} << 20;

bool IsArrayUnnest(const expr::TableFunction& function) {
  return function.name == "unnest" && function.arguments == std::vector{type_oid::kAnyArray};
}

bool IsCallForAnyThread(const expr::TableFunction* function,
                        const std::vector<expr::ExprPtr>& arguments) {
  return function != nullptr && function->oid < kFirstUserOid && function->start != nullptr &&
         // A series of timestamps with time zone needs the zone, and nothing else of the session.
         (function->volatility == expr::Volatility::kImmutable ||
          function->name == "generate_series") &&
         std::ranges::all_of(arguments, [](const auto& one) { return expr::IsForAnyThread(*one); });
}

// The right side of a lateral join is a function, or a filter of one.
const plan::Node& BelowFilter(const plan::Node& node) {
  return node.kind == plan::NodeKind::kFilter ? *node.children[0] : node;
}

// An expression of the right side of the join, over the join's columns.
expr::ExprPtr OverJoinColumns(const expr::Expr& expression, const plan::ApplyNode& apply) {
  const auto left_width = static_cast<uint32_t>(apply.children[0]->types.size());
  expr::ExprPtr shifted = expr::Rewrite(expression.Clone(), [left_width](expr::ExprPtr part) {
    if (part->kind == expr::ExprKind::kColumn)
      expr::As<expr::ColumnExpr>(*part).index += left_width;
    return part;
  });
  return expr::Rewrite(std::move(shifted), [&apply](expr::ExprPtr part) -> expr::ExprPtr {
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

// What the two kinds of nodes have in common.
struct SetCall {
  const expr::TableFunction* function = nullptr;
  std::vector<expr::ExprPtr> arguments;  // Over the input, as is `others`.
  std::vector<SqlType> column_types;
  std::vector<expr::ExprPtr> others;  // The output columns that are not the function's.
  size_t first_column = 0;            // Where the function's stand among them.
  bool with_ordinality = false;
  bool keeps_empty = false;  // An input row without function rows gives one, with NULLs.
  expr::ExprPtr condition;   // Over the output. Null: none.
};

SetCall SetCallOf(const plan::ProjectSetNode& node) {
  SetCall call;
  for (const plan::ProjectSetNode::Item& item : node.items) {
    if (item.scalar != nullptr) {
      call.others.push_back(item.scalar->Clone());
      continue;
    }
    call.function = item.function;
    for (const expr::ExprPtr& one : item.arguments) call.arguments.push_back(one->Clone());
    call.column_types = item.column_types;
    call.first_column = call.others.size();
  }
  return call;
}

SetCall SetCallOf(const plan::ApplyNode& apply) {
  const plan::Node& left = *apply.children[0];
  const plan::Node& right = *apply.children[1];
  const auto& functions = static_cast<const plan::TableFunctionNode&>(BelowFilter(right));
  SetCall call;
  call.function = functions.calls[0].function;
  for (const expr::ExprPtr& argument : functions.calls[0].arguments) {
    call.arguments.push_back(OverJoinColumns(*argument, apply));
  }
  call.column_types = functions.calls[0].column_types;
  for (uint32_t i = 0; i < left.types.size(); ++i) {
    call.others.push_back(std::make_unique<expr::ColumnExpr>(i, left.types[i]));
    call.others.back()->physical = PhysicalOf(left, i);
  }
  call.first_column = call.others.size();
  call.with_ordinality = functions.with_ordinality;
  call.keeps_empty = apply.join_type == plan::JoinType::kLeft;
  std::vector<expr::ExprPtr> conjuncts;
  if (&right != &functions) {
    conjuncts.push_back(
        OverJoinColumns(*static_cast<const plan::FilterNode&>(right).predicate, apply));
  }
  if (apply.condition != nullptr) conjuncts.push_back(apply.condition->Clone());
  call.condition = plan::JoinAnd(std::move(conjuncts));
  return call;
}

class SetFunction : public UnaryOperator {
 public:
  SetFunction(QueryState& query, const plan::Node& node, OperatorPtr child, SetCall call)
      : UnaryOperator(query, node, std::move(child)),
        call_(std::move(call)),
        is_unnest_(IsArrayUnnest(*call_.function)),
        arguments_(call_.arguments, query.eval),
        others_(call_.others, query.eval) {
    for (size_t i = 0; i < call_.column_types.size(); ++i) {
      physicals_.push_back(PhysicalOf(node, call_.first_column + i));
    }
    if (call_.condition != nullptr) condition_.emplace(*call_.condition, query.eval);
    if (query.context.instrument && node.kind == plan::NodeKind::kApply) {
      right_stats_ = &query.stats[node.children[1].get()];
    }
  }

  void ExpectRows(uint64_t row_count) override {
    expected_count_ = row_count;
    child_->ExpectRows(row_count);
  }

 protected:
  Status DoOpen() override {
    input_ = values_ = Chunk();
    next_input_ = row_ = 0;
    EndCall();
    rows_max_ = expected_count_ != 0 ? expected_count_ : kVectorRowsMax;
    HELIOS_TRY(CheckDeclared(*call_.function, physicals_));
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    for (*out = Chunk(); out->row_count() == 0;) {
      HELIOS_TRY(query_.CheckCanceled());
      if (row_ == values_.row_count()) HELIOS_TRY(EvaluatePiece());
      if (values_.row_count() == 0) break;
      HELIOS_TRY(MakeRows(out));
    }
    return Status::Ok();
  }

 private:
  // The function's part of an output chunk.
  struct Made {
    Chunk columns;
    Vector ordinals{SqlType{type_oid::kInt8}};
    SelectionIndex sources[kVectorRowsMax];  // Rows of `values_`.
    size_t count = 0;
  };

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
    HELIOS_TRY(arguments_.Evaluate(rows, &values_));
    HELIOS_TRY(others_.Evaluate(rows, &other_values_));
    size_.Note(count, values_.ApproximateBytes() + other_values_.ApproximateBytes());
    return Status::Ok();
  }

  Chunk MakeColumns() const {
    Chunk chunk;
    for (size_t i = 0; i < physicals_.size(); ++i) {
      chunk.AddColumn(Vector(call_.column_types[i], physicals_[i]));
    }
    return chunk;
  }

  Status MakeRows(Chunk* out) {
    Made made;
    made.columns = MakeColumns();
    const size_t count_max = std::min<uint64_t>(rows_max_, query_.vector_rows);
    rows_max_ = count_max * 4;
    const size_t first_row = row_;
    const auto call = [&] { return TakeFunctionRows(count_max, &made); };
    HELIOS_TRY(is_unnest_ ? TakeElements(count_max, &made)
                          : RunBounded(expr::LimitsOf(query_.eval), call, &made_memory_));
    if (made.count > 0) HELIOS_TRY(Assemble(made, out));
    if (right_stats_ == nullptr) return Status::Ok();
    const std::lock_guard lock(query_.stats_mutex);
    right_stats_->loops += row_ - first_row;
    right_stats_->rows += out->row_count();
    return Status::Ok();
  }

  Status Assemble(Made& made, Chunk* out) {
    *out = other_values_;
    out->Slice(std::make_shared<Selection>(made.sources, made.sources + made.count));
    if (call_.with_ordinality) made.columns.AddColumn(std::move(made.ordinals));
    out->columns().insert(out->columns().begin() + static_cast<ptrdiff_t>(call_.first_column),
                          made.columns.columns().begin(), made.columns.columns().end());
    if (!condition_.has_value()) return Status::Ok();
    auto passed = std::make_shared<Selection>();
    HELIOS_TRY(condition_->Select(*out, passed.get()));
    if (passed->size() < made.count) out->Slice(std::move(passed));
    return Status::Ok();
  }

  // The columns of the row are written.
  void CountRow(Made* made) {
    made->ordinals.Data<int64_t>()[made->count] = ++ordinal_;
    made->sources[made->count++] = static_cast<SelectionIndex>(row_);
  }

  // Requires: there is room for a row.
  void NextInputRow(Made* made) {
    if (call_.keeps_empty && ordinal_ == 0) {
      for (Vector& column : made->columns.columns()) column.SetNull(made->count);
      made->ordinals.SetNull(made->count);
      CountRow(made);
    }
    EndCall();
    ++row_;
  }

  void EndCall() {
    state_.reset();
    given_.SetRowCount(0);
    next_given_ = 0;
    ordinal_ = 0;
  }

  Status TakeElements(size_t count_max, Made* made) {
    const Vector& arrays = values_.column(0);
    Vector& elements = made->columns.column(0);
    for (; row_ < values_.row_count() && made->count < count_max; NextInputRow(made)) {
      if (arrays.IsNull(row_)) continue;
      const ArrayReader array(arrays.View(row_));
      HELIOS_TRY(array.CheckElements(elements.physical()));
      for (; ordinal_ < array.size(); CountRow(made)) {
        if (made->count == count_max) return Status::Ok();
        array.Load(static_cast<uint32_t>(ordinal_), &elements, made->count);
      }
    }
    return Status::Ok();
  }

  Status TakeFunctionRows(size_t count_max, Made* made) {
    const std::vector<const Vector*> arguments = ColumnPointers(values_);
    if (next_given_ == given_.row_count()) {  // Its strings go.
      given_ = MakeColumns();
      next_given_ = 0;
    }
    size_t bytes = 0;
    while (row_ < values_.row_count() && made->count < count_max && bytes < kMadeBytesMax) {
      if (next_given_ == given_.row_count()) HELIOS_TRY(AskFunction(arguments));
      if (given_.row_count() == 0) {
        NextInputRow(made);
        continue;
      }
      for (size_t i = 0; i < physicals_.size(); ++i) {
        const Vector& column = given_.column(i);
        made->columns.column(i).CopyFrom(made->count, column, next_given_);
        if (physicals_[i] == PhysicalType::kVarlen && !column.IsNull(next_given_))
          bytes += column.View(next_given_).size();
      }
      ++next_given_;
      CountRow(made);
    }
    return Status::Ok();
  }

  // Leaves no rows in `given_` when the call for the input row has no more.
  Status AskFunction(std::span<const Vector* const> arguments) {
    // The strings of a long series do not pile up.
    if (given_.row_count() == kVectorRowsMax) given_ = MakeColumns();
    given_.SetRowCount(0);
    next_given_ = 0;
    if (state_ == nullptr) {
      const auto is_null = [this](const Vector* argument) { return argument->IsNull(row_); };
      if (call_.function->strict && std::ranges::any_of(arguments, is_null)) return Status::Ok();
      HELIOS_TRY(state_, call_.function->start(query_.eval, arguments, row_, call_.column_types));
    }
    for (Vector& column : given_.columns()) column.validity().Reset();
    HELIOS_TRY(state_->Next(&given_));
    return given_.row_count() == 0 ? Status::Ok()
                                   : CheckColumns(given_, physicals_, call_.function->name);
  }

  const SetCall call_;
  const bool is_unnest_;
  std::vector<PhysicalType> physicals_;  // Of the function's columns.
  Expressions arguments_;
  Expressions others_;
  std::optional<expr::Evaluator> condition_;
  NodeStats* right_stats_ = nullptr;  // No operator runs the right side of a lateral join.
  uint64_t expected_count_ = 0;
  uint64_t rows_max_ = 0;
  PieceSize size_;
  Chunk input_;
  size_t next_input_ = 0;
  Chunk values_;  // The arguments, for a piece of the input.
  Chunk other_values_;
  size_t row_ = 0;
  int64_t ordinal_ = 0;  // How many rows have come of that row.
  MemoryReservation made_memory_{nullptr};
  std::unique_ptr<expr::TableFunctionState> state_;
  Chunk given_;  // By the function, at its last step.
  size_t next_given_ = 0;
};

bool IsLateralSetFunction(const plan::ApplyNode& apply) {
  const plan::Node& right = *apply.children[1];
  const plan::Node& source = BelowFilter(right);
  if (source.kind != plan::NodeKind::kTableFunction || plan::AsEstimate(source) != nullptr)
    return false;
  const auto& calls = static_cast<const plan::TableFunctionNode&>(source).calls;
  if (calls.size() != 1 || calls[0].expand_record ||
      !IsCallForAnyThread(calls[0].function, calls[0].arguments)) {
    return false;
  }
  const auto* filter = &right == &source ? nullptr : static_cast<const plan::FilterNode*>(&right);
  if (apply.join_type == plan::JoinType::kLeft)
    return filter == nullptr && apply.condition == nullptr;
  return apply.join_type == plan::JoinType::kInner &&
         (apply.condition == nullptr || expr::IsForAnyThread(*apply.condition)) &&
         // One that is asked once guards the function.
         (filter == nullptr || (!filter->once && expr::IsForAnyThread(*filter->predicate)));
}

}  // namespace

bool CallsOneSetFunction(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kApply)
    return IsLateralSetFunction(static_cast<const plan::ApplyNode&>(node));
  if (node.kind != plan::NodeKind::kProjectSet) return false;
  const auto& items = static_cast<const plan::ProjectSetNode&>(node).items;
  const auto is_set = [](const auto& item) { return item.scalar == nullptr; };
  return std::ranges::count_if(items, is_set) == 1 &&
         std::ranges::all_of(items, [](const auto& item) {
           return item.scalar != nullptr ? expr::IsForAnyThread(*item.scalar)
                                         : item.column_types.size() == 1 &&
                                               IsCallForAnyThread(item.function, item.arguments);
         });
}

OperatorPtr MakeSetFunction(QueryState& query, const plan::Node& node, OperatorPtr child) {
  SetCall call = node.kind == plan::NodeKind::kApply
                     ? SetCallOf(static_cast<const plan::ApplyNode&>(node))
                     : SetCallOf(static_cast<const plan::ProjectSetNode&>(node));
  return std::make_unique<SetFunction>(query, node, std::move(child), std::move(call));
}

}  // namespace helios::exec
