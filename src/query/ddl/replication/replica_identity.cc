#include "query/ddl/replication/replica_identity.h"

#include <algorithm>

#include "common/catalog/publication.h"

namespace helios::compute {

namespace {

Status CheckIdentityIndex(const catalog::Table& table, const catalog::Index& index) {
  const auto refuse = [&index](ErrorCode code, std::string_view kind) -> Status {
    return Error(code).Message("cannot use {} index \"{}\" as replica identity", kind, index.name);
  };
  if (!index.unique) return refuse(ErrorCode::kWrongObjectType, "non-unique");
  for (const catalog::Constraint& constraint : table.constraints) {
    if (constraint.oid != index.constraint || !constraint.deferrable) continue;
    return refuse(ErrorCode::kFeatureNotSupported, "non-immediate");
  }
  if (std::ranges::count(index.keys, 0, &catalog::IndexKey::column) > 0) {
    return refuse(ErrorCode::kFeatureNotSupported, "expression");
  }
  if (!index.predicate_sql.empty()) return refuse(ErrorCode::kFeatureNotSupported, "partial");
  for (const catalog::IndexKey& key : index.keys) {
    const catalog::Column& column = *table.FindColumn(key.column);
    if (column.not_null) continue;
    return Error(ErrorCode::kWrongObjectType)
        .Message(
            "index \"{}\" cannot be used as replica identity because column \"{}\" is nullable",
            index.name, column.name);
  }
  return Status::Ok();
}

}  // namespace

Status SetReplicaIdentity(const catalog::Snapshot& snapshot, const sql::ast::AlterCommand& command,
                          catalog::Table* table) {
  using catalog::ReplicaIdentity;
  if (command.word != "index") {
    table->identity_index = kInvalidOid;
    table->replica_identity = command.word == "full"      ? ReplicaIdentity::kFull
                              : command.word == "nothing" ? ReplicaIdentity::kNothing
                                                          : ReplicaIdentity::kDefault;
    return Status::Ok();
  }
  const catalog::Object* named = snapshot.FindRelation(table->schema, command.name);
  if (named == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("index \"{}\" for table \"{}\" does not exist", command.name, table->name);
  }
  const catalog::Index* index = snapshot.FindIndex(named->oid);
  if (index == nullptr || index->table != table->oid) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is not an index for table \"{}\"", command.name, table->name);
  }
  HELIOS_TRY(CheckIdentityIndex(*table, *index));
  table->replica_identity = ReplicaIdentity::kIndex;
  table->identity_index = index->oid;
  return Status::Ok();
}

Status CheckNotInIdentityIndex(const catalog::Snapshot& snapshot, const catalog::Table& table,
                               const catalog::Column& column) {
  if (table.replica_identity != catalog::ReplicaIdentity::kIndex ||
      std::ranges::count(catalog::IdentityColumns(snapshot, table), column.number) == 0) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidTableDefinition)
      .Message("column \"{}\" is in index used as replica identity", column.name);
}

}  // namespace helios::compute
