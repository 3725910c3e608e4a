// pg_ts_config, pg_ts_dict and their siblings.

#include "dialect/pg/system_views/text_search.h"

#include <algorithm>
#include <iterator>

#include "common/catalog/text_search.h"
#include "common/textsearch/configuration.h"

namespace helios::compute {
namespace {

using textsearch::kSimpleTemplate;
using textsearch::kSnowballTemplate;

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

std::vector<const catalog::Object*> MadeByUsers(SessionCatalog& catalog, catalog::ObjectKind kind) {
  std::vector<const catalog::Object*> found;
  for (const auto& [oid, object] : catalog.Current()->objects()) {
    if (object->kind() == kind) found.push_back(object.get());
  }
  return found;
}

// `place`: what has its name, schema and owner.
void AddDictionary(Oid oid, const catalog::Object& place,
                   const catalog::SearchDictionary& dictionary, SystemRowBuilder& rows) {
  std::string options;
  for (const auto& [name, value] : dictionary.options)
    options += fmt::format("{}{} = '{}'", options.empty() ? "" : ", ", name, value);
  rows.Set("oid", oid);
  rows.Set("dictname", place.name);
  rows.Set("dictnamespace", place.schema);
  rows.Set("dictowner", place.owner);
  rows.Set("dicttemplate", dictionary.method);
  rows.SetOrNull("dictinitoption", options);
  rows.End();
}

}  // namespace

Status FillPgTsConfig(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const auto* own : MadeByUsers(catalog, catalog::ObjectKind::kSearchConfiguration)) {
    rows.Set("oid", own->oid);
    rows.Set("cfgname", own->name);
    rows.Set("cfgnamespace", own->schema);
    rows.Set("cfgowner", own->owner);
    rows.Set("cfgparser", textsearch::kDefaultParser);
    rows.End();
  }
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

Status FillPgTsConfigMap(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&rows](const textsearch::Configuration& configuration) {
    for (int type = 1; type <= textsearch::kTokenTypeCount; ++type) {
      int place = 0;
      for (const textsearch::Dictionary& dictionary : configuration.mapping[type]) {
        rows.Set("mapcfg", configuration.oid);
        rows.Set("maptokentype", type);
        rows.Set("mapseqno", ++place);
        rows.Set("mapdict", dictionary.oid);
        rows.End();
      }
    }
  };
  std::ranges::for_each(textsearch::Configurations(), add);
  for (const auto* own : MadeByUsers(catalog, catalog::ObjectKind::kSearchConfiguration)) {
    if (const auto found = catalog.Lookup().FindSearchConfiguration(own->oid)) add(*found);
  }
  return Status::Ok();
}

Status FillPgTsDict(SessionCatalog& catalog, SystemRowBuilder& rows) {
  if (const catalog::Extension* extension = catalog.Current()->FindExtension("unaccent")) {
    catalog::SearchDictionary unaccent;
    unaccent.method = textsearch::kUnaccentTemplate;
    unaccent.options = {{"rules", "unaccent"}};
    AddDictionary(textsearch::kUnaccentDictionary.oid, *extension, unaccent, rows);
  }
  for (const auto* own : MadeByUsers(catalog, catalog::ObjectKind::kSearchDictionary))
    AddDictionary(own->oid, *own, static_cast<const catalog::SearchDictionary&>(*own), rows);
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

Status FillPgTsTemplate(SessionCatalog& catalog, SystemRowBuilder& rows) {
  if (const catalog::Extension* extension = catalog.Current()->FindExtension("unaccent")) {
    rows.Set("oid", textsearch::kUnaccentTemplate);
    rows.Set("tmplname", extension->name);
    rows.Set("tmplnamespace", extension->schema);
    rows.Set("tmplinit", kInvalidOid);
    rows.Set("tmpllexize", kInvalidOid);
    rows.End();
  }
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
