// Results as the Statement Execution API gives them. A chunk is a page of the stored result, but
// an inline result is one chunk.
#pragma once

#include <string>

#include "protocol/databricks/internal/warehouse.h"

namespace helios::protocol::databricks {

// The JSON object of the manifest. Requires, as all here: the query has succeeded.
std::string DescribeResult(const gateway::Query& query);
// The JSON object of a chunk: its rows, or a link to them at `origin`. Of an empty result, chunk 0
// is empty. 22023 when there is no such chunk; 54000 when an inline result is too large.
Result<std::string> DescribeChunk(const gateway::Query& query, size_t index,
                                  std::string_view origin);
// What the link gives.
Result<std::string> EncodeChunk(const gateway::Query& query, size_t index);

}  // namespace helios::protocol::databricks
