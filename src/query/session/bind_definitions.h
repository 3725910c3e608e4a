// Earlier releases keep definitions as text alone, and drop the trees of the records that they
// rewrite. So whatever is read from storage is bound before a session sees it.
#pragma once

#include <vector>

#include "query/session/catalog_records.h"

namespace helios::compute {

// Binds what is text alone in the objects that `known` does not have; null: in all objects. What
// does not bind stays, and the log names it. Returns the records of the objects that have changed.
std::vector<hidb::CatalogRecord> BindDefinitions(const Catalogs* known, Catalogs* catalogs);

}  // namespace helios::compute
