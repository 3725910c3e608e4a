// A cover is a stretch of the text that matches the query and has words of it at both ends. The
// headline is the best cover, brought to the wanted length, or several of them.
#include "common/textsearch/headline.h"

#include <algorithm>
#include <limits>

#include "common/base/canceled.h"
#include "common/types/search/match.h"

namespace helios::textsearch {
namespace {

using enum TokenType;

// A token of the text. One that several words of the query stand for is there as often, and all but
// the first are repeated.
struct Piece {
  TokenType type = kBlank;
  std::string_view text;
  const QueryNode* found = nullptr;  // The word of the query that it is.
  uint32_t place = 0;
  bool is_repeated = false;
  bool is_shown = false;
  bool is_marked = false;

  // Its parts follow it.
  bool has_parts() const {
    return type == kUrl || type == kNumericHyphenated || type == kAsciiHyphenated ||
           type == kHyphenated;
  }
  bool counts() const { return type != kBlank && type != kTag && !has_parts(); }
  bool is_interesting() const { return found != nullptr && !is_repeated; }
};

// First and last piece.
struct Stretch {
  int first = 0;
  int last = 0;
};

class Headline {
 public:
  Headline(const QueryNodes& query, const HeadlineOptions& options,
           const std::atomic<bool>* canceled)
      : query_(query), options_(options), canceled_(canceled) {}

  void Read(const Configuration& configuration, std::string_view text, Normalizer* normalizer);
  Status Choose();
  std::string Show() const;

 private:
  struct Fragment {
    Stretch stretch;
    int found_count;
    int word_count;
    bool is_out = false;  // Chosen already, or in the way of one that is.
  };

  int size() const { return static_cast<int>(pieces_.size()); }
  const Piece& At(int index) const { return pieces_[static_cast<size_t>(index)]; }

  bool IsBadEnd(int index) const;
  int NextFound(int from) const;
  bool Matches(const Stretch& stretch) const;
  Result<bool> FindCover(int from, Stretch* cover) const;

  Status ChooseStretch();
  Stretch FitCover(const Stretch& cover, int* found_count) const;
  Status ChooseFragments();
  void AddFragments(const Stretch& cover, std::vector<Fragment>* fragments) const;
  Fragment CutFragment(Stretch stretch) const;
  Stretch Widen(const Fragment& fragment) const;
  Stretch Beginning() const;
  void Take(const Stretch& stretch);

  const QueryNodes& query_;
  const HeadlineOptions& options_;
  const std::atomic<bool>* const canceled_;
  std::vector<Piece> pieces_;
};

void Headline::Read(const Configuration& configuration, std::string_view text,
                    Normalizer* normalizer) {
  uint32_t place = 0;
  WordParser parser(text);
  for (Token token; parser.Next(&token);) {
    if (token.text.size() > kLexemeBytesMax) continue;
    const size_t index = pieces_.size();
    Piece& piece = pieces_.emplace_back();
    piece.type = token.type;
    piece.text = token.text;
    const auto [is_known, lexeme] = normalizer->Normalize(configuration, token);
    if (is_known) ++place;
    if (!lexeme.has_value()) continue;
    piece.place = std::min(place, LexemePosition::kPlaceMax);
    // In PostgreSQL's order of nodes, an operator comes before its right side.
    for (auto node = query_.rbegin(); node != query_.rend(); ++node) {
      if (node->kind != QueryNode::Kind::kWord ||
          !(node->is_prefix ? lexeme->starts_with(node->word) : *lexeme == node->word)) {
        continue;
      }
      if (pieces_[index].found == nullptr) {
        pieces_[index].found = &*node;
      } else {
        Piece repeated = pieces_[index];
        repeated.found = &*node;
        repeated.is_repeated = true;
        pieces_.push_back(repeated);
      }
    }
  }
}

// Whether a headline should not end there.
bool Headline::IsBadEnd(int index) const {
  const Piece& piece = At(index);
  if (piece.is_interesting()) return false;
  const TokenType type = piece.type;
  return !piece.counts() || type == kScientific || type == kVersion || type == kDecimal ||
         type == kInteger || type == kUnsigned || type == kProtocol || type == kEntity ||
         piece.text.size() <= static_cast<size_t>(std::max(options_.short_word, 0));
}

int Headline::NextFound(int from) const {
  while (from < size() && At(from).found == nullptr) ++from;
  return from < size() ? from : -1;
}

bool Headline::Matches(const Stretch& stretch) const {
  return MatchesQuery(query_, [&](const QueryNode& word, std::vector<uint32_t>* places) {
    bool is_found = false;
    for (int i = stretch.first; i <= stretch.last; ++i) {
      if (At(i).found != &word) continue;
      is_found = true;
      if (places == nullptr) break;
      if (places->empty() || places->back() < At(i).place) places->push_back(At(i).place);
    }
    return is_found ? Presence::kYes : Presence::kNo;
  });
}

// The first and shortest cover that begins at `from` or behind it. Long ones are not looked for:
// their number grows with the square of the text.
Result<bool> Headline::FindCover(int from, Stretch* cover) const {
  int64_t length_max = std::max<int64_t>(int64_t{options_.words_max} * 10, 100);
  length_max *= std::max(options_.fragments_max, 1);
  for (int first = NextFound(from); first >= 0; first = NextFound(first + 1)) {
    for (int last = first; last >= 0 && last - first < length_max; last = NextFound(last + 1)) {
      if (canceled_ != nullptr && canceled_->load(std::memory_order_relaxed)) return Canceled();
      if (!Matches({first, last})) continue;
      *cover = {first, last};
      return true;
    }
  }
  return false;
}

Stretch Headline::Beginning() const {
  Stretch stretch;
  int count = 0;
  for (int i = 0; i < size() && count < options_.words_min; ++i) {
    if (At(i).counts()) ++count;
    stretch.last = i;
  }
  return stretch;
}

void Headline::Take(const Stretch& stretch) {
  for (int i = stretch.first; i <= stretch.last && i < size(); ++i) {
    Piece& piece = pieces_[static_cast<size_t>(i)];
    piece.is_marked = piece.found != nullptr;
    piece.is_shown = !piece.is_repeated;
  }
}

// --- one stretch

// Makes a cover as long as a headline should be, and counts the words of the query in it.
Stretch Headline::FitCover(const Stretch& cover, int* found_count) const {
  Stretch fit{cover.first, cover.first};
  int count = 0;
  int found = 0;
  const auto add = [&](int index, int sign) {
    if (At(index).counts()) count += sign;
    if (At(index).is_interesting()) found += sign;
  };
  int i = cover.first;
  for (; i <= cover.last && count < options_.words_max; ++i) {
    add(i, 1);
    fit.last = i;
  }
  if (count < options_.words_max) {
    // To a good end behind it.
    for (--i; i < size() && count < options_.words_max; ++i) {
      if (i > cover.last) add(i, 1);
      fit.last = i;
      if (!IsBadEnd(i) && count >= options_.words_min) break;
    }
    if (count < options_.words_min) {
      // The text has ended: to a good beginning in front of it.
      for (i = cover.first - 1; i >= 0; --i) {
        add(i, 1);
        if (count >= options_.words_max || (!IsBadEnd(i) && count >= options_.words_min)) break;
      }
      fit.first = std::max(i, 0);
    }
  } else {
    for (i = std::min(i, cover.last); count > options_.words_min && IsBadEnd(i); --i) {
      add(i, -1);
      fit.last = i - 1;
    }
  }
  *found_count = found;
  return fit;
}

Status Headline::ChooseStretch() {
  Stretch best;
  int best_found = -1;
  bool best_is_whole = false;
  Stretch cover;
  for (int from = 0;; from = cover.first + 1) {
    HELIOS_TRY(const bool is_found, FindCover(from, &cover));
    if (!is_found) break;
    int found = 0;
    const Stretch fit = FitCover(cover, &found);
    const bool is_whole = fit.first <= cover.first && fit.last >= cover.last;
    const bool is_better = is_whole != best_is_whole
                               ? is_whole
                               : found > best_found || (found == best_found &&
                                                        !IsBadEnd(fit.last) && IsBadEnd(best.last));
    if (!is_better) continue;
    best = fit;
    best_found = found;
    best_is_whole = is_whole;
  }
  Take(best_found < 0 ? Beginning() : best);
  return Status::Ok();
}

// --- several fragments

// The beginning of a stretch with at most the wanted number of words, and found words at both ends.
Headline::Fragment Headline::CutFragment(Stretch stretch) const {
  while (stretch.first < stretch.last && !At(stretch.first).is_interesting()) ++stretch.first;
  Fragment fragment{stretch, 0, 0};
  int i = stretch.first;
  for (; i <= stretch.last && fragment.word_count < options_.words_max; ++i) {
    if (At(i).counts()) ++fragment.word_count;
    if (At(i).is_interesting()) ++fragment.found_count;
  }
  if (stretch.last <= i) return fragment;
  for (; i >= stretch.first; --i) {
    fragment.stretch.last = i;
    if (At(i).is_interesting()) break;
    if (At(i).counts()) --fragment.word_count;
  }
  return fragment;
}

void Headline::AddFragments(const Stretch& cover, std::vector<Fragment>* fragments) const {
  for (int first = cover.first; first <= cover.last;) {
    const Fragment fragment = CutFragment({first, cover.last});
    fragments->push_back(fragment);
    first = fragment.stretch.last + 1;
  }
}

// Adds words on both sides, up to fragments that are shown already.
Stretch Headline::Widen(const Fragment& fragment) const {
  Stretch wide = fragment.stretch;
  int count = fragment.word_count;
  if (count >= options_.words_max) return wide;
  const int before_max = (options_.words_max - count) / 2;
  int before = 0;
  int first = wide.first;
  for (int i = wide.first - 1; i >= 0 && before < before_max && !At(i).is_shown; --i) {
    if (At(i).counts()) {
      ++count;
      ++before;
    }
    first = i;
  }
  for (; first < wide.first && IsBadEnd(first); ++first) {
    if (At(first).counts()) --count;
  }
  wide.first = first;
  int last = wide.last;
  for (int i = wide.last + 1; i < size() && count < options_.words_max && !At(i).is_shown; ++i) {
    if (At(i).counts()) ++count;
    last = i;
  }
  while (last > wide.last && IsBadEnd(last)) --last;
  wide.last = last;
  return wide;
}

Status Headline::ChooseFragments() {
  std::vector<Fragment> fragments;
  Stretch cover;
  for (int from = 0;; from = cover.first + 1) {
    HELIOS_TRY(const bool is_found, FindCover(from, &cover));
    if (!is_found) break;
    AddFragments(cover, &fragments);
  }
  int chosen_count = 0;
  for (; chosen_count < options_.fragments_max; ++chosen_count) {
    Fragment* best = nullptr;
    for (Fragment& fragment : fragments) {
      if (fragment.is_out) continue;
      const int best_found = best == nullptr ? 0 : best->found_count;
      const int best_words = best == nullptr ? std::numeric_limits<int>::max() : best->word_count;
      if (fragment.found_count > best_found ||
          (fragment.found_count == best_found && fragment.word_count < best_words)) {
        best = &fragment;
      }
    }
    if (best == nullptr) break;
    const Stretch chosen = Widen(*best);
    best->is_out = true;
    Take(chosen);
    for (Fragment& fragment : fragments) {
      fragment.is_out |=
          fragment.stretch.first <= chosen.last && fragment.stretch.last >= chosen.first;
    }
  }
  if (chosen_count == 0) Take(Beginning());
  return Status::Ok();
}

Status Headline::Choose() {
  if (options_.fragments_max != 0) return ChooseFragments();
  if (!options_.whole_text) return ChooseStretch();
  Take({0, size() - 1});
  return Status::Ok();
}

std::string Headline::Show() const {
  std::string shown;
  bool is_inside = false;
  bool has_fragment = false;
  for (const Piece& piece : pieces_) {
    if (piece.is_repeated) continue;
    if (!piece.is_shown) {
      is_inside = false;
      continue;
    }
    if (!is_inside && has_fragment) shown += options_.delimiter;
    is_inside = true;
    has_fragment = true;
    if (piece.has_parts()) continue;
    if (piece.type == kTag && !options_.whole_text) {
      shown.push_back(' ');
      continue;
    }
    if (piece.is_marked) shown += options_.start;
    shown += piece.text;
    if (piece.is_marked) shown += options_.stop;
  }
  return shown;
}

}  // namespace

Result<std::string> MakeHeadline(const Configuration& configuration, std::string_view text,
                                 const QueryNodes& query, const HeadlineOptions& options,
                                 const std::atomic<bool>* canceled, Normalizer* normalizer) {
  Headline headline(query, options, canceled);
  headline.Read(configuration, text, normalizer);
  HELIOS_TRY(headline.Choose());
  return headline.Show();
}

}  // namespace helios::textsearch
