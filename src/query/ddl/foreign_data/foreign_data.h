// The statements about foreign-data wrappers, servers and user mappings.
#pragma once

#include <string>

#include "common/base/status.h"
#include "common/catalog/foreign_data.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/foreign_data.h"

namespace helios::compute {

Status RunForeignData(SessionCatalog& catalog, const sql::ast::ForeignDataStatement& statement);

// Adds the wrapper of a new extension, if it has one. 42501 then for all but superusers.
Status AddWrapperOf(const catalog::Extension& extension, DdlEditor& editor);

// The server of this name, which nobody drops until the transaction ends. 42501 without USAGE.
Result<const catalog::ForeignServer*> TakeServer(SessionCatalog& catalog, const std::string& name);

// What checks the options of the server, its user mappings and its tables.
catalog::WrapperCode ValidatorOf(const catalog::Snapshot& snapshot, Oid server);

// The extension whose functions the wrapper names; kInvalidOid: none.
Oid ExtensionOf(const catalog::Snapshot& snapshot, const catalog::Wrapper& wrapper);

}  // namespace helios::compute
