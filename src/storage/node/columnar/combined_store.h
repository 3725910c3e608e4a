#pragma once

#include <memory>

#include "storage/kv/kv_store.h"
#include "storage/node/columnar/columnar_versions.h"

namespace helios::storage {

// The row store together with the columnar versions: iterators and sizes of the family `rows` show
// both. Each such iterator must have a lower bound, and stay within its space. All other calls
// concern the row store alone. Lifetime: shorter than that of `versions`.
std::unique_ptr<kv::KvStore> MakeCombinedStore(const ColumnarVersions& versions);

}  // namespace helios::storage
