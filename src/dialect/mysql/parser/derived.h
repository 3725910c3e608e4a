// The parts of definitions that depend on what the catalog has (query/sql/derivation.h).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/sql/ast/object.h"

namespace helios::sql::mysql {

// --- keys, by their names within the table (derived_keys.cc)

ast::StatementPtr MakeDropKey(const ast::RelationName& table, const std::string& key);
// A check, a foreign key or a unique key.
ast::StatementPtr MakeDropConstraint(const ast::RelationName& table, const std::string& name);
ast::StatementPtr MakeRenameKey(const ast::RelationName& table, const std::string& key,
                                const std::string& new_key);
// After a table is renamed: the names that its keys have in the schema begin with the new one.
ast::StatementPtr MakeKeysFollow(const ast::RelationName& table);

// --- dependencies between tables (derived_dependents.cc). Dumps make tables in any order, with
// foreign_key_checks off. A foreign key then waits until its parent is made, or the checks are on.

ast::StatementPtr MakeAddForeignKey(const ast::RelationName& table, ast::Constraint key);
// Makes the keys that wait for this table.
ast::StatementPtr MakeKeysWaitingFor(const std::string& parent);
// If the checks are on, makes all keys and views that wait, and warns of those that fail.
ast::StatementPtr MakeAllWaiting();
// DROP TABLE or DROP VIEW. Without the checks, the keys and views that need the objects wait.
ast::StatementPtr MakeDropRelations(std::unique_ptr<ast::DropStatement> drop);
// RENAME TABLE t TO old, fresh TO t: MySQL's views read the table that has the name afterwards.
ast::StatementPtr MakeRenames(ast::StatementPtr renames, std::vector<ast::RelationName> new_names);

// --- types of columns (derived_types.cc)

// The domain of SET(…), unless it is there.
ast::StatementPtr MakeSetType(const ast::NameList& name, const std::vector<std::string>& members);
ast::StatementPtr MakeVectorExtension();
// Before a database is dropped: types move out that columns of other databases have.
ast::StatementPtr MakeKeepUsedTypes(const std::string& database);

// --- stored programs (derived_programs.cc). `function`: the one with a trigger's program.

// FOLLOWS or PRECEDES; without `other` it fires last.
struct TriggerPlace {
  bool precedes = false;
  std::string other;
};
ast::StatementPtr MakeRequireNoTrigger(const ast::NameList& function, bool if_not_exists);
ast::StatementPtr MakePlacedTrigger(std::unique_ptr<ast::CreateTriggerStatement> trigger,
                                    const TriggerPlace& place);
ast::StatementPtr MakeDropTrigger(const ast::NameList& function, bool if_exists);
// Warns if there is no such role.
ast::StatementPtr MakeSetDefiner(ast::ObjectType type, const ast::NameList& name,
                                 const std::string& definer);

}  // namespace helios::sql::mysql
