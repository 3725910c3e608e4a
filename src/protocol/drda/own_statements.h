// Statements that the protocol must know of, or answers itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "dialect/db2/parser/own_statements.h"
#include "protocol/drda/values.h"

namespace helios::protocol::drda {

using sql::dialect::db2::OwnStatement;
using sql::dialect::db2::QuoteText;
using sql::dialect::db2::ReadOwnStatement;

// The query in DB2's dialect that gives the rows of a call. 0A000: there is no such procedure.
// Requires: there is a value for each parameter.
Result<std::string> QueryOfCall(const OwnStatement& call, const std::vector<WireValue>& parameters);

}  // namespace helios::protocol::drda
