#pragma once

#include <string>

#include "common/base/status.h"

namespace helios::sql::dialect::databricks {

// As Databricks words errors, since tools look for the class in the text:
// `[TABLE_OR_VIEW_NOT_FOUND] relation "t" does not exist. SQLSTATE: 42P01`.
std::string DescribeError(const Status& error);

}  // namespace helios::sql::dialect::databricks
