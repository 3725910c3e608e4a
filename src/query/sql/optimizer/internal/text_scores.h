#pragma once

#include "query/sql/optimizer/internal/access_path.h"

namespace helios::sql::optimizer {

// Finds the BM25 index for each `text <@> query`, and lists it in the plan. Before all other
// passes.
Status PlanTextScores(PassContext& context, AccessPaths& paths);

// The index that the expression scores by; kInvalidOid: it is no BM25 score.
Oid IndexOfScore(const expr::Expr& key);

// Without casts such as that of varchar to text, which change no word.
const expr::Expr& WithoutTextCasts(const expr::Expr& text);

}  // namespace helios::sql::optimizer
