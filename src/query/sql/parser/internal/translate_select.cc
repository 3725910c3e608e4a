// SELECT, VALUES, set operations, WITH, FROM.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

SetOperation OperationOf(::SetOperation op) {
  switch (op) {
    case SETOP_UNION:
      return SetOperation::kUnion;
    case SETOP_INTERSECT:
      return SetOperation::kIntersect;
    case SETOP_EXCEPT:
      return SetOperation::kExcept;
    default:
      return SetOperation::kNone;
  }
}

}  // namespace

std::unique_ptr<SelectStatement> Translator::Select(const ::SelectStmt& node) {
  auto select = std::make_unique<SelectStatement>();
  if (IsTooDeep()) return select;
  select->op = OperationOf(node.op);
  select->all = node.all;
  if (select->op != SetOperation::kNone) {
    select->left = Select(*node.larg);
    select->right = Select(*node.rarg);
  } else {
    SelectBody(node, *select);
  }
  select->with = With(node.withClause);
  select->order_by = Sorts(node.sortClause);
  select->offset = Expression(node.limitOffset);
  select->limit = Expression(node.limitCount);
  select->with_ties = node.limitOption == LIMIT_OPTION_WITH_TIES;
  for (const Node* item : Nodes(node.lockingClause)) {
    if (pg::TagOf(item) != T_LockingClause) continue;
    select->locking.push_back(Locking(*pg::As<::LockingClause>(item)));
  }
  return select;
}

void Translator::SelectBody(const ::SelectStmt& node, SelectStatement& select) {
  for (const Node* row : Nodes(node.valuesLists)) {
    select.values.push_back(Expressions(pg::ItemsOf(row)));
  }
  const Nodes distinct = node.distinctClause;
  select.distinct = !distinct.empty();
  if (select.distinct && distinct[0] != nullptr) select.distinct_on = Expressions(distinct);
  select.targets = Targets(node.targetList);
  if (node.intoClause != nullptr) {
    select.into = std::make_unique<RelationName>(Relation(node.intoClause->rel));
  }
  select.from = FromList(node.fromClause);
  select.where = Expression(node.whereClause);
  for (const Node* item : Nodes(node.groupClause)) {
    select.group_by.push_back(GroupingOf(item));
  }
  select.group_distinct = node.groupDistinct;
  select.having = Expression(node.havingClause);
  for (const Node* item : Nodes(node.windowClause)) {
    if (pg::TagOf(item) != T_WindowDef) continue;
    select.windows.push_back(Window(*pg::As<::WindowDef>(item)));
  }
}

std::vector<TargetItem> Translator::Targets(Nodes nodes) {
  std::vector<TargetItem> targets;
  targets.reserve(nodes.size());
  for (const Node* node : nodes) {
    if (pg::TagOf(node) != T_ResTarget) continue;
    TargetItem& target = targets.emplace_back();
    target.expr = Expression(pg::As<::ResTarget>(node)->val);
    target.name = pg::Str(pg::As<::ResTarget>(node)->name);
    target.location = At(pg::As<::ResTarget>(node)->location);
  }
  return targets;
}

GroupingItem Translator::GroupingOf(const Node* node) {
  GroupingItem item;
  if (pg::TagOf(node) != T_GroupingSet) {
    item.expr = Expression(node);
    item.location = item.expr ? item.expr->location : -1;
    return item;
  }
  const ::GroupingSet& set = *pg::As<::GroupingSet>(node);
  item.location = At(set.location);
  switch (set.kind) {
    case GROUPING_SET_ROLLUP:
      item.grouping = GroupingKind::kRollup;
      break;
    case GROUPING_SET_CUBE:
      item.grouping = GroupingKind::kCube;
      break;
    case GROUPING_SET_SETS:
      item.grouping = GroupingKind::kSets;
      break;
    default:
      item.grouping = GroupingKind::kEmpty;
      break;
  }
  for (const Node* content : Nodes(set.content)) item.items.push_back(GroupingOf(content));
  return item;
}

LockingClause Translator::Locking(const ::LockingClause& node) {
  LockingClause locking;
  switch (node.strength) {
    case LCS_FORKEYSHARE:
      locking.strength = LockStrength::kKeyShare;
      break;
    case LCS_FORSHARE:
      locking.strength = LockStrength::kShare;
      break;
    case LCS_FORNOKEYUPDATE:
      locking.strength = LockStrength::kNoKeyUpdate;
      break;
    default:
      locking.strength = LockStrength::kUpdate;
      break;
  }
  if (node.waitPolicy == LockWaitSkip) {
    locking.wait = LockWait::kSkipLocked;
  } else if (node.waitPolicy == LockWaitError) {
    locking.wait = LockWait::kNoWait;
  }
  for (const Node* relation : Nodes(node.lockedRels)) {
    locking.tables.push_back(RelationOf(relation));
  }
  return locking;
}

std::unique_ptr<WithClause> Translator::With(const ::WithClause* node) {
  if (node == nullptr) return nullptr;
  auto with = std::make_unique<WithClause>();
  with->recursive = node->recursive;
  with->location = At(node->location);
  for (const Node* item : Nodes(node->ctes)) {
    if (pg::TagOf(item) != T_CommonTableExpr) continue;
    with->tables.push_back(CommonTableOf(*pg::As<::CommonTableExpr>(item)));
  }
  return with;
}

CommonTable Translator::CommonTableOf(const ::CommonTableExpr& node) {
  CommonTable table;
  table.name = pg::Str(node.ctename);
  table.columns = Names(node.aliascolnames);
  table.location = At(node.location);
  if (node.ctematerialized == CTEMaterializeAlways) {
    table.materialize = CteMaterialize::kAlways;
  } else if (node.ctematerialized == CTEMaterializeNever) {
    table.materialize = CteMaterialize::kNever;
  }
  table.query = TranslateStatement(node.ctequery);
  if (node.search_clause != nullptr) {
    table.search_columns = Names(node.search_clause->search_col_list);
    table.search_breadth_first = node.search_clause->search_breadth_first;
    table.search_column = pg::Str(node.search_clause->search_seq_column);
  }
  if (node.cycle_clause != nullptr) {
    const ::CTECycleClause& cycle = *node.cycle_clause;
    table.cycle_columns = Names(cycle.cycle_col_list);
    table.cycle_mark = pg::Str(cycle.cycle_mark_column);
    table.cycle_value = Expression(cycle.cycle_mark_value);
    table.cycle_default = Expression(cycle.cycle_mark_default);
    table.cycle_path = pg::Str(cycle.cycle_path_column);
  }
  return table;
}

std::vector<FromPtr> Translator::FromList(Nodes nodes) {
  std::vector<FromPtr> items;
  items.reserve(nodes.size());
  for (const Node* node : nodes) items.push_back(From(node));
  return items;
}

FromPtr Translator::From(const Node* node) {
  if (IsTooDeep()) return nullptr;
  switch (pg::TagOf(node)) {
    case T_RangeVar: {
      auto table = std::make_unique<FromTable>();
      table->relation = Relation(pg::As<::RangeVar>(node));
      table->alias = AliasOf(pg::As<::RangeVar>(node)->alias);
      table->location = table->relation.location;
      return table;
    }
    case T_RangeSubselect: {
      auto subquery = std::make_unique<FromSubquery>();
      subquery->lateral = pg::As<::RangeSubselect>(node)->lateral;
      subquery->query = TranslateStatement(pg::As<::RangeSubselect>(node)->subquery);
      subquery->alias = AliasOf(pg::As<::RangeSubselect>(node)->alias);
      return subquery;
    }
    case T_RangeFunction:
      return FromFunctionOf(*pg::As<::RangeFunction>(node));
    case T_JoinExpr:
      return JoinOf(*pg::As<::JoinExpr>(node));
    case T_RangeTableSample:
      return SampleOf(*pg::As<::RangeTableSample>(node));
    case T_RangeTableFunc:
      return XmlTableOf(*pg::As<::RangeTableFunc>(node));
    case T_JsonTable:
      return JsonTableOf(*pg::As<::JsonTable>(node));
    default:
      Unsupported("this form of table expression", -1);
      return nullptr;
  }
}

FromPtr Translator::SampleOf(const ::RangeTableSample& node) {
  FromPtr item = From(node.relation);
  auto* table = TryAs<FromTable>(item.get());
  if (table == nullptr) {
    Unsupported("TABLESAMPLE of anything but a table", node.location);
    return item;
  }
  table->sample = std::make_unique<TableSample>();
  table->sample->method = Names(node.method);
  table->sample->args = Expressions(node.args);
  table->sample->repeatable = Expression(node.repeatable);
  table->sample->location = At(node.location);
  return item;
}

std::vector<FunctionColumn> Translator::FunctionColumns(Nodes nodes) {
  std::vector<FunctionColumn> columns;
  for (const Node* node : nodes) {
    if (pg::TagOf(node) != T_ColumnDef) continue;
    const ::ColumnDef& source = *pg::As<::ColumnDef>(node);
    FunctionColumn& column = columns.emplace_back();
    column.name = pg::Str(source.colname);
    column.type = Type(source.typeName);
    if (source.collClause != nullptr) {
      column.collation = Names(source.collClause->collname);
    }
    column.location = At(source.location);
  }
  return columns;
}

FromPtr Translator::FromFunctionOf(const ::RangeFunction& node) {
  auto result = std::make_unique<FromFunction>();
  result->lateral = node.lateral;
  result->with_ordinality = node.ordinality;
  result->rows_from = node.is_rowsfrom;
  for (const Node* function : Nodes(node.functions)) {
    // Each is a pair: the call and its column definitions.
    const Nodes pair = pg::ItemsOf(function);
    FromFunctionItem& item = result->functions.emplace_back();
    if (!pair.empty()) item.call = Expression(pair[0]);
    if (pair.size() > 1) item.columns = FunctionColumns(pg::ItemsOf(pair[1]));
    if (result->location < 0 && item.call) result->location = item.call->location;
  }
  result->alias = AliasOf(node.alias);
  result->columns = FunctionColumns(node.coldeflist);
  return result;
}

FromPtr Translator::FromCall(ExprPtr call, const ::Alias* alias, bool is_lateral) {
  auto item = std::make_unique<FromFunction>();
  item->location = call->location;
  item->lateral = is_lateral;
  item->alias = AliasOf(alias);
  item->functions.emplace_back().call = std::move(call);
  return item;
}

FromPtr Translator::JoinOf(const ::JoinExpr& node) {
  auto join = std::make_unique<FromJoin>();
  switch (node.jointype) {
    case JOIN_LEFT:
      join->join = JoinKind::kLeft;
      break;
    case JOIN_RIGHT:
      join->join = JoinKind::kRight;
      break;
    case JOIN_FULL:
      join->join = JoinKind::kFull;
      break;
    default:
      break;
  }
  join->natural = node.isNatural;
  join->left = From(node.larg);
  join->right = From(node.rarg);
  join->using_columns = Names(node.usingClause);
  join->using_alias = AliasOf(node.join_using_alias);
  join->on = Expression(node.quals);
  join->alias = AliasOf(node.alias);
  return join;
}

}  // namespace helios::sql
