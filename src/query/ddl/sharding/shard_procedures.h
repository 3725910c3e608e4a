#pragma once

#include <span>
#include <string_view>

#include "common/base/status.h"
#include "common/types/value.h"

namespace helios::compute {

class SessionParts;

// Runs one of the built-in procedures that move shards (docs/develop/sql.md). 25001 inside of a
// transaction block. Requires: the arguments are those that the registry of functions lists for the
// name.
Status CallShardProcedure(SessionParts& session, std::string_view name,
                          std::span<const Value> arguments);

}  // namespace helios::compute
