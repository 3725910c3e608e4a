#pragma once

#include <string>

#include "query/session/session_catalog.h"
#include "query/sql/ast/table.h"

namespace helios::compute {

// Relations by the name that a statement gives, through the search path. The pointers live as long
// as the session's present catalog snapshot.

// Null when there is none.
Result<const catalog::Object*> LookUpRelation(SessionCatalog& catalog,
                                              const sql::ast::RelationName& name);
// Whether the name is that of a table of the system catalog.
bool NamesSystemTable(SessionCatalog& catalog, const sql::ast::RelationName& name);
// 42P01 (3F000 for an unknown schema) when there is none; with `if_exists` the client gets a notice
// that the statement is skipped, and the result is null.
Result<const catalog::Object*> FindRelation(SessionCatalog& catalog,
                                            const sql::ast::RelationName& name,
                                            bool if_exists = false);
// A table or view; 42809 for other kinds, system tables included.
Result<const catalog::Table*> FindTableOrView(SessionCatalog& catalog,
                                              const sql::ast::RelationName& name,
                                              bool if_exists = false);
Result<const catalog::Sequence*> FindSequence(SessionCatalog& catalog,
                                              const sql::ast::RelationName& name,
                                              bool if_exists = false);

// The schema in which `name` is to be made: the named one, the temporary one, or the first of the
// search path; with the CREATE privilege checked. 3F000 "no schema has been selected to create in".
Result<Oid> CreationSchema(SessionCatalog& catalog, const sql::ast::RelationName& name);
// The same for what is no relation: a dotted name.
Result<Oid> CreationSchema(SessionCatalog& catalog, const std::vector<std::string>& names);
// 42501 for relations and types in the temporary schema where nothing may stay in the session: they
// would hide others from what it runs later.
Status RequireOpenSchema(SessionCatalog& catalog, Oid schema);

Result<const catalog::Schema*> FindSchemaByName(SessionCatalog& catalog, const std::string& name);
// Never null: 42704 also when the session's own role is meant and was dropped.
Result<const catalog::Role*> FindRoleByName(SessionCatalog& catalog,
                                            const sql::ast::RoleName& name);
// A user type by dotted name; 42704, and 42809 for a table's row type, which is no object of its
// own.
Result<const catalog::UserType*> FindTypeByNames(SessionCatalog& catalog,
                                                 const std::vector<std::string>& names,
                                                 bool if_exists = false);

// The current role, to own what is made. 42704 when it was dropped.
Result<Oid> OwnerOfNew(SessionCatalog& catalog);
// The same for a table or type in this schema: SessionPolicy::schemas_own_tables.
Result<Oid> OwnerOfNewIn(SessionCatalog& catalog, Oid schema);
// 42501 unless the current role owns the object.
Status RequireOwner(SessionCatalog& catalog, const catalog::Object& object);

}  // namespace helios::compute
