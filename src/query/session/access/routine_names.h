#pragma once

#include <string>
#include <vector>

#include "common/catalog/routine.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// A type as routines declare it: also table.column%TYPE.
Result<SqlType> ResolveDeclaredType(SessionCatalog& catalog, const sql::ast::TypeName& type);

// The function, procedure or aggregate that DROP, ALTER, COMMENT and GRANT name, with its arguments
// or where its name is enough. Null: there is none, and `status` says so (42883); 42725 when there
// are several, 42809 for the other kind.
struct FoundRoutine {
  const catalog::Routine* routine = nullptr;
  Status missing;
};
Result<FoundRoutine> FindRoutine(SessionCatalog& catalog, sql::ast::ObjectType type,
                                 const sql::ast::ObjectName& name);
// The same, with 42883 as an error.
Result<const catalog::Routine*> RequireRoutine(SessionCatalog& catalog, sql::ast::ObjectType type,
                                               const sql::ast::ObjectName& name);

}  // namespace helios::compute
