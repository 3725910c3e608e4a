// Functions in C are not run. But applications declare one of an extension a second time, to call
// it IMMUTABLE and so use it in an index.
#pragma once

#include <memory>

#include "query/session/session_catalog.h"
#include "query/sql/ast/object.h"

namespace helios::compute {

// The same function in SQL, which calls the built-in one. Null: the statement names no library and
// symbol that the server has. 42501: the role is no superuser. 42704: the extension is not there.
Result<std::unique_ptr<sql::ast::CreateFunctionStatement>> WrapLibraryFunction(
    SessionCatalog& catalog, const sql::ast::CreateFunctionStatement& statement);

}  // namespace helios::compute
