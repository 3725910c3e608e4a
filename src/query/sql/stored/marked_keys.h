// Earlier releases keep a primary key over texts whose case does not count as a unique constraint
// with a mark of its dialect (CatalogMarks). Their catalogs and their dumps still say so.
#pragma once

#include <memory>
#include <vector>

#include "common/catalog/snapshot.h"

namespace helios::sql {

// If the object is a table with such a key: the table and the key's index, with the key as the
// primary key. Rows and index entries stay where they are.
std::vector<std::shared_ptr<const catalog::Object>> WithMarkedKeyAsPrimary(
    const catalog::Snapshot& snapshot, Oid object);

}  // namespace helios::sql
