// Configurations and dictionaries of text search that users make.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"

namespace helios::catalog {

struct SearchConfiguration : Object {
  ObjectKind kind() const override { return ObjectKind::kSearchConfiguration; }
  // All that it uses, ascending.
  std::vector<Oid> Dictionaries() const;

  std::map<int, std::vector<Oid>> mapping;  // By the type of token.
};

struct SearchDictionary : Object {
  ObjectKind kind() const override { return ObjectKind::kSearchDictionary; }

  Oid method = kInvalidOid;  // Its template.
  std::vector<std::pair<std::string, std::string>> options;
};

// What the options say. 22023 for one that the template lacks; 0A000 for one that needs a file.
Result<textsearch::Dictionary> Interpret(const SearchDictionary& dictionary);

// The configuration or dictionary that a name means, built-in ones too. 3F000, 42704.
Result<Oid> FindSearchObject(const CatalogTypeLookup& lookup, ObjectKind kind,
                             const std::vector<std::string>& names);
// Its name, behind its schema unless the search path finds it. Empty: there is none.
std::vector<std::string> NameOfSearchObject(const CatalogTypeLookup& lookup, ObjectKind kind,
                                            Oid oid);

}  // namespace helios::catalog
