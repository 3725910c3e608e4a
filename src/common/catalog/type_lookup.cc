#include "common/catalog/type_lookup.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/catalog/extension_types.h"
#include "common/catalog/names.h"
#include "common/catalog/routine.h"
#include "common/catalog/text_search.h"
#include "common/catalog/user_ranges.h"
#include "common/textsearch/configuration.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios::catalog {

namespace {

// Text of an array type ends in one or more "[]"; they all name the same array type.
bool StripArraySuffix(std::string_view* text) {
  bool stripped = false;
  while (text->size() > 2 && text->ends_with("[]")) {
    text->remove_suffix(2);
    stripped = true;
  }
  return stripped;
}

// Of the type below the domain and any domains that it stands on.
PhysicalType PhysicalOfDomain(const Snapshot& snapshot, const catalog::UserType& domain) {
  const catalog::UserType* type = &domain;
  while (type->type_kind == catalog::UserType::TypeKind::kDomain) {
    const Oid base_oid = type->base.oid;
    const catalog::UserType* base = snapshot.FindUserType(base_oid);
    if (base == nullptr) return PhysicalTypeOf(base_oid);
    if (base->array_oid == base_oid) return PhysicalType::kVarlen;
    type = base;
  }
  return type->type_kind == catalog::UserType::TypeKind::kEnum ? PhysicalType::kInt64
                                                               : PhysicalType::kVarlen;
}

// `pg_temp` is the session's own temporary schema, whatever that is called.
const Schema* FindSchemaNamed(const Snapshot& snapshot, const std::vector<Oid>& search_path,
                              std::string_view name) {
  if (name != "pg_temp") return snapshot.FindSchema(name);
  for (const Oid oid : search_path) {
    if (IsTemporarySchema(snapshot, oid)) return snapshot.FindSchema(oid);
  }
  return nullptr;
}

}  // namespace

bool IsTemporarySchema(const Snapshot& snapshot, Oid oid) {
  const Schema* schema = snapshot.FindSchema(oid);
  return schema != nullptr && schema->name.starts_with("pg_temp_");
}

CatalogTypeLookup::CatalogTypeLookup(std::shared_ptr<const Snapshot> snapshot,
                                     std::vector<Oid> search_path)
    : snapshot_(std::move(snapshot)), search_path_(std::move(search_path)) {}

bool CatalogTypeLookup::ComesBeforeBuiltIns(Oid schema) const {
  const auto built_ins = std::ranges::find(search_path_, kPgCatalogSchema);
  return built_ins != search_path_.end() &&
         std::find(search_path_.begin(), built_ins, schema) != built_ins;
}

Oid CatalogTypeLookup::FindTypeBeforeBuiltIns(std::string_view name) const {
  for (const Oid schema : search_path_) {
    if (!ComesBeforeBuiltIns(schema)) break;
    const Oid found = snapshot_->FindTypeOid(schema, name);
    if (found != kInvalidOid) return found;
  }
  return kInvalidOid;
}

const Schema* CatalogTypeLookup::SchemaNamed(std::string_view name) const {
  return FindSchemaNamed(*snapshot_, search_path_, name);
}

const TypeLookup::UserType* CatalogTypeLookup::FindUserType(Oid oid) const {
  std::lock_guard lock(mutex_);
  const auto known = types_.find(oid);
  if (known != types_.end()) return known->second.get();
  const catalog::UserType* type = snapshot_->FindUserType(oid);
  if (type == nullptr) return nullptr;
  auto description = std::make_unique<UserType>();
  std::string name = QuoteIdentifier(type->name);
  if (!IsVisible(*type)) {
    const Schema* schema = snapshot_->FindSchema(type->schema);
    if (schema != nullptr) name = QuoteIdentifier(schema->name) + "." + name;
  }
  if (oid == type->array_oid) {
    description->kind = UserKind::kArray;
    description->element = type->oid;
    description->sql_name = name + "[]";
  } else {
    description->sql_name = name;
    description->array = type->array_oid;
    switch (type->type_kind) {
      case catalog::UserType::TypeKind::kEnum:
        description->kind = UserKind::kEnum;
        description->physical = PhysicalType::kInt64;
        break;
      case catalog::UserType::TypeKind::kDomain:
        description->kind = UserKind::kDomain;
        description->base = type->base;
        description->physical = PhysicalOfDomain(*snapshot_, *type);
        break;
      case catalog::UserType::TypeKind::kComposite:
        description->kind = UserKind::kComposite;
        for (const Column& field : type->fields) {
          description->field_types.push_back(field.type);
          description->field_names.push_back(field.name);
        }
        break;
      case catalog::UserType::TypeKind::kRange:
      case catalog::UserType::TypeKind::kMultirange:
        description->kind = UserKind::kRange;
        description->range = DescribeRange(*snapshot_, oid);
        break;
    }
  }
  return types_.emplace(oid, std::move(description)).first->second.get();
}

std::optional<int64_t> CatalogTypeLookup::EnumKey(Oid type, std::string_view label) const {
  const catalog::UserType* found = snapshot_->FindUserType(type);
  if (found == nullptr) return std::nullopt;
  for (const catalog::EnumLabel& candidate : found->labels) {
    if (candidate.label == label) return candidate.sort_key;
  }
  return std::nullopt;
}

std::vector<int64_t> CatalogTypeLookup::EnumKeys(Oid type) const {
  std::vector<int64_t> keys;
  const catalog::UserType* found = snapshot_->FindUserType(type);
  if (found == nullptr) return keys;
  for (const catalog::EnumLabel& label : found->labels) keys.push_back(label.sort_key);
  return keys;
}

std::optional<std::string> CatalogTypeLookup::EnumLabel(Oid type, int64_t key) const {
  const catalog::UserType* found = snapshot_->FindUserType(type);
  if (found == nullptr) return std::nullopt;
  const auto label = std::lower_bound(found->labels.begin(), found->labels.end(), key,
                                      [](const catalog::EnumLabel& candidate, int64_t wanted) {
                                        return candidate.sort_key < wanted;
                                      });
  if (label == found->labels.end() || label->sort_key != key) return std::nullopt;
  return label->label;
}

const Object* CatalogTypeLookup::FindRelation(std::string_view name) const {
  for (const Oid schema : search_path_) {
    const Object* found = snapshot_->FindRelation(schema, name);
    if (found != nullptr) return found;
  }
  return nullptr;
}

const catalog::UserType* CatalogTypeLookup::FindUserTypeNamed(std::string_view name) const {
  for (const Oid schema : search_path_) {
    const catalog::UserType* found = snapshot_->FindUserType(schema, name);
    if (found != nullptr) return found;
  }
  return nullptr;
}

bool CatalogTypeLookup::IsVisible(const Object& object) const {
  if (object.kind() == ObjectKind::kType) {
    if (object.schema == kPgCatalogSchema) return true;
    const TypeInfo* builtin = FindTypeByName(object.name);
    const bool is_hidden =
        builtin != nullptr && builtin->name == object.name && !ComesBeforeBuiltIns(object.schema);
    return !is_hidden && FindUserTypeNamed(object.name) == &object;
  }
  if (object.kind() == ObjectKind::kRoutine) {
    const auto& routine = static_cast<const Routine&>(object);
    for (const Oid schema : search_path_) {
      for (const Routine* found : snapshot_->FindRoutines(schema, routine.name)) {
        if (found->signature == routine.signature) return found == &routine;
      }
    }
    return false;
  }
  // A system table of the same name is found first, unless pg_catalog comes later in the path.
  const bool catalog_listed =
      std::find(search_path_.begin(), search_path_.end(), kPgCatalogSchema) != search_path_.end();
  if (!catalog_listed && snapshot_->FindSystemTable(kPgCatalogSchema, object.name) != nullptr) {
    return false;
  }
  return FindRelation(object.name) == &object;
}

Result<Oid> CatalogTypeLookup::ResolveRelation(std::string_view text) const {
  HELIOS_TRY(const std::vector<std::string> parts, ParseQualifiedName(text));
  const std::string& name = parts.back();
  if (parts.size() == 1) {
    if (const SystemTable* table = snapshot_->FindSystemTable(kPgCatalogSchema, name)) {
      return table->oid;
    }
    if (const Object* found = FindRelation(name)) return found->oid;
  } else {
    const Schema* schema = SchemaNamed(parts[parts.size() - 2]);
    if (schema == nullptr) {
      return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
          .Message("schema \"{}\" does not exist", parts[parts.size() - 2]);
    }
    if (const SystemTable* table = snapshot_->FindSystemTable(schema->oid, name)) return table->oid;
    if (const Object* found = snapshot_->FindRelation(schema->oid, name)) return found->oid;
  }
  std::string shown = parts[0];
  for (size_t part = 1; part < parts.size(); ++part) shown += "." + parts[part];
  return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
      .Message("relation \"{}\" does not exist", shown);
}

const TypeInfo* CatalogTypeLookup::FindExtensionTypeNamed(std::string_view name) const {
  for (const Oid schema : search_path_) {
    if (snapshot_->FindUserType(schema, name) != nullptr) return nullptr;
    if (const TypeInfo* type = FindExtensionType(*snapshot_, schema, name)) return type;
  }
  return nullptr;
}

const TypeInfo* CatalogTypeLookup::ResolveExtensionType(
    const std::vector<std::string>& names) const {
  if (snapshot_->extensions().empty()) return nullptr;
  if (names.size() == 1) return FindExtensionTypeNamed(names[0]);
  const std::string& schema_name = names[names.size() - 2];
  const Schema* schema = SchemaNamed(schema_name);
  if (schema != nullptr) {
    if (const TypeInfo* type = FindExtensionType(*snapshot_, schema->oid, names.back()))
      return type;
  }
  const Extension* extension = snapshot_->FindExtension(schema_name);
  return extension == nullptr ? nullptr
                              : FindExtensionType(*snapshot_, extension->schema, names.back());
}

std::string CatalogTypeLookup::ExtensionTypeName(const TypeInfo& type) const {
  const std::string name = QuoteIdentifier(type.name);
  if (FindExtensionTypeNamed(type.name) == &type) return name;
  const Extension* extension = ExtensionOfType(*snapshot_, type);
  const Schema* schema = extension == nullptr ? nullptr : snapshot_->FindSchema(extension->schema);
  return schema == nullptr ? name : QuoteIdentifier(schema->name) + "." + name;
}

Result<Oid> CatalogTypeLookup::ResolveType(std::string_view text) const {
  const std::string_view whole = text;
  const bool is_array = StripArraySuffix(&text);
  HELIOS_TRY(const Oid type, FindTypeOid(text));
  const TypeInfo* builtin = FindType(type);
  const UserType* user = builtin == nullptr ? FindUserType(type) : nullptr;
  const Oid array = builtin != nullptr ? builtin->array
                    : user != nullptr  ? user->array
                                       : kInvalidOid;
  const Oid found = is_array ? array : type;
  if (found != kInvalidOid) return found;
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownType)
      .Message("type \"{}\" does not exist", whole);
}

// Of a type's name without "[]"; kInvalidOid: there is none.
Result<Oid> CatalogTypeLookup::FindTypeOid(std::string_view text) const {
  const TypeInfo* builtin = FindTypeByName(text);
  // Words of the grammar, as integer, are no names.
  if (builtin != nullptr && builtin->name == text) {
    const Oid user = FindTypeBeforeBuiltIns(text);
    if (user != kInvalidOid) return user;
  }
  if (builtin == nullptr && text.starts_with("pg_catalog.")) {
    builtin = FindTypeByName(text.substr(std::string_view("pg_catalog.").size()));
  }
  if (builtin != nullptr) return builtin->oid;
  HELIOS_TRY(const std::vector<std::string> parts, ParseQualifiedName(text));
  if (const TypeInfo* found = ResolveExtensionType(parts)) return found->oid;
  const std::string& name = parts.back();
  std::vector<Oid> schemas = search_path_;
  if (parts.size() == 1) {
    if (const TypeInfo* folded = FindTypeByName(name)) return folded->oid;
    schemas.push_back(kPgCatalogSchema);
  } else {
    const Schema* schema = SchemaNamed(parts[parts.size() - 2]);
    schemas.clear();
    if (schema != nullptr) schemas = {schema->oid};
  }
  for (const Oid schema : schemas) {
    const Oid user = snapshot_->FindTypeOid(schema, name);
    if (user != kInvalidOid) return user;
    if (const SystemTable* table = snapshot_->FindSystemTable(schema, name)) {
      return RowTypeOf(table->oid);
    }
  }
  return kInvalidOid;
}

namespace {

ObjectKind SearchKindOf(Oid reg_type) {
  return reg_type == type_oid::kRegconfig ? ObjectKind::kSearchConfiguration
                                          : ObjectKind::kSearchDictionary;
}

Result<Oid> ResolveTextSearchName(const CatalogTypeLookup& lookup, Oid reg_type,
                                  std::string_view text) {
  HELIOS_TRY(const std::vector<std::string> parts, ParseQualifiedName(text));
  return FindSearchObject(lookup, SearchKindOf(reg_type), parts);
}

// Where names without a schema are searched, pg_catalog first unless it is listed.
std::vector<Oid> SchemasOf(const std::vector<Oid>& search_path) {
  std::vector<Oid> schemas = search_path;
  if (std::ranges::find(schemas, kPgCatalogSchema) == schemas.end()) {
    schemas.insert(schemas.begin(), kPgCatalogSchema);
  }
  return schemas;
}

const Collation* FindCollationNamed(const Snapshot& snapshot, const std::vector<Oid>& search_path,
                                    std::string_view name) {
  for (const Oid schema : SchemasOf(search_path)) {
    if (const Collation* found = FindCollation(snapshot, schema, name)) return found;
  }
  return nullptr;
}

Result<Oid> ResolveCollation(const Snapshot& snapshot, const std::vector<Oid>& search_path,
                             std::string_view text) {
  HELIOS_TRY(const std::vector<std::string> parts, ParseQualifiedName(text));
  const Collation* found = nullptr;
  std::string shown = parts.back();
  if (parts.size() == 1) {
    found = FindCollationNamed(snapshot, search_path, parts[0]);
  } else {
    const std::string& schema_name = parts[parts.size() - 2];
    const Schema* schema = FindSchemaNamed(snapshot, search_path, schema_name);
    if (schema == nullptr) {
      return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
          .Message("schema \"{}\" does not exist", schema_name);
    }
    found = FindCollation(snapshot, schema->oid, parts.back());
    shown = schema_name + "." + shown;
  }
  if (found != nullptr) return found->oid;
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownCollation)
      .Message("collation \"{}\" for encoding \"UTF8\" does not exist", shown);
}

std::optional<std::string> NameOfCollation(const Snapshot& snapshot,
                                           const std::vector<Oid>& search_path, Oid oid) {
  const Collation* collation = FindCollation(snapshot, oid);
  if (collation == nullptr) return std::nullopt;
  const std::string name = QuoteIdentifier(collation->name);
  const Schema* schema = snapshot.FindSchema(collation->schema);
  const bool is_visible = FindCollationNamed(snapshot, search_path, collation->name) == collation;
  return is_visible || schema == nullptr ? name : QuoteIdentifier(schema->name) + "." + name;
}

}  // namespace

Result<Oid> CatalogTypeLookup::ResolveName(Oid reg_type, std::string_view text) const {
  switch (reg_type) {
    case type_oid::kRegclass:
      return ResolveRelation(text);
    case type_oid::kRegtype:
      return ResolveType(text);
    case type_oid::kRegrole: {
      HELIOS_TRY(const std::vector<std::string> parts, ParseQualifiedName(text));
      const Role* role = snapshot_->FindRole(parts.back());
      if (role != nullptr) return role->oid;
      return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownRole)
          .Message("role \"{}\" does not exist", parts.back());
    }
    case type_oid::kRegnamespace: {
      HELIOS_TRY(const std::vector<std::string> parts, ParseQualifiedName(text));
      const Schema* schema = snapshot_->FindSchema(parts.back());
      if (schema != nullptr) return schema->oid;
      return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
          .Message("schema \"{}\" does not exist", parts.back());
    }
    case type_oid::kRegcollation:
      return ResolveCollation(*snapshot_, search_path_, text);
    case type_oid::kRegconfig:
    case type_oid::kRegdictionary:
      return ResolveTextSearchName(*this, reg_type, text);
    default:
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("names of this kind cannot be resolved");
  }
}

std::optional<std::string> CatalogTypeLookup::NameOf(Oid reg_type, Oid oid) const {
  switch (reg_type) {
    case type_oid::kRegclass: {
      if (const SystemTable* table = snapshot_->FindSystemTable(oid)) {
        return table->schema == kPgCatalogSchema ? table->name
                                                 : "information_schema." + table->name;
      }
      const Object* object = snapshot_->Find(oid);
      if (object == nullptr || object->schema == kInvalidOid) return std::nullopt;
      if (IsVisible(*object)) return QuoteIdentifier(object->name);
      const Schema* schema = snapshot_->FindSchema(object->schema);
      if (schema == nullptr) return QuoteIdentifier(object->name);
      return QuoteIdentifier(schema->name) + "." + QuoteIdentifier(object->name);
    }
    case type_oid::kRegtype:
      if (FindType(oid) == nullptr && snapshot_->FindUserType(oid) == nullptr) return std::nullopt;
      return FormatType({oid}, this);
    case type_oid::kRegrole: {
      const Role* role = snapshot_->FindRole(oid);
      if (role == nullptr) return std::nullopt;
      return QuoteIdentifier(role->name);
    }
    case type_oid::kRegnamespace: {
      const Schema* schema = snapshot_->FindSchema(oid);
      if (schema == nullptr) return std::nullopt;
      return QuoteIdentifier(schema->name);
    }
    case type_oid::kRegcollation:
      return NameOfCollation(*snapshot_, search_path_, oid);
    case type_oid::kRegconfig:
    case type_oid::kRegdictionary: {
      const auto names = NameOfSearchObject(*this, SearchKindOf(reg_type), oid);
      if (names.empty()) return std::nullopt;
      return (names.size() > 1 ? QuoteIdentifier(names[0]) + "." : "") +
             QuoteIdentifier(names.back());
    }
    default:
      return std::nullopt;
  }
}

}  // namespace helios::catalog
