#pragma once

#include "common/expr/evaluator.h"
#include "query/sql/plan/entry_search.h"
#include "storage_api/inverted_index.h"

namespace helios::exec {

// What is looked for, with the present values of the arguments.
Result<hidb::EntryQuery> EvaluateSearch(const sql::plan::EntrySearch& search,
                                        const hidb::IndexLayout& index, expr::EvalContext& context);

}  // namespace helios::exec
