#include "query/sql/plan/read_columns.h"

#include "common/expr/expr.h"

namespace helios::sql::plan {

void AddColumnsOf(const expr::Expr& expression, std::vector<bool>* columns) {
  expr::Walk(expression, [columns](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn) {
      const uint32_t index = expr::As<expr::ColumnExpr>(part).index;
      if (index < columns->size()) (*columns)[index] = true;
    }
    return true;
  });
}

void AddColumnsOf(const IndexTarget& index, std::vector<bool>* columns) {
  for (const expr::ExprPtr& part : index.parts) AddColumnsOf(*part, columns);
  if (index.predicate != nullptr) AddColumnsOf(*index.predicate, columns);
}

std::vector<bool> ColumnsReadByWrites(const WriteTarget& target) {
  // Triggers get whole rows.
  std::vector<bool> columns(target.layout->columns.size(), !target.triggers.empty());
  const auto add = [&](const std::vector<uint32_t>& positions) {
    for (uint32_t position : positions) columns[position] = true;
  };
  add(target.layout->key_columns);
  add(target.layout->shard_columns);
  for (const CheckTarget& check : target.checks) AddColumnsOf(*check.expression, &columns);
  for (const IndexTarget& index : target.indexes) AddColumnsOf(index, &columns);
  for (const ReferenceTarget& reference : target.references) add(reference.columns);
  for (const ReferencedByTarget& reference : target.referenced_by) add(reference.key_columns);
  for (const auto& [column, expression] : target.generated) {
    // Read too, so that a value that comes out the same is not written again.
    columns[column] = true;
    AddColumnsOf(*expression, &columns);
  }
  return columns;
}

std::vector<uint32_t> UnreadColumns(const WriteTarget& target, const std::vector<bool>& read) {
  std::vector<uint32_t> unread;
  for (uint32_t position = 0; position < read.size(); ++position) {
    if (!read[position] && target.layout->columns[position].physical == PhysicalType::kVarlen) {
      unread.push_back(position);
    }
  }
  return unread;
}

}  // namespace helios::sql::plan
