// The trees of statements that several dialects have, as PostgreSQL's parser would make them.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/catalog/snapshot.h"
#include "query/sql/ast/access.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/utility.h"

namespace helios::sql::dialect {

// The parts that are given.
ast::NameList NamesOf(const ast::RelationName& relation);
// Requires: one to three names.
ast::RelationName RelationNamed(const ast::NameList& names);
// With its schema.
ast::RelationName NameOfObject(const catalog::Snapshot& snapshot, const catalog::Object& object);
ast::ObjectName ObjectNamed(ast::NameList names);
ast::RoleName RoleNamed(std::string name);

ast::Option MakeOption(std::string name, std::string text);
ast::Option MakeNumberOption(std::string name, int64_t number);
ast::Option MakeFlagOption(std::string name, bool is_set);

// For the catalog, where it is to mean what it means in a query of the dialect with this schema.
ast::ExprPtr WithRulesOf(std::string_view schema, ast::ExprPtr expr);

// Of a relation, a schema or a function.
std::unique_ptr<ast::DropStatement> MakeDrop(ast::ObjectType type, ast::ObjectName object,
                                             bool if_exists);
// With FORCE.
ast::StatementPtr MakeDropDatabase(std::string name, bool if_exists);
ast::StatementPtr MakeDropRole(std::string name, bool if_exists);

std::unique_ptr<ast::RenameStatement> MakeRename(ast::ObjectType type, ast::RelationName relation,
                                                 std::string new_name);
// Of a schema, a database or a role.
std::unique_ptr<ast::RenameStatement> MakeRename(ast::ObjectType type, std::string name,
                                                 std::string new_name);
// `type`: kColumn or kTableConstraint.
std::unique_ptr<ast::RenameStatement> MakeRenamePart(ast::ObjectType type, ast::RelationName table,
                                                     std::string part, std::string new_name);
// Of anything that has an owner.
ast::StatementPtr MakeChangeOwner(ast::ObjectType type, ast::ObjectName object,
                                  ast::RoleName owner);

// With this one command, which the caller may complete.
std::unique_ptr<ast::AlterTableStatement> MakeAlter(const ast::RelationName& table,
                                                    ast::AlterAction action, std::string name = "");
// An empty text takes the comment away.
ast::StatementPtr MakeComment(ast::ObjectType type, ast::NameList names, std::string text,
                              int location);

// Without a value: RESET.
std::unique_ptr<ast::SetStatement> MakeSet(std::string name, std::optional<std::string> value);
// `savepoint`: empty where the kind has none.
ast::StatementPtr MakeTransaction(ast::TransactionKind kind, std::string savepoint = "");
// SELECT the columns FROM the table. None: *.
std::unique_ptr<ast::SelectStatement> MakeSelectAll(ast::RelationName table,
                                                    const ast::NameList& columns = {});

}  // namespace helios::sql::dialect
