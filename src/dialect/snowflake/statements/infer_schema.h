#pragma once

#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

// The rows of INFER_SCHEMA, one for each column of some Parquet files. The parser reads the
// arguments, up to the closing parenthesis. Other formats are refused.
Result<gateway::ResultPtr> InferSchema(const Scope& scope, Parser& parser);

}  // namespace helios::protocol::snowflake
