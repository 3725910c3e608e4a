#include "common/catalog/publication.h"

#include <algorithm>

#include "common/catalog/partition_tree.h"

namespace helios::catalog {

namespace {

template <typename T>
std::vector<const T*> UsersOfKind(const Snapshot& snapshot, Oid oid, ObjectKind kind) {
  std::vector<const T*> found;
  for (const Object* object : snapshot.UsersOf(oid)) {
    if (object->kind() == kind) found.push_back(static_cast<const T*>(object));
  }
  return found;
}

bool NamesTable(const Snapshot& snapshot, const Publication& publication, const Table& table) {
  return publication.all_tables ||
         FindPublishedTable(snapshot, publication.oid, table.oid) != nullptr ||
         FindPublishedSchema(snapshot, publication.oid, table.schema) != nullptr;
}

bool IsDeferrableKey(const Table& table, const Index& index) {
  return std::ranges::any_of(table.constraints, [&index](const Constraint& constraint) {
    return constraint.oid == index.constraint && constraint.deferrable;
  });
}

}  // namespace

std::string MemberName(Oid publication, Oid member) {
  return std::to_string(publication) + "." + std::to_string(member);
}

std::vector<const Publication*> Publications(const Snapshot& snapshot) {
  return UsersOfKind<Publication>(snapshot, kPgPublication, ObjectKind::kPublication);
}

const Publication* FindPublication(const Snapshot& snapshot, std::string_view name) {
  return static_cast<const Publication*>(
      snapshot.FindNamed(ObjectKind::kPublication, kInvalidOid, name));
}

const Publication* FindPublication(const Snapshot& snapshot, Oid oid) {
  const Object* object = snapshot.Find(oid);
  const bool is_found = object != nullptr && object->kind() == ObjectKind::kPublication;
  return is_found ? static_cast<const Publication*>(object) : nullptr;
}

const PublishedTable* FindPublishedTable(const Snapshot& snapshot, Oid publication, Oid table) {
  return static_cast<const PublishedTable*>(
      snapshot.FindNamed(ObjectKind::kPublishedTable, kInvalidOid, MemberName(publication, table)));
}

const PublishedSchema* FindPublishedSchema(const Snapshot& snapshot, Oid publication, Oid schema) {
  return static_cast<const PublishedSchema*>(snapshot.FindNamed(
      ObjectKind::kPublishedSchema, kInvalidOid, MemberName(publication, schema)));
}

std::vector<const PublishedTable*> PublishedTablesOf(const Snapshot& snapshot, Oid oid) {
  return UsersOfKind<PublishedTable>(snapshot, oid, ObjectKind::kPublishedTable);
}

std::vector<const PublishedSchema*> PublishedSchemasOf(const Snapshot& snapshot, Oid oid) {
  return UsersOfKind<PublishedSchema>(snapshot, oid, ObjectKind::kPublishedSchema);
}

bool IsPublishable(const Table& table) {
  return !table.temporary &&
         (table.table_kind == TableKind::kTable || table.table_kind == TableKind::kPartitioned);
}

Publishing HowPublished(const Snapshot& snapshot, const Publication& publication,
                        const Table& table) {
  if (!IsPublishable(table)) return {};
  const Table* top = NamesTable(snapshot, publication, table) ? &table : nullptr;
  for (const Table* above : PartitionAncestors(snapshot, table)) {
    if (NamesTable(snapshot, publication, *above)) top = above;
  }
  if (top == nullptr) return {};
  const Table* as = publication.via_root ? top : &table;
  // A schema brings its tables whole, whatever else the publication says of them.
  if (FindPublishedSchema(snapshot, publication.oid, as->schema) != nullptr) return {as};
  return {as, FindPublishedTable(snapshot, publication.oid, as->oid)};
}

std::vector<Publishing> TablesPublishedBy(const Snapshot& snapshot,
                                          const Publication& publication) {
  std::vector<Publishing> tables;
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() != ObjectKind::kTable) continue;
    const auto& table = static_cast<const Table&>(*object);
    if (table.table_kind == TableKind::kPartitioned && !publication.via_root) continue;
    const Publishing how = HowPublished(snapshot, publication, table);
    if (how.as == &table) tables.push_back(how);
  }
  return tables;
}

const Index* IdentityIndex(const Snapshot& snapshot, const Table& table) {
  if (table.replica_identity == ReplicaIdentity::kIndex) {
    return snapshot.FindIndex(table.identity_index);
  }
  if (table.replica_identity != ReplicaIdentity::kDefault) return nullptr;
  for (const Oid oid : table.indexes) {
    const Index* index = snapshot.FindIndex(oid);
    // Under a key that may be deferred, two rows can have the same values for a while.
    if (index != nullptr && index->primary && !IsDeferrableKey(table, *index)) return index;
  }
  return nullptr;
}

std::vector<int16_t> IdentityColumns(const Snapshot& snapshot, const Table& table) {
  std::vector<int16_t> columns;
  if (table.replica_identity == ReplicaIdentity::kFull) {
    for (const Column& column : table.columns) {
      if (!column.dropped) columns.push_back(column.number);
    }
  } else if (const Index* index = IdentityIndex(snapshot, table)) {
    for (const IndexKey& key : index->keys) columns.push_back(key.column);
    std::ranges::sort(columns);
  }
  return columns;
}

}  // namespace helios::catalog
