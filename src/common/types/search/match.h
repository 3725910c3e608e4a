#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "common/types/search/tsquery.h"
#include "common/types/search/tsvector.h"

namespace helios {

enum class Presence : uint8_t {
  kNo,
  kYes,
  kMaybe,  // The word is there, but nobody knows where.
};

// Whether the document has the word of a query's node. With `places`, appends where it stands,
// ascending, each place once.
using FindQueryWord = std::function<Presence(const QueryNode& word, std::vector<uint32_t>* places)>;

// The operator @@. Phrases match by places, also those with operators inside.
bool MatchesQuery(const QueryNodes& query, const FindQueryWord& find);
bool MatchesQuery(std::string_view tsvector, const QueryNodes& query);

// The lexemes that the word stands for: [first, last).
struct LexemeRange {
  uint32_t first;
  uint32_t last;
};
LexemeRange FindLexemes(const TsvectorReader& document, const QueryNode& word);

// How well a document matches: by how often the words are there (ts_rank), or by how close to each
// other (ts_rank_cd). `weights` are those of D, C, B and A, from 0 to 1; `normalization` is
// PostgreSQL's set of bits.
inline constexpr float kDefaultRankWeights[] = {0.1f, 0.2f, 0.4f, 1.0f};
float RankByWords(const float* weights, std::string_view tsvector, const QueryNodes& query,
                  int32_t normalization);
float RankByCovers(const float* weights, std::string_view tsvector, const QueryNodes& query,
                   int32_t normalization);

}  // namespace helios
