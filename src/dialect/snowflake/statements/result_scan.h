// What a statement may ask of the API in its text: LAST_QUERY_ID(), and the rows of
// TABLE(RESULT_SCAN(...)) and TABLE(INFER_SCHEMA(...)), which are called scans here.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "dialect/snowflake/statements/binds.h"
#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

// Puts a literal in place of each LAST_QUERY_ID().
Status SubstituteLastQueryIds(const Scope& scope, SubstitutedText* text);

// False: it has none. The arguments of a scan cannot be parameters.
bool MayHaveScans(std::string_view sql);
// As QueryRun's calls. Each scan is a temporary table while the statement runs.
Result<gateway::ResultPtr> ExecuteWithScans(const Scope& scope, const BoundStatement& statement);
Result<gateway::ResultPtr> DescribeWithScans(const Scope& scope, const BoundStatement& statement,
                                             std::vector<Oid>* parameter_types);

// DESCRIBE RESULT 'id'. The parser is behind the heading.
Result<Answer> RunDescribeResult(const Scope& scope, Parser& parser);

}  // namespace helios::protocol::snowflake
