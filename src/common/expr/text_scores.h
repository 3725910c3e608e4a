// The planner turns `text <@> query` into a score by weights, which come from a BM25 index.
#pragma once

#include <string>
#include <string_view>

#include "common/expr/function.h"

namespace helios::expr {

// Implemented by exec.
class TermWeigher {
 public:
  virtual ~TermWeigher() = default;
  // A bm25query as an encoded textsearch::WeightedQuery, by the counts of this index.
  virtual Result<std::string> Weigh(std::string_view query, Oid index) = 0;
};

// Whether it is the function of `<@>` as a statement calls it, without an index.
bool IsUnplannedScore(const ScalarFunction& function);
// Whether it is to_bm25query with the name of an index.
bool IsNamedQuery(const ScalarFunction& function);

// (text or bm25query, the index as int8) gives bytea.
const ScalarFunction* TermWeightsFunction();
// (text or text[], those bytes) gives the negated score.
const ScalarFunction* TextScoreFunction();

}  // namespace helios::expr
