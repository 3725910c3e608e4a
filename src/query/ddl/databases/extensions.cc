// CREATE EXTENSION. The functions are built in (common/expr/functions/extensions.cc): an extension
// is what makes them visible, in one schema.

#include "query/ddl/databases/extensions.h"

#include "common/catalog/foreign_objects.h"
#include "query/ddl/databases/extension_scripts.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/foreign_data/foreign_data.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

std::span<const AvailableExtension> AvailableExtensions() {
  static constexpr AvailableExtension kExtensions[] = {
      {"btree_gin", "1.3", "support for indexing common datatypes in GIN", ""},
      {"btree_gist", "1.7", "support for indexing common datatypes in GiST", ""},
      {"citext", "1.6", "data type for case-insensitive character strings", ""},
      {"cube", "1.5", "data type for multidimensional cubes", ""},
      {"file_fdw", "1.0", "foreign-data wrapper for flat file access", ""},
      {"fuzzystrmatch", "1.1", "determine similarities and distance between strings", ""},
      {"hstore", "1.8", "data type for storing sets of (key, value) pairs", ""},
      {"ltree", "1.2", "data type for hierarchical tree-like structures", ""},
      {"pg_stat_statements", "1.10", "track statistics of all SQL statements executed", ""},
      {"pg_textsearch", "1.4.0", "ranking of texts by BM25", ""},
      {"pg_trgm", "1.6", "text similarity measurement and index searching based on trigrams", ""},
      {"pgcrypto", "1.3", "cryptographic functions", ""},
      {"plpgsql", "1.0", "PL/pgSQL procedural language", "pg_catalog"},
      {"postgres_fdw", "1.1", "foreign-data wrapper for remote PostgreSQL servers", ""},
      {"s3", "1.0", "foreign servers that name buckets for COPY and the functions that read files",
       ""},
      {"tablefunc", "1.0", "functions that manipulate whole tables, including crosstab", ""},
      {"tsm_system_rows", "1.0", "TABLESAMPLE method which accepts number of rows as a limit", ""},
      {"unaccent", "1.1", "text search dictionary that removes accents", ""},
      {"vector", "0.8.7", "vector data type and ivfflat and hnsw access methods", ""},
      {"uuid-ossp", "1.1", "generate universally unique identifiers (UUIDs)", ""},
  };
  return kExtensions;
}

const AvailableExtension* FindAvailableExtension(std::string_view name) {
  for (const AvailableExtension& extension : AvailableExtensions()) {
    if (extension.name == name) return &extension;
  }
  return nullptr;
}

namespace {

Status AlreadyExists(SessionCatalog& catalog, const ast::CreateExtensionStatement& statement) {
  if (!statement.if_not_exists) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("extension \"{}\" already exists", statement.name);
  }
  catalog.state().SendNotice(
      SkipNotice("42710", fmt::format("extension \"{}\" already exists", statement.name)));
  return Status::Ok();
}

Result<const AvailableExtension*> RequireAvailable(const ast::CreateExtensionStatement& statement) {
  const AvailableExtension* available = FindAvailableExtension(statement.name);
  for (const ast::Option& option : statement.options) {
    if (option.name != "new_version" || option.text == available->version) continue;
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("extension \"{}\" has no installation script nor update path for version \"{}\"",
                 statement.name, option.text);
  }
  return available;
}

Result<Oid> SchemaFor(SessionCatalog& catalog, const ast::CreateExtensionStatement& statement,
                      const AvailableExtension& available) {
  std::vector<std::string> names = {statement.name};
  for (const ast::Option& option : statement.options) {
    if (option.name == "schema") names.insert(names.begin(), option.text);
  }
  if (available.schema.empty()) return CreationSchema(catalog, names);
  if (names.size() == 1 || names[0] == available.schema) {
    return catalog.Current()->FindSchema(available.schema)->oid;
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("extension \"{}\" must be installed in schema \"{}\"", statement.name,
               available.schema);
}

}  // namespace

Status RunCreateExtension(SessionParts& session, const ast::CreateExtensionStatement& statement,
                          ResultSink& sink) {
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(catalog.LockName(kInvalidOid, statement.name));
  if (catalog.Current()->FindExtension(statement.name) != nullptr) {
    return AlreadyExists(catalog, statement);
  }
  if (FindAvailableExtension(statement.name) == nullptr)
    return CreateExtensionFromFiles(session, statement, sink);
  HELIOS_TRY(const AvailableExtension* available, RequireAvailable(statement));
  const catalog::Snapshot& snapshot = *catalog.Current();
  if (!HasPrivilege(snapshot, catalog.role(), *snapshot.FindDatabase(snapshot.database()),
                    static_cast<catalog::PrivilegeMask>(catalog::Privilege::kCreate))) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to create extension \"{}\"", statement.name)
        .Hint("Must have CREATE privilege on current database to create this extension.");
  }
  auto extension = std::make_shared<catalog::Extension>();
  HELIOS_TRY(extension->schema, SchemaFor(catalog, statement, *available));
  HELIOS_TRY(extension->oid, catalog.NewOid());
  extension->name = statement.name;
  HELIOS_TRY(extension->owner, OwnerOfNew(catalog));
  extension->comments[0] = available->comment;
  DdlEditor editor(catalog);
  HELIOS_TRY(AddWrapperOf(*extension, editor));
  editor.Put(std::move(extension));
  editor.Save();
  return Status::Ok();
}

namespace {
void FindWrappersAndDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                               const catalog::Object& extension,
                               std::vector<Dependent>* dependents) {
  FindDependentsOfExtension(catalog, snapshot, extension, dependents);
  for (const catalog::Object* user : snapshot.UsersOf(extension.oid)) {
    if (user->kind() == extension.kind())
      dependents->push_back({user->oid, "", 0, false, DescribeObject(catalog, *user)});
  }
  for (const catalog::Wrapper* wrapper : catalog::AllOf<catalog::Wrapper>(snapshot)) {
    if (wrapper->extension == extension.oid || ExtensionOf(snapshot, *wrapper) != extension.oid)
      continue;
    dependents->push_back({wrapper->oid, "", 0, false, DescribeObject(catalog, *wrapper)});
  }
}

Status RequireRelocatable(const catalog::Snapshot&, const catalog::Schema&,
                          const catalog::Object& extension) {
  const AvailableExtension* const built_in = FindAvailableExtension(extension.name);
  if (built_in != nullptr ? built_in->schema.empty()
                          : static_cast<const catalog::Extension&>(extension).is_relocatable)
    return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("extension \"{}\" does not support SET SCHEMA", extension.name);
}

std::string DescribeExtension(SessionCatalog&, const catalog::Object& object) {
  return "extension " + object.name;
}
}  // namespace

constinit const KindActions kExtensionActions = {
    .kind = catalog::ObjectKind::kExtension,
    .find = FindByName<catalog::ObjectKind::kExtension>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kExtension>,
    .rename = RefuseRename,
    .require_free = RequireRelocatable,
    .require_comment_right = RequireOwner,
    .describe = DescribeExtension,
    .identify = IdentifyByName,
    .find_dependents = FindWrappersAndDependents,
};

}  // namespace helios::compute
