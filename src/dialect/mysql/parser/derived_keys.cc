#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/index_names.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/derived.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

const catalog::Index* FindKey(const catalog::Snapshot& snapshot, const catalog::Table& table,
                              const std::string& key) {
  if (EqualsIgnoringCase(key, "PRIMARY") && table.PrimaryKey() != nullptr) {
    return snapshot.FindIndex(table.PrimaryKey()->index);
  }
  if (const catalog::Index* const index = catalog::FindLocalIndex(snapshot, table, key))
    return index;
  const catalog::Object* const named = snapshot.FindRelation(table.schema, key);
  if (named == nullptr || std::ranges::count(table.indexes, named->oid) == 0) return nullptr;
  return snapshot.FindIndex(named->oid);
}

Status RunRenameIndex(DerivationHost& host, const ast::RelationName& table,
                      const catalog::Index& index, const std::string& key) {
  auto rename = dialect::MakeAlter(table, ast::AlterAction::kRenameIndex, index.name);
  rename->commands[0].local_name = {.name = key, .begins_with_table = true};
  return host.Run(std::move(rename));
}

}  // namespace

ast::StatementPtr MakeDropKey(const ast::RelationName& table, const std::string& key) {
  return MakeDerived("DROP INDEX", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Table* const locked, host.LockTable(table));
    const catalog::Index* const index = FindKey(host.snapshot(), *locked, key);
    if (index == nullptr) {
      return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownIndex)
          .Message("index \"{}\" does not exist", key);
    }
    if (index->primary && FindKey(host.snapshot(), *locked, kPrimaryPrefixKey) != nullptr)
      HELIOS_TRY(host.Run(MakeDropKey(table, kPrimaryPrefixKey)));
    if (index->constraint != kInvalidOid) {
      return host.Run(dialect::MakeAlter(table, ast::AlterAction::kDropConstraint, index->name));
    }
    const ast::NameList name = dialect::NamesOf(dialect::NameOfObject(host.snapshot(), *index));
    return host.Run(dialect::MakeDrop(ast::ObjectType::kIndex, dialect::ObjectNamed(name),
                                      /*if_exists=*/false));
  });
}

ast::StatementPtr MakeDropConstraint(const ast::RelationName& table, const std::string& name) {
  return MakeDerived("ALTER TABLE", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Table* const locked, host.LockTable(table));
    const catalog::Constraint* constraint = locked->FindConstraint(name);
    const catalog::Index* const index = FindKey(host.snapshot(), *locked, name);
    if (constraint == nullptr && index != nullptr) constraint = locked->FindConstraint(index->name);
    if (constraint == nullptr) {
      return Signaled("HY000", 3940, fmt::format("Constraint '{}' does not exist.", name));
    }
    return host.Run(dialect::MakeAlter(table, ast::AlterAction::kDropConstraint, constraint->name));
  });
}

ast::StatementPtr MakeRenameKey(const ast::RelationName& table, const std::string& key,
                                const std::string& new_key) {
  return MakeDerived("ALTER TABLE", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Table* const locked, host.LockTable(table));
    const catalog::Index* const index = FindKey(host.snapshot(), *locked, key);
    if (index == nullptr) {
      return Signaled("42000", 1176,
                      fmt::format("Key '{}' doesn't exist in table '{}'", key, table.name));
    }
    if (index->primary || EqualsIgnoringCase(new_key, "PRIMARY")) {
      return Signaled("42000", 1280, "Incorrect index name 'PRIMARY'");
    }
    return RunRenameIndex(host, table, *index, new_key);
  });
}

ast::StatementPtr MakeKeysFollow(const ast::RelationName& table) {
  return MakeDerived("ALTER TABLE", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Table* const locked, host.LockTable(table));
    for (const Oid oid : locked->indexes) {
      const catalog::Index& index = *host.snapshot().FindIndex(oid);
      if (catalog::LocalNameOf(index) != index.name) {
        HELIOS_TRY(RunRenameIndex(host, table, index, index.local_name));
      }
    }
    return Status::Ok();
  });
}

}  // namespace helios::sql::mysql
