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
#include "common/textsearch/unaccenter.h"
#include "common/types/search/tsquery.h"
#include "common/types/type_lookup.h"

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

  // A built-in configuration, or one that `lookup` knows. It lives as long as this object. 42704.
  Result<const Configuration*> RequireConfiguration(Oid oid, const TypeLookup* lookup);

  struct Answer {
    bool is_known = false;
    std::optional<std::string> lexeme =
        std::nullopt;  // Nothing of a known word: it is a stop word.
  };
  Answer Normalize(const Dictionary& dictionary, std::string_view word);
  // The answer of the first dictionary that knows the token.
  Answer Normalize(const Configuration& configuration, const Token& token);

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
  std::map<Oid, Configuration> configurations_;
  std::optional<Unaccenter> unaccenter_;
};

// The value of a text's words. 54000 when they are too many.
Result<std::string> MakeDocument(std::vector<PlacedWord> words);

// A built-in dictionary, or one that `lookup` knows. 42704.
Result<Dictionary> RequireDictionary(Oid oid, const TypeLookup* lookup);

}  // namespace helios::textsearch
