#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios {

// Three characters of a word that follow each other, as the extension pg_trgm takes them. A word is
// a run of letters and digits, lower-cased, with two blanks in front and one behind. A trigram has
// three bytes; one with characters beyond ASCII is a hash. Trigrams order as pg_trgm's do.
using Trigram = uint32_t;

// Those of a text, ascending, each once.
std::vector<Trigram> TrigramsOf(std::string_view text);
// As show_trgm() writes it: its characters, or the bytes of a hash in hexadecimal digits.
std::string FormatTrigram(Trigram trigram);
// Its three bytes, first to last.
void AppendTrigram(Trigram trigram, std::string* out);

// A piece of a text of which more is not known. Where it is open, the text may go on, so that a
// word there may be longer.
struct TextPiece {
  std::string text;
  bool opens_left = false;
  bool opens_right = false;
};
// Those that every text with this piece has, in no order.
void AppendTrigramsOf(const TextPiece& piece, std::vector<Trigram>* trigrams);

// The trigrams that two texts share, as a part of those that either has.
float TextSimilarity(std::string_view left, std::string_view right);

enum class WordExtent : uint8_t {
  kAny,         // word_similarity()
  kWholeWords,  // strict_word_similarity()
};
// The similarity of the word's trigrams with those of the most similar extent of the text, as far
// as a search from left to right finds it. `canceled` may be null: 57014 when it is set.
Result<float> WordSimilarity(std::string_view word, std::string_view text, WordExtent extent,
                             const std::atomic<bool>* canceled);

}  // namespace helios
