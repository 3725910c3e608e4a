// Runs what a request asks for: divides the text, binds it, and gives each statement to the dialect
// or to one of the API's own.
#pragma once

#include <string>

#include "dialect/snowflake/statements/binds.h"
#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

struct QueryRequest {
  std::string sql;
  Binds binds;
  std::string parameters;  // JSON: those that hold for this query alone.
  bool is_async = false;
  bool describes_only = false;
};
// 22P02 or 22023 when the body is none.
Result<QueryRequest> DecodeQueryRequest(std::string_view body);

// Of SELECT SYSTEM$CANCEL_QUERY('id'), the id. The caller cancels that query before this one waits
// behind it. Empty: it is another statement.
std::string QueryToCancel(const QueryRequest& request);

// Adds an answer for each statement that has run.
Status RunRequest(const Scope& scope, const QueryRequest& request, Answers* answers);

}  // namespace helios::protocol::snowflake
