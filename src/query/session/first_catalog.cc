#include "query/session/first_catalog.h"

#include "query/session/access/password.h"
#include "query/session/access/predefined_roles.h"

namespace helios::compute {

namespace {

using catalog::Privilege;
using catalog::PrivilegeMask;

template <typename T>
std::shared_ptr<T> NewObject(Oid oid, std::string name, std::string comment = "") {
  auto object = std::make_shared<T>();
  object->oid = oid;
  object->name = std::move(name);
  object->owner = catalog::kBootstrapRole;
  if (!comment.empty()) object->comments[0] = std::move(comment);
  return object;
}

constexpr PrivilegeMask Mask(Privilege privilege) { return static_cast<PrivilegeMask>(privilege); }

}  // namespace

std::shared_ptr<const catalog::Role> FirstRole(const std::string& password) {
  auto role = NewObject<catalog::Role>(catalog::kBootstrapRole, "helios");
  role->superuser = role->create_role = role->create_db = true;
  role->can_login = role->replication = role->bypass_rls = true;
  if (!password.empty()) role->password = MakeScramVerifier(password);
  return role;
}

std::shared_ptr<const catalog::Database> FirstDatabase() {
  return NewObject<catalog::Database>(catalog::kHeliosDatabase, "helios");
}

std::vector<std::shared_ptr<catalog::Database>> StandardDatabases() {
  auto template0 = NewObject<catalog::Database>(catalog::kTemplate0Database, "template0",
                                                "unmodifiable empty database");
  template0->allows_connections = false;
  auto template1 = NewObject<catalog::Database>(catalog::kTemplate1Database, "template1",
                                                "default template for new databases");
  for (const auto& database : {template0, template1}) {
    constexpr Oid kOwner = catalog::kBootstrapRole;
    constexpr PrivilegeMask kConnect = Mask(Privilege::kConnect);
    constexpr PrivilegeMask kAll =
        kConnect | Mask(Privilege::kCreate) | Mask(Privilege::kTemporary);
    database->is_template = true;
    database->acl = catalog::Acl{{kInvalidOid, kOwner, kConnect, 0}, {kOwner, kOwner, kAll, 0}};
  }
  return {template0, template1,
          NewObject<catalog::Database>(catalog::kPostgresDatabase, "postgres",
                                       "default administrative connection database")};
}

std::vector<std::shared_ptr<const catalog::Object>> FirstObjects() {
  auto pg_catalog =
      NewObject<catalog::Schema>(catalog::kPgCatalogSchema, "pg_catalog", "system catalog schema");
  auto information = NewObject<catalog::Schema>(catalog::kInformationSchema, "information_schema");
  auto public_schema =
      NewObject<catalog::Schema>(catalog::kPublicSchema, "public", "standard public schema");
  public_schema->owner = kPgDatabaseOwner;
  constexpr PrivilegeMask kUsage = Mask(Privilege::kUsage);
  constexpr PrivilegeMask kCreate = Mask(Privilege::kCreate);
  for (const auto& schema : {pg_catalog, information, public_schema}) {
    const Oid owner = schema->owner;
    schema->acl =
        catalog::Acl{{owner, owner, kUsage | kCreate, 0}, {kInvalidOid, owner, kUsage, 0}};
  }
  // There all the time in PostgreSQL, whose dumps ask for it.
  auto plpgsql = NewObject<catalog::Extension>(catalog::kPlpgsqlExtension, "plpgsql",
                                               "PL/pgSQL procedural language");
  plpgsql->schema = catalog::kPgCatalogSchema;
  return {pg_catalog, information, public_schema, plpgsql};
}

}  // namespace helios::compute
