// An ASOF join of sorts alone, so that it runs on all threads and spills:
// 1. The rows of both sides go into one union, sorted by key and time.
// 2. A running count of the right rows gives a right row and the left rows behind it one number.
// 3. Each left row takes the columns of the first row with its key and number.
#include "query/sql/optimizer/internal/asof_join.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/outer_predicates.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

namespace {

using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

// Rewrites an expression over a node as one over what lies below its projections, sorts and limits.
// Stops at `end`, which may be null.
ExprPtr ResolveDownTo(PassContext& context, const expr::Expr& value, const plan::Node* node,
                      const plan::Node* end) {
  ExprPtr resolved = value.Clone();
  for (; node != end; node = node->children[0].get()) {
    if (node->kind == NodeKind::kSort || node->kind == NodeKind::kLimit) continue;
    if (node->kind != NodeKind::kProject) break;
    plan::ReplaceColumns(resolved, plan::OutputsOf(static_cast<const plan::ProjectNode&>(*node)),
                         context.plan.subplans);
  }
  return resolved;
}

// The sort by one key below LIMIT 1. Null: the tree has another form.
plan::SortNode* FindSortOfFirstRow(plan::Node* node) {
  while (node->kind == NodeKind::kProject) node = node->children[0].get();
  if (node->kind != NodeKind::kLimit) return nullptr;
  const auto& limit = static_cast<const plan::LimitNode&>(*node);
  if (IntegerOf(limit.limit) != 1 || limit.offset != nullptr || limit.with_ties) return nullptr;
  do {
    node = node->children[0].get();
  } while (node->kind == NodeKind::kProject);
  auto* const sort = node->kind == NodeKind::kSort ? static_cast<plan::SortNode*>(node) : nullptr;
  return sort != nullptr && sort->keys.size() == 1 ? sort : nullptr;
}

// Copies of those that OuterPredicates::Take would take.
void ListOuterConditions(const OuterPredicates& predicates, const plan::Node& node,
                         const plan::IdSet& outer, std::vector<ExprPtr>* conditions) {
  plan::ForEachExpr(node, [&](const expr::Expr& whole) {
    for (ExprPtr& part : plan::SplitAnd(whole.Clone())) {
      if (predicates.Uses(*part, outer)) conditions->push_back(std::move(part));
    }
  });
  for (const NodePtr& child : node.children)
    ListOuterConditions(predicates, *child, outer, conditions);
}

class AsOfJoin {
 public:
  AsOfJoin(PassContext& context, const plan::Node& body, const plan::SortNode& sort)
      : context_(context), body_(body), sort_(sort) {}

  // Whether the conditions are equalities, and one bound of the sort's key that faces its order.
  bool Match(const std::vector<ExprPtr>& taken, const plan::IdSet& outer,
             const expr::Expr* condition) {
    const OuterPredicates predicates(context_);
    for (const ExprPtr& test : taken) {
      if (test->kind != expr::ExprKind::kFunction || test->children.size() != 2 ||
          !HasHashableTypes(*test))
        return false;
      const auto& call = expr::As<expr::FunctionExpr>(*test);
      const size_t side = predicates.Uses(*test->children[0], outer) ? 1 : 0;
      Pair pair{test->children[1 - side]->Clone(), test->children[side]->Clone()};
      plan::IdSet used;
      plan::CollectIds(*pair.left, {}, &used);
      if (call.function->oid >= kFirstUserOid || call.function->is_of_dialect ||
          !plan::IsSubset(used, outer) || predicates.Uses(*pair.right, outer) ||
          MayHaveFields(pair.right->type) || expr::LessOperator(pair.right->type.oid) == nullptr)
        return false;
      const bool is_key = call.operator_name == "=";
      if (!is_key) {
        const std::string facing = (side == 0) == sort_.keys[0].descending ? "<" : ">";
        is_strict_ = call.operator_name == facing;
        if (time_.left != nullptr || (!is_strict_ && call.operator_name != facing + "=") ||
            !AreSame(*pair.right, *sort_.keys[0].expression))
          return false;
      }
      MakeKeyTypesEqual(&pair.left, &pair.right, /*keeps_nulls=*/true);
      (is_key ? keys_.emplace_back() : time_) = std::move(pair);
    }
    const auto is_implied = [&](const ExprPtr& part) {
      return IsTrue(*part) ||
             std::ranges::any_of(taken, [&](const ExprPtr& test) { return AreSame(*part, *test); });
    };
    return time_.left != nullptr &&
           (condition == nullptr ||
            std::ranges::all_of(plan::SplitAnd(condition->Clone()), is_implied));
  }

  // `outputs`: the columns of the body, over `right`.
  NodePtr Build(NodePtr left, NodePtr right, std::vector<ExprPtr> outputs, bool keeps_unmatched) {
    auto counts = std::make_unique<plan::WindowNode>();
    auto values = std::make_unique<plan::WindowNode>();
    auto result = std::make_unique<plan::ProjectNode>();
    for (Pair& key : keys_) {
      right = WithoutNulls(std::move(right), *key.right);
      counts->partition_by.push_back(Unite(std::move(key)));
      values->partition_by.push_back(counts->partition_by.back()->Clone());
    }
    right = WithoutNulls(std::move(right), *time_.right);
    counts->order_by.push_back(
        {Unite(std::move(time_)), !sort_.keys[0].descending, /*nulls_first=*/true});
    const ExprPtr is_right = Unite({Constant(Value::Bool(false)), Constant(Value::Bool(true))});
    counts->order_by.push_back({is_right->Clone(), /*descending=*/!is_strict_});
    values->order_by.push_back({is_right->Clone(), /*descending=*/true});
    for (const uint32_t id : left->ids)
      result->expressions.push_back(Unite({ColumnOf(context_, id), nullptr}));
    for (ExprPtr& output : outputs) output = Unite({nullptr, std::move(output)});
    result->ids = left->ids;
    result->ids.insert(result->ids.end(), body_.ids.begin(), body_.ids.end());
    NodePtr both = MakeUnion(std::move(left), std::move(right));

    counts->ids = both->ids;
    counts->children.push_back(std::move(both));
    const ExprPtr passed = AddCall(*Constant(Value::Int8(0)), counts.get());
    counts->calls[0].aggregate = *std::ranges::find_if(
        expr::AggregatesNamed("count"), [](const auto* count) { return count->arguments.empty(); });
    counts->calls[0].filter = is_right->Clone();

    values->ids = counts->ids;
    values->children.push_back(std::move(counts));
    values->partition_by.push_back(passed->Clone());
    for (ExprPtr& output : outputs) {
      result->expressions.push_back(AddCall(*output, values.get()));
      values->calls.back().window = expr::WindowFunctionsNamed("first_value")[0];
      values->calls.back().arguments.push_back(std::move(output));
    }
    NodePtr rows = plan::MakeFilter(
        std::move(values),
        TestOf(is_right->Clone(), expr::IsBoolExpr::Test::kFalse, /*negated=*/false));
    if (!keeps_unmatched)
      rows = plan::MakeFilter(std::move(rows),
                              CallOperator(">", passed->Clone(), Constant(Value::Int8(0))));
    result->children.push_back(std::move(rows));
    return result;
  }

 private:
  // A column of the union. A side that is null has NULL there.
  struct Pair {
    ExprPtr left, right;
  };

  static ExprPtr Constant(Value value) {
    return std::make_unique<expr::ConstantExpr>(std::move(value));
  }

  static NodePtr WithoutNulls(NodePtr rows, const expr::Expr& value) {
    auto is_known = std::make_unique<expr::IsNullExpr>(/*negated_in=*/true);
    is_known->children.push_back(value.Clone());
    return plan::MakeFilter(std::move(rows), std::move(is_known));
  }

  bool AreSame(const expr::Expr& a, const expr::Expr& b) const {
    return expr::Equal(*ResolveDownTo(context_, a, &body_, nullptr),
                       *ResolveDownTo(context_, b, &body_, nullptr));
  }

  uint32_t AddColumnFor(const expr::Expr& value) {
    const bool is_column = value.kind == expr::ExprKind::kColumn;
    return context_.columns.Add({is_column ? expr::As<expr::ColumnExpr>(value).name : "?column?",
                                 value.type, value.physical});
  }

  ExprPtr Unite(Pair pair) {
    const expr::Expr& known = pair.left != nullptr ? *pair.left : *pair.right;
    for (ExprPtr* side : {&pair.left, &pair.right}) {
      if (*side != nullptr) continue;
      Value null = Value::Null(known.type);
      null.SetPhysical(known.physical);
      *side = Constant(std::move(null));
      (*side)->physical = known.physical;
    }
    united_ids_.push_back(AddColumnFor(known));
    if (pair.left->type != pair.right->type) context_.columns[united_ids_.back()].type.typmod = -1;
    united_.push_back(std::move(pair));
    return ColumnOf(context_, united_ids_.back());
  }

  NodePtr MakeUnion(NodePtr left, NodePtr right) {
    auto both = std::make_unique<plan::SetOperationNode>();
    both->ids = united_ids_;
    for (NodePtr* input : {&left, &right}) {
      auto project = std::make_unique<plan::ProjectNode>();
      for (Pair& pair : united_) {
        project->expressions.push_back(std::move(input == &left ? pair.left : pair.right));
        project->ids.push_back(AddColumnFor(*project->expressions.back()));
      }
      project->children.push_back(std::move(*input));
      both->children.push_back(std::move(project));
    }
    return both;
  }

  // Over the rows up to the current one, with a result like `value`.
  ExprPtr AddCall(const expr::Expr& value, plan::WindowNode* window) {
    plan::WindowNode::Call& call = window->calls.emplace_back();
    call.type = value.type;
    call.frame.mode = plan::WindowFrame::Mode::kRows;
    window->ids.push_back(AddColumnFor(value));
    return ColumnOf(context_, window->ids.back());
  }

  PassContext& context_;
  const plan::Node& body_;
  const plan::SortNode& sort_;
  std::vector<Pair> keys_;
  Pair time_;
  bool is_strict_ = false;
  std::vector<Pair> united_;
  std::vector<uint32_t> united_ids_;
};

}  // namespace

bool JoinAsOf(PassContext& context, bool keeps_unmatched, const expr::Expr* condition,
              NodePtr* input, NodePtr* body) {
  plan::SortNode* const sort = FindSortOfFirstRow(body->get());
  OuterPredicates predicates(context);
  const plan::IdSet outer = SetOf(**input);
  if (sort == nullptr || HasEffects(**input) || HasEffects(**body) ||
      !predicates.CanTake(*sort, outer))
    return false;
  std::vector<ExprPtr> outputs;
  for (const uint32_t id : (*body)->ids) {
    // They are computed for rows that match nothing too, so they must not fail.
    const expr::Expr& output =
        *outputs.emplace_back(ResolveDownTo(context, *ColumnOf(context, id), body->get(), sort));
    if ((output.kind != expr::ExprKind::kColumn && output.kind != expr::ExprKind::kConstant) ||
        predicates.Uses(output, outer))
      return false;
  }
  std::vector<ExprPtr> conditions;
  ListOuterConditions(predicates, *sort, outer, &conditions);
  AsOfJoin join(context, **body, *sort);
  if (!join.Match(conditions, outer, condition)) return false;
  conditions.clear();
  predicates.Take(sort->children[0], outer, &conditions);
  *input = join.Build(std::move(*input), std::move(sort->children[0]), std::move(outputs),
                      keeps_unmatched);
  body->reset();
  return true;
}

}  // namespace helios::sql::optimizer
