#pragma once

#include "common/types/search/tsquery.h"

namespace helios {

// ts_rewrite: puts `substitute` wherever `target` stands in `query`. Operands of AND and OR match
// in any order, and among others. An empty substitute removes the target. 54001 for very deep
// queries.
Result<QueryNodes> RewriteQuery(const QueryNodes& query, const QueryNodes& target,
                                const QueryNodes& substitute);

}  // namespace helios
