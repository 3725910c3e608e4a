#pragma once

#include <string>
#include <string_view>

#include "protocol/pinecone/index.h"
#include "protocol/pinecone/parameters.h"

namespace helios::protocol::pinecone {

// A filter as a condition on the index's table; empty for a filter that is empty or {}. Values
// become parameters, so filters of one shape share a plan. The condition may be NULL for a row that
// fails. 22023 for a malformed filter, after which `parameters` is of no use.
//
// Requires: `filter` is empty, or a value within a text that JsonObject::Parse has taken.
// Thread safety: any thread.
Result<std::string> FilterCondition(const Index& index, std::string_view filter,
                                    Parameters* parameters);

}  // namespace helios::protocol::pinecone
