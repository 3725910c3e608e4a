#pragma once

#include <memory>

#include "common/expr/text_scores.h"
#include "query/exec/internal/operator.h"

namespace helios::exec {

// Weighs queries by what the statement's snapshot has, in all shards and partitions.
std::unique_ptr<expr::TermWeigher> MakeTermWeigher(QueryState& query);

}  // namespace helios::exec
