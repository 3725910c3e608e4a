// What all readers of a WITH query ask of its rows, the query need not give to any of them.
//
// `WITH y AS (...) SELECT ... FROM y a, y b WHERE a.year = 2001 AND b.year = 2002` reads years 2001
// and 2002 alone. For each column that every reader filters, the query gets the OR of these
// filters.
#pragma once

#include <map>
#include <unordered_map>
#include <vector>

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class CteFilters {
 public:
  explicit CteFilters(PassContext& context) : context_(context) {}

  // Notes a reader and the conjuncts that its rows have to pass.
  void AddReader(const plan::CteScanNode& scan, const std::vector<expr::ExprPtr>& conjuncts);
  // Conditions over the output of query `index` of the WITH. Requires: all its readers are noted.
  std::vector<expr::ExprPtr> FiltersOf(const plan::WithCteNode& with, size_t index);

 private:
  // By position of a column.
  using Filters = std::map<size_t, std::vector<expr::ExprPtr>>;

  PassContext& context_;
  std::unordered_map<uint32_t, std::vector<Filters>> readers_;  // By WITH query.
};

}  // namespace helios::sql::optimizer
