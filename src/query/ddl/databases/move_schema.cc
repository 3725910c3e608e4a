// ALTER ... SET SCHEMA.

#include "common/base/ascii.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

using ast::ObjectType;
using catalog::ObjectKind;

Status MoveOne(DdlEditor& editor, Oid oid, const catalog::Schema& schema) {
  std::shared_ptr<catalog::Object> copy = editor.CopyObject(oid);
  HELIOS_TRY(ActionsOf(copy->kind()).require_free(editor.current(), schema, *copy));
  copy->schema = schema.oid;
  editor.Put(std::move(copy));
  return Status::Ok();
}

Result<const catalog::Object*> FindMovedRelation(SessionCatalog& catalog,
                                                 const ast::AlterObjectSchemaStatement& statement) {
  HELIOS_TRY(const catalog::Object* object,
             FindRelation(catalog, statement.relation, statement.if_exists));
  if (object == nullptr) return object;
  const std::string word = AsciiLower(WordOf(statement.object_type));
  const std::string kind = KindName(*object);
  // ALTER TABLE takes other relations too.
  const bool fits = statement.object_type == ObjectType::kTable ? kind != "index" : kind == word;
  if (fits) return object;
  return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a {}", object->name, word);
}

Result<const catalog::Object*> FindMoved(SessionCatalog& catalog,
                                         const ast::AlterObjectSchemaStatement& statement) {
  if (IsRelation(statement.object_type)) return FindMovedRelation(catalog, statement);
  const std::optional<ObjectKind> kind = KindOf(statement.object_type);
  if (kind.has_value() && ActionsOf(*kind).require_free != nullptr) {
    return FindObject(catalog, statement.object_type, statement.object);
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("SET SCHEMA for this kind of object is not supported");
}

Status CheckMove(SessionCatalog& catalog, const catalog::Object& object,
                 const catalog::Schema& schema) {
  HELIOS_TRY(RequireOwner(catalog, object));
  if (!HasPrivilege(*catalog.Current(), catalog.role(), schema,
                    static_cast<catalog::PrivilegeMask>(catalog::Privilege::kCreate))) {
    return PermissionDenied(schema);
  }
  if (object.schema == catalog.temporary_schema() || schema.oid == catalog.temporary_schema()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot move objects into or out of temporary schemas");
  }
  if (schema.oid == catalog::kPgCatalogSchema || schema.oid == catalog::kInformationSchema) {
    return PermissionDenied(schema);
  }
  if (object.kind() != ObjectKind::kSequence) return Status::Ok();
  const auto& sequence = static_cast<const catalog::Sequence&>(object);
  const catalog::Table* owner = catalog.Current()->FindTable(sequence.owned_by_table);
  if (owner == nullptr) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot move an owned sequence into another schema")
      .Detail("Sequence \"{}\" is linked to table \"{}\".", sequence.name, owner->name);
}

// Other dialects may name none, and mean the current one.
Result<const catalog::Schema*> FindNewSchema(SessionCatalog& catalog, const std::string& name,
                                             const catalog::Object& moved) {
  if (!name.empty()) return FindSchemaByName(catalog, name);
  HELIOS_TRY(const Oid current, CreationSchema(catalog, std::vector<std::string>{moved.name}));
  return catalog.Current()->FindSchema(current);
}

}  // namespace

Status RunAlterObjectSchema(SessionCatalog& catalog,
                            const ast::AlterObjectSchemaStatement& statement, UtilityResult*) {
  HELIOS_TRY(const catalog::Object* object, FindMoved(catalog, statement));
  if (object == nullptr) return Status::Ok();
  HELIOS_TRY(const catalog::Schema* schema, FindNewSchema(catalog, statement.new_schema, *object));
  HELIOS_TRY(CheckMove(catalog, *object, *schema));
  if (object->schema == schema->oid) return Status::Ok();
  if (object->kind() == ObjectKind::kTable) {
    HELIOS_TRY(
        catalog.LockRelation(object->oid, hidb::TableLockMode::kAccessExclusive, object->name));
  }
  DdlEditor editor(catalog);
  std::vector<Oid> moved = {object->oid};
  if (object->kind() == ObjectKind::kTable) {
    const auto& table = static_cast<const catalog::Table&>(*object);
    moved.insert(moved.end(), table.indexes.begin(), table.indexes.end());
    for (const catalog::Sequence* sequence : OwnedSequences(editor.current(), object->oid)) {
      moved.push_back(sequence->oid);
    }
  }
  if (const auto* extension = dynamic_cast<const catalog::Extension*>(object)) {
    for (const catalog::Object* other : editor.current().ObjectsIn(extension->schema)) {
      const Oid table = catalog::TableOf(*other);
      if (std::ranges::binary_search(extension->members, table == kInvalidOid ? other->oid : table))
        moved.push_back(other->oid);
    }
  }
  for (const Oid oid : moved) HELIOS_TRY(MoveOne(editor, oid, *schema));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
