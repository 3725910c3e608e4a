#include <algorithm>

#include "common/catalog/collation.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/parser/derived.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

// string_to_array(VALUE COLLATE "C", ',') <@ ARRAY['a', 'b']::text[]
ast::ExprPtr MakeMembersCheck(const std::vector<std::string>& members) {
  auto value = std::make_unique<ast::Collate>();
  value->operand = dialect::MakeColumn({"value"}, -1);
  value->collation = {"C"};
  auto list = std::make_unique<ast::Array>();
  for (const std::string& member : members) list->elements.push_back(dialect::MakeText(member, -1));
  ast::ExprPtr all = dialect::MakeCast(std::move(list), "text", -1);
  ast::As<ast::Cast>(*all).type.array_bounds = {-1};
  ast::ExprPtr chosen =
      dialect::MakeCall({"pg_catalog", "string_to_array"}, -1, ast::ExprPtr(std::move(value)),
                        dialect::MakeText(",", -1));
  return dialect::MakeOperator({"pg_catalog", "<@"}, std::move(chosen), std::move(all), -1);
}

// Gives the column the type of this name beside its table. The name says the labels.
Status ChangeToTwin(DerivationHost& host, const catalog::Table& table,
                    const catalog::Column& column, const std::string& type) {
  auto alter = dialect::MakeAlter(dialect::NameOfObject(host.snapshot(), table),
                                  ast::AlterAction::kDropDefault, column.name);
  auto value = std::make_unique<ast::Cast>();
  value->operand = dialect::MakeCast(dialect::MakeColumn({column.name}, -1), "text", -1);
  value->type.names = {alter->relation.schema, type};
  auto changed = std::make_unique<ast::ColumnDefinition>();
  changed->type = std::make_unique<ast::TypeName>(ast::Clone(value->type));
  if (const auto* collation = catalog::FindCollation(host.snapshot(), column.collation)) {
    changed->collation = {collation->name};
  }
  alter->commands.push_back({.action = ast::AlterAction::kAlterType,
                             .name = column.name,
                             .column = std::move(changed),
                             .expr = std::move(value)});
  if (!column.default_sql.empty()) {
    HELIOS_TRY(ast::ExprPtr label, LoadExpression(column.default_sql, host.ShareSnapshot()));
    while (auto* const cast = ast::TryAs<ast::Cast>(label.get())) label = std::move(cast->operand);
    alter->commands.push_back(
        {.action = ast::AlterAction::kSetDefault, .name = column.name, .expr = std::move(label)});
  }
  return host.Run(std::move(alter));
}

Status KeepIfUsed(DerivationHost& host, const catalog::Object& type) {
  const catalog::Snapshot& snapshot = host.snapshot();
  for (const catalog::Object* const user : snapshot.UsersOf(type.oid)) {
    const catalog::Table* const table = snapshot.FindTable(user->oid);
    if (table == nullptr || table->schema == type.schema || table->temporary ||
        !table->view_sql.empty()) {
      continue;
    }
    if (snapshot.FindUserType(table->schema, type.name) == nullptr) {
      auto move = std::make_unique<ast::AlterObjectSchemaStatement>();
      move->object_type = ast::ObjectType::kType;
      move->object.names = dialect::NamesOf(dialect::NameOfObject(snapshot, type));
      move->new_schema = snapshot.FindSchema(table->schema)->name;
      return host.Run(std::move(move));
    }
    for (const catalog::Column& column : table->columns) {
      if (column.dropped || column.type.oid != type.oid) continue;
      HELIOS_TRY(ChangeToTwin(host, *table, column, type.name));
    }
  }
  return Status::Ok();
}

}  // namespace

ast::StatementPtr MakeSetType(const ast::NameList& name, const std::vector<std::string>& members) {
  auto domain = std::make_unique<ast::CreateDomainStatement>();
  domain->name = name;
  domain->type = dialect::MakeType("text", -1);
  domain->constraints.push_back(
      {.constraint = ast::ConstraintKind::kCheck, .expr = MakeMembersCheck(members)});
  return MakeDerived("CREATE DOMAIN", [domain = std::move(domain)](DerivationHost& host) {
    Status made = host.Try(*domain);
    return made.Is(ErrorCode::kDuplicateObject) ? Status::Ok() : std::move(made);
  });
}

ast::StatementPtr MakeVectorExtension() {
  return MakeDerived("CREATE EXTENSION", [](DerivationHost& host) {
    if (host.snapshot().FindExtension("vector") != nullptr) return Status::Ok();
    auto create = std::make_unique<ast::CreateExtensionStatement>();
    create->name = "vector";
    create->options = {dialect::MakeOption("schema", "public")};
    return host.Run(std::move(create));
  });
}

ast::StatementPtr MakeKeepUsedTypes(const std::string& database) {
  return MakeDerived("ALTER TYPE", [database](DerivationHost& host) -> Status {
    const catalog::Snapshot& snapshot = host.snapshot();
    const catalog::Schema* const schema = snapshot.FindSchema(database);
    if (schema == nullptr) return Status::Ok();
    for (const catalog::Object* const object : snapshot.ObjectsIn(schema->oid)) {
      if (object->kind() == catalog::ObjectKind::kType) HELIOS_TRY(KeepIfUsed(host, *object));
    }
    return Status::Ok();
  });
}

}  // namespace helios::sql::mysql
