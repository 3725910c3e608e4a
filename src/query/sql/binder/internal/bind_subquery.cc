// Sub-selects in expressions.
#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using Test = expr::SubplanExpr::Test;

Status SyntaxErrorAt(const ast::Subquery& subquery, ErrorReason reason, const char* message) {
  return Error(ErrorCode::kSyntaxError, reason)
      .Message("{}", message)
      .Position(PositionOf(subquery.location));
}

// Whether the select list of this EXISTS is without effect. PostgreSQL leaves it out then: there it
// counts no rows and makes none. `list` is its projection.
bool IsListIdle(const ast::SelectStatement& select, const plan::Node& list) {
  const auto* limit = ast::TryAs<ast::Constant>(select.limit.get());
  const bool takes_rows =
      select.limit == nullptr ||
      (limit != nullptr &&
       (limit->constant_kind != ast::ConstantKind::kInteger || limit->int_value > 0));
  if (!takes_rows || select.offset != nullptr || !select.locking.empty() ||
      select.having != nullptr) {
    return false;
  }
  const plan::Node& rows = *list.children[0];
  if (rows.kind == plan::NodeKind::kWindow || rows.kind == plan::NodeKind::kProjectSet) {
    return false;
  }
  if (rows.kind != plan::NodeKind::kAggregate) return true;
  const auto& aggregate = static_cast<const plan::AggregateNode&>(rows);
  return aggregate.calls.empty() && aggregate.grouping_sets.size() == 1;
}

// Rows of EXISTS only have to be there: what its select list computes is not computed.
void SilenceList(const ast::SelectStatement& select, plan::Node* node) {
  if (select.op != ast::SetOperation::kNone || !select.values.empty()) return;
  // The list lies below what a query ends with; with ORDER BY a part of it lies above the sort.
  std::vector<plan::ProjectNode*> lists;
  bool is_sorted = false;
  bool has_more = true;
  while (has_more) {
    switch (node->kind) {
      case plan::NodeKind::kWithCte:
      case plan::NodeKind::kLimit:
      case plan::NodeKind::kDistinctOn:
        break;
      case plan::NodeKind::kSort:
        is_sorted = true;
        break;
      case plan::NodeKind::kAggregate:
        has_more = select.distinct && lists.empty();
        break;
      case plan::NodeKind::kProject:
        lists.push_back(static_cast<plan::ProjectNode*>(node));
        has_more = !select.order_by.empty() && !is_sorted;
        break;
      default:
        has_more = false;
    }
    if (has_more) node = node->children[0].get();
  }
  if (lists.empty() || !IsListIdle(select, *lists.back())) return;
  for (plan::ProjectNode* list : lists) {
    for (ExprPtr& item : list->expressions) {
      if (item->kind == expr::ExprKind::kColumn) continue;
      Value null = Value::Null(item->type);
      null.SetPhysical(item->physical);
      item = std::make_unique<expr::ConstantExpr>(std::move(null));
    }
  }
}
}  // namespace

Result<std::vector<ExprPtr>> BindSubqueryFields(BindContext& context, const ast::Subquery& subquery,
                                                QueryScope& scope) {
  HELIOS_TRY(CheckSubquery(scope, subquery.location));
  HELIOS_TRY(BoundQuery query, BindQuery(context, ast::As<ast::SelectStatement>(*subquery.query),
                                         &scope, scope.ctes));
  auto row = std::make_unique<expr::RowExpr>(SqlType{t::kRecord, -1});
  std::vector<SqlType> types;
  for (const ResultColumn& column : query.columns) {
    const SqlType type = context.columns()[column.id].type;
    types.push_back(type);
    row->field_names.push_back(column.name);
    row->children.push_back(
        context.types().Typed(std::make_unique<expr::ColumnExpr>(column.id, type)));
  }
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids.push_back(context.columns().Add("row", row->type));
  project->expressions.push_back(std::move(row));
  project->children.push_back(std::move(query.node));
  auto record = std::make_unique<expr::SubplanExpr>(SqlType{t::kRecord, -1}, Test::kScalar,
                                                    context.AddSubplan(std::move(project)));
  scope.subqueries.emplace_back(&subquery, record->subplan);
  record->location = subquery.location;
  std::vector<ExprPtr> fields;
  for (size_t i = 0; i < types.size(); ++i) {
    auto select = std::make_unique<expr::FieldSelectExpr>(types[i], static_cast<uint32_t>(i));
    select->children.push_back(record->Clone());
    fields.push_back(context.types().Typed(std::move(select)));
  }
  return fields;
}

Result<ExprPtr> CompareWithSubquery(BindContext& context, const std::string& op,
                                    const ast::Row& left, const ast::Subquery& subquery,
                                    int location, QueryScope& scope) {
  HELIOS_TRY(std::vector<ExprPtr> rights, BindSubqueryFields(context, subquery, scope));
  if (rights.size() != left.fields.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kRowWidthsDiffer)
        .Message("subquery has too {} columns", rights.size() < left.fields.size() ? "few" : "many")
        .Position(PositionOf(location));
  }
  std::vector<ExprPtr> lefts;
  for (const ast::ExprPtr& field : left.fields) {
    HELIOS_TRY(ExprPtr bound, BindExpr(context, *field, scope));
    lefts.push_back(std::move(bound));
  }
  return MakeRowComparison(context, op, std::move(lefts), std::move(rights), location);
}

namespace {
// left op ANY|ALL (SELECT ...), and IN.
Result<ExprPtr> BindQuantifiedSubquery(BindContext& context, const ast::Subquery& subquery,
                                       QueryScope& scope) {
  TypeRules& types = context.types();
  BoundColumns& columns = context.columns();
  std::vector<ExprPtr> left;
  if (const auto* row = ast::TryAs<ast::Row>(subquery.left.get())) {
    for (const ast::ExprPtr& field : row->fields) {
      HELIOS_TRY(ExprPtr bound, BindExpr(context, *field, scope));
      left.push_back(std::move(bound));
    }
  } else {
    HELIOS_TRY(ExprPtr bound, BindExpr(context, *subquery.left, scope));
    left.push_back(std::move(bound));
  }
  HELIOS_TRY(BoundQuery query, BindQuery(context, ast::As<ast::SelectStatement>(*subquery.query),
                                         &scope, scope.ctes));
  const size_t width = query.columns.size();
  if (width < left.size()) {
    return SyntaxErrorAt(subquery, ErrorReason::kRowWidthsDiffer, "subquery has too few columns");
  }
  if (width > left.size()) {
    return SyntaxErrorAt(subquery, ErrorReason::kRowWidthsDiffer, "subquery has too many columns");
  }
  std::string op = "=";
  if (!subquery.op.empty()) {
    HELIOS_TRY(op, OperatorName(context, subquery.op, subquery.location));
  }
  // The comparison stands over the left values, then the subplan's columns.
  std::vector<uint32_t> ids;
  std::vector<ExprPtr> left_columns, right_columns;
  for (size_t i = 0; i < width; ++i) {
    const uint32_t id = query.columns[i].id;
    ids.push_back(id);
    ExprPtr right = columns.Make(id);
    As<expr::ColumnExpr>(*right).index = static_cast<uint32_t>(width + i);
    right_columns.push_back(std::move(right));
    if (left[i]->type.oid == t::kUnknown) {
      HELIOS_TRY(left[i], types.TryCoerce(std::move(left[i]), columns[id].type,
                                          CastContext::kImplicit, subquery.location));
    }
    auto column = std::make_unique<expr::ColumnExpr>(static_cast<uint32_t>(i), left[i]->type);
    column->physical = left[i]->physical;
    column->location = left[i]->location;
    left_columns.push_back(std::move(column));
  }
  auto result = std::make_unique<expr::SubplanExpr>(
      SqlType{t::kBool, -1},
      subquery.subquery_kind == ast::SubqueryKind::kAny ? Test::kAny : Test::kAll,
      context.AddSubplan(Shape(std::move(query.node), ids)));
  scope.subqueries.emplace_back(&subquery, result->subplan);
  HELIOS_TRY(result->comparison, MakeRowComparison(context, op, std::move(left_columns),
                                                   std::move(right_columns), subquery.location));
  if (result->comparison->type.oid != t::kBool) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("operator {} must return type boolean, not type {}", op,
                 types.Name(result->comparison->type.oid))
        .Position(PositionOf(subquery.location));
  }
  result->children = std::move(left);
  result->location = subquery.location;
  return result;
}
}  // namespace

Result<ExprPtr> BindSubquery(BindContext& context, const ast::Subquery& subquery,
                             QueryScope& scope) {
  TypeRules& types = context.types();
  BoundColumns& columns = context.columns();
  HELIOS_TRY(CheckSubquery(scope, subquery.location));
  if (subquery.subquery_kind == ast::SubqueryKind::kAny ||
      subquery.subquery_kind == ast::SubqueryKind::kAll) {
    return BindQuantifiedSubquery(context, subquery, scope);
  }
  HELIOS_TRY(BoundQuery query, BindQuery(context, ast::As<ast::SelectStatement>(*subquery.query),
                                         &scope, scope.ctes));
  if (subquery.subquery_kind == ast::SubqueryKind::kExists) {
    SilenceList(ast::As<ast::SelectStatement>(*subquery.query), query.node.get());
  }
  SqlType type{t::kBool, -1};
  Test test = Test::kExists;
  if (subquery.subquery_kind != ast::SubqueryKind::kExists) {
    if (query.columns.size() != 1) {
      return SyntaxErrorAt(subquery, ErrorReason::kSubqueryNotOneColumn,
                           "subquery must return only one column");
    }
    const uint32_t id = query.columns[0].id;
    type = columns[id].type;
    test = Test::kScalar;
    query.node = Shape(std::move(query.node), {id});
  }
  if (subquery.subquery_kind == ast::SubqueryKind::kArray) {
    // An array of arrays has one more dimension and the same type.
    const Oid array = types.IsArray(type.oid) ? type.oid : types.ArrayOf(type.oid);
    if (array == kInvalidOid) {
      return Error(ErrorCode::kUndefinedObject)
          .Message("could not find array type for data type {}", types.Name(type.oid))
          .Position(PositionOf(subquery.location));
    }
    type = {array, -1};
    test = Test::kArray;
  }
  auto result =
      std::make_unique<expr::SubplanExpr>(type, test, context.AddSubplan(std::move(query.node)));
  scope.subqueries.emplace_back(&subquery, result->subplan);
  result->location = subquery.location;
  const std::string_view declared =
      test == Test::kScalar ? columns.DeclaredOf(query.columns[0].id) : std::string_view();
  return WithDeclaredType(types.Typed(std::move(result)), declared);
}

}  // namespace helios::sql::binder
