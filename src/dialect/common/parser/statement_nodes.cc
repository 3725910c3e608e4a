#include "dialect/common/parser/statement_nodes.h"

#include "common/catalog/objects.h"
#include "dialect/common/parser/expressions.h"
#include "query/sql/ast/object.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::dialect {

using ast::ObjectType;

ast::NameList NamesOf(const ast::RelationName& relation) {
  ast::NameList names;
  if (!relation.catalog.empty()) names.push_back(relation.catalog);
  if (!relation.schema.empty()) names.push_back(relation.schema);
  names.push_back(relation.name);
  return names;
}

ast::RelationName RelationNamed(const ast::NameList& names) {
  ast::RelationName relation{.name = names.back()};
  if (names.size() > 1) relation.schema = names[names.size() - 2];
  if (names.size() > 2) relation.catalog = names[0];
  return relation;
}

ast::RelationName NameOfObject(const catalog::Snapshot& snapshot, const catalog::Object& object) {
  return {.schema = snapshot.FindSchema(object.schema)->name, .name = object.name};
}

ast::ObjectName ObjectNamed(ast::NameList names) {
  ast::ObjectName object;
  object.names = std::move(names);
  return object;
}

ast::RoleName RoleNamed(std::string name) {
  if (name == "public") return {.role = ast::RoleKind::kPublic};
  return {.name = std::move(name)};
}

ast::Option MakeOption(std::string name, std::string text) {
  return {.name = std::move(name),
          .value_kind = ast::OptionValueKind::kString,
          .text = std::move(text)};
}

ast::Option MakeNumberOption(std::string name, int64_t number) {
  return {.name = std::move(name),
          .value_kind = ast::OptionValueKind::kInteger,
          .text = std::to_string(number),
          .integer = number};
}

ast::Option MakeFlagOption(std::string name, bool is_set) {
  return {.name = std::move(name),
          .value_kind = ast::OptionValueKind::kBoolean,
          .text = is_set ? "true" : "false",
          .boolean = is_set};
}

std::unique_ptr<ast::DropStatement> MakeDrop(ObjectType type, ast::ObjectName object,
                                             bool if_exists) {
  auto drop = std::make_unique<ast::DropStatement>();
  drop->object_type = type;
  drop->objects.push_back(std::move(object));
  drop->if_exists = if_exists;
  return drop;
}

ast::StatementPtr MakeDropDatabase(std::string name, bool if_exists) {
  auto drop = std::make_unique<ast::DropDatabaseStatement>();
  drop->name = std::move(name);
  drop->if_exists = if_exists;
  drop->options.push_back({.name = "force"});
  return drop;
}

ast::StatementPtr MakeDropRole(std::string name, bool if_exists) {
  auto drop = std::make_unique<ast::DropRoleStatement>();
  drop->roles.push_back(RoleNamed(std::move(name)));
  drop->if_exists = if_exists;
  return drop;
}

std::unique_ptr<ast::RenameStatement> MakeRename(ObjectType type, ast::RelationName relation,
                                                 std::string new_name) {
  auto rename = std::make_unique<ast::RenameStatement>();
  rename->object_type = type;
  rename->relation = std::move(relation);
  rename->new_name = std::move(new_name);
  return rename;
}

std::unique_ptr<ast::RenameStatement> MakeRename(ObjectType type, std::string name,
                                                 std::string new_name) {
  auto rename = MakeRename(type, ast::RelationName(), std::move(new_name));
  rename->object.names = {std::move(name)};
  return rename;
}

std::unique_ptr<ast::RenameStatement> MakeRenamePart(ObjectType type, ast::RelationName table,
                                                     std::string part, std::string new_name) {
  auto rename = MakeRename(type, std::move(table), std::move(new_name));
  if (type == ObjectType::kColumn) rename->relation_type = ObjectType::kTable;
  rename->part = std::move(part);
  return rename;
}

ast::StatementPtr MakeChangeOwner(ObjectType type, ast::ObjectName object, ast::RoleName owner) {
  if (type != ObjectType::kTable && type != ObjectType::kSequence) {
    auto alter = std::make_unique<ast::AlterOwnerStatement>();
    alter->object_type = type;
    alter->object = std::move(object);
    alter->owner = std::move(owner);
    return alter;
  }
  auto alter = std::make_unique<ast::AlterTableStatement>();
  alter->object_type = type;
  alter->relation = RelationNamed(object.names);
  ast::AlterCommand& command = alter->commands.emplace_back();
  command.action = ast::AlterAction::kOwnerTo;
  command.owner = std::make_unique<ast::RoleName>(std::move(owner));
  return alter;
}

std::unique_ptr<ast::SetStatement> MakeSet(std::string name, std::optional<std::string> value) {
  auto set = std::make_unique<ast::SetStatement>();
  set->name = std::move(name);
  set->set = value.has_value() ? ast::SetKind::kValue : ast::SetKind::kReset;
  if (value.has_value()) set->args.push_back(MakeText(std::move(*value), -1));
  return set;
}

ast::StatementPtr MakeTransaction(ast::TransactionKind kind, std::string savepoint) {
  auto statement = std::make_unique<ast::TransactionStatement>();
  statement->transaction = kind;
  statement->name = std::move(savepoint);
  return statement;
}

std::unique_ptr<ast::SelectStatement> MakeSelectAll(ast::RelationName table,
                                                    const ast::NameList& columns) {
  auto star = std::make_unique<ast::ColumnRef>();
  star->star = true;
  auto from = std::make_unique<ast::FromTable>();
  from->relation = std::move(table);
  auto select = std::make_unique<ast::SelectStatement>();
  if (columns.empty()) select->targets.emplace_back().expr = std::move(star);
  for (const std::string& name : columns) select->targets.push_back({MakeColumn({name}, -1)});
  select->from.push_back(std::move(from));
  return select;
}

std::unique_ptr<ast::AlterTableStatement> MakeAlter(const ast::RelationName& table,
                                                    ast::AlterAction action, std::string name) {
  auto alter = Make<ast::AlterTableStatement>(table.location);
  alter->relation = table;
  ast::AlterCommand& command = alter->commands.emplace_back();
  command.action = action;
  command.name = std::move(name);
  return alter;
}

ast::StatementPtr MakeComment(ast::ObjectType type, ast::NameList names, std::string text,
                              int location) {
  auto comment = Make<ast::CommentStatement>(location);
  comment->object_type = type;
  comment->object.names = std::move(names);
  comment->object.location = location;
  comment->is_null = text.empty();
  comment->text = std::move(text);
  return comment;
}

ast::ExprPtr WithRulesOf(std::string_view schema, ast::ExprPtr expr) {
  const int location = expr->location;
  return MakeCall({std::string(schema), binder::kWrittenRulesCall}, location, std::move(expr));
}

}  // namespace helios::sql::dialect
