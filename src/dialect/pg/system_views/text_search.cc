// pg_ts_config, pg_ts_dict and their siblings: what text search has, which nobody can change.

#include "dialect/pg/system_views/text_search.h"

#include <algorithm>
#include <iterator>

#include "common/textsearch/configuration.h"

namespace helios::compute {
namespace {

constexpr Oid kSimpleTemplate = 3727, kSnowballTemplate = 13150;

// PostgreSQL's names and OIDs, with those of the functions behind them.
struct Template {
  Oid oid;
  std::string_view name;
  std::string_view comment;
  Oid init;
  Oid lexize;
};
constexpr Template kTemplates[] = {
    {kSimpleTemplate, "simple", "simple dictionary: just lower case and check for stopword", 3725,
     3726},
    {kSnowballTemplate, "snowball", "snowball stemmer", 13148, 13149},
};

}  // namespace

Status FillPgTsConfig(SessionCatalog&, SystemRowBuilder& rows) {
  for (const textsearch::Configuration& configuration : textsearch::Configurations()) {
    rows.Set("oid", configuration.oid);
    rows.Set("cfgname", configuration.name);
    rows.Set("cfgnamespace", catalog::kPgCatalogSchema);
    rows.Set("cfgowner", catalog::kBootstrapRole);
    rows.Set("cfgparser", textsearch::kDefaultParser);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgTsConfigMap(SessionCatalog&, SystemRowBuilder& rows) {
  for (const textsearch::Configuration& configuration : textsearch::Configurations()) {
    for (int type = 1; type <= textsearch::kTokenTypeCount; ++type) {
      const textsearch::Dictionary* const dictionary =
          DictionaryOf(configuration, static_cast<textsearch::TokenType>(type));
      if (dictionary == nullptr) continue;
      rows.Set("mapcfg", configuration.oid);
      rows.Set("maptokentype", type);
      rows.Set("mapseqno", 1);
      rows.Set("mapdict", dictionary->oid);
      rows.End();
    }
  }
  return Status::Ok();
}

Status FillPgTsDict(SessionCatalog&, SystemRowBuilder& rows) {
  for (const textsearch::Dictionary& dictionary : textsearch::Dictionaries()) {
    const bool is_simple = dictionary.language.empty();
    rows.Set("oid", dictionary.oid);
    rows.Set("dictname", dictionary.name);
    rows.Set("dictnamespace", catalog::kPgCatalogSchema);
    rows.Set("dictowner", catalog::kBootstrapRole);
    rows.Set("dicttemplate", is_simple ? kSimpleTemplate : kSnowballTemplate);
    if (!is_simple) {
      std::string options = fmt::format("language = '{}'", dictionary.language);
      if (!dictionary.stop_words.empty()) {
        options += fmt::format(", stopwords = '{}'", dictionary.language);
      }
      rows.Set("dictinitoption", options);
    }
    rows.End();
  }
  return Status::Ok();
}

Status FillPgTsParser(SessionCatalog&, SystemRowBuilder& rows) {
  rows.Set("oid", textsearch::kDefaultParser);
  rows.Set("prsname", "default");
  rows.Set("prsnamespace", catalog::kPgCatalogSchema);
  rows.Set("prsstart", 3717);
  rows.Set("prstoken", 3718);
  rows.Set("prsend", 3719);
  rows.Set("prsheadline", 3720);
  rows.Set("prslextype", 3721);
  rows.End();
  return Status::Ok();
}

Status FillPgTsTemplate(SessionCatalog&, SystemRowBuilder& rows) {
  for (const Template& known : kTemplates) {
    rows.Set("oid", known.oid);
    rows.Set("tmplname", known.name);
    rows.Set("tmplnamespace", catalog::kPgCatalogSchema);
    rows.Set("tmplinit", known.init);
    rows.Set("tmpllexize", known.lexize);
    rows.End();
  }
  return Status::Ok();
}

std::string TextSearchComment(std::string_view catalog_name, Oid oid) {
  if (catalog_name == "pg_ts_config") {
    const textsearch::Configuration* const found = textsearch::FindConfiguration(oid);
    if (found == nullptr) return "";
    return found->name == "simple" ? "simple configuration"
                                   : fmt::format("configuration for {} language", found->name);
  }
  if (catalog_name == "pg_ts_dict") {
    const textsearch::Dictionary* const found = textsearch::FindDictionary(oid);
    if (found == nullptr) return "";
    return found->language.empty()
               ? std::string(kTemplates[0].comment)
               : fmt::format("snowball stemmer for {} language", found->language);
  }
  if (catalog_name == "pg_ts_parser" && oid == textsearch::kDefaultParser) {
    return "default word parser";
  }
  if (catalog_name != "pg_ts_template") return "";
  const auto* const found = std::ranges::find(kTemplates, oid, &Template::oid);
  return found == std::end(kTemplates) ? "" : std::string(found->comment);
}

}  // namespace helios::compute
