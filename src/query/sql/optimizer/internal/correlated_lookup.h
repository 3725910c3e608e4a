// Correlated sub-selects that should run for each outer row: there are few such rows, and an index
// leads from each to the rows of the sub-select. As a join, the sub-select would read its whole
// table.
#pragma once

#include <vector>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class CorrelatedLookup {
 public:
  CorrelatedLookup(PassContext& context, Estimator& estimator)
      : context_(context), estimator_(estimator) {}

  // Whether `body` should run for each row of `input`, whose columns it uses.
  bool IsBetter(plan::Node& input, const plan::Node& body);
  bool IsBetter(double outer_rows, const plan::Node& body);
  // Whether an index, or the primary key, begins with the column.
  bool LeadsIndex(const expr::Expr& column) const;

 private:
  using Conjuncts = std::vector<expr::ExprPtr>;

  // Whether the node gives one row at most. `conjuncts`: conditions above it.
  static bool GivesOneRow(const plan::Node& node, Conjuncts conjuncts);
  static bool FindsOneRow(const plan::ScanNode& scan, const Conjuncts& conjuncts);

  PassContext& context_;
  Estimator& estimator_;
};

}  // namespace helios::sql::optimizer
