// What DROP, RENAME, OWNER TO and COMMENT need of publications, and of their tables and schemas.

#include "common/catalog/publication.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/replication/publications.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

Status RenamePublication(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(catalog.LockName(catalog::kPgPublication, statement.new_name));
  HELIOS_TRY(catalog.LockName(catalog::kPgPublication, statement.object.names.back()));
  HELIOS_TRY(const catalog::Object* found,
             FindObject(catalog, ast::ObjectType::kPublication, statement.object));
  HELIOS_TRY(RequireOwner(catalog, *found));
  DdlEditor editor(catalog);
  if (catalog::FindPublication(editor.current(), statement.new_name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("publication \"{}\" already exists", statement.new_name);
  }
  std::shared_ptr<catalog::Object> copy = editor.CopyObject(found->oid);
  copy->name = statement.new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

std::string NameOrNothing(const catalog::Snapshot& snapshot, Oid oid) {
  const catalog::Object* object = snapshot.Find(oid);
  return object == nullptr ? "" : object->name;
}

ObjectIdentity IdentifyPublishedTable(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                      const catalog::Object& object) {
  const auto& entry = static_cast<const catalog::PublishedTable&>(object);
  const std::string publication = NameOrNothing(snapshot, entry.publication);
  const ObjectIdentity table = IdentifyRelation(catalog, snapshot, entry.table);
  return {.type = "publication relation",
          .full_name = fmt::format("{} in publication {}", table.full_name, publication),
          .description =
              fmt::format("publication of {} in publication {}", table.description, publication),
          .address_names = table.address_names,
          .address_arguments = {publication}};
}

ObjectIdentity IdentifyPublishedSchema(SessionCatalog&, const catalog::Snapshot& snapshot,
                                       const catalog::Object& object) {
  const auto& entry = static_cast<const catalog::PublishedSchema&>(object);
  const std::string publication = NameOrNothing(snapshot, entry.publication);
  const std::string schema = NameOrNothing(snapshot, entry.published);
  return {
      .type = "publication namespace",
      .full_name = fmt::format("{} in publication {}", schema, publication),
      .description = fmt::format("publication of schema {} in publication {}", schema, publication),
      .address_names = {schema},
      .address_arguments = {publication}};
}

std::string DescribeMember(SessionCatalog& catalog, const catalog::Object& object) {
  return ActionsOf(object.kind()).identify(catalog, *catalog.Current(), object).description;
}

}  // namespace

Status CheckPublicationOwner(SessionCatalog& catalog, const catalog::Object& object,
                             const catalog::Role& owner) {
  if (owner.superuser || catalog.state().IsSuperuser()) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Database& database = *snapshot->FindDatabase(snapshot->database());
  if (!HasPrivilege(*snapshot, owner.oid, database, catalog::MaskOf(catalog::Privilege::kCreate))) {
    return PermissionDenied(database);
  }
  const bool has_all = static_cast<const catalog::Publication&>(object).all_tables;
  if (!has_all && catalog::PublishedSchemasOf(*snapshot, object.oid).empty()) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to change owner of publication \"{}\"", object.name)
      .Hint("The owner of a FOR {} publication must be a superuser.",
            has_all ? "ALL TABLES" : "TABLES IN SCHEMA");
}

constinit const KindActions kPublicationActions = {
    .kind = catalog::ObjectKind::kPublication,
    .find = FindByName<catalog::ObjectKind::kPublication>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kPublication>,
    .rename = RenamePublication,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = HasNoDependents,
};

constinit const KindActions kPublishedTableActions = {
    .kind = catalog::ObjectKind::kPublishedTable,
    .find = FindByName<catalog::ObjectKind::kPublishedTable>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kPublishedTable>,
    .rename = RefuseRename,
    .require_comment_right = RequireOwner,
    .describe = DescribeMember,
    .identify = IdentifyPublishedTable,
    .find_dependents = HasNoDependents,
};

constinit const KindActions kPublishedSchemaActions = {
    .kind = catalog::ObjectKind::kPublishedSchema,
    .find = FindByName<catalog::ObjectKind::kPublishedSchema>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kPublishedSchema>,
    .rename = RefuseRename,
    .require_comment_right = RequireOwner,
    .describe = DescribeMember,
    .identify = IdentifyPublishedSchema,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
