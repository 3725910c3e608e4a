// What statements ask of each kind of object: a row of functions for each catalog::ObjectKind. The
// row stands beside the statements of its kind. What is mere data is in
// common/catalog/object_kinds.h.
#pragma once

#include <string>
#include <vector>

#include "common/catalog/object_kinds.h"
#include "query/ddl/objects/dependents.h"
#include "query/ddl/objects/object_identity.h"
#include "query/session/object_types.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/ast.h"

namespace helios::compute {

struct KindActions {
  catalog::ObjectKind kind;

  // The object that COMMENT, GRANT and ALTER name. `type` is the word that they use: FUNCTION or
  // PROCEDURE. Never null: there is an error for a name without an object.
  Result<const catalog::Object*> (*find)(SessionCatalog& catalog, sql::ast::ObjectType type,
                                         const sql::ast::ObjectName& name);
  // The object that DROP names. Null, with a notice: there is none, which IF EXISTS allows.
  Result<const catalog::Object*> (*find_dropped)(SessionCatalog& catalog,
                                                 const sql::ast::DropStatement& statement,
                                                 const sql::ast::ObjectName& name);
  // DROP as a whole, for kinds that it does not find one by one. Null: `find_dropped` serves.
  Status (*drop)(SessionCatalog& catalog, const sql::ast::DropStatement& statement) = nullptr;
  // ALTER ... RENAME TO.
  Status (*rename)(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);
  // An error if the schema has an object with the name of this one. Null: the kind lies in none.
  Status (*require_free)(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                         const catalog::Object& object) = nullptr;
  // An error if the role may not own the object. Null: any role may.
  Status (*check_owner)(const catalog::Object& object, const catalog::Role& owner) = nullptr;
  // 42501 unless the current role may comment on the object.
  Status (*require_comment_right)(SessionCatalog& catalog, const catalog::Object& object);
  // "table t", "view s.v": how messages call it, with its schema where the search path hides it.
  std::string (*describe)(SessionCatalog& catalog, const catalog::Object& object);
  // How pg_identify_object calls it. It may be gone from the session's catalog.
  ObjectIdentity (*identify)(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                             const catalog::Object& object);
  // What must go before the object can, or with it.
  void (*find_dependents)(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                          const catalog::Object& object, std::vector<Dependent>* dependents);
};

extern const KindActions kRoleActions;       // roles.cc
extern const KindActions kDatabaseActions;   // databases.cc
extern const KindActions kSchemaActions;     // schemas.cc
extern const KindActions kTableActions;      // relations.cc
extern const KindActions kIndexActions;      // relations.cc
extern const KindActions kSequenceActions;   // relations.cc
extern const KindActions kTypeActions;       // types.cc
extern const KindActions kExtensionActions;  // extensions.cc
extern const KindActions kWrapperActions;    // foreign_data.cc, like the next two
extern const KindActions kServerActions;
extern const KindActions kUserMappingActions;
extern const KindActions kRoutineActions;              // routine_actions.cc
extern const KindActions kCastActions;                 // casts.cc
extern const KindActions kCollationActions;            // collations.cc
extern const KindActions kEventTriggerActions;         // event_triggers.cc
extern const KindActions kOperatorActions;             // operators.cc
extern const KindActions kStatisticsActions;           // statistics_objects.cc
extern const KindActions kSubscriptionActions;         // subscriptions.cc
extern const KindActions kSearchConfigurationActions;  // text_search.cc
extern const KindActions kSearchDictionaryActions;     // text_search.cc
extern const KindActions kRuleActions;                 // rules.cc
// publication_actions.cc
extern const KindActions kPublicationActions;
extern const KindActions kPublishedTableActions;
extern const KindActions kPublishedSchemaActions;

const KindActions& ActionsOf(catalog::ObjectKind kind);

// By KindActions::find; null for what the catalog does not keep as an object of its own.
Result<const catalog::Object*> FindObject(SessionCatalog& catalog, sql::ast::ObjectType type,
                                          const sql::ast::ObjectName& name);

// --- what rows of several kinds have in common

// "schema \"s\" does not exist"
Status NoSuchObject(catalog::ObjectKind kind, std::string_view name);
// The notice of IF EXISTS. Returns null.
const catalog::Object* SkipMissing(SessionCatalog& catalog, std::string_view word,
                                   std::string_view name);

// For kinds that lie in no schema.
template <catalog::ObjectKind kind>
Result<const catalog::Object*> FindByName(SessionCatalog& catalog, sql::ast::ObjectType,
                                          const sql::ast::ObjectName& name) {
  const std::string& last = name.names.back();
  const catalog::Object* found = catalog.Current()->FindNamed(kind, kInvalidOid, last);
  if (found != nullptr) return found;
  return NoSuchObject(kind, last);
}
template <catalog::ObjectKind kind>
Result<const catalog::Object*> FindDroppedByName(SessionCatalog& catalog,
                                                 const sql::ast::DropStatement& statement,
                                                 const sql::ast::ObjectName& name) {
  Result<const catalog::Object*> found = FindByName<kind>(catalog, statement.object_type, name);
  if (found.ok() || !statement.if_exists) return found;
  return SkipMissing(catalog, catalog::TraitsOf(kind).name, name.names.back());
}

// For kinds whose names are unique in a schema, or with their types. SQL in the catalog follows.
Status RenameInSchema(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);
Status RefuseRename(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);

std::string DescribeByName(SessionCatalog& catalog, const catalog::Object& object);

ObjectIdentity IdentifyByName(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& object);
ObjectIdentity IdentifyInSchema(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                const catalog::Object& object);

inline void HasNoDependents(SessionCatalog&, const catalog::Snapshot&, const catalog::Object&,
                            std::vector<Dependent>*) {}

}  // namespace helios::compute
