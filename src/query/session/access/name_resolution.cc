#include "query/session/access/name_resolution.h"

#include "common/base/error_reasons.h"
#include "common/catalog/event_trigger.h"
#include "common/types/io.h"
#include "query/session/access/account_hosts.h"
#include "query/session/access/routine_names.h"
#include "query/session/access/schema_usage.h"
#include "query/session/notices.h"
#include "query/session/session_catalog.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

std::string ShownName(const sql::ast::RelationName& name) {
  return name.schema.empty() ? name.name : name.schema + "." + name.name;
}

Status NoRelation(const sql::ast::RelationName& name) {
  return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
      .Message("relation \"{}\" does not exist", ShownName(name))
      .Position(name.location < 0 ? 0 : name.location + 1);
}

Status WrongKind(const std::string& name, std::string_view wanted) {
  return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a {}", name, wanted);
}

Status CheckCatalogName(SessionCatalog& catalog, const sql::ast::RelationName& name) {
  if (name.catalog.empty() || name.catalog == catalog.DatabaseName()) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cross-database references are not implemented: \"{}.{}.{}\"", name.catalog,
               name.schema, name.name);
}

Status RequireSchemaPrivilege(SessionCatalog& catalog, const catalog::Schema& schema,
                              catalog::Privilege privilege) {
  if (schema.oid == catalog.temporary_schema()) return Status::Ok();
  if (privilege == catalog::Privilege::kUsage &&
      MayUse(*catalog.Current(), catalog.role(), schema)) {
    return Status::Ok();
  }
  if (HasPrivilege(*catalog.Current(), catalog.role(), schema,
                   static_cast<catalog::PrivilegeMask>(privilege))) {
    return Status::Ok();
  }
  return PermissionDenied(schema);
}

}  // namespace

Result<const catalog::Schema*> FindSchemaByName(SessionCatalog& catalog, const std::string& name) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (name == "pg_temp" && catalog.temporary_schema() != kInvalidOid) {
    return snapshot->FindSchema(catalog.temporary_schema());
  }
  const catalog::Schema* schema = snapshot->FindSchema(name);
  if (schema != nullptr) return schema;
  return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
      .Message("schema \"{}\" does not exist", name);
}

bool NamesSystemTable(SessionCatalog& catalog, const sql::ast::RelationName& name) {
  if (name.schema.empty() && catalog.Lookup().FindRelation(name.name) != nullptr) return false;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Schema* const schema = snapshot->FindSchema(name.schema);
  if (!name.schema.empty() && schema == nullptr) return false;
  return snapshot->FindSystemTable(schema == nullptr ? catalog::kPgCatalogSchema : schema->oid,
                                   name.name) != nullptr;
}

Result<const catalog::Object*> LookUpRelation(SessionCatalog& catalog,
                                              const sql::ast::RelationName& name) {
  HELIOS_TRY(CheckCatalogName(catalog, name));
  const catalog::Object* found = nullptr;
  if (name.schema.empty()) {
    found = catalog.Lookup().FindRelation(name.name);
    if (found == nullptr &&
        catalog.Current()->FindSystemTable(catalog::kPgCatalogSchema, name.name) != nullptr) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("permission denied: \"{}\" is a system catalog", name.name);
    }
  } else {
    // Routines and PostgreSQL's clients rely on a qualified name to mean one table.
    SessionState& state = catalog.state();
    if (&state.rules() != &sql::binder::PostgreSqlRules() && state.frames().routine() == nullptr) {
      found = sql::FindTemporaryIn(*catalog.Current(), catalog.Lookup().search_path(), name);
      if (found != nullptr) return found;
    }
    const Result<const catalog::Schema*> schema = FindSchemaByName(catalog, name.schema);
    if (!schema.ok()) return static_cast<const catalog::Object*>(nullptr);
    if (catalog.Current()->FindSystemTable((*schema)->oid, name.name) != nullptr) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("permission denied: \"{}\" is a system catalog", name.name);
    }
    HELIOS_TRY(RequireSchemaPrivilege(catalog, **schema, catalog::Privilege::kUsage));
    found = catalog.Current()->FindRelation((*schema)->oid, name.name);
  }
  return found;
}

Result<const catalog::Object*> FindRelation(SessionCatalog& catalog,
                                            const sql::ast::RelationName& name, bool if_exists) {
  HELIOS_TRY(const catalog::Object* found, LookUpRelation(catalog, name));
  if (found != nullptr) return found;
  if (if_exists) {
    catalog.state().SendNotice(
        SkipNotice("00000", Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
                                .Message("relation \"{}\" does not exist", name.name)));
    return found;
  }
  if (!name.schema.empty()) HELIOS_TRY(FindSchemaByName(catalog, name.schema));
  return NoRelation(name);
}

Result<const catalog::Table*> FindTableOrView(SessionCatalog& catalog,
                                              const sql::ast::RelationName& name, bool if_exists) {
  HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, name, if_exists));
  if (object == nullptr) return static_cast<const catalog::Table*>(nullptr);
  if (object->kind() != ObjectKind::kTable) return WrongKind(name.name, "table");
  return static_cast<const catalog::Table*>(object);
}

Result<const catalog::Sequence*> FindSequence(SessionCatalog& catalog,
                                              const sql::ast::RelationName& name, bool if_exists) {
  HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, name, if_exists));
  if (object == nullptr) return static_cast<const catalog::Sequence*>(nullptr);
  if (object->kind() != ObjectKind::kSequence) return WrongKind(name.name, "sequence");
  return static_cast<const catalog::Sequence*>(object);
}

Status RequireOpenSchema(SessionCatalog& catalog, Oid schema) {
  if (schema != catalog.temporary_schema() || !catalog.state().bounds().keeps_session) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("cannot create temporary table within security-restricted operation");
}

Result<Oid> CreationSchema(SessionCatalog& catalog, const sql::ast::RelationName& name) {
  HELIOS_TRY(CheckCatalogName(catalog, name));
  Oid schema = kInvalidOid;
  if (name.persistence == sql::ast::Persistence::kTemporary || name.schema == "pg_temp") {
    if (!name.schema.empty() && name.schema != "pg_temp") {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("cannot create temporary relation in non-temporary schema");
    }
    HELIOS_TRY(schema, catalog.MakeTemporarySchema());
  } else {
    std::vector<std::string> names;
    if (!name.schema.empty()) names.push_back(name.schema);
    names.push_back(name.name);
    HELIOS_TRY(schema, CreationSchema(catalog, names));
  }
  HELIOS_TRY(RequireOpenSchema(catalog, schema));
  return schema;
}

Result<Oid> CreationSchema(SessionCatalog& catalog, const std::vector<std::string>& names) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Schema* schema = nullptr;
  if (names.size() > 1 && names[names.size() - 2] == "pg_temp") {
    return catalog.MakeTemporarySchema();
  }
  if (names.size() > 1) {
    HELIOS_TRY(schema, FindSchemaByName(catalog, names[names.size() - 2]));
  } else {
    for (const Oid oid : catalog.SearchPath()) {
      if (oid == catalog.temporary_schema()) continue;
      schema = snapshot->FindSchema(oid);
      break;
    }
  }
  if (schema == nullptr) {
    return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kNoCurrentSchema)
        .Message("no schema has been selected to create in");
  }
  if (schema->oid == catalog::kPgCatalogSchema || schema->oid == catalog::kInformationSchema) {
    return PermissionDenied(*schema);
  }
  HELIOS_TRY(RequireSchemaPrivilege(catalog, *schema, catalog::Privilege::kCreate));
  return schema->oid;
}

namespace {

Result<const catalog::Role*> FindOwnRole(const catalog::Snapshot& snapshot, Oid oid) {
  const catalog::Role* role = snapshot.FindRole(oid);
  if (role != nullptr) return role;
  return Error(ErrorCode::kUndefinedObject).Message("invalid role OID: {}", oid);
}

}  // namespace

Result<const catalog::Role*> FindRoleByName(SessionCatalog& catalog,
                                            const sql::ast::RoleName& name) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  switch (name.role) {
    case sql::ast::RoleKind::kCurrentUser:
    case sql::ast::RoleKind::kCurrentRole:
      return FindOwnRole(*snapshot, catalog.role());
    case sql::ast::RoleKind::kSessionUser:
      return FindOwnRole(*snapshot, catalog.state().session_role());
    case sql::ast::RoleKind::kPublic:
    case sql::ast::RoleKind::kNamed:
      break;
  }
  const std::string shown = name.role == sql::ast::RoleKind::kPublic ? "public" : name.name;
  const catalog::Role* role = snapshot->FindRole(shown);

  if (role != nullptr && (name.host.empty() || name.host == HostOfAccount(*role))) {
    return role;
  }
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownRole)
      .Message("role \"{}\" does not exist", shown);
}

Result<const catalog::UserType*> FindTypeByNames(SessionCatalog& catalog,
                                                 const std::vector<std::string>& names,
                                                 bool if_exists) {
  const catalog::UserType* type = nullptr;
  if (names.size() == 1) {
    type = catalog.Lookup().FindUserTypeNamed(names[0]);
  } else {
    HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, names[names.size() - 2]));
    HELIOS_TRY(RequireSchemaPrivilege(catalog, *schema, catalog::Privilege::kUsage));
    type = catalog.Current()->FindUserType(schema->oid, names.back());
  }
  if (type != nullptr && type->relation != kInvalidOid) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{} is a table's row type", FormatType({type->oid}, &catalog.Lookup()))
        .Hint("Use ALTER TABLE instead.");
  }
  if (type != nullptr || if_exists) return type;
  std::string shown = names[0];
  for (size_t part = 1; part < names.size(); ++part) shown += "." + names[part];
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownType)
      .Message("type \"{}\" does not exist", shown);
}

Result<Oid> OwnerOfNew(SessionCatalog& catalog) {
  if (catalog.Current()->FindRole(catalog.role()) != nullptr) return catalog.role();
  return Error(ErrorCode::kUndefinedObject)
      .Message("role {} was concurrently dropped", catalog.role());
}

Result<Oid> OwnerOfNewIn(SessionCatalog& catalog, Oid schema_oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Schema* const schema = snapshot->FindSchema(schema_oid);
  const bool is_of_schema = catalog.state().policy().schemas_own_tables && schema != nullptr &&
                            schema->owner >= kFirstUserOid &&
                            IsOwner(*snapshot, catalog.role(), *schema);
  return is_of_schema ? schema->owner : OwnerOfNew(catalog);
}

Status RequireOwner(SessionCatalog& catalog, const catalog::Object& object) {
  if (IsOwner(*catalog.Current(), catalog.role(), object)) return Status::Ok();
  return MustBeOwner(object);
}

}  // namespace helios::compute
