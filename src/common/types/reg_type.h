// regclass and its like: types whose values are OIDs of catalog objects, and read as their names.
#pragma once

#include "common/types/type.h"

namespace helios {

bool IsRegType(Oid type);

}  // namespace helios
