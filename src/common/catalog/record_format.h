#pragma once

#include "common/base/status.h"
#include "common/catalog/objects.h"

namespace helios::catalog {

// Whether a server of data format 4 would fail on the object, or take it for something else.
bool NeedsFormat5(const Object& object);

// 0A000: `who` still runs such a release.
Status RefuseFormat5(const Object& object, std::string_view who);

}  // namespace helios::catalog
