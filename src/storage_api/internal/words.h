// How values of each class become words, and operators searches for them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/types/trigrams.h"
#include "storage_api/inverted_index.h"

namespace helios::hidb {

// The first byte of what stands behind the part's number, for classes whose words vary in length.
// No word is a prefix of another (docs/formats/keys.md).
enum WordTag : char {
  kWordValue = 1,  // An element, as a key; in documents a name, or an element that is a string.
  kWordNull = 2,   // An element that is NULL; in documents another string; in an hstore a pair.
  kWordNoElements = 3,  // Of an array; in documents a number.
  kWordHash = 4,        // Of what would be longer.
  kWordTrue = 5,
  kWordFalse = 6,
  kWordJsonNull = 7,
};

// Longer keys are hashed: each of a row's entries would be as long.
inline constexpr size_t kWordBytesMax = 64;
std::string MakeWord(uint8_t number, std::string_view key);
EntryQuery FindWord(std::string word);
EntryQuery FindWords(std::vector<std::string> words, bool all);

Status AppendJsonbWords(const EntryPart& part, std::string_view json,
                        std::vector<std::string>* words);
Result<EntryQuery> MakeJsonbQuery(const EntryPart& part, EntryOperator op, const Value& argument);

Status AppendHstoreWords(const EntryPart& part, std::string_view value,
                         std::vector<std::string>* words);
Result<EntryQuery> MakeHstoreQuery(const EntryPart& part, EntryOperator op, const Value& argument);

void AppendLexemeWords(const EntryPart& part, std::string_view tsvector,
                       std::vector<std::string>* words);
EntryQuery MakeLexemeQuery(const EntryPart& part, std::string_view tsquery);

// Of ranges, shapes and networks.
std::string MakeCellWord(const EntryPart& part, std::string_view value);
EntryQuery MakeCellQuery(const EntryPart& part, EntryOperator op, const Value& argument,
                         double distance_max);

void AppendTextWords(const EntryPart& part, std::string_view text, std::vector<std::string>* words);
EntryQuery MakeTextQuery(const EntryPart& part, EntryOperator op, std::string_view argument,
                         double similarity_min);

// The texts with this piece.
EntryQuery FindPiece(const EntryPart& part, TextPiece piece);
// The texts that a pattern may match. One that is not understood may match every text.
EntryQuery FindLike(const EntryPart& part, std::string_view pattern);
EntryQuery FindRegex(const EntryPart& part, std::string_view pattern);

}  // namespace helios::hidb
