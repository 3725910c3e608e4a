#include "common/types/trigrams.h"

#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <array>
#include <iterator>

#include "common/base/ascii.h"
#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/types/case_folding.h"
#include "common/types/internal/legacy_checksum.h"
#include "common/types/text.h"

namespace helios {
namespace {

// Ascending trigrams ascend by their bytes as signed numbers.
constexpr uint32_t kSignBits = 0x808080;

Trigram MakeTrigram(std::string_view characters) {
  if (characters.size() != 3) return (ByteSwap(LegacyChecksum(characters)) >> 8) ^ kSignBits;
  uint32_t bytes = 0;
  for (const char c : characters) bytes = bytes << 8 | static_cast<unsigned char>(c);
  return bytes ^ kSignBits;
}

// Calls `visit` with the trigrams of a text that begins and ends where it says, blanks included.
template <typename Visit>
void VisitWindows(std::string_view text, Visit visit) {
  size_t begin = 0;
  size_t end = 0;
  for (int count = 0; end < text.size(); ++count) {
    end += Utf8CharBytes(static_cast<unsigned char>(text[end]));
    if (count < 2) continue;
    visit(MakeTrigram(text.substr(begin, end - begin)));
    begin += Utf8CharBytes(static_cast<unsigned char>(text[begin]));
  }
}

bool IsWordCharacter(std::string_view text, size_t at) {
  const char c = text[at];
  if (static_cast<unsigned char>(c) < 0x80) return IsAsciiLetter(c) || (c >= '0' && c <= '9');
  UChar32 code = 0;
  auto position = static_cast<int32_t>(at);
  U8_NEXT(text.data(), position, static_cast<int32_t>(text.size()), code);
  return code >= 0 && (u_hasBinaryProperty(code, UCHAR_ALPHABETIC) != 0 || u_isdigit(code) != 0);
}

// Calls `visit` with the bytes where each word begins and ends.
template <typename Visit>
void VisitWords(std::string_view text, Visit visit) {
  size_t at = 0;
  while (at < text.size()) {
    const size_t begin = at;
    while (at < text.size() && IsWordCharacter(text, at)) {
      at += Utf8CharBytes(static_cast<unsigned char>(text[at]));
    }
    if (at > begin) {
      visit(begin, at);
    } else {
      at += Utf8CharBytes(static_cast<unsigned char>(text[at]));
    }
  }
}

std::string Padded(std::string_view word) { return "  " + LowerText(word) + " "; }

void SortOnce(std::vector<Trigram>* trigrams) {
  std::ranges::sort(*trigrams);
  trigrams->erase(std::unique(trigrams->begin(), trigrams->end()), trigrams->end());
}

float Ratio(size_t shared_count, size_t left_count, size_t right_count) {
  return static_cast<float>(shared_count) /
         static_cast<float>(left_count + right_count - shared_count);
}

// The trigrams of a text in their order, as numbers of different ones.
struct PlacedTrigrams {
  std::vector<uint32_t> numbers;
  std::vector<bool> begins_word;
  std::vector<bool> ends_word;
  std::vector<bool> is_in_word;  // By number: whether the word that is looked for has it.
};

PlacedTrigrams Place(std::string_view text, const std::vector<Trigram>& word) {
  PlacedTrigrams placed;
  std::vector<Trigram> trigrams;
  VisitWords(text, [&](size_t begin, size_t end) {
    const size_t first = trigrams.size();
    VisitWindows(Padded(text.substr(begin, end - begin)),
                 [&](Trigram trigram) { trigrams.push_back(trigram); });
    placed.begins_word.resize(trigrams.size(), false);
    placed.ends_word.resize(trigrams.size(), false);
    placed.begins_word[first] = true;
    placed.ends_word.back() = true;
  });
  std::vector<Trigram> different = trigrams;
  SortOnce(&different);
  for (const Trigram trigram : different) {
    placed.is_in_word.push_back(std::ranges::binary_search(word, trigram));
  }
  placed.numbers.reserve(trigrams.size());
  for (const Trigram trigram : trigrams) {
    placed.numbers.push_back(
        static_cast<uint32_t>(std::ranges::lower_bound(different, trigram) - different.begin()));
  }
  return placed;
}

// The trigrams from one place of the text to another. To try all extents would take time in the
// square of the text's length at least. So the extent grows to the right, and after each trigram
// that may be its last one it loses trigrams on the left, where that makes it more similar. As
// pg_trgm, this may miss the best extent.
class Extent {
 public:
  Extent(const PlacedTrigrams& text, size_t word_count, WordExtent kind)
      : text_(text),
        word_count_(word_count),
        is_whole_(kind == WordExtent::kWholeWords),
        is_open_(is_whole_),
        last_places_(text.is_in_word.size(), kNowhere) {}

  void Add(size_t place) {
    const uint32_t number = text_.numbers[place];
    const bool is_in_word = text_.is_in_word[number];
    // Before the first trigram of the word there is nothing to gain.
    if (is_open_ || is_in_word) {
      if (last_places_[number] == kNowhere) {
        ++different_count_;
        if (is_in_word) ++shared_count_;
      }
      last_places_[number] = place;
    }
    if (is_whole_ ? !text_.ends_word[place] : !is_in_word) return;
    if (!is_open_) {
      is_open_ = true;
      first_ = place;
      different_count_ = 1;
    }
    best_ = std::max(best_, Shorten(place));
  }
  float best() const { return best_; }

 private:
  static constexpr size_t kNowhere = ~size_t{0};

  // Whether no trigram like this one stands further to the right.
  bool IsLast(size_t place) const { return last_places_[text_.numbers[place]] == place; }

  // Moves the beginning to where the extent up to `end` is the most similar.
  float Shorten(size_t end) {
    const size_t old_first = first_;
    float similarity = Ratio(shared_count_, word_count_, different_count_);
    size_t different_count = different_count_;
    size_t shared_count = shared_count_;
    for (size_t place = old_first; place <= end; ++place) {
      if (!is_whole_ || text_.begins_word[place]) {
        const float shorter = Ratio(shared_count, word_count_, different_count);
        if (shorter > similarity) {
          similarity = shorter;
          first_ = place;
          different_count_ = different_count;
          shared_count_ = shared_count;
        }
      }
      if (!IsLast(place)) continue;
      --different_count;
      if (text_.is_in_word[text_.numbers[place]]) --shared_count;
    }
    for (size_t place = old_first; place < first_; ++place) {
      if (IsLast(place)) last_places_[text_.numbers[place]] = kNowhere;
    }
    return similarity;
  }

  const PlacedTrigrams& text_;
  const size_t word_count_;
  const bool is_whole_;
  bool is_open_;      // It has a first trigram.
  size_t first_ = 0;  // Where.
  size_t different_count_ = 0;
  size_t shared_count_ = 0;          // Of them, those that the word has.
  std::vector<size_t> last_places_;  // By number, in the extent.
  float best_ = 0;
};

}  // namespace

std::vector<Trigram> TrigramsOf(std::string_view text) {
  std::vector<Trigram> trigrams;
  VisitWords(text, [&](size_t begin, size_t end) {
    VisitWindows(Padded(text.substr(begin, end - begin)),
                 [&](Trigram trigram) { trigrams.push_back(trigram); });
  });
  SortOnce(&trigrams);
  return trigrams;
}

void AppendTrigram(Trigram trigram, std::string* out) {
  const uint32_t bytes = trigram ^ kSignBits;
  for (const int shift : {16, 8, 0}) out->push_back(static_cast<char>(bytes >> shift));
}

std::string FormatTrigram(Trigram trigram) {
  std::string bytes;
  AppendTrigram(trigram, &bytes);
  const bool is_readable = std::ranges::all_of(
      bytes, [](char c) { return IsAsciiLetter(c) || (c >= '0' && c <= '9') || c == ' '; });
  return is_readable ? bytes : fmt::format("0x{:06x}", trigram ^ kSignBits);
}

void AppendTrigramsOf(const TextPiece& piece, std::vector<Trigram>* trigrams) {
  VisitWords(piece.text, [&](size_t begin, size_t end) {
    std::string known = LowerText(std::string_view(piece.text).substr(begin, end - begin));
    if (begin > 0 || !piece.opens_left) known.insert(0, "  ");
    if (end < piece.text.size() || !piece.opens_right) known.push_back(' ');
    VisitWindows(known, [&](Trigram trigram) { trigrams->push_back(trigram); });
  });
}

float TextSimilarity(std::string_view left, std::string_view right) {
  const std::vector<Trigram> of_left = TrigramsOf(left);
  const std::vector<Trigram> of_right = TrigramsOf(right);
  if (of_left.empty() || of_right.empty()) return 0;
  std::vector<Trigram> shared;
  std::ranges::set_intersection(of_left, of_right, std::back_inserter(shared));
  return Ratio(shared.size(), of_left.size(), of_right.size());
}

Result<float> WordSimilarity(std::string_view word, std::string_view text, WordExtent extent,
                             const std::atomic<bool>* canceled) {
  const std::vector<Trigram> of_word = TrigramsOf(word);
  const PlacedTrigrams placed = Place(text, of_word);
  Extent growing(placed, of_word.size(), extent);
  for (size_t place = 0; place < placed.numbers.size(); ++place) {
    if (canceled != nullptr && canceled->load(std::memory_order_relaxed)) return Canceled();
    growing.Add(place);
  }
  return growing.best();
}

}  // namespace helios
