#include "common/textsearch/configuration.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

namespace helios::textsearch {
namespace {

// Dictionaries and configurations take turns from here, in this order.
constexpr Oid kFirstLanguageOid = 13151;
constexpr std::string_view kLanguages[] = {
    "arabic",  "armenian", "basque",     "catalan", "danish",    "dutch",      "english",
    "finnish", "french",   "german",     "greek",   "hindi",     "hungarian",  "indonesian",
    "irish",   "italian",  "lithuanian", "nepali",  "norwegian", "portuguese", "romanian",
    "russian", "serbian",  "spanish",    "swedish", "tamil",     "turkish",    "yiddish"};

struct StopWords {
  std::string_view language;
  std::string_view words;
};
constexpr StopWords kStopWords[] = {
#define HELIOS_STOP_WORDS(language, words) {language, words},
#include "common/textsearch/stop_words.def"
#undef HELIOS_STOP_WORDS
};

std::string_view StopWordsOf(std::string_view language) {
  const auto* const found = std::ranges::find(kStopWords, language, &StopWords::language);
  return found == std::end(kStopWords) ? std::string_view() : found->words;
}

// `ascii_words`: another dictionary where a text in the language has English words.
Configuration MakeConfiguration(Oid oid, std::string_view name, const Dictionary& words,
                                const Dictionary& ascii_words, const Dictionary& simple) {
  using enum TokenType;
  Configuration made{oid, name, {}};
  for (int type = 1; type <= kTokenTypeCount; ++type) made.mapping[type] = {simple};
  const auto of = [&made](TokenType type) -> auto& {
    return made.mapping[static_cast<size_t>(type)];
  };
  for (const TokenType type : {kAsciiWord, kAsciiPart, kAsciiHyphenated}) of(type) = {ascii_words};
  for (const TokenType type : {kWord, kWordPart, kHyphenated}) of(type) = {words};
  for (const TokenType type : {kBlank, kTag, kProtocol, kEntity}) of(type).clear();
  return made;
}

struct Catalog {
  Catalog() {
    constexpr Oid kSimpleDictionary = 3765, kSimpleConfiguration = 3748;
    names.reserve(std::size(kLanguages));
    dictionaries.reserve(std::size(kLanguages) + 1);
    dictionaries.push_back({kSimpleDictionary, "simple", "", "", kSimpleTemplate});
    Oid oid = kFirstLanguageOid;
    for (const std::string_view language : kLanguages) {
      const std::string& name = names.emplace_back(std::string(language) + "_stem");
      dictionaries.push_back({oid, name, language, StopWordsOf(language)});
      oid += 2;
    }
    const Dictionary* const english =
        &*std::ranges::find(dictionaries, "english", &Dictionary::language);
    const Dictionary& simple = dictionaries.front();
    configurations.push_back(
        MakeConfiguration(kSimpleConfiguration, "simple", simple, simple, simple));
    for (const Dictionary& dictionary : std::span(dictionaries).subspan(1)) {
      const bool is_other_script =
          dictionary.language == "russian" || dictionary.language == "hindi";
      configurations.push_back(MakeConfiguration(dictionary.oid + 1, dictionary.language,
                                                 dictionary,
                                                 is_other_script ? *english : dictionary, simple));
    }
  }

  std::vector<std::string> names;
  std::vector<Dictionary> dictionaries;
  std::vector<Configuration> configurations;
};

const Catalog& TheCatalog() {
  static const Catalog* const catalog = new Catalog();
  return *catalog;
}

template <typename T, typename Key>
const T* Find(const std::vector<T>& all, const Key& key, Key T::*member) {
  const auto found = std::ranges::find(all, key, member);
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

std::span<const Dictionary> Dictionaries() { return TheCatalog().dictionaries; }
std::span<const Configuration> Configurations() { return TheCatalog().configurations; }

const Dictionary* FindDictionary(Oid oid) {
  if (oid == kUnaccentDictionary.oid) return &kUnaccentDictionary;
  return Find(TheCatalog().dictionaries, oid, &Dictionary::oid);
}
const Configuration* FindConfiguration(Oid oid) {
  return Find(TheCatalog().configurations, oid, &Configuration::oid);
}
const Dictionary* FindDictionaryNamed(std::string_view name) {
  return Find(TheCatalog().dictionaries, name, &Dictionary::name);
}
const Configuration* FindConfigurationNamed(std::string_view name) {
  return Find(TheCatalog().configurations, name, &Configuration::name);
}

}  // namespace helios::textsearch
