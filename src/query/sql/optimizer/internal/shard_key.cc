#include "query/sql/optimizer/internal/shard_key.h"

#include <utility>
#include <vector>

#include "common/expr/any_thread.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/layout.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::Expr;
using expr::ExprKind;
using expr::ExprPtr;

bool IsConstant(const Expr& expression) {
  bool has_columns = false;
  expr::Walk(expression, [&has_columns](const Expr& node) {
    has_columns |= node.kind == ExprKind::kColumn;
    return !has_columns;
  });
  return !has_columns && expr::IsForAnyThread(expression);
}

// Whether an equal value of the other type has the same slot.
bool HaveSameSlots(Oid a, Oid b) {
  const auto is_text = [](Oid type) {
    return type == type_oid::kText || type == type_oid::kVarchar;
  };
  return a == b || (IsIntegerType(a) && IsIntegerType(b)) || (is_text(a) && is_text(b));
}

// The position in the scan's output of the column that the expression is. None: it is none.
const expr::ColumnExpr* ColumnIn(const Expr& expression) {
  const Expr* inner = &expression;
  // Strings have several names for one type.
  while (inner->kind == ExprKind::kCast &&
         As<expr::CastExpr>(*inner).method == expr::CastExpr::Method::kBinary &&
         HaveSameSlots(inner->type.oid, inner->children[0]->type.oid)) {
    inner = inner->children[0].get();
  }
  return inner->kind == ExprKind::kColumn ? &As<expr::ColumnExpr>(*inner) : nullptr;
}

// What the conjunct holds the column equal to; null: nothing.
const Expr* EqualTo(const Expr& conjunct, const plan::ScanNode& scan, uint32_t column) {
  if (conjunct.kind != ExprKind::kFunction || conjunct.children.size() != 2 ||
      As<expr::FunctionExpr>(conjunct).operator_name != "=") {
    return nullptr;
  }
  for (const size_t side : {0, 1}) {
    const expr::ColumnExpr* const found = ColumnIn(*conjunct.children[side]);
    const Expr& other = *conjunct.children[1 - side];
    if (found != nullptr && found->index < scan.columns.size() &&
        scan.columns[found->index] == column && IsConstant(other)) {
      return &other;
    }
  }
  return nullptr;
}

// The same for what bounds the scan.
const Expr* BoundTo(const plan::ScanNode& scan, uint32_t column) {
  if (scan.bounds.size() != 1) return nullptr;
  const std::vector<ExprPtr>& equal = scan.bounds[0].equal;
  for (size_t part = 0; part < equal.size(); ++part) {
    const bool is_column = scan.index != nullptr
                               ? scan.index->parts[part].column == static_cast<int32_t>(column)
                               : scan.layout->key_columns[part] == column;
    if (is_column) return equal[part].get();
  }
  return nullptr;
}

const Expr* FindValue(const plan::ScanNode& scan, uint32_t column) {
  const Oid type = scan.layout->columns[column].type.oid;
  const Expr* value = BoundTo(scan, column);
  if (value == nullptr && scan.filter != nullptr) {
    if (scan.filter->kind != ExprKind::kAnd) {
      value = EqualTo(*scan.filter, scan, column);
    } else {
      for (const ExprPtr& conjunct : scan.filter->children) {
        if (value == nullptr) value = EqualTo(*conjunct, scan, column);
      }
    }
  }
  return value != nullptr && HaveSameSlots(value->type.oid, type) ? value : nullptr;
}

}  // namespace

void FindShardKeys(plan::Node& node) {
  for (const plan::NodePtr& child : node.children) FindShardKeys(*child);
  if (node.kind != plan::NodeKind::kScan) return;
  auto& scan = static_cast<plan::ScanNode&>(node);
  if (scan.layout->shards == nullptr) return;
  std::vector<ExprPtr> key;
  for (const uint32_t column : scan.layout->shard_columns) {
    const Expr* const value = FindValue(scan, column);
    if (value == nullptr) return;
    key.push_back(value->Clone());
  }
  scan.shard_key = std::move(key);
}

}  // namespace helios::sql::optimizer
