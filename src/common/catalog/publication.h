// Publications: which changes of which tables go to subscribers. And the replica identity of a
// table: the columns by which a subscriber finds a row.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/definition.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// It has an owner, but no schema. The tables and schemas that it names are objects of their own.
struct Publication : Object {
  ObjectKind kind() const override { return ObjectKind::kPublication; }

  enum Action : uint8_t { kInsert = 1, kUpdate = 2, kDelete = 4, kTruncate = 8, kAll = 15 };

  bool all_tables = false;
  uint8_t actions = kAll;
  bool via_root = false;  // publish_via_partition_root
};

// A table that a publication names. Its name is MemberName's.
struct PublishedTable : Object {
  ObjectKind kind() const override { return ObjectKind::kPublishedTable; }

  Oid publication = kInvalidOid;
  Oid table = kInvalidOid;
  std::vector<int16_t> columns;  // By number, ascending. Empty: all.
  Definition filter_sql;         // Empty: all rows.
};

// TABLES IN SCHEMA. Its name is MemberName's.
struct PublishedSchema : Object {
  ObjectKind kind() const override { return ObjectKind::kPublishedSchema; }

  Oid publication = kInvalidOid;
  Oid published = kInvalidOid;
};

// OIDs of the catalogs. Snapshot::UsersOf finds all publications by the first.
inline constexpr Oid kPgPublication = 6104;
inline constexpr Oid kPgPublicationRel = 6106;
inline constexpr Oid kPgPublicationNamespace = 6237;

// The name under which a publication has a table or a schema.
std::string MemberName(Oid publication, Oid member);

// In OID order. Cheap when there is none.
std::vector<const Publication*> Publications(const Snapshot& snapshot);
// Null when absent.
const Publication* FindPublication(const Snapshot& snapshot, std::string_view name);
const Publication* FindPublication(const Snapshot& snapshot, Oid oid);
const PublishedTable* FindPublishedTable(const Snapshot& snapshot, Oid publication, Oid table);
const PublishedSchema* FindPublishedSchema(const Snapshot& snapshot, Oid publication, Oid schema);
// Those of a publication, or those that name a table or a schema. In OID order.
std::vector<const PublishedTable*> PublishedTablesOf(const Snapshot& snapshot, Oid oid);
std::vector<const PublishedSchema*> PublishedSchemasOf(const Snapshot& snapshot, Oid oid);

// Whether a publication can have the table: a lasting one, with rows or partitions.
bool IsPublishable(const Table& table);

// How a publication sends the changes of one table.
struct Publishing {
  // The table under whose name they go: itself, or one that it is a partition of. Null: the
  // publication does not have the table.
  const Table* as = nullptr;
  // The row filter and the columns, which are those of `as`. Null: there are none.
  const PublishedTable* entry = nullptr;
};
Publishing HowPublished(const Snapshot& snapshot, const Publication& publication,
                        const Table& table);
// What a subscriber of the publication has to have, in OID order: pg_publication_tables.
std::vector<Publishing> TablesPublishedBy(const Snapshot& snapshot, const Publication& publication);

// The index of the replica identity. Null: there is none, or the identity is the whole row.
const Index* IdentityIndex(const Snapshot& snapshot, const Table& table);
// The numbers of the identity's columns, ascending. Empty: the table has no identity.
std::vector<int16_t> IdentityColumns(const Snapshot& snapshot, const Table& table);

}  // namespace helios::catalog
