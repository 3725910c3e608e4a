#pragma once

#include <memory>

#include "common/catalog/snapshot.h"
#include "storage_api/data_groups.h"

namespace helios::compute {

// Gives `groups` the new maps of tables whose shards have begun or ceased to move between two
// committed catalogs of a database. Requires: no session has seen `after` yet.
void PlaceMoved(const catalog::Snapshot& before,
                const std::shared_ptr<const catalog::Snapshot>& after, hidb::DataGroups& groups);

}  // namespace helios::compute
