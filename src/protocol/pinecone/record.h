// A record of an index, and the checks of what clients send. Errors are 22023.
//
// Thread safety: as value types.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/pinecone/index.h"

namespace helios::protocol::pinecone {

// Of an id and of a namespace's name.
inline constexpr size_t kIdBytesMax = 512;

// A dense vector has no indices.
struct Embedding {
  std::vector<float> values;
  std::vector<uint32_t> indices;

  bool empty() const { return values.empty() && indices.empty(); }
};

struct Record {
  std::string id;
  std::map<std::string, Embedding, std::less<>> embeddings;  // By field. None is empty.
  std::string metadata;                                      // A JSON object; empty: there is none.
  float score = 0;                                           // Of a search.

  // Leaves out one that is empty.
  void Put(std::string_view field, Embedding embedding);
  // Null: there is none.
  const Embedding* Find(std::string_view field) const;
};

Status CheckId(std::string_view id);
// The name as the table has it: "__default__" is the empty one.
Result<std::string> StoredNamespace(std::string_view name);

// The field that takes this embedding, which is sorted by its indices then.
Result<const Field*> CheckEmbedding(const Index& index, std::string_view field,
                                    Embedding* embedding);
// A string, number or boolean as jsonb. Numbers other than plain integers become 64-bit floats.
// Requires: a value within a text that JsonObject::Parse has taken.
Result<std::string> CanonicalScalar(std::string_view value, std::string_view field);
// Flat metadata as jsonb. Requires: empty, or a value as above.
Result<std::string> CanonicalMetadata(std::string_view json);

}  // namespace helios::protocol::pinecone
