#pragma once

#include <string_view>

#include "common/catalog/snapshot.h"

namespace helios::compute {

// Whether an expression or query of the object may have the name in it. To look is much faster than
// to parse all texts of a large catalog.
bool MayMention(const catalog::Object& object, std::string_view name);

}  // namespace helios::compute
