// Inverted indexes (USING gin). A value becomes words: the elements of an array, the scalars of a
// document, the trigrams of a text. A row has an entry for each of its words, and the entries of a
// word lie in the order of row keys (docs/formats/keys.md).
//
// A search names words that a row must have. It misses no row that matches. It may find others too,
// unless it is exact: whoever asks looks at the rows again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "storage_api/layout.h"
#include "storage_api/read_set.h"

namespace helios::hidb {

enum class EntryClass : uint8_t {
  kValue,       // One word: the value itself.
  kArray,       // Its elements.
  kJsonb,       // The names and the scalars of a document, each by itself.
  kJsonbPaths,  // Its scalars, each with the names that lead to it.
  kTrigrams,    // common/types/trigrams.h
  kHstore,      // The names of an hstore, and each with its value.
  kLexemes,     // Those of a tsvector.
  kRange,       // One word, like the next two: the cell where it begins, in a grid of its size.
  kShape,       // Points, boxes, polygons and circles.
  kNetwork,
};

// What the index answers, with the indexed value on the left.
enum class EntryOperator : uint8_t {
  kEqual,
  kLess,
  kLessEqual,
  kGreater,
  kGreaterEqual,
  kContains,     // @>
  kContainedIn,  // <@
  kOverlaps,     // &&
  kHasElement,   // value = ANY (array)
  kHasName,      // ?
  kHasAnyName,   // ?|
  kHasAllNames,  // ?&
  kFindsPath,    // @?
  kMatchesPath,  // @@
  kLike,         // Also without regard to case, as all of texts.
  kMatchesRegex,
  kIsSimilar,             // %
  kHasSimilarWord,        // %>
  kHasSimilarWholeWords,  // %>>
  kMatchesQuery,          // @@ of a tsvector
  kTouches,               // -|-
  kIsLeft,                // <<
  kIsRight,               // >>
  kIsNear,                // <-> is at most the threshold.
};
// The operator of this name, for values of the class on the left or on the right. None: the index
// does not answer it.
std::optional<EntryOperator> FindEntryOperator(EntryClass entry_class, std::string_view name,
                                               bool is_on_left);

// Which rows a search finds.
struct EntryQuery {
  enum class Kind : uint8_t {
    kEvery,    // Any row, whatever entries it has: only reading the table finds them.
    kNone,     // No row.
    kWord,     // Those with this word.
    kRanges,   // Those with an entry in one of these ranges of the index.
    kAtLeast,  // Those that at least `count` of the parts find.
  };
  Kind kind = Kind::kEvery;
  std::string word;
  std::vector<KeyRange> ranges;
  std::vector<EntryQuery> parts;
  size_t count = 0;
  bool is_exact = false;  // Every row that it finds matches.
};
// Rows that all parts find, or any of them, or so many. The result has no parts that say nothing,
// and holds few enough words for each to be read by a cursor of its own.
EntryQuery FindAll(std::vector<EntryQuery> parts);
EntryQuery FindAny(std::vector<EntryQuery> parts);
EntryQuery FindAtLeast(size_t count, std::vector<EntryQuery> parts);

// A part of an index by its place.
struct EntryPart {
  uint8_t number;
  const IndexPart& part;
};

// Appends what the value's entries begin with, perhaps repeatedly. NULL has none.
Status AppendWords(const EntryPart& part, const Vector& values, size_t row,
                   std::vector<std::string>* words);

// The rows whose value may answer the operator with this argument. `threshold` is what kIsNear
// and the three operators of similarity ask for.
Result<EntryQuery> MakeEntryQuery(const EntryPart& part, EntryOperator op, const Value& argument,
                                  double threshold);

}  // namespace helios::hidb
