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

using sql::dialect::db2::MakeSetSchema;
using sql::dialect::db2::OwnStatement;
using sql::dialect::db2::ReadOwnStatement;

struct CallQuery {
  std::string sql;
  std::vector<WireValue> parameters;  // Of the type text.
};
// The query in DB2's dialect that gives the rows of a call. 0A000: there is no such procedure.
// Requires: there is a value for each parameter.
Result<CallQuery> QueryOfCall(const OwnStatement& call, const std::vector<WireValue>& parameters);

}  // namespace helios::protocol::drda
