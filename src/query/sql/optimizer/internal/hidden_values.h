#pragma once

#include "common/catalog/objects.h"
#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

// EXPLAIN shows estimates to everybody. So a function may be applied to the values that ANALYZE has
// kept of a column only if it is leakproof, or if whoever reads the table may see all its values:
// an answer about hidden ones would tell what they are.
bool MayApply(Oid function, const catalog::Table& table, int16_t column,
              const PassContext& context);
// The same for comparisons of the column's values with others of their type.
bool MayCompare(const catalog::Table& table, const catalog::Column& column,
                const PassContext& context);

}  // namespace helios::sql::optimizer
