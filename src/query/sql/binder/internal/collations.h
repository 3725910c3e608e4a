// Which collation decides how texts of a statement compare, and what follows from it.
//
// COLLATE is bound as a mark around its operand. Once a statement is bound, a walk from its scans
// up derives the collation of each expression by PostgreSQL's rules (its parse_collate.c): COLLATE
// is stronger than a column, and two columns with other collations leave it open. The walk takes
// the marks away. Where a collation of ICU decides, it puts keys (common/expr/collation.h) in the
// place of the texts that are compared, so that everything behind the binder compares bytes.
//
// Under a deterministic collation, texts are equal when their bytes are. Then equality, groups and
// joins stay as they are, and only what asks for an order gets keys.
#pragma once

#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/expr/collation.h"
#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/source_nodes.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::binder {

// The collation that an expression has, and how sure that is.
struct Collated {
  enum class Strength : uint8_t {
    kNone,      // Its type has no collation, or nothing says which.
    kImplicit,  // A column's, a domain's or the type's own.
    kConflict,  // Two columns disagree.
    kExplicit,  // COLLATE
  };

  // Among implicit ones, each yields to those behind it.
  enum class Origin : uint8_t {
    kType,     // The default of a text that was computed.
    kLiteral,  // That of a dialect's literals and parameters (query/sql/resolve/expr_rules.h).
    kColumn,   // All others.
  };

  Strength strength = Strength::kNone;
  Oid collation = kInvalidOid;  // Of kConflict none.
  int location = -1;
  // kConflict: the two, and where the second one stands.
  Oid first = kInvalidOid, second = kInvalidOid;
  int second_location = -1;
  Origin origin = Origin::kColumn;
};

// Under which a function of a user runs that gets such arguments; kInvalidOid: that of each type.
inline Oid CollationInside(const Collated& inputs) {
  const bool is_default =
      inputs.collation == catalog::kDefaultCollation || inputs.origin == Collated::Origin::kLiteral;
  return is_default ? kInvalidOid : inputs.collation;
}

// Works on one plan, once. Thread safety: none.
class CollationPass {
 public:
  // `table`: whose columns expressions name by position; null: ids say whose.
  explicit CollationPass(BindContext& context, const catalog::Table* table = nullptr)
      : context_(context),
        types_(context.types()),
        columns_(context.columns()),
        snapshot_(context.snapshot()),
        table_(table) {}

  // The whole plan of the context.
  Status Run();
  Result<Collated> Visit(ExprPtr* expr);
  // Returns the collation that all of them have together.
  Result<Collated> VisitArguments(std::vector<ExprPtr>* arguments);
  Result<Collated> OfColumn(uint32_t id, int location) const;

 private:
  enum class Use : uint8_t { kEquality, kOrder };

  // --- collate_expr.cc
  Result<Collated> VisitChildren(expr::Expr& expr);
  Result<Collated> VisitCall(ExprPtr* slot);
  Result<Collated> VisitRow(expr::Expr& row);
  Result<Collated> VisitCase(expr::Expr& expr);
  Result<Collated> VisitLet(expr::Expr& let);
  Result<Collated> VisitField(expr::Expr& expr);
  Result<Collated> VisitSubplan(expr::SubplanExpr& subplan);
  Result<Collated> VisitExtreme(ExprPtr* slot);
  Collated OfParameter(const expr::Expr& parameter) const;
  // Of the type of the expression itself.
  Collated OwnOf(const expr::Expr& expr) const;
  Collated ResultOf(const expr::Expr& expr, const Collated& inputs) const;
  Status Merge(const Collated& from, Collated* into) const;

  // --- collate_calls.cc
  // IS DISTINCT FROM, IN, = ANY, NULLIF
  Result<Collated> VisitComparison(ExprPtr* slot);
  // What the collation means to an operator or function.
  Status ApplyToCall(ExprPtr* slot, const Collated& inputs);
  Status ApplyToPattern(expr::FunctionExpr& call, const catalog::Collation* collation);
  void ApplyToLetters(ExprPtr* slot, const catalog::Collation* collation);
  void ShowCollation(ExprPtr* slot, const Collated& inputs);
  // The larger or smaller of two texts.
  Status ApplyToPick(ExprPtr* slot, const Collated& inputs);
  // Functions that return a set, and the steps of aggregates: those of users run under the
  // collation of their call, for which the plan gets a function of its own.
  void PassToSet(const Collated& inputs, const expr::TableFunction** function);
  Status PassToAggregate(const Collated& inputs, const std::vector<ExprPtr>& arguments,
                         const expr::AggregateFunction** function);
  // The collation if ICU has to do with this use of it; null: bytes decide. 42P22 when it is open.
  Result<const catalog::Collation*> Deciding(const Collated& inputs, Use use) const;
  // Texts, and arrays and rows that have some. 0A000 for the latter two where ICU decides.
  Status CheckOrdered(const expr::Expr& expr, Use use) const;
  Result<ExprPtr> KeyFor(ExprPtr expr, const Collated& collated, Use use) const;
  Error Mismatch(const Collated& conflict) const;
  std::string NameOf(Oid collation) const;

  // --- collate_plan.cc
  Status VisitNode(NodePtr& node);
  Status VisitExpressions(plan::Node& node);
  Status VisitWith(plan::WithCteNode& with);
  Status VisitRecursive(plan::RecursiveUnionNode& node);
  Status VisitRows(plan::ValuesNode& values);
  Status VisitFunctions(plan::TableFunctionNode& node);
  Status VisitSets(plan::ProjectSetNode& node);
  Status VisitSetOperation(NodePtr& node);
  // INTERSECT and EXCEPT as groups of the rows of both sides.
  Status KeepBySides(NodePtr& node);
  Status VisitSortKeys(std::vector<plan::SortKey>* keys);
  // Groups, partitions and the like: texts that are equal come together.
  Status VisitEqualKeys(std::vector<ExprPtr>* keys);
  void Note(uint32_t id, const Collated& collated);
  void Copy(const std::vector<uint32_t>& from, const std::vector<uint32_t>& to);

  // --- collate_groups.cc
  Status VisitAggregate(NodePtr& node);
  Status VisitWindow(NodePtr& node);
  Status VisitAggregateCall(plan::AggregateNode::Call* call, uint32_t* id);
  Status VisitDistinctCall(const Collated& inputs, plan::AggregateNode::Call* call);
  // Groups by keys where bytes do not decide what is equal.
  Status GroupByKeys(plan::AggregateNode* node);
  // min and max of texts are those of their keys. True: the result is a key, under a new id.
  Result<bool> TakeExtremeOfKeys(const Collated& inputs, const expr::AggregateFunction** function,
                                 std::vector<ExprPtr>* arguments, SqlType* type, uint32_t* id);
  // Puts a projection above the node that has `texts_`.
  void ShowTexts(NodePtr* node);

  BindContext& context_;
  TypeRules& types_;
  BoundColumns& columns_;
  const catalog::Snapshot& snapshot_;
  const catalog::Table* const table_;
  std::vector<Collated> let_values_;  // By child of the innermost LetExpr.
  // Of columns that expressions make.
  std::unordered_map<uint32_t, Collated> known_;
  std::unordered_map<uint32_t, std::vector<uint32_t>> cte_ids_, work_ids_;
  std::vector<bool> visited_;  // By subplan.
  // Columns that the node at hand gives as keys: ids of the text and of the key.
  std::vector<std::pair<uint32_t, uint32_t>> texts_;
  // Of those that grouping sets may leave out: by the id of the text, that of the group's column.
  std::unordered_map<uint32_t, uint32_t> optional_keys_;
  // Of the columns by position, inside SubplanExpr::comparison; null: elsewhere.
  const std::vector<Collated>* positions_ = nullptr;
};

// BindStatement without its last step, which follows.
Status BindBeforeCollations(BindContext& context, const ast::Statement& statement);
// Ends the binding of a statement: does nothing unless a collation is involved.
Status ApplyCollations(BindContext& context);
// The same for an expression of a definition. Returns the collation that its value has.
Result<Collated> ApplyCollations(BindContext& context, const catalog::Table* table, ExprPtr* expr);

}  // namespace helios::sql::binder
