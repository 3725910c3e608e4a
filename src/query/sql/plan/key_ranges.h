#pragma once

#include <vector>

#include "common/expr/evaluator.h"
#include "common/types/codec/key_codec.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/layout.h"

namespace helios::sql::plan {

// The ranges that the bounds name in a key of these columns, in order and without overlap. None
// where a bound is NULL; without bounds there is one range of all keys.
Result<std::vector<hidb::KeyRange>> EvaluateBounds(const std::vector<ScanNode::Bound>& bounds,
                                                   const std::vector<KeyColumn>& columns,
                                                   expr::EvalContext& context);

}  // namespace helios::sql::plan
