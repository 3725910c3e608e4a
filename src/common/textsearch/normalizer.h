#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/base/status.h"
#include "common/textsearch/configuration.h"
#include "common/types/search/tsquery.h"

struct sb_stemmer;

namespace helios::textsearch {

// A lexeme of a text, and its place among the words of the text, from 1.
struct PlacedWord {
  std::string word;
  uint32_t place;
};

// Turns texts into lexemes. Keeps what it has prepared for the languages that it was asked for.
//
// Thread safety: none.
class Normalizer {
 public:
  Normalizer();
  ~Normalizer();
  Normalizer(const Normalizer&) = delete;
  Normalizer& operator=(const Normalizer&) = delete;

  // Nothing: it is a stop word.
  std::optional<std::string> Normalize(const Dictionary& dictionary, std::string_view word);

  // Appends the lexemes of a text. `*place` counts its words, also those that are stop words. Words
  // that are too long for a tsvector are left out.
  void AppendWords(const Configuration& configuration, std::string_view text, uint32_t* place,
                   std::vector<PlacedWord>* words);

  // to_tsquery() and its siblings. The words that one word of the query becomes are joined by
  // `joint`: a phrase, or "and". Errors as ParseQueryNodes.
  Result<QueryNodes> MakeQuery(const Configuration& configuration, std::string_view text,
                               QuerySyntax syntax, QueryNode::Kind joint);

 private:
  struct StemmerDeleter {
    void operator()(sb_stemmer* stemmer) const;
  };
  struct Prepared {
    std::unique_ptr<sb_stemmer, StemmerDeleter> stemmer;
    std::unordered_set<std::string_view> stop_words;
  };
  Prepared& Prepare(const Dictionary& dictionary);

  std::map<Oid, Prepared> prepared_;
};

// The value of a text's words. 54000 when they are too many.
Result<std::string> MakeDocument(std::vector<PlacedWord> words);

}  // namespace helios::textsearch
