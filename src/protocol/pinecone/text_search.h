#pragma once

#include <string>
#include <vector>

#include "protocol/pinecone/calls.h"
#include "protocol/pinecone/text_query.h"

namespace helios::protocol::pinecone {

// The ids and BM25 scores of the best `top_k` records that match the query and pass the filter,
// the best one first. Errors and thread safety are those of calls.h.
Result<std::vector<Record>> SearchText(const Target& target, const std::string& space,
                                       std::string_view filter, const TextClause& query,
                                       uint32_t top_k);

// Keeps the best `top_k` records, the best one first. Of equal ones the lower id wins.
void KeepBest(uint32_t top_k, std::vector<Record>* records);

}  // namespace helios::protocol::pinecone
