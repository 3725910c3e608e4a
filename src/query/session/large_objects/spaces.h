#pragma once

#include <memory>

#include "common/catalog/databases.h"
#include "storage_api/layout.h"

namespace helios::compute {

// Where the large objects of a database lie (docs/formats/large-objects.md). No table has these
// spaces: the catalog gives a database two OIDs, and those of the first release are below all that
// are given out.
struct LargeObjectSpaces {
  hidb::SpaceId objects;
  hidb::SpaceId pages;

  static constexpr LargeObjectSpaces Of(Oid database) {
    // PostgreSQL's OIDs of pg_largeobject_metadata and pg_largeobject.
    if (database == catalog::kHeliosDatabase) return {2995, 2613};
    constexpr hidb::SpaceId kStandard = 3000;  // Databases with one-digit OIDs.
    if (database < catalog::kHeliosDatabase) {
      return {kStandard + 2 * database, kStandard + 2 * database + 1};
    }
    return {database, database + 1};
  }
};

// How the rows in these spaces lie.
struct LargeObjectLayouts {
  // One row for each object: oid, owner, acl, comment.
  std::shared_ptr<const hidb::TableLayout> objects;
  // One row for each page: the object's oid, number, data. As pg_largeobject has its columns.
  std::shared_ptr<const hidb::TableLayout> pages;
};
LargeObjectLayouts LayoutsOf(Oid database);

}  // namespace helios::compute
