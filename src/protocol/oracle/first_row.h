#pragma once

#include <vector>

#include "common/base/status.h"
#include "dialect/oracle/conversation.h"
#include "protocol/oracle/columns.h"

namespace helios::protocol::oracle {

// Describes a query that has just been executed. The engine has one type for both kinds of
// intervals, so a value with months in the first row makes its column one of years and months.
// `rows` then becomes a cursor that still has that row.
Result<std::vector<WireColumn>> DescribeByFirstRow(helios::oracle::CursorPtr* rows);

}  // namespace helios::protocol::oracle
