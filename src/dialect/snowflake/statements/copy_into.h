#pragma once

#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

// COPY INTO a table from a stage, all files or none. The parser is behind COPY. A file counts as
// loaded, and is purged, once the transaction has committed.
Result<Answer> RunCopyInto(const Scope& scope, Parser& parser);

}  // namespace helios::protocol::snowflake
