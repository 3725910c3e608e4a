// ORDER BY embedding <-> $1 LIMIT 10: an index that gives the rows from near to far drives the
// scan. The sort stays, for it settles second keys and ties, but reads only as far as it must.
#include <algorithm>

#include "common/catalog/index_methods.h"
#include "common/catalog/vector_opclasses.h"
#include "common/expr/function_registry.h"
#include "common/expr/same_for_all.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/text_scores.h"
#include "query/sql/plan/walk.h"
#include "storage_api/inverted_index.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

const expr::ScalarFunction* DistanceOf(const catalog::VectorOpclass& opclass) {
  for (const expr::Operator* op : expr::OperatorsNamed(opclass.distance_operator)) {
    if (op->left == opclass.type && op->right == opclass.type) return op->function;
  }
  return nullptr;
}

// An index has no entry for NULL, which MySQL's order puts first.
bool MayLackRows(const catalog::Table& table, const catalog::Index& index) {
  const catalog::Column* const column = table.FindColumn(index.keys[0].column);
  return column == nullptr || !column->not_null;
}

// Whether nothing between the two drops rows.
bool GivesAllRows(const plan::Node& above, const plan::ScanNode& scan) {
  const plan::Node& node = *above.children[0];
  return &node == &scan || ((node.kind == NodeKind::kProject || node.kind == NodeKind::kSort) &&
                            GivesAllRows(node, scan));
}

bool AnswersDistance(const catalog::Index& index, const hidb::IndexLayout& layout,
                     const expr::FunctionExpr& key) {
  if (index.has_cells)
    return key.function->oid < kFirstUserOid &&
           hidb::FindEntryOperator(layout.parts[0].entry_class, key.operator_name, true) ==
               hidb::EntryOperator::kIsNear;
  if (layout.vector->is_text()) return IndexOfScore(key) == index.oid;
  return key.function == DistanceOf(*catalog::FindVectorOpclass(
                             catalog::MethodOf(index), index.keys[0].opclass, layout.vector->type));
}

class VectorOrder {
 public:
  VectorOrder(PassContext& context, AccessPaths& paths) : context_(context), paths_(paths) {}

  void Visit(NodePtr& node, const plan::LimitNode* limit) {
    switch (node->kind) {
      case NodeKind::kLimit:
        return Visit(node->children[0], &static_cast<plan::LimitNode&>(*node));
      case NodeKind::kProject:
      case NodeKind::kLockRows:
        return Visit(node->children[0], limit);
      case NodeKind::kSort:
        Visit(node->children[0], nullptr);
        if (limit == nullptr) return;
        TrySort(static_cast<plan::SortNode&>(*node), *limit);
        KeepMatches(static_cast<plan::SortNode&>(*node), *limit);
        return;
      default:
        for (NodePtr& child : node->children) Visit(child, nullptr);
    }
  }

 private:
  void TrySort(plan::SortNode& sort, const plan::LimitNode& limit) {
    const plan::SortKey& first = sort.keys[0];
    ExprPtr rows = RowsWanted(limit);
    if (rows == nullptr || first.descending) return;
    ExprPtr key = first.expression->Clone();
    std::vector<plan::JoinNode*> joins;
    plan::ScanNode* const scan = FindScan(sort.children[0].get(), &key, &joins);
    if (scan == nullptr || !scan->bounds.empty()) return;
    const auto wanted = static_cast<double>(IntegerOf(rows).value_or(kUsualLimit));
    // The other side of a join has no value yet when the scan opens.
    plan::IdSet used;
    plan::CollectIds(*key, context_.plan.subplans, &used);
    for (const plan::Node* node = sort.children[0].get(); node != scan;
         node = node->children[0].get()) {
      if (node->children.size() > 1 && plan::Intersects(used, SetOf(*node->children[1]))) return;
    }
    const bool is_score = IndexOfScore(*key) != kInvalidOid;
    if (!joins.empty() && sort.children[0]->estimated_rows < kRowsForOneMin * wanted) return;
    if (scan->filter != nullptr && !(is_score && scan->estimated_rows > wanted) &&
        scan->estimated_rows <
            (expr::IsSameForAll(*scan->filter) ? kKnownRowsMin : kRowsForOneMin * wanted)) {
      return;
    }
    if (key->kind != ExprKind::kFunction || key->children.size() != 2) return;
    const catalog::Table* table = context_.planner.snapshot->FindTable(scan->table);
    if (table == nullptr || !context_.planner.settings.enable_indexscan) return;
    for (const Oid oid : table->indexes) {
      const catalog::Index* index = context_.planner.snapshot->FindIndex(oid);
      if (index == nullptr || (!is_score && first.nulls_first && MayLackRows(*table, *index)))
        continue;
      if (index->has_cells && (first.nulls_first || !GivesAllRows(limit, *scan))) continue;
      if (!TryIndex(*table, *index, *key, scan)) continue;
      scan->nearest->first_rows = std::move(rows);
      if (index->has_cells) return;
      scan->nearest->with_next = sort.keys.size() > 1;
      sort.first_key_ascends = true;
      for (plan::JoinNode* join : joins) join->keeps_order = true;
      return;
    }
  }

  // A BM25 index gives only texts that have a word of the query. So must a plan without it.
  void KeepMatches(plan::SortNode& sort, const plan::LimitNode& limit) {
    const plan::SortKey& first = sort.keys[0];
    if (context_.plan.text_indexes.empty() || sort.first_key_ascends || first.descending ||
        RowsWanted(limit) == nullptr)
      return;
    ExprPtr key = first.expression->Clone();
    std::vector<plan::JoinNode*> joins;
    FindScan(sort.children[0].get(), &key, &joins);
    if (IndexOfScore(*key) == kInvalidOid) return;
    sort.children[0] =
        plan::MakeFilter(std::move(sort.children[0]),
                         CallOperator("<", first.expression->Clone(),
                                      std::make_unique<expr::ConstantExpr>(Value::Float8(0))));
  }

  // The scan below nodes that keep the order of their rows, or do so when they are told, as joins.
  // `key` is written in the scan's columns.
  plan::ScanNode* FindScan(plan::Node* node, ExprPtr* key, std::vector<plan::JoinNode*>* joins) {
    while (true) {
      switch (node->kind) {
        case NodeKind::kScan:
          return static_cast<plan::ScanNode*>(node);
        case NodeKind::kProject: {
          const plan::ExprMap map = plan::OutputsOf(static_cast<const plan::ProjectNode&>(*node));
          if (!map.empty()) plan::ReplaceColumns(*key, map, context_.plan.subplans);
          break;
        }
        case NodeKind::kJoin: {
          auto& join = static_cast<plan::JoinNode&>(*node);
          if (join.join_type == plan::JoinType::kRight || join.join_type == plan::JoinType::kFull) {
            return nullptr;
          }
          joins->push_back(&join);
          break;
        }
        case NodeKind::kApply:
        case NodeKind::kFilter:
        case NodeKind::kLockRows:
          break;
        default:
          return nullptr;
      }
      node = node->children[0].get();
    }
  }

  bool TryIndex(const catalog::Table& table, const catalog::Index& index, const expr::Expr& key,
                plan::ScanNode* scan) {
    if (!(catalog::MethodOf(index).is_vector() || index.has_cells) || index.storage_id == 0 ||
        index.state != catalog::Index::State::kReady) {
      return false;
    }
    std::vector<ExprPtr> conjuncts;
    if (scan->filter != nullptr) conjuncts = plan::SplitAnd(scan->filter->Clone());
    if (!paths_.PredicateHolds(index, table, *scan, conjuncts)) return false;
    auto layout = BuildIndexLayout(index, table, context_.planner);
    const auto& call = As<expr::FunctionExpr>(key);
    if (!AnswersDistance(index, *layout, call)) return false;
    for (const size_t side : {0, 1}) {
      const ExprPtr& value = key.children[1 - side];
      if (!IsIndexed(table, index, *scan, *key.children[side]) ||
          !IsSameForRows(*scan, *value, context_.plan))
        continue;
      scan->index = std::move(layout);
      scan->index_name = index.name;
      scan->ordered = true;
      scan->nearest = plan::ScanNode::Nearest();
      scan->nearest->vector = value->Clone();
      scan->nearest->distance_operator =
          index.has_cells
              ? "<->"
              : catalog::FindVectorOpclass(catalog::MethodOf(index), index.keys[0].opclass,
                                           scan->index->vector->type)
                    ->distance_operator;
      if (index.has_cells) scan->nearest->distance = key.Clone();
      scan->nearest->distance_max = FarthestOf(*scan, key);
      const catalog::IndexKey& part = index.keys[0];
      scan->nearest->indexed = part.column == 0 ? "(" + part.expression_sql.text + ")"
                                                : table.FindColumn(part.column)->name;
      return true;
    }
    return false;
  }

  // WHERE key < bound, or the like: the bound.
  ExprPtr FarthestOf(const plan::ScanNode& scan, const expr::Expr& key) {
    if (scan.filter == nullptr) return nullptr;
    for (const ExprPtr& conjunct : plan::SplitAnd(scan.filter->Clone())) {
      if (conjunct->kind != ExprKind::kFunction || conjunct->children.size() != 2) continue;
      const std::string_view name = As<expr::FunctionExpr>(*conjunct).operator_name;
      const bool is_less = name == "<" || name == "<=";
      if (!is_less && name != ">" && name != ">=") continue;
      ExprPtr& bound = conjunct->children[is_less ? 1 : 0];
      if (bound->type.oid == type_oid::kFloat8 &&
          expr::Equal(*conjunct->children[is_less ? 0 : 1], key) &&
          IsSameForRows(scan, *bound, context_.plan)) {
        return std::move(bound);
      }
    }
    return nullptr;
  }

  bool IsIndexed(const catalog::Table& table, const catalog::Index& index,
                 const plan::ScanNode& scan, const expr::Expr& part) {
    const bool is_text = catalog::MethodOf(index).kind == catalog::IndexKind::kBm25;
    if (is_text && &WithoutTextCasts(part) != &part)
      return IsIndexed(table, index, scan, WithoutTextCasts(part));
    const catalog::IndexKey& key = index.keys[0];
    if (key.column == 0) {
      const ExprPtr indexed = paths_.IndexExpression(table, index, key, scan);
      return indexed != nullptr &&
             expr::Equal(is_text ? WithoutTextCasts(*indexed) : *indexed, part);
    }
    if (index.has_cells && part.kind == ExprKind::kCast &&
        As<expr::CastExpr>(part).method == expr::CastExpr::Method::kBinary)
      return IsIndexed(table, index, scan, *part.children[0]);
    if (part.kind != ExprKind::kColumn) return false;
    for (size_t i = 0; i < scan.columns.size(); ++i) {
      if (scan.ids[i] != As<expr::ColumnExpr>(part).index) continue;
      return scan.layout->columns[scan.columns[i]].id == static_cast<uint16_t>(key.column);
    }
    return false;
  }

  PassContext& context_;
  AccessPaths& paths_;
};

}  // namespace

void UseVectorIndexes(NodePtr& node, PassContext& context, AccessPaths& paths) {
  VectorOrder(context, paths).Visit(node, nullptr);
}

}  // namespace helios::sql::optimizer
