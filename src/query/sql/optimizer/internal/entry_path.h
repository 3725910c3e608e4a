#pragma once

#include <optional>
#include <vector>

#include "query/sql/optimizer/internal/access_path.h"

namespace helios::sql::optimizer {

// Lets the scan read the inverted index that its filter can use, where that costs less than
// `cost_max`; absent: less than reading the table. False: there is none. Requires: `conjuncts` are
// those of the filter, which stays as it is.
bool ChooseEntries(PassContext& context, Estimator& estimator, AccessPaths& paths,
                   const std::vector<expr::ExprPtr>& conjuncts, std::optional<double> cost_max,
                   plan::ScanNode* scan);

}  // namespace helios::sql::optimizer
