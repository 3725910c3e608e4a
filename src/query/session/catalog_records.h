// The catalogs of all databases, and their records in storage (docs/formats/catalog.md).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

// Each database has a snapshot of its own. Roles and databases stand in all of them.
//
// Immutable once a CatalogStore has it. Any thread.
struct Catalogs {
  uint64_t version = 0;  // Storage's. A snapshot has that of its own last change.
  std::map<Oid, std::shared_ptr<const catalog::Snapshot>> databases;
  // Of tables that are gone: spaces with the groups, by number, that have not erased them yet.
  std::map<hidb::SpaceId, std::vector<uint32_t>> dropped_spaces;

  // Null: there is no such database.
  std::shared_ptr<const catalog::Snapshot> Find(Oid database) const;
  // A catalog with what all databases have in common, and nothing else.
  std::shared_ptr<const catalog::Snapshot> Begin(Oid database) const;
};

// The record of an object in this database, and the one that removes it.
hidb::CatalogRecord RecordOf(Oid database, const catalog::Object& object);
hidb::CatalogRecord RemovalOf(Oid database, const catalog::Object& object);
// The same for an entry of Catalogs::dropped_spaces.
hidb::CatalogRecord RecordOfDropped(hidb::SpaceId space, const std::vector<uint32_t>& groups);
hidb::CatalogRecord RemovalOfDropped(hidb::SpaceId space);

// What the records hold, with the predefined roles. XX001 when one cannot be read.
Result<Catalogs> DecodeCatalogs(const std::vector<hidb::CatalogRecord>& records, uint64_t version);

// The next two keep objects that have not changed, and so the snapshots of untouched databases.
// Transactions with DDL of their own tell by their addresses whether others have changed them.

// `before` with the records of the next commit. None: only DecodeCatalogs can read one of them.
Result<std::optional<Catalogs>> ApplyRecords(const Catalogs& before,
                                             const std::vector<hidb::CatalogRecord>& records);
// `decoded` with the objects of `before` wherever they are equal.
Catalogs KeepUnchanged(const Catalogs& before, Catalogs decoded);

}  // namespace helios::compute
