#pragma once

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Runs the node on all threads, and gives its rows in the order that one thread would. The threads
// work only within Next, so the caller may write between its calls. The caller may keep the chunks.
// Null: the node cannot be shared, or reads too few rows.
Result<OperatorPtr> MakeReadAhead(QueryState& query, const plan::Node& node);
bool IsReadAhead(const Operator& input);

}  // namespace helios::exec
