// Dumps, and catalogs of earlier releases, tell a dialect's facts by marks in names, options and
// bodies (CatalogMarks). They become fields here, when an object enters the catalog.
#pragma once

#include <memory>
#include <vector>

#include "common/catalog/snapshot.h"

namespace helios::sql {

// Copies of the object, and of its primary key's index, with the fields that its marks stand for.
// Empty: it has them already. Rows and index entries stay where they are.
std::vector<std::shared_ptr<const catalog::Object>> WithMarksAsFields(
    const catalog::Snapshot& snapshot, Oid object);

// Sets `view_dialect` and `binds_late` by the view's options.
void SetViewDialect(catalog::Table* view);

}  // namespace helios::sql
