#include "query/sql/optimizer/internal/decorrelate.h"

#include <algorithm>

#include "query/sql/optimizer/internal/asof_join.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::IdSet;
using plan::JoinType;
using plan::NodeKind;
using plan::NodePtr;
using Test = expr::SubplanExpr::Test;
using BoolTest = expr::IsBoolExpr::Test;

// An order below EXISTS or IN means nothing.
void StripOrder(NodePtr& node) {
  while (node->kind == NodeKind::kSort) {
    NodePtr child = std::move(node->children[0]);
    node = std::move(child);
  }
}

bool CanBeKey(const expr::Expr& conjunct) {
  return IsEquality(conjunct) && HasHashableTypes(conjunct);
}

// Whether a hash join could use one of them.
bool HasKey(const std::vector<ExprPtr>& conjuncts, const plan::Node& body) {
  const std::vector<int> sides = OuterPredicates::InnerSides(conjuncts, SetOf(body));
  for (size_t i = 0; i < conjuncts.size(); ++i) {
    if (sides[i] >= 0 && CanBeKey(*conjuncts[i])) return true;
  }
  return false;
}

// Of a sub-select whose rows only count as matches, the select list matters to the conditions
// alone.
void DropProjects(NodePtr* body, std::vector<ExprPtr>* conjuncts, PassContext& context) {
  while ((*body)->kind == NodeKind::kProject) {
    auto& project = static_cast<plan::ProjectNode&>(**body);
    IdSet compared;
    for (const ExprPtr& conjunct : *conjuncts) plan::CollectIds(*conjunct, {}, &compared);
    for (size_t i = 0; i < project.expressions.size(); ++i) {
      const expr::Expr& value = *project.expressions[i];
      IdSet used;
      plan::CollectIds(value, {}, &used);
      // A constant has no side in a condition, and could not be the key of a hash join.
      if (expr::ContainsVolatile(value) || expr::ContainsSubplan(value) ||
          (used.empty() && compared.contains(project.ids[i]))) {
        return;
      }
    }
    const plan::ExprMap outputs = plan::OutputsOf(project);
    for (ExprPtr& conjunct : *conjuncts) {
      plan::ReplaceColumns(conjunct, outputs, context.plan.subplans);
    }
    NodePtr child = std::move(project.children[0]);
    *body = std::move(child);
  }
}

void PutBack(NodePtr& node, std::vector<ExprPtr> conjuncts) {
  if (!conjuncts.empty()) {
    node = plan::MakeFilter(std::move(node), plan::JoinAnd(std::move(conjuncts)));
  }
}

// Whether it is a sub-select without FROM, and without effects.
bool IsSelectList(const plan::Node& body) {
  if (body.kind != NodeKind::kProject || body.children[0]->kind != NodeKind::kValues) return false;
  const auto& project = static_cast<const plan::ProjectNode&>(body);
  const auto& rows = static_cast<const plan::ValuesNode&>(*body.children[0]).rows;
  const auto is_volatile = [](const ExprPtr& value) { return expr::ContainsVolatile(*value); };
  return !project.shape_only && rows.size() == 1 && rows[0].empty() &&
         std::ranges::none_of(project.expressions, is_volatile);
}

// `t, LATERAL (SELECT a + b)` adds columns to the rows of t.
NodePtr AddSelectList(NodePtr input, NodePtr list, const PassContext& context) {
  auto& project = static_cast<plan::ProjectNode&>(*list);
  const std::vector<uint32_t> ids = OutputIds(*input);
  std::vector<ExprPtr> columns;
  columns.reserve(ids.size() + project.expressions.size());
  for (const uint32_t id : ids) columns.push_back(ColumnOf(context, id));
  std::ranges::move(project.expressions, std::back_inserter(columns));
  project.expressions = std::move(columns);
  project.ids.insert(project.ids.begin(), ids.begin(), ids.end());
  project.children[0] = std::move(input);
  return list;
}
}  // namespace

bool Decorrelate::Run() {
  copies_.assign(context_.plan.subplans.size(), 0);
  CountCopies(*context_.plan.root);
  for (const NodePtr& subplan : context_.plan.subplans) {
    if (subplan != nullptr) CountCopies(*subplan);
  }
  // Inner sub-selects have the lower numbers.
  for (NodePtr& subplan : context_.plan.subplans) {
    if (subplan != nullptr) Visit(subplan);
  }
  Visit(context_.plan.root);
  return way_ == Way::kTakePredicates ? is_left_ : has_changed_;
}

void Decorrelate::CountCopies(const plan::Node& node) {
  plan::ForEachExpr(node, [&](const expr::Expr& root) {
    expr::Walk(root, [&](const expr::Expr& expr) {
      if (expr.kind == ExprKind::kSubplan) ++copies_[As<expr::SubplanExpr>(expr).subplan];
      return true;
    });
  });
  for (const NodePtr& child : node.children) CountCopies(*child);
}

void Decorrelate::Visit(NodePtr& node) {
  for (NodePtr& child : node->children) Visit(child);
  if (node->is_pipelined) return;
  switch (node->kind) {
    case NodeKind::kFilter:
      return VisitFilter(node);
    case NodeKind::kProject:
      return VisitProject(node);
    case NodeKind::kAggregate:
      return VisitAggregate(static_cast<plan::AggregateNode&>(*node));
    case NodeKind::kWindow:
      return VisitWindow(static_cast<plan::WindowNode&>(*node));
    case NodeKind::kJoin:
      VisitJoinCondition(static_cast<plan::JoinNode&>(*node));
      return VisitLateral(node);
    default:
      return;
  }
}

bool Decorrelate::IsCorrelated(const plan::Node& body, const plan::Node& input) const {
  return plan::Intersects(plan::OuterIds(body, context_.plan.subplans), SetOf(input));
}

// Whether the sub-select calls something that may answer anew for each outer row.
bool Decorrelate::IsVolatile(const plan::Node& body) const {
  bool is_volatile = false;
  plan::ForEachExpr(body, [&](const expr::Expr& root) {
    is_volatile = is_volatile || expr::ContainsVolatile(root);
    expr::Walk(root, [&](const expr::Expr& expr) {
      if (expr.kind != ExprKind::kSubplan || is_volatile) return !is_volatile;
      const NodePtr& subplan = context_.plan.subplans[As<expr::SubplanExpr>(expr).subplan];
      is_volatile = subplan != nullptr && IsVolatile(*subplan);
      return !is_volatile;
    });
  });
  return is_volatile || std::ranges::any_of(body.children, [this](const NodePtr& child) {
           return IsVolatile(*child);
         });
}

// --- what a sub-select hangs on

std::optional<Decorrelate::Ties> Decorrelate::Untie(NodePtr& input, NodePtr& body,
                                                    bool needs_equality) {
  Ties ties;
  if (!IsCorrelated(*body, *input)) return ties;
  if (IsVolatile(*body)) return std::nullopt;
  if (way_ == Way::kRepeatOuterRows) {
    auto repeated = std::make_unique<DependentJoin>(context_, lookup_);
    if (lookup_.IsBetter(*input, *body) || !repeated->IsWorthIt(*input, *body, estimator_))
      return std::nullopt;
    repeated->Unnest(&input, &body, &ties.conjuncts);
    ties.repeated = std::move(repeated);
    has_changed_ = true;
    return ties;
  }
  const IdSet left = SetOf(*input);
  if (predicates_.CanTake(*body, left)) {
    predicates_.Take(body, left, &ties.conjuncts);
    if (!needs_equality || HasKey(ties.conjuncts, *body)) return ties;
    PutBack(body, std::move(ties.conjuncts));
  }
  is_left_ = true;
  return std::nullopt;
}

NodePtr Decorrelate::JoinTo(JoinType type, NodePtr input, NodePtr body, Ties ties,
                            std::optional<uint32_t> mark, bool null_aware) {
  if (type == JoinType::kSemi || type == JoinType::kAnti || type == JoinType::kMark) {
    DropProjects(&body, &ties.conjuncts, context_);
  }
  NodePtr join = MakeJoin(type, std::move(input), std::move(body), std::move(ties.conjuncts));
  static_cast<plan::JoinNode&>(*join).null_aware = null_aware;
  if (mark.has_value()) join->ids.push_back(*mark);
  return ties.repeated == nullptr ? std::move(join) : ties.repeated->Finish(std::move(join));
}

bool Decorrelate::TryAsOf(bool keeps_unmatched, const expr::Expr* condition, NodePtr& input,
                          NodePtr& body) {
  // It sorts all inner rows, which a few outer ones do not pay for.
  constexpr double kOuterRowsMin = 100;
  const bool is_joined = way_ == Way::kRepeatOuterRows && !IsVolatile(*body) &&
                         !lookup_.IsBetter(*input, *body) &&
                         estimator_.Visit(*input) >= kOuterRowsMin &&
                         JoinAsOf(context_, keeps_unmatched, condition, &input, &body);
  has_changed_ |= is_joined;
  return is_joined;
}

// A LATERAL item that stands for itself is a plain join.
void Decorrelate::VisitLateral(NodePtr& node) {
  auto& join = static_cast<plan::JoinNode&>(*node);
  if ((join.join_type != JoinType::kInner && join.join_type != JoinType::kLeft &&
       join.join_type != JoinType::kSingle) ||
      !IsCorrelated(*join.children[1], *join.children[0])) {
    return;
  }
  const bool has_condition = join.condition != nullptr && !IsTrue(*join.condition);
  if (IsSelectList(*join.children[1]) && (!has_condition || join.join_type == JoinType::kInner)) {
    NodePtr wider =
        AddSelectList(std::move(join.children[0]), std::move(join.children[1]), context_);
    VisitProject(wider);
    if (has_condition) wider = plan::MakeFilter(std::move(wider), std::move(join.condition));
    node = std::move(wider);
    return;
  }
  if (TryAsOf(join.join_type != JoinType::kInner, join.condition.get(), join.children[0],
              join.children[1])) {
    NodePtr joined = std::move(join.children[0]);
    node = std::move(joined);
    return;
  }
  std::optional<Ties> ties = Untie(join.children[0], join.children[1], false);
  if (!ties.has_value()) return;
  for (ExprPtr& conjunct : plan::SplitAnd(std::move(join.condition))) {
    ties->conjuncts.push_back(std::move(conjunct));
  }
  node = JoinTo(join.join_type, std::move(join.children[0]), std::move(join.children[1]),
                std::move(*ties));
}

// --- tests: EXISTS, IN, ANY, ALL

// The comparison of IN with ids: left values for the first columns, the subplan's for the rest.
ExprPtr Decorrelate::Comparison(const expr::SubplanExpr& subplan) const {
  const size_t width = subplan.children.size();
  const plan::Node& node = *context_.plan.subplans[subplan.subplan];
  return expr::Rewrite(subplan.comparison->Clone(), [&](ExprPtr expr) -> ExprPtr {
    if (expr->kind != ExprKind::kColumn) return expr;
    const uint32_t index = As<expr::ColumnExpr>(*expr).index;
    if (index < width) return subplan.children[index]->Clone();
    return ColumnOf(context_, node.ids[index - width]);
  });
}

std::optional<Decorrelate::Match> Decorrelate::MatchOf(const expr::SubplanExpr& subplan,
                                                       bool negated, bool only_truth,
                                                       bool needs_equality, NodePtr& input) {
  NodePtr& body = context_.plan.subplans[subplan.subplan];
  if (body == nullptr || subplan.test == Test::kScalar || subplan.test == Test::kArray) {
    return std::nullopt;
  }
  const bool all = subplan.test == Test::kAll;
  const bool exists = subplan.test == Test::kExists;
  const bool correlated = IsCorrelated(*body, *input);
  Match match;
  match.is_absent = negated != all;
  Conjuncts compared;
  if (exists) {
    if (!correlated) return std::nullopt;  // Runs once as it is.
  } else {
    for (const ExprPtr& value : subplan.children) {
      if (expr::ContainsSubplan(*value) || expr::ContainsVolatile(*value)) return std::nullopt;
    }
    ExprPtr comparison = Comparison(subplan);
    const bool is_key = CanBeKey(*comparison);
    if (only_truth && !all && !negated) {
      compared = plan::SplitAnd(std::move(comparison));
      if (!correlated && needs_equality && !HasKey(compared, *body)) return std::nullopt;
    } else if (!all && !correlated && is_key) {
      match.null_aware = true;
      compared.push_back(std::move(comparison));
    } else if (only_truth && correlated) {
      // Rows for which the comparison is unknown count as if it had gone the wrong way.
      const bool not_all = all && negated;
      compared.push_back(TestOf(std::move(comparison),
                                all && !negated ? BoolTest::kTrue : BoolTest::kFalse, !not_all));
      needs_equality = true;
    } else {
      return std::nullopt;
    }
  }
  StripOrder(body);
  std::optional<Ties> ties = Untie(input, body, needs_equality && !HasKey(compared, *body));
  if (!ties.has_value()) return std::nullopt;
  match.ties = std::move(*ties);
  for (ExprPtr& conjunct : compared) match.ties.conjuncts.push_back(std::move(conjunct));
  return match;
}

bool Decorrelate::TrySemi(const expr::Expr& conjunct, NodePtr& input) {
  const bool negated = conjunct.kind == ExprKind::kNot;
  const expr::Expr& inside = negated ? *conjunct.children[0] : conjunct;
  if (inside.kind != ExprKind::kSubplan) return false;
  const auto& subplan = As<expr::SubplanExpr>(inside);
  if (copies_[subplan.subplan] > 1) return false;
  std::optional<Match> match = MatchOf(subplan, negated, true, false, input);
  if (!match.has_value()) return false;
  input = JoinTo(match->is_absent ? JoinType::kAnti : JoinType::kSemi, std::move(input),
                 std::move(context_.plan.subplans[subplan.subplan]), std::move(match->ties),
                 std::nullopt, match->null_aware);
  return true;
}

ExprPtr Decorrelate::TryMark(const expr::SubplanExpr& subplan, bool negated, NodePtr& input,
                             Place place) {
  NodePtr& body = context_.plan.subplans[subplan.subplan];
  if (body == nullptr) return nullptr;
  if (IsCorrelated(*body, *input) && lookup_.IsBetter(*input, *body)) return nullptr;
  std::optional<Match> match = MatchOf(subplan, negated, place.only_truth, true, input);
  if (!match.has_value()) return nullptr;
  plan::ColumnRecord record;
  record.name = "mark";
  record.type = {type_oid::kBool, -1};
  record.physical = PhysicalType::kBool;
  const uint32_t mark = context_.columns.Add(std::move(record));
  input = JoinTo(JoinType::kMark, std::move(input), std::move(body), std::move(match->ties), mark,
                 match->null_aware);
  if (!match->is_absent) return ColumnOf(context_, mark);
  auto absent = std::make_unique<expr::NotExpr>();
  absent->children.push_back(ColumnOf(context_, mark));
  return absent;
}

// --- values

ExprPtr Decorrelate::TryScalar(const expr::SubplanExpr& subplan, NodePtr& input) {
  NodePtr& body = context_.plan.subplans[subplan.subplan];
  if (subplan.test != Test::kScalar || body == nullptr || !IsCorrelated(*body, *input) ||
      IsVolatile(*body) || lookup_.IsBetter(*input, *body)) {
    return nullptr;
  }
  if (way_ == Way::kTakePredicates) {
    if (ExprPtr column = TryScalarAggregate(subplan, input)) return column;
  }
  const uint32_t value = body->ids[0];
  if (TryAsOf(/*keeps_unmatched=*/true, nullptr, input, body)) return ColumnOf(context_, value);
  StripOrder(body);
  std::optional<Ties> ties = Untie(input, body, false);
  if (!ties.has_value()) return nullptr;
  input = JoinTo(JoinType::kSingle, std::move(input), std::move(body), std::move(*ties));
  return ColumnOf(context_, value);
}

namespace {

// `value`, over the outputs of the projects, as an expression over the last one's input.
ExprPtr ThroughProjects(ExprPtr value, const std::vector<plan::ProjectNode*>& projects) {
  for (plan::ProjectNode* project : projects) {
    if (project->shape_only) continue;
    value = expr::Rewrite(std::move(value), [&](ExprPtr expr) -> ExprPtr {
      if (expr->kind != ExprKind::kColumn) return expr;
      for (size_t i = 0; i < project->ids.size(); ++i) {
        if (project->ids[i] == As<expr::ColumnExpr>(*expr).index) {
          return project->expressions[i]->Clone();
        }
      }
      return expr;
    });
  }
  return value;
}

// `value` with what aggregates give where no row matches.
ExprPtr WithEmptyGroups(ExprPtr value, const plan::AggregateNode& aggregate,
                        const std::vector<uint32_t>& call_ids) {
  return expr::Rewrite(std::move(value), [&](ExprPtr expr) -> ExprPtr {
    if (expr->kind != ExprKind::kColumn) return expr;
    for (size_t i = 0; i < call_ids.size(); ++i) {
      if (call_ids[i] != As<expr::ColumnExpr>(*expr).index) continue;
      return OrOverNoRows(std::move(expr), *aggregate.calls[i].function);
    }
    return expr;
  });
}

}  // namespace

// (SELECT f(agg(x)) FROM s WHERE s.k = t.k): s is grouped by k, joined on k, and f is computed
// above.
ExprPtr Decorrelate::TryScalarAggregate(const expr::SubplanExpr& subplan, NodePtr& input) {
  NodePtr& body = context_.plan.subplans[subplan.subplan];
  const IdSet left = SetOf(*input);
  std::vector<plan::ProjectNode*> projects;
  plan::Node* node = body.get();
  while (node->kind == NodeKind::kProject) {
    projects.push_back(static_cast<plan::ProjectNode*>(node));
    node = node->children[0].get();
  }
  if (node->kind != NodeKind::kAggregate) return nullptr;
  auto& aggregate = static_cast<plan::AggregateNode&>(*node);
  if (!aggregate.groups.empty() || !aggregate.grouping_sets.empty()) return nullptr;
  bool uses_outer = false;
  plan::ForEachExpr(aggregate,
                    [&](const expr::Expr& expr) { uses_outer |= predicates_.Uses(expr, left); });
  // The value, as an expression over the aggregate's output.
  uint32_t id = body->ids[0];
  ExprPtr value = ThroughProjects(ColumnOf(context_, id), projects);
  if (uses_outer || expr::ContainsVolatile(*value) || expr::ContainsSubplan(*value) ||
      predicates_.Uses(*value, left) || !IsKnownOverNoRows(aggregate) ||
      !predicates_.CanTake(*aggregate.children[0], left)) {
    return nullptr;
  }
  Conjuncts pulled;
  predicates_.Take(aggregate.children[0], left, &pulled);
  const IdSet inner = SetOf(*aggregate.children[0]);
  // Every pulled conjunct must be an equality of an inner with an outer expression.
  const std::vector<int> inner_side = OuterPredicates::InnerSides(pulled, inner);
  if (std::find(inner_side.begin(), inner_side.end(), -1) != inner_side.end()) {
    PutBack(aggregate.children[0], std::move(pulled));
    return nullptr;
  }
  std::vector<uint32_t> call_ids = aggregate.ids;
  std::vector<uint32_t> ids;
  std::vector<uint32_t> set;
  for (size_t i = 0; i < pulled.size(); ++i) {
    ExprPtr& key = pulled[i]->children[inner_side[i]];
    plan::ColumnRecord record;
    record.name = key->kind == ExprKind::kColumn ? As<expr::ColumnExpr>(*key).name : "key";
    if (key->kind == ExprKind::kColumn) {
      record = context_.columns[As<expr::ColumnExpr>(*key).index];
    }
    record.type = key->type;
    record.physical = key->physical;
    const uint32_t group = context_.columns.Add(std::move(record));
    ids.push_back(group);
    set.push_back(static_cast<uint32_t>(i));
    aggregate.groups.push_back(std::move(key));
    key = ColumnOf(context_, group);
  }
  aggregate.grouping_sets.push_back(std::move(set));
  ids.insert(ids.end(), call_ids.begin(), call_ids.end());
  aggregate.ids = std::move(ids);
  value = WithEmptyGroups(std::move(value), aggregate, call_ids);
  NodePtr right;
  if (projects.empty()) {
    right = std::move(body);
  } else {
    right = std::move(projects.back()->children[0]);
    body.reset();
  }
  input = MakeJoin(JoinType::kLeft, std::move(input), std::move(right), std::move(pulled));
  return value;
}

void Decorrelate::VisitFilter(NodePtr& node) {
  auto& filter = static_cast<plan::FilterNode&>(*node);
  if (!expr::ContainsSubplan(*filter.predicate)) return;
  NodePtr input = std::move(filter.children[0]);
  // The other conjuncts go first: they make the outer rows fewer.
  Conjuncts plain, rest, with_subplans;
  for (ExprPtr& conjunct : plan::SplitAnd(std::move(filter.predicate))) {
    (expr::ContainsSubplan(*conjunct)    ? with_subplans
     : expr::ContainsVolatile(*conjunct) ? rest
                                         : plain)
        .push_back(std::move(conjunct));
  }
  const bool has_plain = !plain.empty();
  PutBack(input, std::move(plain));
  const plan::Node* below = has_plain ? input.get() : nullptr;
  for (ExprPtr& conjunct : with_subplans) {
    if (TrySemi(*conjunct, input)) continue;
    if (!expr::ContainsVolatile(*conjunct)) ReplaceInside(conjunct, input, {false, true});
    rest.push_back(std::move(conjunct));
  }
  if (rest.empty()) {
    node = std::move(input);
    return;
  }
  if (input.get() == below) {
    // Nothing has come in between: one filter again, with the dear conjuncts last.
    auto& first = static_cast<plan::FilterNode&>(*input);
    rest.insert(rest.begin(), std::move(first.predicate));
    NodePtr child = std::move(first.children[0]);
    input = std::move(child);
  }
  filter.ids = input->ids;
  filter.predicate = plan::JoinAnd(std::move(rest));
  filter.children[0] = std::move(input);
}

}  // namespace helios::sql::optimizer
