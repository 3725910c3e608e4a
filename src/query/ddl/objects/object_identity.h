// What an object is called, whatever the search path: for pg_identify_object and event triggers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// No type: there is no such object.
struct ObjectIdentity {
  std::string type;         // "table column"
  std::string schema;       // Empty: it has none.
  std::string name;         // Of a column that of its relation. Empty: it is not unique.
  std::string full_name;    // Quoted, the same whatever the search path.
  std::string description;  // For people: without a schema where the search path finds it.
  // The parts by which pg_get_object_address finds it.
  std::vector<std::string> address_names;
  std::vector<std::string> address_arguments;
};

// Every session's temporary schema has the same name here.
std::string SchemaInIdentity(const catalog::Snapshot& snapshot, Oid schema);
// Quoted, with its schema.
std::string QualifiedName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name);
// SQL's own words for types need no schema.
std::string FullTypeName(const catalog::Snapshot& snapshot, Oid type);

// A relation, system tables included, or a composite type as a relation.
ObjectIdentity IdentifyRelation(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                Oid relation);
// Built-in types, row types and arrays too.
ObjectIdentity IdentifyType(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid type);

}  // namespace helios::compute
