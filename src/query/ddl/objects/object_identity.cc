#include "query/ddl/objects/object_identity.h"

#include "common/catalog/objects.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

std::string SchemaInIdentity(const catalog::Snapshot& snapshot, Oid schema) {
  const catalog::Schema* found = snapshot.FindSchema(schema);
  if (found == nullptr) return "";
  return found->name.starts_with("pg_temp_") ? "pg_temp" : found->name;
}

std::string QualifiedName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name) {
  const std::string found = SchemaInIdentity(snapshot, schema);
  return (found.empty() ? "" : QuoteIdentifier(found) + ".") + QuoteIdentifier(name);
}

std::string FullTypeName(const catalog::Snapshot& snapshot, Oid oid) {
  if (const TypeInfo* type = FindType(oid)) {
    if (type->category == TypeCategory::kArray) return FullTypeName(snapshot, type->element) + "[]";
    return type->sql_name == type->name ? "pg_catalog." + std::string(type->name)
                                        : std::string(type->sql_name);
  }
  const catalog::UserType* type = snapshot.FindUserType(oid);
  if (type == nullptr) return std::to_string(oid);
  return QualifiedName(snapshot, type->schema, type->name) + (oid == type->array_oid ? "[]" : "");
}

ObjectIdentity IdentifyRelation(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                Oid relation) {
  ObjectIdentity identity;
  Oid schema = kInvalidOid;
  std::string name;
  if (const catalog::SystemTable* table = snapshot.FindSystemTable(relation)) {
    identity.type = table->is_view ? "view" : "table";
    schema = table->schema;
    name = table->name;
  } else {
    const catalog::Object* object = snapshot.Find(relation);
    if (object == nullptr || object->schema == kInvalidOid) return {};
    const bool is_type = object->kind() == catalog::ObjectKind::kType;
    identity.type = is_type ? "composite type" : KindName(*object);
    schema = object->schema;
    name = object->name;
  }
  identity.schema = SchemaInIdentity(snapshot, schema);
  identity.name = name;
  identity.full_name = QualifiedName(snapshot, schema, name);
  identity.address_names = {identity.schema, name};
  const auto shown = catalog.Lookup().NameOf(type_oid::kRegclass, relation);
  identity.description = identity.type + " " + shown.value_or(QuoteIdentifier(name));
  return identity;
}

ObjectIdentity IdentifyType(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid type) {
  ObjectIdentity identity;
  if (const TypeInfo* known = FindType(type)) {
    identity.schema = "pg_catalog";
    identity.name = known->name;
  } else {
    const catalog::UserType* user = snapshot.FindUserType(type);
    if (user == nullptr) return {};
    identity.schema = SchemaInIdentity(snapshot, user->schema);
    identity.name = (type == user->array_oid ? "_" : "") + user->name;
  }
  identity.type = "type";
  identity.full_name = FullTypeName(snapshot, type);
  identity.address_names = {identity.full_name};
  identity.description = "type " + FormatType(SqlType{type}, &catalog.Lookup());
  return identity;
}

}  // namespace helios::compute
