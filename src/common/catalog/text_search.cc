#include "common/catalog/text_search.h"

#include <algorithm>
#include <set>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/object_kinds.h"

namespace helios::catalog {

namespace {

Oid FindSearchObjectIn(const Snapshot& snapshot, Oid schema, ObjectKind kind,
                       const std::string& name) {
  if (const Object* own = snapshot.FindNamed(kind, schema, name)) return own->oid;
  if (kind == ObjectKind::kSearchConfiguration) {
    const auto* const built_in = textsearch::FindConfigurationNamed(name);
    return schema == kPgCatalogSchema && built_in != nullptr ? built_in->oid : kInvalidOid;
  }
  if (name == textsearch::kUnaccentDictionary.name) {
    const Extension* const extension = snapshot.FindExtension(name);
    if (extension != nullptr && extension->schema == schema)
      return textsearch::kUnaccentDictionary.oid;
  }
  const auto* const built_in = textsearch::FindDictionaryNamed(name);
  return schema == kPgCatalogSchema && built_in != nullptr ? built_in->oid : kInvalidOid;
}

Status ApplyOption(const std::string& name, const std::string& value,
                   textsearch::Dictionary* dictionary) {
  const textsearch::Dictionary* const stemmer = textsearch::FindDictionaryNamed(value + "_stem");
  const bool is_unaccent = dictionary->method == textsearch::kUnaccentTemplate;
  if (name == "language" && dictionary->method == textsearch::kSnowballTemplate) {
    if (stemmer == nullptr)
      return Error(ErrorCode::kUndefinedObject)
          .Message("no Snowball stemmer available for language \"{}\" and encoding \"UTF8\"",
                   value);
    dictionary->language = stemmer->language;
  } else if (name == (is_unaccent ? "rules" : "stopwords")) {
    if (is_unaccent ? value != "unaccent" : stemmer == nullptr || stemmer->stop_words.empty()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("text search file \"{}\" is not supported", value)
          .Hint("Only the stop words and rules that come with PostgreSQL are there.");
    }
    if (!is_unaccent) dictionary->stop_words = stemmer->stop_words;
  } else if (name == "accept" && dictionary->method == textsearch::kSimpleTemplate) {
    dictionary->accepts = value == "true" || value == "on" || value == "1";
    if (!dictionary->accepts && value != "false" && value != "off" && value != "0")
      return Error(ErrorCode::kSyntaxError).Message("accept requires a Boolean value");
  } else {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("unrecognized dictionary parameter: \"{}\"", name);
  }
  return Status::Ok();
}

}  // namespace

std::vector<Oid> SearchConfiguration::Dictionaries() const {
  std::set<Oid> all;
  for (const auto& [type, list] : mapping) all.insert(list.begin(), list.end());
  return {all.begin(), all.end()};
}

Result<textsearch::Dictionary> Interpret(const SearchDictionary& dictionary) {
  textsearch::Dictionary made;
  made.oid = dictionary.oid;
  made.method = dictionary.method;
  for (const auto& [name, value] : dictionary.options)
    HELIOS_TRY(ApplyOption(name, AsciiLower(value), &made));
  if (made.method == textsearch::kSnowballTemplate && made.language.empty())
    return Error(ErrorCode::kInvalidParameterValue).Message("missing Language parameter");
  return made;
}

std::optional<textsearch::Dictionary> CatalogTypeLookup::FindSearchDictionary(Oid oid) const {
  if (const auto* built_in = textsearch::FindDictionary(oid)) return *built_in;
  const auto* const stored = dynamic_cast<const SearchDictionary*>(snapshot_->Find(oid));
  if (stored == nullptr) return std::nullopt;
  const auto made = Interpret(*stored);
  return made.ok() ? std::optional(*made) : std::nullopt;
}

std::optional<textsearch::Configuration> CatalogTypeLookup::FindSearchConfiguration(Oid oid) const {
  if (const auto* built_in = textsearch::FindConfiguration(oid)) return *built_in;
  const auto* const stored = dynamic_cast<const SearchConfiguration*>(snapshot_->Find(oid));
  if (stored == nullptr) return std::nullopt;
  textsearch::Configuration made;
  made.oid = oid;
  for (const auto& [type, list] : stored->mapping) {
    for (const Oid entry : list) {
      const auto dictionary = FindSearchDictionary(entry);
      if (!dictionary.has_value() || type < 1 || type > textsearch::kTokenTypeCount)
        return std::nullopt;
      made.mapping[type].push_back(*dictionary);
    }
  }
  return made;
}

Result<Oid> FindSearchObject(const CatalogTypeLookup& lookup, ObjectKind kind,
                             const std::vector<std::string>& names) {
  std::vector<Oid> schemas = lookup.search_path();
  if (std::ranges::count(schemas, kPgCatalogSchema) == 0)
    schemas.insert(schemas.begin(), kPgCatalogSchema);
  std::string shown = names.back();
  if (names.size() > 1) {
    const std::string& name = names[names.size() - 2];
    const Schema* const schema = lookup.SchemaNamed(name);
    if (schema == nullptr)
      return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
          .Message("schema \"{}\" does not exist", name);
    schemas = {schema->oid};
    shown = name + "." + shown;
  }
  for (const Oid schema : schemas) {
    const Oid found = FindSearchObjectIn(lookup.snapshot(), schema, kind, names.back());
    if (found != kInvalidOid) return found;
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("{} \"{}\" does not exist", TraitsOf(kind).name, shown);
}

std::vector<std::string> NameOfSearchObject(const CatalogTypeLookup& lookup, ObjectKind kind,
                                            Oid oid) {
  const Snapshot& snapshot = lookup.snapshot();
  const Object* const object = oid == textsearch::kUnaccentDictionary.oid
                                   ? snapshot.FindExtension("unaccent")
                                   : snapshot.Find(oid);
  std::string name = object == nullptr ? "" : object->name;
  if (const auto* built_in = textsearch::FindConfiguration(oid)) name = built_in->name;
  if (const auto* built_in = textsearch::FindDictionary(oid)) name = built_in->name;
  const Schema* const schema =
      snapshot.FindSchema(object == nullptr ? kPgCatalogSchema : object->schema);
  if (name.empty() || schema == nullptr ||
      FindSearchObjectIn(snapshot, schema->oid, kind, name) != oid)
    return {};
  const Result<Oid> visible = FindSearchObject(lookup, kind, {name});
  if (visible.ok() && *visible == oid) return {name};
  return {schema->name, name};
}

}  // namespace helios::catalog
