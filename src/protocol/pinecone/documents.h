// The calls about documents, which only REST has. A document is a record whose vectors and metadata
// stand side by side in one JSON object.
//
// Errors and thread safety are those of calls.h.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/pinecone/calls.h"
#include "protocol/pinecone/text_query.h"

namespace helios::protocol::pinecone {

// Answers POST /namespaces/{space}/documents/{action} with JSON. 42704 for an unknown action.
Result<std::string> CallDocuments(const Target& target, const std::string& space,
                                  std::string_view action, std::string_view body);

// One order of the documents: by the embedding of `vector`, or else by `text`.
struct Ranking {
  Record vector;
  TextClause text;
  double weight = 1;
  uint32_t window = 0;  // How many of its best documents count.
};

struct DocumentSearch {
  std::vector<Ranking> rankings;
  // With it, the score is the sum of weight / (rank_constant + rank). Without, there is one
  // ranking.
  std::optional<uint32_t> rank_constant;
  uint32_t top_k = 0;
};
// Reads "score_by", "fusion" and "top_k" of any request.
Result<DocumentSearch> DecodeDocumentSearch(const JsonObject& request);
// Gives the ids and scores, the best one first.
Result<std::vector<Record>> RankDocuments(const Target& target, const std::string& space,
                                          std::string_view filter, DocumentSearch search);

}  // namespace helios::protocol::pinecone
