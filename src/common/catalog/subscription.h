// What a database takes over from the publications of another server: CREATE SUBSCRIPTION.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

struct SubscribedTable {
  Oid table = kInvalidOid;  // It may have been dropped.
  // Names the table's position (query/session/subscriptions/positions.h). A table that leaves the
  // subscription and comes back gets a new one.
  uint32_t number = 0;
  bool copies = true;  // Its present rows are copied first.
  bool operator==(const SubscribedTable&) const = default;
};

// It has an owner, who is a superuser, but no schema. How far it has come is not in the catalog.
struct Subscription : Object {
  ObjectKind kind() const override { return ObjectKind::kSubscription; }

  std::string conninfo;  // May hold a password.
  std::string slot;      // Empty: none.
  std::vector<std::string> publications;
  bool is_enabled = true;
  bool is_binary = false;
  bool is_streaming = false;
  bool disables_on_error = false;
  bool runs_as_owner = false;  // Otherwise each table is written as its own owner.
  std::string synchronous_commit = "off";
  uint64_t skip_lsn = 0;  // Of the commit of a transaction that is left out; 0: none.
  // The table whose new rows are statements to replay (docs/formats/subscriptions.md), if any.
  Oid ddl_log = kInvalidOid;
  std::vector<SubscribedTable> tables;
  uint32_t last_table_number = 0;
};

// The OID of the catalog itself; Snapshot::UsersOf finds the subscriptions by it.
inline constexpr Oid kPgSubscription = 6100;

// Those of the snapshot's database.
std::vector<const Subscription*> Subscriptions(const Snapshot& snapshot);
// Null when absent.
const Subscription* FindSubscription(const Snapshot& snapshot, Oid oid);
const Subscription* FindSubscription(const Snapshot& snapshot, std::string_view name);

}  // namespace helios::catalog
