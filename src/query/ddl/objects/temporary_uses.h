#pragma once

#include <memory>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// What uses the temporary objects of a session and is none itself.

// Whether a temporary table or view is among the objects that a query depends on.
bool ReadsTemporary(SessionCatalog& catalog, const std::vector<Oid>& depends_on);

// 0A000 if one of the objects, which are about to be stored, needs a temporary one: other sessions
// could not use it, and nobody could later. Functions may: they fail when they are called.
Status CheckLasting(SessionCatalog& catalog, const catalog::Snapshot& next,
                    const std::vector<std::shared_ptr<const catalog::Object>>& stored);

}  // namespace helios::compute
