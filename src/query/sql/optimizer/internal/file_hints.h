#pragma once

#include <vector>

#include "query/sql/plan/file_scan_node.h"

namespace helios::sql::optimizer {

// Tells the scan of a file what the conditions compare its columns with. They are checked above it
// all the same.
void AddFileHints(const std::vector<expr::ExprPtr>& conjuncts, plan::FileScanNode* scan);

}  // namespace helios::sql::optimizer
