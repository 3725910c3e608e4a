#pragma once

#include <memory>

#include "common/catalog/objects.h"

namespace helios::compute {

// A table with the changes that a transaction made to `before`, which gave `mine`, and those that
// others have committed meanwhile, which gave `now`. Indexes, privileges, comments and statistics
// change under weak locks or none, and are merged. Null: it is no table, or both changed one thing.
std::shared_ptr<const catalog::Object> MergeTables(const catalog::Object& mine,
                                                   const catalog::Object* before,
                                                   const catalog::Object* now);

}  // namespace helios::compute
