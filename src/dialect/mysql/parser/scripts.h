// Changes of the catalog that depend on what is there, as blocks of PL/pgSQL: MySQL's DROP INDEX
// means a constraint here if one owns the index.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/scripts.h"
#include "query/sql/ast/table.h"

namespace helios::sql::mysql {

// `table`: quoted, with its schema if the user named one. The results are statements.

using dialect::Block;
using dialect::ListOf;

std::string DropKeyScript(std::string_view table, std::string_view key);
// The domain of SET(…), unless it is there.
std::string CreateSetScript(std::string_view type, const std::vector<std::string>& members);
// DROP TABLE IF EXISTS, for which a view is no table.
std::string DropTablesScript(const std::vector<std::string>& tables);
// A check, a foreign key or a unique key.
std::string DropConstraintScript(std::string_view table, std::string_view constraint);
std::string RenameKeyScript(std::string_view table, std::string_view key, std::string_view new_key);
// The key, if it is there, gets the first free one of `name`, `name_2` and so on.
std::string NameKeyScript(std::string_view table, std::string_view key, std::string_view name);
// Behind a change of the table's name, which its keys have in front of theirs.
std::string RenameKeysScript(std::string_view table, std::string_view new_name);
// Before a database is dropped: the types of ENUM and SET move out that other databases' columns
// have.
std::string KeepUsedTypesScript(std::string_view database);

// --- foreign keys. Dumps make tables in any order, with foreign_key_checks off. A key whose parent
// is not there waits then until the parent is made, or the checks are on again.

std::string AddForeignKeyScript(std::string_view table, const ast::Constraint& key);
// Makes those that wait for this parent. Without one it makes all, and warns of those that fail.
std::string MakeLaterKeysScript(std::string_view parent = {});
// Before tables or views are dropped: without the checks, the keys and views that need them wait.
std::string KeepDependentsScript(const std::vector<std::string>& tables);

// --- stored programs. A trigger `audit` is `001.audit` in the catalog, where they fire by name.

// FOLLOWS or PRECEDES; without `other` it fires last.
struct TriggerPlace {
  bool precedes = false;
  std::string other;
};
std::string RequireNoTriggerScript(const ast::NameList& name, bool if_not_exists);
// `when`: "BEFORE INSERT".
std::string CreateTriggerScript(std::string_view table, std::string_view trigger,
                                std::string_view when, std::string_view function,
                                const TriggerPlace& place);
std::string DropTriggerScript(const ast::NameList& name, bool if_exists);
// `kind`: "FUNCTION", "PROCEDURE" or "VIEW". Warns if there is no such role.
std::string SetDefinerScript(std::string_view kind, std::string_view name,
                             std::string_view definer);

}  // namespace helios::sql::mysql
