#include "query/sql/optimizer/internal/estimate.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "common/catalog/inheritance.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/column_facts.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/joint_facts.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/plan/file_scan_node.h"
#include "query/sql/stored/partition_targets.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::JoinType;
using plan::NodeKind;
using plan::NodePtr;

const expr::Expr& Plain(const expr::Expr& expr) {
  const expr::Expr* plain = &expr;
  while (plain->kind == ExprKind::kCast && !plain->children.empty())
    plain = plain->children[0].get();
  return *plain;
}
double RowsOfFunction(const plan::TableFunctionNode::Call& call) {
  if (call.function == nullptr) return 1;
  if (call.function->name == "unnest" && call.arguments.size() == 1)
    return ElementCount(*call.arguments[0]);
  if (call.function->name != "generate_series" || call.arguments.size() != 2) return kFunctionRows;
  const std::optional<int64_t> first = IntegerOf(*call.arguments[0]);
  const std::optional<int64_t> last = IntegerOf(*call.arguments[1]);
  return first && last ? static_cast<double>(*last) - static_cast<double>(*first) + 1
                       : kFunctionRows;
}

}  // namespace

double Estimator::TableRows(const plan::ScanNode& scan) {
  if (scan.layout->space != 0) return SpaceRows(scan.layout->space);
  const catalog::Table* table = context_.planner.snapshot->FindTable(scan.table);
  if (table != nullptr && table->table_kind == catalog::TableKind::kForeign) {
    return table->analyzed_rows == 0 ? kTableRows : static_cast<double>(table->analyzed_rows);
  }
  const bool is_plain = table != nullptr && table->table_kind == catalog::TableKind::kTable;
  if (!is_plain && (table == nullptr || table->table_kind != catalog::TableKind::kPartitioned)) {
    return SpaceRows(scan.layout->space);
  }
  const auto [known, is_new] = partitioned_rows_.emplace(table->oid, 0);
  if (is_new) {
    const catalog::Snapshot& snapshot = *context_.planner.snapshot;
    for (const catalog::Table* leaf :
         is_plain ? catalog::InheritanceTree(snapshot, *table) : LeavesOf(*table, snapshot)) {
      known->second += SpaceRows(leaf->storage_id);
    }
    known->second = std::max(known->second, 1.0);
  }
  return known->second;
}

double Estimator::SpaceRows(hidb::SpaceId space) {
  const auto found = space_rows_.find(space);
  if (found != space_rows_.end()) return found->second;
  double rows = kTableRows;
  if (context_.planner.row_count) rows = static_cast<double>(context_.planner.row_count(space));
  rows = std::max(rows, 1.0);
  space_rows_[space] = rows;
  return rows;
}

double Estimator::SystemRows(const catalog::SystemTable& table) const {
  if (!table.grows) return kSystemTableRows;
  const auto objects = static_cast<double>(context_.planner.snapshot->objects().size());
  return kSystemTableRows + objects * (table.name == "pg_attribute" ? kColumnsOfObject : 1);
}

double Estimator::DistinctCount(uint32_t id, double rows) {
  return DistinctOf(context_.columns[id], rows);
}

double Estimator::DistinctOfPosition(const plan::ScanNode& scan, uint32_t position) {
  plan::ColumnRecord column;
  column.type = scan.layout->columns[position].type;
  column.table = scan.table;
  column.column_number = static_cast<int16_t>(scan.layout->columns[position].id);
  return DistinctOf(column, TableRows(scan));
}

double Estimator::DistinctOf(const plan::ColumnRecord& column, double rows) {
  const catalog::Table* table =
      column.table == kInvalidOid ? nullptr : context_.planner.snapshot->FindTable(column.table);
  if (const catalog::SystemTable* system =
          context_.planner.snapshot->FindSystemTable(column.table)) {
    const size_t position = static_cast<size_t>(column.column_number) - 1;
    if (!system->grows || position >= system->columns.size() ||
        system->columns[position].name == "oid") {
      return std::min(rows, SystemRows(*system));
    }
    // Kinds and schemas are few; names and keys are as many as there are objects.
    return std::min(
        rows, system->IsKey(position) ? SystemRows(*system) * kDistinctNamesPart : kDistinctKinds);
  }
  if (table == nullptr)
    return std::min(rows, std::max(kDistinctComputedMin, rows * kDistinctComputedPart));
  const auto unique_on = [&](const std::vector<int16_t>& key) {
    return key.size() == 1 && key[0] == column.column_number;
  };
  double table_rows = rows;
  if (context_.planner.row_count && table->storage_id != 0) {
    table_rows = SpaceRows(table->storage_id);
  }
  const catalog::Column* analyzed = table->FindColumn(column.column_number);
  if (analyzed != nullptr && analyzed->statistics != nullptr &&
      context_.planner.format != nullptr) {
    return std::min(table_rows,
                    ColumnFacts(*analyzed, *context_.planner.format).DistinctCount(table_rows));
  }
  if (unique_on(table->primary_key)) return table_rows;
  for (Oid oid : table->indexes) {
    const catalog::Index* index = context_.planner.snapshot->FindIndex(oid);
    if (index != nullptr && index->unique && index->keys.size() == 1 &&
        index->keys[0].column == column.column_number) {
      return table_rows;
    }
  }
  // A foreign key has at most as many values as its parent has rows.
  for (const catalog::Constraint& constraint : table->constraints) {
    if (constraint.kind != catalog::ConstraintKind::kForeignKey || !unique_on(constraint.columns)) {
      continue;
    }
    const catalog::Table* parent =
        context_.planner.snapshot->FindTable(constraint.referenced_table);
    if (parent == nullptr || parent->storage_id == 0 || !context_.planner.row_count) continue;
    return std::clamp(SpaceRows(parent->storage_id), 1.0, table_rows);
  }
  if (column.type.oid == type_oid::kBool) return 2;
  if (column.type.oid == type_oid::kChar || column.type.typmod == 5) {
    return std::min(table_rows, kDistinctLetters);
  }
  // The first part of a longer key repeats; other columns are guessed by size.
  for (size_t i = 0; i < table->primary_key.size(); ++i) {
    if (table->primary_key[i] == column.column_number) {
      return std::max(1.0,
                      i == 0 ? table_rows * kFirstKeyPart : std::pow(table_rows, kRepeatingPower));
    }
  }
  if (IsStringType(column.type.oid)) return std::min(table_rows, kDistinctValues);
  if (column.type.oid == type_oid::kDate) return std::min(table_rows, kDistinctDates);
  return std::max(std::min(table_rows, kDistinctValues), std::pow(table_rows, kRepeatingPower));
}

double Estimator::DistinctTogether(Oid table, std::span<const int16_t> columns, double rows) {
  const auto product_of = [&](std::span<const int16_t> numbers) {
    double product = 1;
    for (const int16_t number : numbers) {
      plan::ColumnRecord column;
      column.table = table;
      column.column_number = number;
      if (const catalog::Table* found = context_.planner.snapshot->FindTable(table)) {
        if (const catalog::Column* known = found->FindColumn(number)) column.type = known->type;
      }
      product *= DistinctOf(column, rows);
    }
    return product;
  };
  const catalog::Table* const found = context_.planner.snapshot->FindTable(table);
  if (found == nullptr || columns.size() < 2) return std::min(rows, product_of(columns));
  std::vector<int16_t> rest(columns.begin(), columns.end());
  const double table_rows = found->storage_id != 0 ? SpaceRows(found->storage_id) : rows;
  const double known = TakeDistinct(*context_.planner.snapshot, table, table_rows, &rest);
  double product = known * product_of(rest);
  // Together, the columns of a foreign key have at most as many values as its parent has rows.
  for (const catalog::Constraint& constraint : found->constraints) {
    const auto is_asked = [&](int16_t number) {
      return std::ranges::find(rest, number) != rest.end();
    };
    if (constraint.kind != catalog::ConstraintKind::kForeignKey || constraint.columns.size() < 2 ||
        !std::ranges::all_of(constraint.columns, is_asked)) {
      continue;
    }
    const catalog::Table* const parent =
        context_.planner.snapshot->FindTable(constraint.referenced_table);
    if (parent == nullptr || parent->storage_id == 0 || !context_.planner.row_count) continue;
    const double parent_rows = std::max(1.0, SpaceRows(parent->storage_id));
    const double alone = product_of(constraint.columns);
    if (parent_rows < alone) product *= parent_rows / alone;
  }
  return std::min(rows, product);
}

double Estimator::GroupCount(const std::vector<ExprPtr>& groups, double rows) {
  std::map<Oid, std::vector<int16_t>> by_table;
  double count = 1;
  for (const ExprPtr& group : groups) {
    const expr::Expr& plain = Plain(*group);
    if (plain.kind == ExprKind::kColumn) {
      const plan::ColumnRecord& column = context_.columns[As<expr::ColumnExpr>(plain).index];
      if (column.table != kInvalidOid) {
        std::vector<int16_t>& columns = by_table[column.table];
        // Of a table that is read twice, the same column may stand here twice.
        if (std::ranges::find(columns, column.column_number) == columns.end()) {
          columns.push_back(column.column_number);
          continue;
        }
      }
    }
    count *= DistinctCount(*group, rows);
  }
  for (const auto& [table, columns] : by_table) {
    const catalog::Table* const found = context_.planner.snapshot->FindTable(table);
    const bool is_counted =
        found != nullptr && found->storage_id != 0 && context_.planner.row_count;
    const double rows_max = is_counted ? std::min(rows, SpaceRows(found->storage_id)) : rows;
    count *= DistinctTogether(table, columns, rows_max);
  }
  return std::min(count, rows);
}

double Estimator::DistinctCount(const expr::Expr& expr, double rows) {
  const expr::Expr& plain = Plain(expr);
  if (plain.kind == ExprKind::kColumn) {
    return std::min(rows, DistinctCount(As<expr::ColumnExpr>(plain).index, rows));
  }
  if (plain.kind == ExprKind::kConstant) return 1;
  const std::optional<ColumnFacts> facts = FactsOfComputed(expr);
  return std::min(rows, facts.has_value() ? facts->DistinctCount(rows) : kDistinctValues);
}

bool Estimator::IsComputed(const expr::Expr& expr) const {
  const expr::Expr& plain = Plain(expr);
  return plain.kind != ExprKind::kConstant &&
         (plain.kind != ExprKind::kColumn ||
          context_.columns[As<expr::ColumnExpr>(plain).index].table == kInvalidOid);
}

void Estimator::VisitJoin(plan::Node& node, JoinType type, const expr::Expr* condition) {
  const double left = Visit(*node.children[0]);
  const double right = Visit(*node.children[1]);
  std::vector<const expr::Expr*> conjuncts;
  if (condition != nullptr && condition->kind == ExprKind::kAnd) {
    for (const ExprPtr& child : condition->children) conjuncts.push_back(child.get());
  } else if (condition != nullptr) {
    conjuncts.push_back(condition);
  }
  const bool has_key =
      std::ranges::any_of(conjuncts, [](const expr::Expr* one) { return IsEquality(*one); });
  double rows = left * right * JoinSelectivity(conjuncts, left, right);
  switch (type) {
    case JoinType::kLeft:
      rows = std::max(rows, left);
      break;
    case JoinType::kRight:
      rows = std::max(rows, right);
      break;
    case JoinType::kFull:
      rows = std::max({rows, left, right});
      break;
    case JoinType::kSemi:
      rows = std::min(left, std::max(rows, 1.0));
      break;
    case JoinType::kAnti:
      rows = std::max(1.0, left - std::min(rows, left * kMatchedPartMax));
      break;
    case JoinType::kRightSemi:
      rows = std::min(right, std::max(rows, 1.0));
      break;
    case JoinType::kRightAnti:
      rows = std::max(1.0, right - std::min(rows, right * kMatchedPartMax));
      break;
    case JoinType::kMark:
    case JoinType::kSingle:
      rows = left;
      break;
    case JoinType::kInner:
      break;
  }
  node.estimated_rows = std::max(rows, 1.0);
  node.estimated_cost = node.children[0]->estimated_cost + node.children[1]->estimated_cost +
                        (has_key ? left + right * 2 : left * right) * kShownRowCost +
                        node.estimated_rows * kShownRowCost;
}

double Estimator::Visit(plan::Node& node) {  // NOLINT(readability-function-size): a list.
  if (node.kind == NodeKind::kJoin) {
    auto& join = static_cast<plan::JoinNode&>(node);
    VisitJoin(node, join.join_type, join.condition.get());
    return node.estimated_rows;
  }
  if (node.kind == NodeKind::kApply) {
    auto& apply = static_cast<plan::ApplyNode&>(node);
    VisitJoin(node, apply.join_type, apply.condition.get());
    return node.estimated_rows;
  }
  double input = 1;
  double cost = 0;
  if (node.kind == NodeKind::kWithCte) {
    // Before what reads them.
    const auto& with = static_cast<plan::WithCteNode&>(node);
    for (size_t i = 0; i < with.cte_indexes.size(); ++i) {
      cte_rows_[with.cte_indexes[i]] = Visit(*with.children[i + 1]);
    }
  }
  for (NodePtr& child : node.children) {
    if (node.kind != NodeKind::kWithCte || child == node.children[0]) input = Visit(*child);
    cost += child->estimated_cost;
  }
  if (!node.children.empty()) input = node.children[0]->estimated_rows;
  double rows = input;
  switch (node.kind) {
    case NodeKind::kScan: {
      auto& scan = static_cast<plan::ScanNode&>(node);
      const double all = TableRows(scan);
      rows = all * scan.bound_selectivity;
      cost = rows * kShownReadCost;
      // The filter says again what is looked for in an inverted index.
      if (scan.entries != nullptr) rows = all;
      if (scan.filter != nullptr) rows *= Selectivity(*scan.filter);
      NoteSource(scan, rows, all);
      break;
    }
    case NodeKind::kSystemScan:
      if (const plan::FileScanNode* const scan = plan::AsFileScan(node)) {
        rows = scan->file->row_count();
        cost = rows * kShownReadCost;
      } else {
        rows = SystemRows(*static_cast<plan::SystemScanNode&>(node).table);
      }
      break;
    case NodeKind::kTableFunction:
      for (const auto& call : static_cast<plan::TableFunctionNode&>(node).calls) {
        rows = std::max(rows, RowsOfFunction(call));
      }
      break;
    case NodeKind::kValues:
      rows = static_cast<double>(static_cast<plan::ValuesNode&>(node).rows.size());
      break;
    case NodeKind::kFilter:
      rows = input * Selectivity(*static_cast<plan::FilterNode&>(node).predicate);
      if (node.children[0]->kind == NodeKind::kScan) {
        const auto& scan = static_cast<const plan::ScanNode&>(*node.children[0]);
        NoteSource(scan, rows, TableRows(scan));
      }
      break;
    case NodeKind::kProjectSet:
      rows = input * kRowsOfSet;
      break;
    case NodeKind::kAggregate: {
      auto& aggregate = static_cast<plan::AggregateNode&>(node);
      if (aggregate.groups.empty()) {
        rows = 1;
        break;
      }
      rows = GroupCount(aggregate.groups, input);
      cost += input * kShownReadCost;
      break;
    }
    case NodeKind::kSort:
      cost += input * std::log2(std::max(input, 2.0)) * kShownRowCost;
      break;
    case NodeKind::kLimit: {
      const auto& limit = static_cast<plan::LimitNode&>(node);
      if (limit.limit != nullptr && limit.limit->kind == ExprKind::kConstant) {
        const Value& value = As<expr::ConstantExpr>(*limit.limit).value;
        if (!value.is_null()) rows = std::min(rows, static_cast<double>(value.As<int64_t>()));
      } else if (limit.limit != nullptr) {
        rows = std::min(rows, kUnknownLimitRows);
      }
      break;
    }
    case NodeKind::kFallback:
      cost = node.children[0]->estimated_cost;
      break;
    case NodeKind::kDistinctOn:
      rows = std::max(1.0, input * kDistinctOnPart);
      break;
    case NodeKind::kSetOperation: {
      double sum = 0;
      for (NodePtr& child : node.children) sum += child->estimated_rows;
      const auto operation = static_cast<plan::SetOperationNode&>(node).operation;
      rows = operation == plan::SetOperationNode::Operation::kUnionAll ||
                     operation == plan::SetOperationNode::Operation::kUnion
                 ? sum
                 : input;
      break;
    }
    case NodeKind::kCteScan: {
      const auto known = cte_rows_.find(static_cast<plan::CteScanNode&>(node).cte);
      rows = known == cte_rows_.end() ? kCteRows : known->second;
      break;
    }
    case NodeKind::kWorkTable:
      rows = kWorkTableRows;
      break;
    case NodeKind::kRecursiveUnion:
      rows = input * kRecursionRounds;
      break;
    default:
      break;
  }
  node.estimated_rows = std::max(rows, 1.0);
  node.estimated_cost = cost + node.estimated_rows * kShownRowCost;
  return node.estimated_rows;
}

}  // namespace helios::sql::optimizer
