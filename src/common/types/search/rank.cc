// How well a document matches a query, in PostgreSQL's figures: applications sort by them and
// compare them with limits. So each step rounds as there, to float or double.
#include <algorithm>
#include <cmath>
#include <limits>

#include "common/types/search/match.h"

namespace helios {
namespace {

using Kind = QueryNode::Kind;

enum Normalization : int32_t {
  kByLogOfLength = 1,
  kByLength = 2,
  kByDistance = 4,  // Of covers from each other.
  kByWords = 8,
  kByLogOfWords = 16,
  kToBelowOne = 32,
};

// Where a lexeme without positions stands.
constexpr LexemePosition kSomewhere{LexemePosition::kPlaceMax, 0};

std::vector<LexemePosition> PositionsOf(const TsvectorReader& document, uint32_t index) {
  std::vector<LexemePosition> positions = document.At(index).positions;
  if (positions.empty()) positions.push_back(kSomewhere);
  return positions;
}

uint32_t LengthOf(const TsvectorReader& document) {
  uint32_t length = 0;
  for (uint32_t i = 0; i < document.size(); ++i) {
    length += std::max<uint32_t>(document.position_count(i), 1);
  }
  return length;
}

// The words of the query, each once, ascending. Of one that stands there with and without :*, the
// last counts.
std::vector<const QueryNode*> WordsOf(const QueryNodes& query) {
  std::vector<const QueryNode*> words;
  for (auto node = query.rbegin(); node != query.rend(); ++node) {
    if (node->kind == Kind::kWord) words.push_back(&*node);
  }
  std::ranges::stable_sort(words, {}, &QueryNode::word);
  const auto repeated = std::ranges::unique(words, {}, &QueryNode::word);
  words.erase(repeated.begin(), repeated.end());
  return words;
}

float Closeness(uint32_t distance) {
  constexpr uint32_t kDistanceMax = 100;
  if (distance > kDistanceMax) return 1e-30f;
  return static_cast<float>(
      1.0 / (1.005 + 0.05 * std::exp(static_cast<double>(static_cast<float>(distance)) / 1.5 - 2)));
}

float RankAnyWord(const float* weights, const TsvectorReader& document, const QueryNodes& query) {
  const std::vector<const QueryNode*> words = WordsOf(query);
  float rank = 0;
  for (const QueryNode* word : words) {
    const LexemeRange range = FindLexemes(document, *word);
    for (uint32_t i = range.first; i < range.last; ++i) {
      float sum = 0;
      float highest = -1;
      int highest_at = 0;
      int at = 0;
      for (const LexemePosition position : PositionsOf(document, i)) {
        const float weight = weights[position.weight()];
        ++at;
        sum = sum + weight / static_cast<float>(at * at);
        if (weight > highest) {
          highest = weight;
          highest_at = at;
        }
      }
      constexpr double kSumOfSquares = 1.64493406685;  // What the sum of 1 / n² comes to.
      const float best = highest + sum - highest / static_cast<float>(highest_at * highest_at);
      rank = static_cast<float>(rank + best / kSumOfSquares);
    }
  }
  return words.empty() ? rank : rank / static_cast<float>(words.size());
}

// Adds what each pair of places of two words is worth.
void AddPairs(const float* weights, const std::vector<LexemePosition>& left,
              const std::vector<LexemePosition>& right, bool is_somewhere, float* rank) {
  for (const LexemePosition a : left) {
    for (const LexemePosition b : right) {
      uint32_t distance = a.place() > b.place() ? a.place() - b.place() : b.place() - a.place();
      if (distance == 0 && !is_somewhere) continue;
      if (distance == 0) distance = LexemePosition::kPlaceMax + 1;
      const float product = weights[a.weight()] * weights[b.weight()] * Closeness(distance);
      const auto worth = static_cast<float>(std::sqrt(static_cast<double>(product)));
      *rank = *rank < 0 ? worth : static_cast<float>(1.0 - (1.0 - *rank) * (1.0 - worth));
    }
  }
}

float RankAllWords(const float* weights, const TsvectorReader& document, const QueryNodes& query) {
  const std::vector<const QueryNode*> words = WordsOf(query);
  if (words.size() < 2) return RankAnyWord(weights, document, query);
  struct Places {
    std::vector<LexemePosition> positions;
    bool is_somewhere = false;
  };
  std::vector<Places> places(words.size());
  float rank = -1;
  for (size_t i = 0; i < words.size(); ++i) {
    const LexemeRange range = FindLexemes(document, *words[i]);
    for (uint32_t index = range.first; index < range.last; ++index) {
      places[i] = {PositionsOf(document, index), document.position_count(index) == 0};
      for (size_t k = 0; k < i; ++k) {
        AddPairs(weights, places[i].positions, places[k].positions,
                 places[i].is_somewhere || places[k].is_somewhere, &rank);
      }
    }
  }
  return rank;
}

// A place of the document where words of the query stand.
struct Spot {
  LexemePosition position;
  uint32_t lexeme = 0;
  std::vector<const QueryNode*> words;
};

std::vector<Spot> FindSpots(const TsvectorReader& document, const QueryNodes& query) {
  std::vector<Spot> all;
  for (const QueryNode& node : query) {
    if (node.kind != Kind::kWord) continue;
    const LexemeRange range = FindLexemes(document, node);
    for (uint32_t index = range.first; index < range.last; ++index) {
      for (const LexemePosition position : document.At(index).positions) {
        if (node.weights != 0 && (node.weights >> position.weight() & 1) == 0) continue;
        all.push_back({position, index, {&node}});
      }
    }
  }
  std::ranges::stable_sort(all, [](const Spot& a, const Spot& b) {
    if (a.position.place() != b.position.place()) return a.position.place() < b.position.place();
    if (a.position.weight() != b.position.weight()) {
      return a.position.weight() < b.position.weight();
    }
    return a.lexeme < b.lexeme;
  });
  std::vector<Spot> spots;
  for (Spot& spot : all) {
    if (!spots.empty() && spots.back().position == spot.position &&
        spots.back().lexeme == spot.lexeme) {
      spots.back().words.push_back(spot.words[0]);
    } else {
      spots.push_back(std::move(spot));
    }
  }
  return spots;
}

// The words that a stretch of spots has, as far as it has been walked.
class Stretch {
 public:
  explicit Stretch(const QueryNodes& query) : query_(query), places_(query.size()) {}

  void Add(const Spot& spot) {
    for (const QueryNode* word : spot.words) {
      std::vector<uint32_t>& places = places_[static_cast<size_t>(word - query_.data())];
      const uint32_t place = spot.position.place();
      if (places.empty() || places.back() != place) places.push_back(place);
    }
  }
  bool Matches() const {
    return MatchesQuery(query_, [this](const QueryNode& word, std::vector<uint32_t>* places) {
      const std::vector<uint32_t>& known = places_[static_cast<size_t>(&word - query_.data())];
      if (known.empty()) return Presence::kNo;
      if (places != nullptr) {
        *places = known;
        if (known.front() > known.back()) std::ranges::reverse(*places);
      }
      return Presence::kYes;
    });
  }

 private:
  const QueryNodes& query_;
  std::vector<std::vector<uint32_t>> places_;
};

// The shortest stretch that matches, both ends included.
struct Cover {
  size_t first;
  size_t last;
};

// The next cover that begins at `*from` or behind it. Moves `*from` behind its beginning.
bool FindCover(const std::vector<Spot>& spots, const QueryNodes& query, size_t* from,
               Cover* cover) {
  for (; *from < spots.size(); ++*from) {
    Stretch forward(query);
    size_t last = *from;
    for (; last < spots.size(); ++last) {
      forward.Add(spots[last]);
      if (forward.Matches()) break;
    }
    if (last == spots.size()) return false;
    Stretch backward(query);
    for (size_t first = last + 1; first-- > *from;) {
      backward.Add(spots[first]);
      if (!backward.Matches()) continue;
      *cover = {first, last};
      *from = first + 1;
      return true;
    }
  }
  return false;
}

}  // namespace

float RankByWords(const float* weights, std::string_view tsvector, const QueryNodes& query,
                  int32_t normalization) {
  const TsvectorReader document(tsvector);
  if (document.size() == 0 || query.empty()) return 0;
  const Kind kind = query.back().kind;
  float rank = kind == Kind::kAnd || kind == Kind::kPhrase ? RankAllWords(weights, document, query)
                                                           : RankAnyWord(weights, document, query);
  if (rank < 0) rank = 1e-20f;
  const auto size = static_cast<double>(document.size());
  if ((normalization & kByLogOfLength) != 0) {
    rank = static_cast<float>(rank / (std::log(LengthOf(document) + 1.0) / std::log(2.0)));
  }
  if ((normalization & kByLength) != 0) rank /= static_cast<float>(LengthOf(document));
  if ((normalization & kByWords) != 0) rank /= static_cast<float>(size);
  if ((normalization & kByLogOfWords) != 0) {
    rank = static_cast<float>(rank / (std::log(size + 1) / std::log(2.0)));
  }
  if ((normalization & kToBelowOne) != 0) rank /= rank + 1;
  return rank;
}

float RankByCovers(const float* weights, std::string_view tsvector, const QueryNodes& query,
                   int32_t normalization) {
  const TsvectorReader document(tsvector);
  const std::vector<Spot> spots = FindSpots(document, query);
  if (spots.empty()) return 0;
  double rank = 0;
  double closeness = 0;
  double middle_before = 0;
  int cover_count = 0;
  Cover cover;
  for (size_t from = 0; FindCover(spots, query, &from, &cover);) {
    double inverted_weights = 0;
    for (size_t i = cover.first; i <= cover.last; ++i) {
      inverted_weights += 1.0 / static_cast<double>(weights[spots[i].position.weight()]);
    }
    const auto first = static_cast<int>(spots[cover.first].position.place());
    const auto last = static_cast<int>(spots[cover.last].position.place());
    const auto between = static_cast<int>(cover.last - cover.first);
    int noise = last - first - between;
    // Places end at a limit: behind it, half of the words may be others.
    if (noise < 0) noise = between / 2;
    rank += static_cast<double>(between + 1) / inverted_weights / static_cast<double>(1 + noise);
    const double middle = static_cast<double>(first + last) / 2.0;
    if (cover_count > 0 && middle > middle_before) closeness += 1.0 / (middle - middle_before);
    middle_before = middle;
    ++cover_count;
  }
  const auto size = static_cast<double>(document.size());
  if ((normalization & kByLogOfLength) != 0) rank /= std::log(LengthOf(document) + 1.0);
  if ((normalization & kByLength) != 0) rank /= static_cast<double>(LengthOf(document));
  if ((normalization & kByDistance) != 0 && cover_count > 0 && closeness > 0) {
    rank /= static_cast<double>(cover_count) / closeness;
  }
  if ((normalization & kByWords) != 0) rank /= size;
  if ((normalization & kByLogOfWords) != 0) rank /= std::log(size + 1) / std::log(2.0);
  if ((normalization & kToBelowOne) != 0) rank /= rank + 1;
  return static_cast<float>(rank);
}

}  // namespace helios
