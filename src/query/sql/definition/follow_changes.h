// Keeps the definitions of a catalog in step with it.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "common/catalog/definition_places.h"
#include "common/catalog/snapshot.h"

namespace helios::sql {

using ChangedObjects = std::vector<std::shared_ptr<const catalog::Object>>;

// Told of a definition that stays as it is, and why.
using ReportUnbound =
    std::function<void(const catalog::Object&, const catalog::DefinitionPlace&, const Status&)>;

// The objects that are to replace those of `after`, where a statement has put the objects `put`.
// Their definitions are bound, and each text is printed with the new names. An expression whose
// column has another type is bound anew.
ChangedObjects FollowChanges(const std::shared_ptr<const catalog::Snapshot>& before,
                             const std::shared_ptr<const catalog::Snapshot>& after,
                             const std::set<Oid>& put);

// A copy of the object with trees for the definitions that are only text. Null: it has none that
// binds. `report` may be empty.
std::shared_ptr<const catalog::Object> WithTextsBound(
    const catalog::Object& object, const std::shared_ptr<const catalog::Snapshot>& snapshot,
    const ReportUnbound& report);

}  // namespace helios::sql
