#pragma once

#include <array>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/textsearch/word_parser.h"

namespace helios::textsearch {

// The templates of dictionaries. OIDs are those of a fresh PostgreSQL 15.
inline constexpr Oid kSimpleTemplate = 3727;     // Writes words in lower case.
inline constexpr Oid kSnowballTemplate = 13150;  // Cuts off the endings of a language as well.
inline constexpr Oid kUnaccentTemplate = 9562;   // Takes accents off, and hands the word on.

// What turns words into lexemes.
struct Dictionary {
  Oid oid = kInvalidOid;
  std::string_view name;        // Of a built-in one.
  std::string_view language;    // Of the Snowball stemmer; empty: it cuts nothing off.
  std::string_view stop_words;  // By blanks; empty: there are none.
  Oid method = kSnowballTemplate;
  bool accepts = true;  // False: what is no stop word is left to the next dictionary.
};

// Which dictionaries are asked for which tokens.
struct Configuration {
  Oid oid = kInvalidOid;
  std::string_view name;  // Of a built-in one.
  std::array<std::vector<Dictionary>, kTokenTypeCount + 1> mapping;

  // Empty: tokens of this type are not searched for, as blanks and tags.
  const std::vector<Dictionary>& DictionariesOf(TokenType type) const {
    return mapping[static_cast<size_t>(type)];
  }
};

// Those that users have made. The catalog's TypeLookup implements it.
class UserDefinitions {
 public:
  virtual ~UserDefinitions() = default;
  virtual std::optional<Configuration> FindSearchConfiguration(Oid oid) const = 0;
  virtual std::optional<Dictionary> FindSearchDictionary(Oid oid) const = 0;
};

// It lies in the schema of the extension of its name.
inline constexpr Dictionary kUnaccentDictionary = {9563, "unaccent", "", "", kUnaccentTemplate};

inline constexpr Oid kDefaultParser = 3722;

// They are always there, in the schema pg_catalog. Thread safety: any thread; results live forever.
std::span<const Dictionary> Dictionaries();
std::span<const Configuration> Configurations();

const Dictionary* FindDictionary(Oid oid);
const Configuration* FindConfiguration(Oid oid);
// By name alone; null: there is none.
const Dictionary* FindDictionaryNamed(std::string_view name);
const Configuration* FindConfigurationNamed(std::string_view name);

}  // namespace helios::textsearch
