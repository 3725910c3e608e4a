// Queries that are no SELECT: VALUES and set operations.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/declared_types.h"
#include "query/sql/binder/internal/select_binder.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

const char* OperationName(ast::SetOperation operation) {
  return operation == ast::SetOperation::kUnion       ? "UNION"
         : operation == ast::SetOperation::kIntersect ? "INTERSECT"
                                                      : "EXCEPT";
}

// Where an error about a column of the operand points: at its first query's select list.
int TargetLocation(const ast::SelectStatement& operand, size_t position) {
  const ast::SelectStatement* first = &operand;
  while (first->op != ast::SetOperation::kNone) first = first->left.get();
  return position < first->targets.size() ? first->targets[position].expr->location : -1;
}

plan::SetOperationNode::Operation OperationOf(const ast::SelectStatement& select) {
  using Operation = plan::SetOperationNode::Operation;
  switch (select.op) {
    case ast::SetOperation::kUnion:
      return select.all ? Operation::kUnionAll : Operation::kUnion;
    case ast::SetOperation::kIntersect:
      return select.all ? Operation::kIntersectAll : Operation::kIntersect;
    default:
      return select.all ? Operation::kExceptAll : Operation::kExcept;
  }
}

// An expression sees no columns there, not even those of the result.
Error InvalidResultOrder(int position) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("invalid UNION/INTERSECT/EXCEPT ORDER BY clause")
      .Detail("Only result column names can be used, not expressions or functions.")
      .Hint("Add the expression/function to every SELECT, or move the UNION into a FROM clause.")
      .Position(position);
}
}  // namespace

Result<BoundQuery> SelectBinder::BindValues() {
  size_t width = 0;
  std::vector<std::vector<ExprPtr>> columns;
  std::vector<ExprPtr> values;
  scope_.clause = Clause::kValues;
  for (const ast::ExprList& row : select_.values) {
    values.clear();
    for (const ast::ExprPtr& written : row) {
      if (IsStar(*written)) {
        std::vector<TargetEntry> parts;
        HELIOS_TRY(TargetListBinder(context_, scope_).Expand(*written, &parts));
        for (TargetEntry& part : parts) values.push_back(std::move(part.expr));
        continue;
      }
      HELIOS_TRY(ExprPtr value, BindExpr(context_, *written, scope_));
      values.push_back(std::move(value));
    }
    if (&row == select_.values.data()) {
      width = values.size();
      columns.resize(width);
    }
    if (values.size() != width) {
      return Error(ErrorCode::kSyntaxError, ErrorReason::kValuesWidthsDiffer)
          .Message("VALUES lists must all be the same length")
          .Position(PositionOf(row.empty() ? -1 : row[0]->location));
    }
    for (size_t i = 0; i < width; ++i) columns[i].push_back(std::move(values[i]));
  }
  auto node = std::make_unique<plan::ValuesNode>();
  node->rows.resize(select_.values.size());
  for (size_t i = 0; i < width; ++i) {
    HELIOS_TRY(const SqlType type, UnifyValues(i, &columns[i]));
    const std::string name = "column" + std::to_string(i + 1);
    const uint32_t id = columns_.Add(name, type);
    columns_.Declare(id, DeclaredTypeOfAny(context_, columns[i]));
    node->ids.push_back(id);
    for (size_t r = 0; r < columns[i].size(); ++r) {
      node->rows[r].push_back(std::move(columns[i][r]));
    }
    AddColumnTarget(name, id);
  }
  NodePtr result = std::move(node);
  HELIOS_TRY(BindOrderBy());
  BuildProjection(&result);
  return FinishQuery(std::move(result), TakeSortKeys());
}

Result<SqlType> SelectBinder::UnifyValues(size_t position, std::vector<ExprPtr>* values) {
  const bool is_wanted = position < options_.targets.size() && options_.targets[position].valid();
  const bool all_unknown = std::all_of(values->begin(), values->end(),
                                       [](const auto& e) { return e->type.oid == t::kUnknown; });
  if (is_wanted && all_unknown) {
    const SqlType type = options_.targets[position];
    for (ExprPtr& value : *values) {
      const int location = value->location;
      HELIOS_TRY(value, types_.CoerceAssignment(std::move(value), type, "", location));
    }
    return type;
  }
  SqlType type;
  HELIOS_TRY(type.oid, types_.CommonType(*values, "VALUES"));
  type.typmod = TypeRules::CommonTypmod(*values, type.oid);
  for (ExprPtr& value : *values) {
    HELIOS_TRY(value, types_.CoerceToCommon(std::move(value), type.oid, "VALUES"));
  }
  return type;
}

void SelectBinder::AddColumnTarget(const std::string& name, uint32_t id) {
  TargetEntry target;
  target.expr = columns_.Make(id);
  target.name = name;
  target.id = id;
  targets_.push_back(std::move(target));
}

Result<BoundQuery> SelectBinder::BindSetOperation() {
  const std::string operation = OperationName(select_.op);
  QueryOptions side_options;
  side_options.resolve_unknown = false;
  QueryScope* parent = scope_.parent;
  HELIOS_TRY(BoundQuery left,
             BindQuery(context_, *select_.left, parent, scope_.ctes, side_options));
  HELIOS_TRY(BoundQuery right,
             BindQuery(context_, *select_.right, parent, scope_.ctes, side_options));
  HELIOS_TRY(const std::vector<SqlType> types, CommonTypes(left, right));
  auto node = std::make_unique<plan::SetOperationNode>();
  node->operation = OperationOf(select_);
  for (size_t i = 0; i < types.size(); ++i) {
    const uint32_t id = columns_.Add(left.columns[i].name, types[i], &scope_);
    const ExprPtr sides[] = {columns_.Make(left.columns[i].id), columns_.Make(right.columns[i].id)};
    columns_.Declare(id, DeclaredTypeOfAny(context_, sides));
    node->ids.push_back(id);
    AddColumnTarget(left.columns[i].name, id);
  }
  HELIOS_TRY(NodePtr left_node, CoerceColumns(context_, std::move(left), types, operation));
  HELIOS_TRY(NodePtr right_node, CoerceColumns(context_, std::move(right), types, operation));
  node->children.push_back(std::move(left_node));
  node->children.push_back(std::move(right_node));
  obstacle_.in_subquery = "UNION/INTERSECT/EXCEPT";
  HELIOS_TRY(std::vector<plan::SortKey> keys, BindResultOrder());
  return FinishQuery(std::move(node), std::move(keys));
}

Result<std::vector<SqlType>> SelectBinder::CommonTypes(const BoundQuery& left,
                                                       const BoundQuery& right) {
  const std::string operation = OperationName(select_.op);
  if (left.columns.size() != right.columns.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kSetOperandWidthsDiffer)
        .Message("each {} query must have the same number of columns", operation)
        .Position(PositionOf(TargetLocation(*select_.right, 0)));
  }
  std::vector<SqlType> types;
  for (size_t i = 0; i < left.columns.size(); ++i) {
    const std::vector<SqlType> pair{columns_[left.columns[i].id].type,
                                    columns_[right.columns[i].id].type};
    const std::vector<int> locations{-1, TargetLocation(*select_.right, i)};
    HELIOS_TRY(const Oid common, types_.CommonType(pair, locations, operation));
    // To some dialects the digits of a timestamp tell its type, which a NULL must not change.
    const size_t typed = pair[0].oid == t::kUnknown ? 1 : 0;
    if (common == t::kTimestamp && pair[1 - typed].oid == t::kUnknown &&
        ExprRulesOf(types_.rules()) != nullptr) {
      types.push_back(pair[typed]);
      continue;
    }
    const bool same = pair[0] == pair[1] && pair[0].oid == common;
    types.push_back({common, same ? pair[0].typmod : -1});
  }
  if (select_.op == ast::SetOperation::kUnion && select_.all) return types;
  for (const SqlType& type : types) HELIOS_TRY(RequireEquality(types_, type.oid));
  return types;
}

Result<std::vector<plan::SortKey>> SelectBinder::BindResultOrder() {
  std::vector<plan::SortKey> keys;
  for (const ast::SortItem& item : select_.order_by) {
    const size_t target_count = targets_.size();
    auto index = FindTarget(*item.expr, Clause::kOrderBy);
    if (!index.ok() && index.status().Is(ErrorCode::kUndefinedColumn) &&
        item.expr->kind != ast::ExprKind::kColumnRef) {
      return InvalidResultOrder(index.status().info().position);
    }
    HELIOS_TRY(const size_t position, std::move(index));
    if (targets_.size() != target_count) {
      return InvalidResultOrder(PositionOf(item.expr->location));
    }
    HELIOS_TRY(plan::SortKey key, MakeSortKey(types_, columns_.Make(targets_[position].id), item));
    keys.push_back(std::move(key));
  }
  return keys;
}

}  // namespace helios::sql::binder
