// Orders of text: those that the server has, and those that users made.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

struct Collation : Object {
  ObjectKind kind() const override { return ObjectKind::kCollation; }

  char provider = 'i';        // pg_collation.collprovider: i for ICU, c for code points.
  std::string locale;         // A BCP 47 tag, as ICU takes it.
  bool deterministic = true;  // Else texts with other bytes may be equal.
  std::string version;        // Of ICU's order, when the collation was made or last refreshed.
};

// The collation of a type's values where nothing names another one.
inline constexpr Oid kDefaultCollation = 100;
inline constexpr Oid kCCollation = 950;
inline constexpr Oid kPosixCollation = 951;

// The OID of the catalog itself; Snapshot::UsersOf finds the collations of users by it.
inline constexpr Oid kPgCollation = 3456;

// Whether text sorts otherwise than by its bytes.
inline bool IsLinguistic(const Collation& collation) { return collation.provider == 'i'; }

// Those of pg_catalog, in OID order: they have no records. Thread safety: any thread.
std::span<const Collation> PredefinedCollations();
// Those of users.
std::vector<const Collation*> CollationsOfUsers(const Snapshot& snapshot);

// Null when absent.
const Collation* FindCollation(const Snapshot& snapshot, Oid oid);
const Collation* FindCollation(const Snapshot& snapshot, Oid schema, std::string_view name);

// The same by OID, but for the default collation that of the database's locale.
const Collation* FindOrder(const Snapshot& snapshot, Oid oid);
bool HasLinguisticLocale(const Snapshot& snapshot);

// The collation of values: kInvalidOid when their type has none.
Oid CollationOf(const Snapshot& snapshot, Oid type);
Oid CollationOf(const Snapshot& snapshot, const Column& column);
// Of a part of an index that is a plain column of the table.
Oid CollationOf(const Snapshot& snapshot, const Table& table, const IndexKey& key);

// A domain keeps the COLLATE of its definition in its only field, which has no type.
void SetDomainCollation(Oid collation, UserType* domain);

}  // namespace helios::catalog
