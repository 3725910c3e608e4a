// A walk over the nodes with a stack. Below a phrase, an expression is the set of places where its
// match ends, or the set of those where it does not: a negated word matches everywhere else. The
// width of a match is how many places lie between its ends, so that the left side of a phrase can
// be moved to where the right one must end.
#include "common/types/search/match.h"

#include <algorithm>
#include <iterator>

namespace helios {
namespace {

using Kind = QueryNode::Kind;

struct Found {
  Presence presence = Presence::kNo;
  bool is_inverted = false;  // Matches at all places but these.
  uint32_t width = 0;
  std::vector<uint32_t> places;
};

std::vector<uint32_t> Moved(const std::vector<uint32_t>& places, uint32_t by) {
  std::vector<uint32_t> moved(places);
  for (uint32_t& place : moved) place += by;
  return moved;
}

std::vector<uint32_t> Intersect(const std::vector<uint32_t>& a, const std::vector<uint32_t>& b) {
  std::vector<uint32_t> out;
  std::ranges::set_intersection(a, b, std::back_inserter(out));
  return out;
}
std::vector<uint32_t> Subtract(const std::vector<uint32_t>& a, const std::vector<uint32_t>& b) {
  std::vector<uint32_t> out;
  std::ranges::set_difference(a, b, std::back_inserter(out));
  return out;
}
std::vector<uint32_t> Unite(const std::vector<uint32_t>& a, const std::vector<uint32_t>& b) {
  std::vector<uint32_t> out;
  std::ranges::set_union(a, b, std::back_inserter(out));
  return out;
}

Found FoundAt(std::vector<uint32_t> places, bool is_inverted, uint32_t width) {
  Found found;
  if (places.empty() && !is_inverted) return found;
  found.presence = Presence::kYes;
  found.is_inverted = is_inverted;
  found.width = width;
  found.places = std::move(places);
  return found;
}

Found Maybe() {
  Found found;
  found.presence = Presence::kMaybe;
  return found;
}

Found Invert(Found found) {
  if (found.presence == Presence::kMaybe) return found;
  return FoundAt(std::move(found.places), !found.is_inverted, found.width);
}

// Both sides, their places moved to where the whole ends.
Found Both(const Found& left, const Found& right, uint32_t left_by, uint32_t right_by,
           uint32_t width) {
  const std::vector<uint32_t> a = Moved(left.places, left_by);
  const std::vector<uint32_t> b = Moved(right.places, right_by);
  if (left.is_inverted && right.is_inverted) return FoundAt(Unite(a, b), true, width);
  if (left.is_inverted) return FoundAt(Subtract(b, a), false, width);
  if (right.is_inverted) return FoundAt(Subtract(a, b), false, width);
  return FoundAt(Intersect(a, b), false, width);
}

Found Either(const Found& left, const Found& right, uint32_t left_by, uint32_t right_by,
             uint32_t width) {
  const std::vector<uint32_t> a = Moved(left.places, left_by);
  const std::vector<uint32_t> b = Moved(right.places, right_by);
  if (left.is_inverted && right.is_inverted) return FoundAt(Intersect(a, b), true, width);
  if (left.is_inverted) return FoundAt(Subtract(a, b), true, width);
  if (right.is_inverted) return FoundAt(Subtract(b, a), true, width);
  return FoundAt(Unite(a, b), false, width);
}

Found JoinPlaces(const QueryNode& node, const Found& left, const Found& right) {
  const bool is_or = node.kind == Kind::kOr;
  const bool has_none = left.presence == Presence::kNo || right.presence == Presence::kNo;
  if (has_none && !is_or) return {};
  if (left.presence == Presence::kMaybe || right.presence == Presence::kMaybe) return Maybe();
  if (node.kind == Kind::kPhrase) {
    return Both(left, right, node.distance + right.width, 0,
                node.distance + left.width + right.width);
  }
  const uint32_t width = std::max(left.width, right.width);
  const auto join = is_or ? Either : Both;
  return join(left, right, width - left.width, width - right.width, width);
}

Presence JoinPresence(Kind kind, Presence left, Presence right) {
  const bool is_found = kind == Kind::kOr ? left == Presence::kYes || right == Presence::kYes
                                          : left == Presence::kYes && right == Presence::kYes;
  return is_found ? Presence::kYes : Presence::kNo;
}

// Whether each node lies below a phrase, so that its places count.
std::vector<bool> FindInsideOfPhrases(const QueryNodes& query) {
  std::vector<bool> is_inside(query.size());
  std::vector<bool> open = {false};
  for (size_t i = query.size(); i-- > 0;) {
    is_inside[i] = open.back();
    open.pop_back();
    if (!query[i].is_operator()) continue;
    const bool below = is_inside[i] || query[i].kind == Kind::kPhrase;
    open.push_back(below);
    if (query[i].kind != Kind::kNot) open.push_back(below);
  }
  return is_inside;
}

// Where a lexeme stands with one of the weights.
Presence AppendPlaces(const TsvectorReader& document, uint32_t index, const QueryNode& word,
                      std::vector<uint32_t>* places) {
  const uint16_t count = document.position_count(index);
  if (count == 0) return places == nullptr ? Presence::kYes : Presence::kMaybe;
  if (places == nullptr && word.weights == 0) return Presence::kYes;
  Presence presence = Presence::kNo;
  for (uint32_t i = 0; i < count; ++i) {
    const LexemePosition position = document.position(index, i);
    if (word.weights != 0 && (word.weights >> position.weight() & 1) == 0) continue;
    presence = Presence::kYes;
    if (places == nullptr) break;
    places->push_back(position.place());
  }
  return presence;
}

Presence FindInDocument(const TsvectorReader& document, const QueryNode& word,
                        std::vector<uint32_t>* places) {
  const LexemeRange range = FindLexemes(document, word);
  Presence found = Presence::kNo;
  for (uint32_t i = range.first; i < range.last; ++i) {
    const Presence one = AppendPlaces(document, i, word, places);
    if (one == Presence::kMaybe || (one == Presence::kYes && places == nullptr)) return one;
    if (one == Presence::kYes) found = one;
  }
  if (places != nullptr && range.last - range.first > 1) {
    std::ranges::sort(*places);
    places->erase(std::unique(places->begin(), places->end()), places->end());
  }
  return found;
}

// Two plain words behind each other: what most phrases are.
bool IsPair(const QueryNodes& query) {
  const auto is_plain = [](const QueryNode& node) {
    return node.kind == Kind::kWord && !node.is_prefix && node.weights == 0;
  };
  return query.size() == 3 && query[2].kind == Kind::kPhrase && is_plain(query[0]) &&
         is_plain(query[1]);
}

// Whether the second word of a pair stands where the first one wants it.
bool HasPair(const TsvectorReader& document, const QueryNodes& pair) {
  const LexemeRange first = FindLexemes(document, pair[0]);
  if (first.first == first.last) return false;
  const LexemeRange second = FindLexemes(document, pair[1]);
  if (second.first == second.last) return false;
  const uint16_t first_count = document.position_count(first.first);
  const uint16_t second_count = document.position_count(second.first);
  // Both ascend.
  uint32_t i = 0;
  uint32_t j = 0;
  while (i < first_count && j < second_count) {
    const uint32_t wanted = document.position(first.first, i).place() + uint32_t{pair[2].distance};
    const uint32_t place = document.position(second.first, j).place();
    if (place == wanted) return true;
    if (place < wanted) {
      ++j;
    } else {
      ++i;
    }
  }
  return false;
}

}  // namespace

LexemeRange FindLexemes(const TsvectorReader& document, const QueryNode& word) {
  const uint32_t first = document.LowerBound(word.word);
  uint32_t last = first;
  while (last < document.size() &&
         (word.is_prefix ? document.word(last).starts_with(word.word)
                         : last == first && document.word(last) == word.word)) {
    ++last;
  }
  return {first, last};
}

bool MatchesQuery(const QueryNodes& query, const FindQueryWord& find) {
  if (query.empty()) return false;
  const bool has_phrases =
      std::ranges::any_of(query, [](const QueryNode& node) { return node.kind == Kind::kPhrase; });
  const std::vector<bool> is_inside =
      has_phrases ? FindInsideOfPhrases(query) : std::vector<bool>(query.size());
  std::vector<Found> stack;
  for (size_t i = 0; i < query.size(); ++i) {
    const QueryNode& node = query[i];
    if (!node.is_operator()) {
      Found& found = stack.emplace_back();
      found.presence = find(node, is_inside[i] ? &found.places : nullptr);
      if (found.presence != Presence::kYes) found.places.clear();
      continue;
    }
    if (node.kind == Kind::kNot) {
      Found& operand = stack.back();
      if (is_inside[i]) {
        operand = Invert(std::move(operand));
      } else {
        operand.presence = operand.presence == Presence::kNo ? Presence::kYes : Presence::kNo;
      }
      continue;
    }
    const Found right = std::move(stack.back());
    stack.pop_back();
    Found& left = stack.back();
    if (is_inside[i] || node.kind == Kind::kPhrase) {
      left = JoinPlaces(node, left, right);
      // Words without places make no phrase.
      if (!is_inside[i] && left.presence == Presence::kMaybe) left.presence = Presence::kNo;
    } else {
      left.presence = JoinPresence(node.kind, left.presence, right.presence);
    }
  }
  return stack.back().presence == Presence::kYes;
}

bool MatchesQuery(std::string_view tsvector, const QueryNodes& query) {
  const TsvectorReader document(tsvector);
  if (IsPair(query)) return HasPair(document, query);
  return MatchesQuery(query, [&document](const QueryNode& word, std::vector<uint32_t>* places) {
    return FindInDocument(document, word, places);
  });
}

}  // namespace helios
