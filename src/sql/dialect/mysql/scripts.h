// Changes of the catalog that depend on what is there, as blocks of PL/pgSQL: MySQL's DROP INDEX
// means a constraint here if one owns the index.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace helios::sql::mysql {

// `table`: quoted, with its schema if the user named one. The results are statements.

std::string DropKeyScript(std::string_view table, std::string_view key);
std::string DropPrimaryKeyScript(std::string_view table);
// A check, a foreign key or a unique key.
std::string DropConstraintScript(std::string_view table, std::string_view constraint);
std::string RenameKeyScript(std::string_view table, std::string_view key, std::string_view new_key);
// Behind a change of the table's name, which its keys have in front of theirs.
std::string RenameKeysScript(std::string_view table, std::string_view new_name);
// The next number is `next`, or the one behind the greatest in the table.
std::string SetNextNumberScript(std::string_view table, int64_t next);

// --- foreign keys. Dumps make tables in any order, with foreign_key_checks off. Their keys wait
// then until the checks are on again.

// `key`: "CONSTRAINT name FOREIGN KEY ...".
std::string AddForeignKeyScript(std::string_view table, std::string_view key);
// Makes those that wait. One that does not hold is told by a warning.
std::string MakeLaterKeysScript();
// Before the tables are dropped: without the checks, keys of others that point to them wait, too.
std::string KeepForeignKeysScript(const std::vector<std::string>& tables);

// Texts get another collation.
std::string SetCollationScript(std::string_view table, std::string_view collation);

}  // namespace helios::sql::mysql
