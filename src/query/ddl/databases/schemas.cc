// CREATE SCHEMA, and what other statements ask of schemas.

#include "common/base/error_reasons.h"
#include "common/catalog/role_members.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/tables/table_options.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/acting_as.h"
#include "query/session/notices.h"
#include "query/session/session_parts.h"
#include "query/sql/ast/util.h"

namespace helios::compute {

namespace {

bool IsOfSystem(const catalog::Object& schema) {
  return schema.oid == catalog::kPgCatalogSchema || schema.oid == catalog::kInformationSchema;
}

// Gives a statement that makes an object its schema, where it names none.
void SetSchema(ast::Statement& statement, const std::string& schema) {
  const auto set = [&schema](ast::RelationName& relation) {
    if (relation.schema.empty()) relation.schema = schema;
  };
  if (auto* table = ast::TryAs<ast::CreateTableStatement>(&statement)) set(table->relation);
  if (auto* view = ast::TryAs<ast::CreateViewStatement>(&statement)) set(view->relation);
  if (auto* index = ast::TryAs<ast::CreateIndexStatement>(&statement)) set(index->relation);
  if (auto* sequence = ast::TryAs<ast::CreateSequenceStatement>(&statement)) {
    set(sequence->relation);
  }
}

// The elements of CREATE SCHEMA are made in the new schema, by its owner, and find each other
// there.
Status RunSchemaElements(SessionParts& session, const ast::CreateSchemaStatement& statement,
                         const catalog::Schema& made, ResultSink& sink) {
  if (statement.elements.empty()) return Status::Ok();
  const std::string schema = made.name;
  const ActingAs owner(session.state(), made.owner, ActingAs::Kind::kDefiner);
  const std::string path = session.state().settings().Raw("search_path");
  session.state().settings().SetInternal(
      "search_path", QuoteIdentifier(schema) + (path.empty() ? "" : ", " + path), true);
  const auto run = [&]() -> Status {
    for (const ast::StatementPtr& element : statement.elements) {
      ast::StatementPtr copy = ast::Clone(*element);
      SetSchema(*copy, schema);
      Portal portal;
      portal.prepared = std::make_shared<PreparedStatement>();
      portal.prepared->statement = std::move(copy);
      HELIOS_TRY(session.StartPortal(portal, sink));
    }
    return Status::Ok();
  };
  Status status = run();
  session.state().settings().SetInternal("search_path", path, true);
  return status;
}

// --- what any statement asks

Result<const catalog::Object*> FindNamedSchema(SessionCatalog& catalog, ast::ObjectType,
                                               const ast::ObjectName& name) {
  HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, name.names.back()));
  return schema;
}

Result<const catalog::Object*> FindDroppedSchema(SessionCatalog& catalog,
                                                 const ast::DropStatement& statement,
                                                 const ast::ObjectName& name) {
  HELIOS_TRY(const catalog::Object* schema,
             FindDroppedByName<catalog::ObjectKind::kSchema>(catalog, statement, name));
  if (schema == nullptr || !IsOfSystem(*schema)) return schema;
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop schema {} because it is required by the database system", schema->name);
}

Status RenameSchema(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Schema* schema,
             FindSchemaByName(catalog, statement.object.names.back()));
  DdlEditor editor(catalog);
  if (editor.current().FindSchema(statement.new_name) != nullptr) {
    return Error(ErrorCode::kDuplicateSchema, ErrorReason::kDuplicateSchema)
        .Message("schema \"{}\" already exists", statement.new_name);
  }
  HELIOS_TRY(RequireOwner(catalog, *schema));
  if (IsOfSystem(*schema)) return PermissionDenied(*schema);
  if (statement.new_name.starts_with("pg_")) {
    return Error(ErrorCode::kReservedName)
        .Message("unacceptable schema name \"{}\"", statement.new_name)
        .Detail("The prefix \"pg_\" is reserved for system schemas.");
  }
  auto copy = editor.Copy<catalog::Schema>(schema->oid);
  copy->name = statement.new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

// The role that stands for all rights on the schema, if the current one is a member of it.
Oid GrantedOwner(SessionCatalog& catalog, const std::string& schema) {
  if (!catalog.state().policy().schemas_own_tables) return kInvalidOid;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Role* const role = snapshot->FindRole(schema + ".*");
  const bool is_member =
      role != nullptr &&
      (catalog.state().IsSuperuser() || catalog::MayBecome(*snapshot, catalog.role(), role->oid));
  return is_member ? role->oid : kInvalidOid;
}

}  // namespace

constinit const KindActions kSchemaActions = {
    .kind = catalog::ObjectKind::kSchema,
    .find = FindNamedSchema,
    .find_dropped = FindDroppedSchema,
    .rename = RenameSchema,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = FindDependentsOfSchema,
};

Status RunCreateSchema(SessionParts& session, const ast::CreateSchemaStatement& statement,
                       ResultSink& sink) {
  Oid owner = kInvalidOid;  // The current role.
  std::string name = statement.name;
  if (statement.owner != nullptr) {
    HELIOS_TRY(const catalog::Role* role, FindRoleByName(session.catalog(), *statement.owner));
    owner = role->oid;
    if (name.empty()) name = role->name;
    if (!session.state().IsSuperuser() &&
        !catalog::MayBecome(*session.catalog().Current(), session.state().role(), owner)) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("must be member of role \"{}\"", role->name);
    }
  }
  const Oid granted = owner == kInvalidOid ? GrantedOwner(session.catalog(), name) : kInvalidOid;
  if (granted != kInvalidOid) owner = granted;
  const catalog::Database* database =
      session.catalog().Current()->FindDatabase(session.state().database_oid());
  if (database != nullptr && granted == kInvalidOid &&
      !HasPrivilege(*session.catalog().Current(), session.state().role(), *database,
                    static_cast<catalog::PrivilegeMask>(catalog::Privilege::kCreate))) {
    return PermissionDenied(*database);
  }
  if (name.starts_with("pg_")) {
    return Error(ErrorCode::kReservedName)
        .Message("unacceptable schema name \"{}\"", name)
        .Detail("The prefix \"pg_\" is reserved for system schemas.");
  }
  HELIOS_TRY(session.catalog().LockName(kInvalidOid, name));
  DdlEditor editor(session.catalog());
  if (editor.current().FindSchema(name) != nullptr) {
    if (!statement.if_not_exists) {
      return Error(ErrorCode::kDuplicateSchema, ErrorReason::kDuplicateSchema)
          .Message("schema \"{}\" already exists", name);
    }
    session.state().SendNotice(
        SkipNotice("42P06", Error(ErrorCode::kDuplicateSchema, ErrorReason::kDuplicateSchema)
                                .Message("schema \"{}\" already exists", name)));
    return Status::Ok();
  }
  auto schema = std::make_shared<catalog::Schema>();
  HELIOS_TRY(schema->oid, session.catalog().NewOid());
  schema->name = name;
  HELIOS_TRY(CheckDefaultCollation(statement.default_collation));
  schema->default_collation = statement.default_collation;
  schema->owner = owner;
  if (owner == kInvalidOid) {
    HELIOS_TRY(schema->owner, OwnerOfNew(session.catalog()));
  }
  ApplyDefaultPrivileges(session.catalog(), schema.get());
  editor.Put(schema);
  editor.Save();
  return RunSchemaElements(session, statement, *schema, sink);
}

Status RunAlterSchema(SessionCatalog& catalog, const ast::AlterSchemaStatement& statement) {
  HELIOS_TRY(CheckDefaultCollation(statement.default_collation));
  HELIOS_TRY(catalog.LockName(kInvalidOid, statement.name));
  HELIOS_TRY(const catalog::Schema* const schema, FindSchemaByName(catalog, statement.name));
  HELIOS_TRY(RequireOwner(catalog, *schema));
  DdlEditor editor(catalog);
  auto copy = editor.Copy<catalog::Schema>(schema->oid);
  copy->default_collation = statement.default_collation;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
