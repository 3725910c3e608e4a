#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios {

// The type tsquery: what a document must have. docs/formats/rows.md has the bytes of a value.

struct QueryNode {
  enum class Kind : uint8_t {
    kWord,
    kNot,
    kAnd,
    kOr,
    kPhrase,    // The left side, and the right one so many places behind it.
    kStopWord,  // A word that no document keeps. Values have none.
  };
  Kind kind = Kind::kWord;
  bool is_prefix = false;  // Of a word: it stands for all that begin with it.
  uint8_t weights = 0;     // Of a word: a bit for each weight that it may have; 0: any.
  uint16_t distance = 0;   // Of a phrase.
  std::string word;

  bool is_operator() const { return kind != Kind::kWord && kind != Kind::kStopWord; }
};

// A query as its nodes: an operator stands behind its operands, the left one first. So a walk from
// front to back with a stack evaluates it, however deep it is. Empty: it finds nothing.
using QueryNodes = std::vector<QueryNode>;

inline constexpr uint32_t kPhraseDistanceMax = 16384;

std::string MakeTsquery(const QueryNodes& nodes);
QueryNodes ReadTsquery(std::string_view value);

// What a word of a query's text stands for: appends the nodes of one operand.
using AddQueryWord = std::function<Status(const QueryNode& word, QueryNodes* nodes)>;
enum class QuerySyntax : uint8_t {
  kOperators,  // 'fat' & (rat | !cat:*A) <-> dog
  kWebSearch,  // "fat rat" or cat -dog: everything means something.
  kPlain,      // The whole text is one word.
};
// 42601 for malformed text, 54000 for long words, 22023 for a distance that is too large.
Result<QueryNodes> ParseQueryNodes(std::string_view text, QuerySyntax syntax,
                                   const AddQueryWord& add_word);
// Drops stop words and the operators that they leave without an operand. Distances grow by what is
// dropped between two words.
QueryNodes WithoutStopWords(QueryNodes nodes);

// The words as they are written.
Result<std::string> ParseTsquery(std::string_view text);
void FormatTsquery(std::string_view value, std::string* out);
void FormatQueryNodes(const QueryNodes& nodes, std::string* out);
Result<std::string> ParseTsqueryBinary(std::string_view bytes);
void FormatTsqueryBinary(std::string_view value, std::string* out);

// Order as PostgreSQL's, where weights and :* count for nothing. Keys have the same order
// (docs/formats/keys.md); equal values have equal keys and hashes.
int CompareTsqueries(std::string_view left, std::string_view right);
uint64_t HashTsquery(std::string_view value);
void AppendTsqueryKey(std::string_view value, std::string* key);
// Reads what AppendTsqueryKey wrote from the front of `*key` and removes it there; false on
// malformed bytes.
bool ReadTsqueryKey(std::string_view* key, std::string* value);

}  // namespace helios
