#pragma once

#include <span>
#include <string_view>

#include "common/base/ids.h"
#include "common/textsearch/word_parser.h"

namespace helios::textsearch {

// What turns words into lexemes: `simple` writes them in lower case, the others cut off the endings
// of a language as well. OIDs are those of a fresh PostgreSQL 15.
struct Dictionary {
  Oid oid;
  std::string_view name;
  std::string_view language;    // Of the Snowball stemmer; empty: it cuts nothing off.
  std::string_view stop_words;  // By blanks; empty: there are none.
};
// Which dictionary takes which tokens.
struct Configuration {
  Oid oid;
  std::string_view name;
  const Dictionary* words;
  const Dictionary* ascii_words;  // Another one where a text in the language has English words.
};

inline constexpr Oid kDefaultParser = 3722;

// They are always there, in the schema pg_catalog. Thread safety: any thread; results live forever.
std::span<const Dictionary> Dictionaries();
std::span<const Configuration> Configurations();

const Dictionary* FindDictionary(Oid oid);
const Configuration* FindConfiguration(Oid oid);
// By name alone; null: there is none.
const Dictionary* FindDictionaryNamed(std::string_view name);
const Configuration* FindConfigurationNamed(std::string_view name);

// Null: tokens of this type are not searched for, as blanks and tags.
const Dictionary* DictionaryOf(const Configuration& configuration, TokenType type);

}  // namespace helios::textsearch
