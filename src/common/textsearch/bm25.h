// Okapi BM25 (Robertson, Zaragoza 2009), with the formula and the rounding of pg_textsearch.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/textsearch/normalizer.h"

namespace helios::textsearch {

// A lexeme of a text, and how often the text has it: at most 255 times count.
struct Term {
  std::string_view word;
  uint8_t frequency = 0;
};

// Reads a term vector: the terms of a text, ascending (docs/formats/search-segments.md).
Status ReadTerms(std::string_view vector, std::vector<Term>* terms);
uint32_t LengthOf(std::span<const Term> terms);

// Makes term vectors. Thread safety: none.
class TermCounter {
 public:
  // `value` is a text, or an array of texts. 42704: there is no such configuration.
  Result<std::string> Count(Oid configuration, const TypeLookup* lookup, Oid type,
                            std::string_view value);

 private:
  Normalizer normalizer_;
  std::vector<PlacedWord> words_;
};

// The length of a text in one byte, as Lucene has it: exact up to 40, then rounded down to four
// binary digits.
uint8_t NormOfLength(uint32_t length);
uint32_t LengthOfNorm(uint8_t norm);

// What scores depend on, of all texts of an index or of a part of them.
struct CorpusCounts {
  uint64_t text_count = 0;
  uint64_t length_sum = 0;
  std::vector<uint64_t> texts_with_term;  // For each term of a query.

  std::string Encode() const;
  // Adds the encoded counts of another part.
  Status Add(std::string_view encoded);
};

// A term that a text has `f` times scores `weight * f / (f + Of(norm))`.
struct Saturation {
  double base = 0;   // k1 * (1 - b)
  double slope = 0;  // k1 * b / average length

  static Saturation For(double k1, double b, const CorpusCounts& counts);
  double Of(uint8_t norm) const { return base + slope * LengthOfNorm(norm); }
};

// A query with all that is needed to score a text by itself.
struct WeightedQuery {
  struct Word {
    std::string text;
    double weight = 0;
  };
  Oid configuration = kInvalidOid;
  Saturation saturation;
  std::vector<Word> words;  // Ascending.

  // Multiplies each weight by k1 + 1 and the inverse document frequency.
  void Weigh(double k1, double b, const CorpusCounts& counts);
  // In single precision, so that the order of the additions does not show.
  float Score(std::span<const Term> terms) const;
  // Adds a text to the counts.
  void Count(std::span<const Term> terms, CorpusCounts* counts) const;

  std::string Encode() const;
  static Result<WeightedQuery> Decode(std::string_view bytes);
};

// A value of the type bm25query, which is written `index:words` or `words`.
struct NamedQuery {
  std::string_view index;  // May be empty.
  std::string_view words;

  static NamedQuery Parse(std::string_view value);
  std::string Format() const;
};

}  // namespace helios::textsearch
