// Finds the parts of expressions that read one field of a jsonb column, such as `doc->'a'->>'b'`.
// Column segments store frequent fields as columns (ADR 108).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/expr/expr_base.h"

namespace helios::expr {

struct FieldRead {
  uint32_t column = 0;            // As ColumnExpr::index.
  std::vector<std::string> path;  // Keys of objects.
  bool is_text = false;           // As `->>` gives it. Else as jsonb.
  // Shared by the copies of this: a cast of that as column 0, or null; and all of the expression.
  std::shared_ptr<const Expr> cast = nullptr;
  std::shared_ptr<const Expr> whole = nullptr;
};

// Casts may fail. So they count as part of a read only where each row gets to them.
enum class EachRow : bool { kNo, kYes };

// Calls `replace` for each read, and puts its result there unless that is null. `each_row`: whether
// the expression is evaluated for all rows for which the replacements are.
void ReplaceFieldReads(ExprPtr& expression, EachRow each_row,
                       const std::function<ExprPtr(FieldRead)>& replace);
// Adds the reads to the list, each once. Read i becomes the column `first_column + i`.
void ListFieldReads(ExprPtr& expression, EachRow each_row, uint32_t first_column,
                    std::vector<FieldRead>* reads);
bool UsesJsonbColumn(const Expr& expression);

}  // namespace helios::expr
