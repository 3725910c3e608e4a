#include "query/ddl/objects/kind_actions.h"

#include <array>

#include "common/base/error_reasons.h"
#include "common/catalog/routine.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"
#include "query/session/notices.h"

namespace helios::compute {

namespace ast = sql::ast;

const KindActions& ActionsOf(catalog::ObjectKind kind) {
  // In the order of ObjectKind.
  static constexpr auto kRows = std::to_array<const KindActions*>({&kRoleActions,
                                                                   &kDatabaseActions,
                                                                   &kSchemaActions,
                                                                   &kTableActions,
                                                                   &kIndexActions,
                                                                   &kSequenceActions,
                                                                   &kTypeActions,
                                                                   &kExtensionActions,
                                                                   &kWrapperActions,
                                                                   &kServerActions,
                                                                   &kUserMappingActions,
                                                                   &kRoutineActions,
                                                                   &kCastActions,
                                                                   &kCollationActions,
                                                                   &kEventTriggerActions,
                                                                   &kOperatorActions,
                                                                   &kStatisticsActions,
                                                                   &kPublicationActions,
                                                                   &kPublishedTableActions,
                                                                   &kPublishedSchemaActions,
                                                                   &kSubscriptionActions,
                                                                   &kSearchConfigurationActions,
                                                                   &kSearchDictionaryActions,
                                                                   &kRuleActions});
  static_assert(kRows.size() == catalog::kObjectKinds.size(), "a kind has no row");
  return *kRows[static_cast<size_t>(kind)];
}

Result<const catalog::Object*> FindObject(SessionCatalog& catalog, ast::ObjectType type,
                                          const ast::ObjectName& name) {
  const std::optional<catalog::ObjectKind> kind = KindOf(type);
  if (!kind.has_value()) return static_cast<const catalog::Object*>(nullptr);
  return ActionsOf(*kind).find(catalog, type, name);
}

std::string DescribeObject(SessionCatalog& catalog, const catalog::Object& object) {
  return ActionsOf(object.kind()).describe(catalog, object);
}

Status NoSuchObject(catalog::ObjectKind kind, std::string_view name) {
  const catalog::KindTraits& traits = catalog::TraitsOf(kind);
  const ErrorReason reason =
      kind == catalog::ObjectKind::kSchema ? ErrorReason::kUnknownSchema : ErrorReason::kNone;
  return Error(traits.missing, reason).Message("{1} \"{0}\" does not exist", name, traits.name);
}

const catalog::Object* SkipMissing(SessionCatalog& catalog, std::string_view word,
                                   std::string_view name) {
  catalog.state().SendNotice(
      SkipNotice("00000", Error(ErrorCode::kUndefinedObject, ErrorReason::kNothingToDrop)
                              .Message("{1} \"{0}\" does not exist", name, word)));
  return nullptr;
}

Status RenameInSchema(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Object* object,
             FindObject(catalog, statement.object_type, statement.object));
  HELIOS_TRY(RequireOwner(catalog, *object));
  HELIOS_TRY(RequireCreate(catalog, object->schema));
  DdlEditor editor(catalog);
  std::shared_ptr<catalog::Object> copy = editor.CopyObject(object->oid);
  copy->name = statement.new_name;
  if (copy->kind() == catalog::ObjectKind::kRoutine) {
    static_cast<catalog::Routine&>(*copy).UpdateSignature();
  }
  HELIOS_TRY(
      ActionsOf(copy->kind())
          .require_free(editor.current(), *editor.current().FindSchema(copy->schema), *copy));
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

Status RefuseRename(SessionCatalog&, const ast::RenameStatement&) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("RENAME of this kind of object is not supported");
}

std::string DescribeByName(SessionCatalog&, const catalog::Object& object) {
  return KindName(object) + " " + QuoteIdentifier(object.name);
}

ObjectIdentity IdentifyByName(SessionCatalog&, const catalog::Snapshot&,
                              const catalog::Object& object) {
  const std::string kind = KindName(object);
  return {kind,          "", object.name, QuoteIdentifier(object.name), kind + " " + object.name,
          {object.name}, {}};
}

ObjectIdentity IdentifyInSchema(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                const catalog::Object& object) {
  const std::string schema = SchemaInIdentity(snapshot, object.schema);
  return {KindName(object),
          schema,
          object.name,
          QualifiedName(snapshot, object.schema, object.name),
          DescribeObject(catalog, object),
          {schema, object.name},
          {}};
}

}  // namespace helios::compute
