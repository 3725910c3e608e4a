// Indexes that several transactions make of one table at the same time.

#pragma once

#include <memory>

#include "common/catalog/objects.h"

namespace helios::compute {

// `mine` as a transaction leaves it, with the indexes that others have given to the table `before`
// or taken from it, which made it `now`. Null: it is no table, or others have changed more of it.
std::shared_ptr<const catalog::Object> WithIndexesOfOthers(const catalog::Object& mine,
                                                           const catalog::Object* before,
                                                           const catalog::Object* now);

}  // namespace helios::compute
