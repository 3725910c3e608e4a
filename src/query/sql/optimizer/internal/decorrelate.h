// Sub-selects become joins:
//
// - EXISTS, IN and ALL as conjuncts of a filter: semi and anti joins, NOT IN aware of NULLs;
// - the same elsewhere, below OR for example: mark joins;
// - a scalar aggregate that is correlated by equalities: grouped by them and joined;
// - another correlated scalar sub-select: a join that allows one match;
// - LATERAL: a plain join, or a projection if it has no FROM.
//
// They may stand in filters, select lists, aggregates, windows and the conditions of joins. One
// that is not asked for every row, as below CASE, becomes a join only if it cannot fail.
//
// A correlated sub-select first has to stand for itself. There are two ways: `outer_predicates`
// takes the conditions with outer columns out of it, which is cheap but cannot pass aggregates and
// the like; `dependent_join` can, and needs the outer rows twice. So the first way is tried on all
// sub-selects. The second one is for those that are left, when predicates have gone down and the
// outer rows are as few as they can be. What neither way can do runs for each row, and so does what
// `correlated_lookup` finds better so, or what calls volatile functions.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "query/sql/optimizer/internal/correlated_lookup.h"
#include "query/sql/optimizer/internal/dependent_join.h"
#include "query/sql/optimizer/internal/outer_predicates.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class Decorrelate {
 public:
  enum class Way : uint8_t { kTakePredicates, kRepeatOuterRows };

  Decorrelate(PassContext& context, Estimator& estimator, Way way)
      : context_(context),
        estimator_(estimator),
        way_(way),
        lookup_(context, estimator),
        predicates_(context) {}
  // Whether correlated sub-selects are left (kTakePredicates), or are fewer (kRepeatOuterRows).
  bool Run();

 private:
  using Conjuncts = std::vector<expr::ExprPtr>;
  // What ties a sub-select that stands for itself to the outer rows.
  struct Ties {
    Conjuncts conjuncts;
    std::unique_ptr<DependentJoin> repeated;  // Of kRepeatOuterRows.
  };
  // A test over a sub-select, such as IN, is true where a row meets the conjuncts, or where none
  // does.
  struct Match {
    Ties ties;
    bool is_absent = false;
    bool null_aware = false;
  };
  // Where an expression stands.
  struct Place {
    bool conditional = false;  // Below CASE and the like: it may not run, and then raises no error.
    bool only_truth = false;   // False and NULL do the same.
    // In the condition of a join: the columns of the side that is not the input.
    const plan::IdSet* other_side = nullptr;
  };

  void CountCopies(const plan::Node& node);
  void Visit(plan::NodePtr& node);
  void VisitFilter(plan::NodePtr& node);
  void VisitProject(plan::NodePtr& node);
  void VisitAggregate(plan::AggregateNode& aggregate);
  void VisitWindow(plan::WindowNode& window);
  void VisitJoinCondition(plan::JoinNode& join);
  void VisitLateral(plan::NodePtr& node);
  // Whether the node has sub-selects, and no other node has copies of them.
  bool OwnsSubplans(const plan::Node& node) const;
  // As ReplaceInside, for a whole expression. Null is none.
  void ReplaceUnlessVolatile(expr::ExprPtr& expr, plan::NodePtr& input, Place place);
  // Whether the sub-select may run for all rows of the input.
  bool MayJoin(const expr::SubplanExpr& subplan, const plan::Node& input, Place place);
  // As JoinAsOf, unless an index does better.
  bool TryAsOf(bool keeps_unmatched, const expr::Expr* condition, plan::NodePtr& input,
               plan::NodePtr& body);
  // Joins the sub-select to `input` if that can be done; the conjunct is then spent.
  bool TrySemi(const expr::Expr& conjunct, plan::NodePtr& input);
  // Replaces sub-selects inside the expression by columns that joins below provide.
  void ReplaceInside(expr::ExprPtr& expr, plan::NodePtr& input, Place place);
  expr::ExprPtr TryMark(const expr::SubplanExpr& subplan, bool negated, plan::NodePtr& input,
                        Place place);
  expr::ExprPtr TryScalar(const expr::SubplanExpr& subplan, plan::NodePtr& input);
  expr::ExprPtr TryScalarAggregate(const expr::SubplanExpr& subplan, plan::NodePtr& input);
  expr::ExprPtr Comparison(const expr::SubplanExpr& subplan) const;

  // Makes the sub-select stand for itself. None: it stays as it was.
  std::optional<Ties> Untie(plan::NodePtr& input, plan::NodePtr& body, bool needs_equality);
  std::optional<Match> MatchOf(const expr::SubplanExpr& subplan, bool negated, bool only_truth,
                               bool needs_equality, plan::NodePtr& input);
  // For kMark, `mark` is its column.
  plan::NodePtr JoinTo(plan::JoinType type, plan::NodePtr input, plan::NodePtr body, Ties ties,
                       std::optional<uint32_t> mark = std::nullopt, bool null_aware = false);
  bool IsCorrelated(const plan::Node& body, const plan::Node& input) const;
  bool IsVolatile(const plan::Node& body) const;

  PassContext& context_;
  Estimator& estimator_;
  const Way way_;
  CorrelatedLookup lookup_;
  OuterPredicates predicates_;
  bool has_changed_ = false;
  bool is_left_ = false;
  std::vector<uint32_t> copies_;  // By sub-select: how many expressions hold it.
  // What stands for a sub-select that has become a join: an expression may hold it twice.
  std::unordered_map<uint32_t, expr::ExprPtr> replaced_;
};

}  // namespace helios::sql::optimizer
