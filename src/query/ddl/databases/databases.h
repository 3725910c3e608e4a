// What statements about databases share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/session/session_catalog.h"
#include "query/sql/ast/object.h"

namespace helios::compute {

class DatabaseClaim;
class SessionParts;

// ALTER DATABASE with options; SET and OWNER TO are statements of their own.
Status RunAlterDatabase(SessionCatalog& catalog, const sql::ast::AlterDatabaseStatement& statement);
Status RenameDatabase(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);

// 3D000.
Result<const catalog::Database*> FindDatabase(SessionCatalog& catalog, const std::string& name);
// 42501 with this message unless the current role may make databases.
Status RequireCreateDatabase(SessionCatalog& catalog, std::string_view message);
// 55006 when sessions beside this one use the claimed database. `what`: how the error begins.
Status RequireNoOthers(SessionCatalog& catalog, DatabaseClaim& claim, Oid database,
                       const std::string& what);

// Option lists of CREATE and ALTER DATABASE.
using OptionList = std::vector<sql::ast::Option>;
// 42601 for an option that is not among `known`, or comes twice.
Status CheckDatabaseOptions(const OptionList& options, const std::vector<std::string_view>& known);
// Null: it is not there, or DEFAULT.
const sql::ast::Option* FindDatabaseOption(const OptionList& options, std::string_view name);
// `usual` when it is not there.
Result<bool> ReadBooleanOption(const OptionList& options, std::string_view name, bool usual);
Result<int32_t> ReadConnectionLimit(const OptionList& options, int32_t usual);

// Makes `database` the transaction's own catalog, with everything that the template holds: schema
// objects, rows, sequences and large objects. The next commit publishes it. Requires: the
// transaction has done nothing yet, and nobody changes the template.
Status CopyDatabase(SessionParts& session, const catalog::Snapshot& source,
                    std::shared_ptr<const catalog::Database> database);

}  // namespace helios::compute
